// Goal: the signer refuses to start without access control or with an unsuitable protector cluster, and its errors say what to
// do.
#include "signer/options.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <filesystem>
#include <fstream>

#include "shared/base/base64.hpp"
#include "signer/access.hpp"
#include "signer/health.hpp"
#include "tests/protector/temporary_directory.hpp"

namespace holdfast::signer {
namespace {

using testing::Contains;
using testing::HasSubstr;
using testing::IsEmpty;

constexpr const char* kHoodi = "0x212f13fc4df078b6cb7db228f1c8307566dcecf900867401a92023d7ba99cb5f";

struct OptionsTest : testing::Test {
    protector::TemporaryDirectory folder;

    std::string write(const std::string& name, const std::string& text, bool open_to_others = false) const {
        std::string path = folder / name;
        std::ofstream{path} << text;
        using std::filesystem::perms;
        std::filesystem::permissions(path, open_to_others ? perms::owner_all | perms::others_read : perms::owner_read);
        return path;
    }
    std::string cluster(const std::string& mode = "shared", const std::string& root = kHoodi) const {
        return write(mode + root.substr(0, 6) + ".toml",
                     "name = \"test\"\nquorum = 1\nmode = \"" + mode +
                         "\"\n[chain]\ngenesis-time = 1\ngenesis-validators-root = \"" + root +
                         "\"\nslot-duration-ms = 12000\nslots-per-epoch = 32\n[[member]]\nname = \"p1\"\nurl = "
                         "\"http://127.0.0.1:1\"\n");
    }
    // The problems with these arguments; empty if there are none.
    Problems problems(std::vector<std::string> more, const std::string& cluster_file = "") const {
        std::vector<std::string> arguments{"--keystores", folder / ".", "--cluster",
                                           cluster_file.empty() ? cluster() : cluster_file};
        arguments.insert(arguments.end(), more.begin(), more.end());
        auto parsed = parse_options(arguments);
        return std::holds_alternative<Problems>(parsed) ? std::get<Problems>(parsed) : Problems{};
    }
};

TEST_F(OptionsTest, LoopbackNeedsNoFurtherOptions) { EXPECT_THAT(problems({}), IsEmpty()); }

TEST_F(OptionsTest, FencedClusterIsRejected) {
    EXPECT_THAT(problems({}, cluster("fenced")), Contains(HasSubstr("--mode shared")));
}

TEST_F(OptionsTest, CustomNetworkNeedsForkVersions) {
    const std::string unknown = cluster("shared", "0x" + std::string(64, '5'));
    EXPECT_THAT(problems({}, unknown), Contains(HasSubstr("fork-versions: ")));
    EXPECT_THAT(problems({"--fork-versions", "genesis=0x10000038,capella=0x40000038,gloas=0x80000038"}, unknown), IsEmpty());
}

TEST_F(OptionsTest, NonLoopbackNeedsTlsAndAuthentication) {
    const std::string pem = write("server.pem", "");
    const std::string users = write("users", "anna:secret\n");
    EXPECT_THAT(problems({"--listen", "10.0.0.5:9000"}), Contains(HasSubstr("plain HTTP")));
    EXPECT_THAT(problems({"--listen", "10.0.0.5:9000", "--users", users}), Contains(HasSubstr("plain HTTP")));
    const std::vector<std::string> tls{"--listen", "10.0.0.5:9000", "--server-certificate", pem, "--server-key", pem};
    const auto with = [&tls](const std::string& option, const std::string& value) {
        std::vector<std::string> arguments = tls;
        arguments.push_back(option);
        arguments.push_back(value);
        return arguments;
    };
    EXPECT_THAT(problems(tls), Contains(HasSubstr("--client-ca or --users")));
    EXPECT_THAT(problems(with("--users", users)), IsEmpty());
    EXPECT_THAT(problems(with("--client-ca", pem)), IsEmpty());
}

TEST_F(OptionsTest, UsersFileMayBeReadButNotWrittenByOurGroup) {
    using std::filesystem::perms;
    const std::string users = write("users", "anna:secret\n");
    std::filesystem::permissions(users, perms::owner_read | perms::group_read);
    EXPECT_THAT(problems({"--users", users}), IsEmpty());
    std::filesystem::permissions(users, perms::owner_read | perms::group_read | perms::group_write);
    EXPECT_THAT(problems({"--users", users}), Contains(HasSubstr("chmod 600")));
}

TEST_F(OptionsTest, ExposedOrMalformedUsersFileIsRejected) {
    EXPECT_THAT(problems({"--users", write("open", "anna:secret\n", true)}), Contains(HasSubstr("chmod 600")));
    EXPECT_THAT(problems({"--users", write("broken", "anna\n")}), Contains(HasSubstr("line 1: expected NAME:PASSWORD")));
    EXPECT_THAT(problems({"--users", write("empty", "# comment\n")}), Contains(HasSubstr("lists no users")));
}

int status_for(const Access& access, const std::string& host, const std::string& credentials = "") {
    net::ServerRequest request;
    request.message.headers.push_back({"host", host});
    if (!credentials.empty()) request.message.headers.push_back({"authorization", "Basic " + to_base64(credentials)});
    const auto refusal = access.refuse(request);
    return refusal ? refusal->status : 200;
}

TEST_F(OptionsTest, OnlyValidCredentialsAreAccepted) {
    Access access{write("users", "anna:secret\nbob:p:q\n"), true, {}};
    ASSERT_TRUE(access.read_users());
    EXPECT_EQ(200, status_for(access, "signer", "anna:secret"));
    EXPECT_EQ(200, status_for(access, "signer", "bob:p:q"));
    for (const char* wrong : {"", "anna:secre", "anna:p:q", "bob:secret", "anna:secret\n"}) {
        EXPECT_EQ(401, status_for(access, "signer", wrong)) << wrong;
    }
    const auto refusal = access.refuse({});
    ASSERT_TRUE(refusal);
    EXPECT_TRUE(net::find_header(refusal->headers, "www-authenticate").has_value()) << "Teku needs the challenge header";
}

TEST(AccessTest, UnknownHostNameIsRefused) {
    const Access access{"", false, {"signer.home"}};
    for (const char* good : {"127.0.0.1:9000", "localhost:9000", "LOCALHOST", "[::1]:9000", "signer.home:9000"}) {
        EXPECT_EQ(200, status_for(access, good)) << good;
    }
    for (const char* bad : {"evil.example:9000", "127.0.0.1.example", "", "home"})
        EXPECT_EQ(403, status_for(access, bad)) << bad;
}

TEST(HealthTest, DownWithoutQuorum) {
    HealthFacts facts;
    facts.quorum = 1;
    facts.keys = 2;
    EXPECT_STREQ("loading", facts.state());
    facts.serving = true;
    EXPECT_STREQ("no quorum", facts.state());
    EXPECT_THAT(render(facts), HasSubstr(R"("outcome":"DOWN")"));
    protection::MemberStatus member;
    member.name = "p1";
    member.reachable = true;
    member.state = "voting";
    facts.members.push_back(member);
    EXPECT_STREQ("ready", facts.state());
    EXPECT_THAT(render(facts), HasSubstr(R"("outcome":"UP")"));
    EXPECT_THAT(render(facts), HasSubstr(R"("keys-loaded":2)"));
}

}  // namespace
}  // namespace holdfast::signer
