// Goal: URLs are checked before they are used and never show credentials. Method: plain calls.
#include "shared/net/url.hpp"

#include <gtest/gtest.h>

namespace holdfast::net {
namespace {

TEST(Url, Check_TakesWhatPeopleWrite) {
    for (const char* url :
         {"http://localhost", "http://127.0.0.1:5052", "https://user:pass@node.example:443/base?x=1", "http://[::1]:5052/"}) {
        EXPECT_TRUE(check_url(url).has_value()) << url;
    }
}

TEST(Url, Check_RefusesWithASentence) {
    for (const char* url : {"", "node:5052", "ftp://node", "http://", "http://:5052", "http://node:port", "http://node:70000",
                            "http://a b", "http://node/\r\nx: y", "http://node:", "http:///path"}) {
        const auto result = check_url(url);
        ASSERT_FALSE(result.has_value()) << url;
        EXPECT_EQ(result.error().code, ErrorCode::kInvalidArgument);
        EXPECT_NE(result.error().message.find("is not a usable URL"), std::string::npos);
    }
}

TEST(Url, Redact_NoCredentialsRemain) {
    EXPECT_EQ(redact("http://user:secret@node:5052/"), "http://node:5052");
    EXPECT_EQ(redact("https://node/v2/secret"), "https://node/...");
    EXPECT_EQ(redact("https://node?key=secret"), "https://node/...");
    EXPECT_EQ(redact("https://node/..."), "https://node/...");
    EXPECT_EQ(redact("https://node/... (2)"), "https://node/... (2)");
    EXPECT_EQ(redact("http://user:sec@ret@node"), "http://node");
    EXPECT_EQ(redact("http://node/path@x"), "http://node/...");
    EXPECT_EQ(origin("https://user:secret@node:443/v2/secret?key=secret"), "https://node:443");
    EXPECT_EQ(redact("user:secret@node"), "node");
    EXPECT_EQ(redact_query("http://user:secret@node/eth?key=secret#f"), "http://node/eth");
}

TEST(Url, Redact_AlsoOfAPasswordThatIsNotEscaped) {
    for (const char* url : {"http://user:sec/ret@node:5052/x", "http://user:sec#ret@node", "http://user:sec?ret@node"}) {
        EXPECT_EQ(redact(url).find("ret"), std::string::npos) << redact(url);
        const auto checked = check_url(url);
        ASSERT_FALSE(checked.has_value());
        EXPECT_EQ(checked.error().message.find("ret@"), std::string::npos) << checked.error().message;
    }
}

TEST(Url, Check_HidesAPasswordThatWasCutOff) {
    EXPECT_EQ(check_url("http://user:secret").error().message,
              "'http://user:...' is not a usable URL: its port is not a number up to 65535");
}

TEST(Url, Parts_AreReturnedAsWritten) {
    const Url url{"https://User:p%40ss@[FD00:0::1]:07701/a/../b?x=1#f"};
    EXPECT_TRUE(url.is_https());
    EXPECT_EQ(url.credentials(), "User:p%40ss@");
    EXPECT_EQ(url.host(), "FD00:0::1");
    EXPECT_EQ(url.port(), 7701);
    EXPECT_EQ(url.origin(), "https://[FD00:0::1]:07701");
    EXPECT_EQ(url.path(), "/a/../b");
    EXPECT_EQ(url.target(), "/a/../b?x=1#f");
    EXPECT_EQ(host_of("http://127.1:5052"), "127.1");
    EXPECT_EQ(port_of("http://Node"), 80);
    EXPECT_EQ(port_of("https://[::1]"), 443);
    EXPECT_FALSE(Url{"node:5052"}.has_scheme());
}

TEST(Url, Check_AcceptsWhatEarlierReleasesStored) {
    for (const char* url : {"http://me@example.org:secret@127.0.0.1:9", "http://${BUILDER_HOST}:9", "http://[node]"}) {
        EXPECT_TRUE(check_url(url).has_value()) << url;
        EXPECT_EQ(redact(url).find("secret"), std::string::npos);
    }
    EXPECT_EQ(port_of("http://${BUILDER_HOST}:9"), 9);
}

TEST(Url, Redact_AUrlInTheQueryIsNotTheScheme) { EXPECT_EQ(redact("user:secret@node/?next=http://other"), "node/..."); }

TEST(Url, Join_PathBeforeTheQuery) {
    EXPECT_EQ(join_url("http://node:5052", "/eth/v1"), "http://node:5052/eth/v1");
    EXPECT_EQ(join_url("http://node/prefix//", "/eth/v1?a=1"), "http://node/prefix/eth/v1?a=1");
    EXPECT_EQ(join_url("https://u:p@node/?key=K", "/eth/v1"), "https://u:p@node/eth/v1?key=K");
    EXPECT_EQ(join_url("https://node?key=K#f", "/eth/v1?a=1"), "https://node/eth/v1?a=1&key=K");
    EXPECT_EQ(join_url("https://node/?", "/eth/v1"), "https://node/eth/v1");
}

TEST(Url, StrikeOut_WhatAServerRepeats) {
    const auto secrets = secrets_of("https://user:pass%20word@node/v2/longtoken?key=querykey");
    EXPECT_EQ(strike_out("no /v2/longtoken/eth for 'pass word', key=querykey", secrets), "no /v2/***/eth for '***', key=***");
}

TEST(Url, Decode) {
    EXPECT_EQ(percent_decode("/a%20b+c%2F"), "/a b+c/");
    EXPECT_EQ(query_decode("a+b%2b"), "a b+");
    EXPECT_EQ(percent_decode("%"), std::nullopt);
    EXPECT_EQ(percent_decode("%4"), std::nullopt);
    EXPECT_EQ(percent_decode("%zz"), std::nullopt);
}

}  // namespace
}  // namespace holdfast::net
