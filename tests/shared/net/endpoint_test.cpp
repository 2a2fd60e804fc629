#include "shared/net/endpoint.hpp"

#include <gtest/gtest.h>

namespace holdfast::net {
namespace {

TEST(Endpoint, AcceptsCommonForms) {
    const auto text = [](const char* typed) { return parse_endpoint(typed).value().text(); };
    EXPECT_EQ(text("127.0.0.1:7770"), "127.0.0.1:7770");
    EXPECT_EQ(text("localhost:7770"), "127.0.0.1:7770");
    EXPECT_EQ(text("[fd00::1]:0"), "[fd00::1]:0");
    EXPECT_EQ(text("::1:7770"), "[::1]:7770");
    EXPECT_EQ(text("[fe80::1%eth0]:1"), "[fe80::1%eth0]:1");
}

TEST(Endpoint, RejectsHostNamesAndInvalidPorts) {
    for (const char* typed : {"", "7770", ":7770", "127.0.0.1", "127.0.0.1:", "127.0.0.1:x", "127.0.0.1:65536",
                              "example.org:7770", "[example.org]:7770", "[127.example]:7770"}) {
        EXPECT_FALSE(parse_endpoint(typed)) << typed;
    }
}

TEST(Endpoint, RejectsMalformedAddresses) {
    for (const char* typed : {"999.1:80", "127.1:80", "256.0.0.1:80", "1.2.3.4.5:80", "1..2.3:80", ".:80", "7:80", "[:]:80",
                              "[1::2::3]:80", "[12345::1]:80", "[%eth0:]:80"}) {
        EXPECT_FALSE(parse_endpoint(typed)) << typed;
    }
    EXPECT_TRUE(parse_endpoint("[::ffff:10.0.0.1]:80"));
}

TEST(Endpoint, Loopback) {
    for (const char* typed : {"127.0.0.1:1", "127.1.2.3:1", "localhost:1", "[::1]:1"}) {
        EXPECT_TRUE(parse_endpoint(typed).value().is_loopback()) << typed;
    }
    for (const char* typed : {"0.0.0.0:1", "[::]:1", "10.0.0.1:1"}) {
        EXPECT_FALSE(parse_endpoint(typed).value().is_loopback()) << typed;
    }
}

}  // namespace
}  // namespace holdfast::net
