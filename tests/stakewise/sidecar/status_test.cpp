// Goal: the status shows which relayer gets no signatures and why, and untrusted text is HTML-escaped.
#include "stakewise/sidecar/status.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace holdfast::sidecar {
namespace {

using testing::HasSubstr;
using testing::IsEmpty;
using testing::Not;

class SidecarStatus : public testing::Test {
protected:
    StatusSnapshot snapshot{"hoodi", "node 3 of home", false, 2, 2, {{}}, WallTime{std::chrono::hours{1000}}};
    RelayerReport& relayer = snapshot.relayers[0];
    void SetUp() override {
        relayer.url = "http://relayer";
        relayer.last_response = snapshot.now - std::chrono::seconds{5};
    }
};

TEST_F(SidecarStatus, Healthy) {
    EXPECT_THAT(problems_of(snapshot), IsEmpty());
    EXPECT_EQ(status_value(snapshot)["status"].asString(), "ready");
    EXPECT_EQ(status_page(snapshot).overall_status, page::PageStatus::kGood);
}

TEST_F(SidecarStatus, UnresponsiveRelayer) {
    relayer.last_response = snapshot.now - std::chrono::minutes{1};
    relayer.problem = "<b>refused</b>";
    EXPECT_EQ(problems_of(snapshot).size(), 1U);
    EXPECT_EQ(status_value(snapshot)["status"].asString(), "not ready");
    const page::Content page = status_page(snapshot);
    EXPECT_EQ(page.overall_status, page::PageStatus::kBad);
    EXPECT_THAT(page.html, HasSubstr("gets no signatures"));
    EXPECT_THAT(page.html, Not(HasSubstr("<b>refused")));
}

TEST_F(SidecarStatus, NoUsableBeaconNode) {
    snapshot.beacon_problem = "no usable beacon node";
    EXPECT_EQ(status_value(snapshot)["status"].asString(), "not ready");
    EXPECT_THAT(status_page(snapshot).html, HasSubstr("no usable beacon node"));
}

TEST_F(SidecarStatus, RefusalsAndMissingKeysAreShown) {
    relayer.refused["its deposit would belong to another vault"] = 3;
    snapshot.validators = 5;
    const page::Content page = status_page(snapshot);
    EXPECT_EQ(page.overall_status, page::PageStatus::kNotice);
    EXPECT_THAT(page.html, HasSubstr("3 signatures refused"));
    EXPECT_THAT(page.html, HasSubstr("cannot sign for 3 validators"));
}

}  // namespace
}  // namespace holdfast::sidecar
