// Goal: a plan survives packing and unpacking, and its archive is private.
#include "cli/setup/machine/machine_plan.hpp"

#include <gtest/gtest.h>
#include <sys/stat.h>
#include <unistd.h>

#include <fstream>

namespace holdfast::cli {
namespace {

namespace fs = std::filesystem;

class MachinePlanTest : public testing::Test {
protected:
    fs::path folder{fs::temp_directory_path() / ("machine_plan." + std::to_string(::getpid()))};

    void SetUp() override { fs::create_directories(folder / "p2"); }
    void TearDown() override { fs::remove_all(folder); }
};

TEST_F(MachinePlanTest, RoundTripsThroughItsArchive) {
    const MachinePlan plan{.protector = "p2",
                           .instance = "secondary",
                           .operator_name = "admin",
                           .control_listen = "10.0.1.2:7772",
                           .primary = "https://10.0.1.1:7772",
                           .beacon_nodes = {"http://127.0.0.1:5052", "http://10.0.1.2:5052"},
                           .fee_recipient = "0x8943545177806ed17b9f23f0a21ee5948ecaa776",
                           .rejoin = true};
    std::ofstream{folder / "p2" / "machine.toml"} << plan.render();
    const fs::path archive = folder / "p2.tar.gz";
    ASSERT_TRUE(pack_machine(folder / "p2", archive));
    EXPECT_FALSE(fs::exists(folder / "p2"));
    struct stat status {};
    ASSERT_EQ(::stat(archive.c_str(), &status), 0);
    EXPECT_EQ(status.st_mode & 07777U, 0600U);

    const auto unpacked = unpack_machine(archive, folder / "there");
    ASSERT_TRUE(unpacked) << unpacked.error().message;
    const auto read = MachinePlan::read(unpacked.value() / "machine.toml");
    ASSERT_TRUE(read) << read.error().message;
    EXPECT_EQ(read.value().render(), plan.render());
    EXPECT_EQ(read.value().beacon_nodes, plan.beacon_nodes);
    EXPECT_TRUE(read.value().rejoin);
}

TEST_F(MachinePlanTest, AnUnrelatedArchive_IsRefused) {
    std::ofstream{folder / "p2" / "photo.jpg"} << "x";
    ASSERT_TRUE(pack_machine(folder / "p2", folder / "other.tar.gz"));
    EXPECT_EQ(unpack_machine(folder / "other.tar.gz", folder / "there").error().code, ErrorCode::kMalformed);
    EXPECT_EQ(unpack_machine(folder / "missing.tar.gz", folder / "there").error().code, ErrorCode::kMalformed);
}

}  // namespace
}  // namespace holdfast::cli
