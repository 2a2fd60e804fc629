// Goal: two setup commands cannot run at the same time.
#include "cli/setup/machine/machine_lock.hpp"

#include <gtest/gtest.h>

#include <filesystem>
#include <optional>

namespace holdfast::cli {
namespace {

TEST(MachineLock, IsExclusive_AndReleasedOnDestruction) {
    std::string name = testing::TempDir() + "holdfast-lock-XXXXXX";
    const Layout layout{::mkdtemp(name.data())};
    EXPECT_FALSE(MachineLock::take(layout)) << "there is no folder yet";
    std::filesystem::create_directories(layout.settings());
    {
        const auto first = MachineLock::take(layout);
        ASSERT_TRUE(first);
        const auto second = MachineLock::take(layout);
        ASSERT_FALSE(second);
        EXPECT_EQ(second.error().code, ErrorCode::kRefused);
    }
    EXPECT_TRUE(MachineLock::take(layout));
    std::filesystem::remove_all(layout.root);
}

}  // namespace
}  // namespace holdfast::cli
