// Requests of web pages, and host names that a page can point at this machine, are refused; programs are not.
#include "shared/net/browser_guard.hpp"

#include <gtest/gtest.h>

namespace holdfast::net {
namespace {

TEST(BrowserGuard, AcceptsProgramsAndTypedAddresses) {
    for (const char* host : {"127.0.0.1:7701", "LocalHost", "[::1]:7701", "10.0.0.1"}) {
        EXPECT_FALSE(refuse_web_page({{"host", host}, {"sec-fetch-site", "none"}})) << host;
    }
    EXPECT_FALSE(refuse_web_page({{"sec-fetch-mode", "cors"}})) << "as the fetch of Node.js sends it";
}

TEST(BrowserGuard, RefusesPagesAndForeignNames) {
    EXPECT_TRUE(refuse_web_page({{"host", "localhost"}, {"origin", "null"}}));
    EXPECT_TRUE(refuse_web_page({{"host", "localhost"}, {"sec-fetch-site", "same-origin"}}));
    for (const char* host : {"", "page.example", "127.0.0.1.page.example:80", "localhost.page.example"}) {
        EXPECT_TRUE(refuse_web_page({{"host", host}})) << host;
        EXPECT_FALSE(is_loopback_host(requested_host({{"host", host}}).value_or(""))) << host;
    }
}

TEST(BrowserGuard, LoopbackIsNarrowerThanSafe) {
    EXPECT_TRUE(is_loopback_host(requested_host({{"host", "[::1]:80"}}).value_or("")));
    EXPECT_FALSE(is_loopback_host("10.0.0.1"));
    EXPECT_FALSE(is_loopback_host(""));
}

}  // namespace
}  // namespace holdfast::net
