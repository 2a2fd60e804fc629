// The default auth data of a builder. The examples are from builder-specs.
#include "shared/signing/builder_settings.hpp"

#include <gtest/gtest.h>

#include <utility>

namespace holdfast::signing {
namespace {

TEST(BuilderSettings, HostNameIsSigned) {
    for (const auto& [url, expected] : std::initializer_list<std::pair<const char*, const char*>>{
             {"https://builder.example.com/", "builder.example.com"},
             {"https://Builder.Example.com:443/bids?x=1", "builder.example.com"},
             {"https://user:pw@builder.example.com/", "builder.example.com"},
             {"https://10.0.0.5:18550/eth/v1/builder", "10.0.0.5"},
             {"https://[0:0:0:0:0:0:0:1]:8443/", "[::1]"},
             {"https://[::ffff:192.0.2.1]/", "[::ffff:c000:201]"},
             {"https://[2001:DB8::1:0:0:1]", "[2001:db8::1:0:0:1]"},
             {"https://[fe80::]", "[fe80::]"}}) {
        const Result<ExternalBuilder> builder = builder_at(url);
        ASSERT_TRUE(builder) << url << ": " << builder.error().message;
        EXPECT_EQ(builder.value().url, url);
        EXPECT_EQ((std::string{builder.value().auth_data.begin(), builder.value().auth_data.end()}), expected) << url;
    }
}

TEST(BuilderSettings, NoUrl_Refused) {
    for (const std::string url : {"", "builder.example.com", "https://", "https://[::zz]", "ftp://builder.example.com"}) {
        EXPECT_FALSE(builder_at(url)) << url;
    }
    EXPECT_FALSE(builder_at("https://builder.example.com/" + std::string(2048, 'x')));
}

}  // namespace
}  // namespace holdfast::signing
