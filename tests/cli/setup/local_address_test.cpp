// Goal: an archive copied to the wrong machine is detected by its address.
#include "cli/setup/machine/local_address.hpp"

#include <gtest/gtest.h>

namespace holdfast::cli {
namespace {

TEST(OwnAddress, DistinguishesLocalFromRemoteAddresses) {
    EXPECT_TRUE(may_be_local("https://127.0.0.3:7701"));
    // Reserved for documentation (RFC 5737, RFC 3849), so no machine has them.
    EXPECT_FALSE(may_be_local("https://192.0.2.7:7701"));
    EXPECT_FALSE(may_be_local("https://[2001:db8::7]:7701"));
    EXPECT_TRUE(may_be_local("https://protector.example.org:7701")) << "a name may resolve to any address";
}

}  // namespace
}  // namespace holdfast::cli
