// Goal: the status page shows whether the signer works and why requests failed, and escapes untrusted input. Method: checks the
// page text with the tags removed.
#include "signer/signer_page.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <regex>

namespace holdfast::signer {
namespace {

using std::chrono::days;
using std::chrono::seconds;
using testing::HasSubstr;
using testing::Not;

const WallTime kNow{days{20'000} + seconds{3600}};

protection::MemberStatus some_member(const std::string& name) {
    protection::MemberStatus member;
    member.name = name;
    member.reachable = true;
    member.state = "voting";
    member.last_answer = SteadyTime{};
    member.last_latency = std::chrono::milliseconds{3};
    return member;
}

class SignerPageTest : public testing::Test {
protected:
    HealthFacts health{true, false, 16, {}, {some_member("p1"), some_member("p2"), some_member("p3")}, 2};
    Tally tally;
    CertificateExpiry expiry;

    [[nodiscard]] page::Content content() const { return signer_page({"north", health, tally, expiry, kNow}); }
    [[nodiscard]] std::string text() const {
        const std::string text = std::regex_replace(content().html, std::regex{"<[^>]*>"}, " ");
        return std::regex_replace(text, std::regex{"\\s+"}, " ");
    }
};

TEST_F(SignerPageTest, HealthySigner) {
    tally.note("AGGREGATION_SLOT", "0xab", Signature{}, kNow - seconds{5});
    EXPECT_EQ(content().overall_status, page::PageStatus::kGood);
    EXPECT_EQ(content().title, "ready: north");
    for (const char* words : {"Signing normally", "Keys 16", "Signed 1", "Quorum latency 3.0 ms 3 of 3 available, 2 needed",
                              "p3 available", "aggregation slot 1 5 s ago"}) {
        EXPECT_THAT(text(), HasSubstr(words));
    }
    EXPECT_THAT(text(), Not(HasSubstr("Failed requests")));
}

TEST_F(SignerPageTest, WithoutAQuorum) {
    health.members[0].reachable = health.members[1].reachable = false;
    EXPECT_EQ(content().overall_status, page::PageStatus::kBad);
    EXPECT_THAT(text(), HasSubstr("Signing non-slashable messages only"));
    EXPECT_THAT(text(), HasSubstr("1 of 3 protectors are available; the quorum is 2."));
}

TEST_F(SignerPageTest, LoadingIsNotAProblem) {
    health = {};
    health.quorum = 2;
    health.loading = "decrypting keystores: 1200 of 10000, 61 min left";
    EXPECT_EQ(content().overall_status, page::PageStatus::kNotice);
    EXPECT_THAT(text(), HasSubstr("Loading keys " + health.loading));
    EXPECT_THAT(render(health), HasSubstr(health.loading));
    EXPECT_THAT(text(), Not(HasSubstr(" Problems ")));
}

TEST_F(SignerPageTest, FailuresAreListedAndEscaped) {
    const std::string evil = "<script>alert(1)</script>";
    for (const char* key : {"0xaa", "0xbb"}) {
        tally.note("ATTESTATION", key, Failure{ResultCode::kRefused, "target epoch 5 " + evil}, kNow - seconds{60});
    }
    EXPECT_THAT(text(), HasSubstr("attestation refused 2 00:59:00 key 0xbb: target epoch 5 &lt;script&gt;"));
    EXPECT_THAT(text(), HasSubstr("Refused 2"));
    EXPECT_THAT(content().html, Not(HasSubstr("<script")));
    EXPECT_EQ(content().overall_status, page::PageStatus::kGood) << "a refusal means that slashing protection works";
}

TEST_F(SignerPageTest, KeyAndCertificateProblemsAreShown) {
    health.key_error = "a.json: the password is wrong";
    expiry.for_clients = kNow + days{3};
    expiry.cluster_ca = kNow - days{1};
    EXPECT_EQ(content().overall_status, page::PageStatus::kBad) << "one certificate has expired";
    EXPECT_THAT(text(), HasSubstr("a.json: the password is wrong"));
    EXPECT_THAT(text(), HasSubstr("The certificate for clients expires in 3 days"));
    EXPECT_THAT(text(), HasSubstr("The cluster&#39;s CA has expired"));
}

}  // namespace
}  // namespace holdfast::signer
