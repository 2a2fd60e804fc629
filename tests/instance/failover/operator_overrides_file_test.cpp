// Goal: operator overrides survive a restart, and an unreadable file does not prevent startup.
#include "instance/failover/operator_overrides_file.hpp"

#include <gtest/gtest.h>

#include <boost/asio/io_context.hpp>

#include "shared/base/file.hpp"
#include "shared/base/real_clock.hpp"
#include "tests/protector/temporary_directory.hpp"

namespace holdfast::instance {
namespace {

using healthcheck::OperatorOverrides;

class OperatorOverridesFileTest : public testing::Test {
protected:
    OperatorOverridesFileTest() {
        settings.instance = "primary";
        settings.data_dir = directory / ".";
    }
    void keep(const OperatorOverrides& orders) { OperatorOverridesFile{settings, files}.save(orders); }

    boost::asio::io_context io;
    RealClock clock{io.get_executor()};
    StateFiles files{io.get_executor(), clock, 0};
    protector::TemporaryDirectory directory;
    Settings settings{Part::kPrimary};
};

TEST_F(OperatorOverridesFileTest, SavedOverridesAreLoaded) {
    EXPECT_FALSE((OperatorOverridesFile{settings, files}.load())) << "nothing was saved yet";
    const OperatorOverrides paused{WallTime{std::chrono::seconds{1'800'000'000}}, true};
    keep(paused);
    EXPECT_EQ((OperatorOverridesFile{settings, files}.load()), paused);
    keep({});
    EXPECT_EQ((OperatorOverridesFile{settings, files}.load()), OperatorOverrides{});
}

TEST_F(OperatorOverridesFileTest, WithoutADataDirectory_UsesTheControlSocketDirectory) {
    settings.control_socket = settings.data_dir + "/control.sock";
    settings.data_dir.clear();
    keep({std::nullopt, true});
    EXPECT_TRUE(read_file(directory / "primary.orders.json", 1000));
    settings.control_socket = "none";
    EXPECT_FALSE((OperatorOverridesFile{settings, files}.load()));
}

TEST_F(OperatorOverridesFileTest, AMalformedFileIsIgnored) {
    ASSERT_TRUE(write_private_file(directory / "primary.orders.json", "{"));
    EXPECT_FALSE((OperatorOverridesFile{settings, files}.load()));
}

}  // namespace
}  // namespace holdfast::instance
