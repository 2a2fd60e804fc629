#include "cli/run/run_options.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <cstdlib>
#include <filesystem>
#include <fstream>

#include "cli/run_directory.hpp"
#include "shared/base/program.hpp"
#include "tests/protector/temporary_directory.hpp"

namespace holdfast::cli {
namespace {

using testing::ElementsAre;
using testing::HasSubstr;

Words with_required(Words words) {
    words.insert(words.end(), {"--beacon-nodes", "http://127.0.0.1:1", "--keymanager-listen", "0.0.0.0:7500"});
    return words;
}

RunOptions valid_options(const Words& words, const std::vector<std::string>& environment = {}) {
    RunOptions options;
    EXPECT_EQ(read_run_options(words, environment, options), std::nullopt);
    return options;
}

std::string usage_error(const Words& words, const std::vector<std::string>& environment = {}) {
    RunOptions options;
    testing::internal::CaptureStderr();
    EXPECT_EQ(read_run_options(words, environment, options), 2);
    return testing::internal::GetCapturedStderr();
}

TEST(RunOptions, FlagsOverrideVariables_AndVariablesTheFile) {
    const protector::TemporaryDirectory directory;
    std::filesystem::create_directories(directory / "");
    std::ofstream{directory / "run.toml"} << "graffiti = 'file'\ngas_limit = 1\nbuilder = true\nkeystores = 'keys'\n";
    const RunOptions options =
        valid_options({"--graffiti", "a \"flag\""},
                      {"HOLDFAST_CONFIG=" + directory / "run.toml", "HOLDFAST_GRAFFITI=variable", "HOLDFAST_GAS_LIMIT=2",
                       "HOLDFAST_BUILDER=", "HOLDFAST_BEACON_NODES=http://a:1, http://b:2", "HOLDFAST_DATA_DIR=/data/"});
    EXPECT_EQ(options.layout.root, "/data");
    EXPECT_EQ(option_text(options.primary, "graffiti"), "a \"flag\"");
    EXPECT_THAT(render_options(options.primary), testing::AllOf(HasSubstr("gas-limit = 2\n"), HasSubstr("builder = true\n")));
    EXPECT_THAT(options.primary.at("beacon-nodes").items, ElementsAre("http://a:1", "http://b:2"));
    EXPECT_EQ(option_text(options.primary, "keystores"), std::filesystem::current_path() / "keys");
}

TEST(RunOptions, ByDefault_EarningsAreRecordedAndAllIsInTheDataDirectory) {
    const RunOptions options = valid_options(with_required({}));
    EXPECT_EQ(option_text(options.primary, "earnings-days"), "400");
    EXPECT_EQ(option_text(options.primary, "ready-without-keys"), "true");
    for (const char* path : {"data-dir", "control-socket", "keystores", "keymanager-token-file"}) {
        EXPECT_THAT(option_text(options.primary, path), testing::StartsWith("/var/lib/holdfast/")) << path;
    }
}

TEST(RunOptions, VariablesOfKubernetesServices_AreIgnored) {
    const RunOptions options = valid_options(
        with_required({}), {"HOLDFAST_PORT=tcp://10.0.0.1:7770", "HOLDFAST_SERVICE_HOST=10.0.0.1", "HOLDFAST_SERVICE_PORT=7770",
                            "HOLDFAST_PORT_7770_TCP_PORT=7770", "HOLDFAST_PROTECTOR_PORT=tcp://10.0.0.2:9",
                            "HOLDFAST_VERSION=1", "HOLDFAST_CLUSTER=/etc/other.toml", "HOLDFAST_FEE_RECIPENT=0x00"});
    EXPECT_EQ(options.protector_port, 7701U);
    EXPECT_FALSE(options.primary.contains("cluster"));
    EXPECT_THAT(options.unknown_variables, ElementsAre("HOLDFAST_FEE_RECIPENT"));
}

TEST(RunOptions, SlashingProtectionOptions_StayOutOfThePrimarysFile) {
    const RunOptions options =
        valid_options(with_required({"--slashing-protection-file", "none", "--last-signed-epoch", "12"}));
    EXPECT_TRUE(options.new_validators);
    EXPECT_EQ(options.history, "");
    EXPECT_EQ(options.last_signed_epoch, "12");
    for (const char* name : {"history", "new-validators", "last-signed-epoch"}) EXPECT_FALSE(options.primary.contains(name));
}

TEST(RunOptions, VariablesFromAnEnvironmentFile_NeverNameAnotherDirectory) {
    EXPECT_EQ(valid_options(with_required({}), {"HOLDFAST_DATA_DIR=/data\r", "HOLDFAST_BUILDER=\r"}).layout.root, "/data");
    EXPECT_THAT(usage_error(with_required({}), {"HOLDFAST_DATA_DIR=\"/data\"\r"}), HasSubstr("HOLDFAST_DATA_DIR: the quotes"));
    EXPECT_THAT(usage_error(with_required({}), {"HOLDFAST_DATA_DIR=~/data"}), HasSubstr("HOLDFAST_DATA_DIR: only a shell"));
    EXPECT_THAT(usage_error(with_required({}), {"HOLDFAST_GRAFFITI='a b'"}), HasSubstr("HOLDFAST_GRAFFITI: the quotes"));
    EXPECT_EQ(option_text(valid_options(with_required({}), {"HOLDFAST_GRAFFITI=~hi"}).primary, "graffiti"), "~hi");
}

// NOLINTBEGIN(concurrency-mt-unsafe): one thread
class PathVariables : public testing::Test {
protected:
    void SetUp() override { TearDown(); }
    void TearDown() override {
        for (const char* name : {"HOLDFAST_DATA_DIR", "HOLDFAST_CONFIG", kRunVariable, kClusterVariable}) ::unsetenv(name);
    }
};

TEST_F(PathVariables, OtherCommandsRejectShellSyntaxToo) {
    for (const char* name : {"HOLDFAST_DATA_DIR", "HOLDFAST_CONFIG", kRunVariable, kClusterVariable}) {
        for (const auto& [value, problem] : {std::pair{"\"/data\"\r", ": the quotes"}, std::pair{"~/data", ": only a shell"}}) {
            ::setenv(name, value, 1);
            const auto found = find_run_installation("", name == std::string{kRunVariable} ? kRunVariable : kClusterVariable);
            ASSERT_FALSE(found) << name;
            EXPECT_THAT(found.error().message, testing::StartsWith(std::string{name} + problem));
            EXPECT_TRUE(find_run_installation("/data")) << "a flag overrides " << name;
        }
        ::unsetenv(name);
    }
}

TEST_F(PathVariables, ATrailingCarriageReturnIsDropped_UnlessThePathExists) {
    const protector::TemporaryDirectory directory;
    ::setenv(kRunVariable, (directory / "run\r").c_str(), 1);
    EXPECT_EQ(run_folder(), directory / "run");
    std::filesystem::create_directories(directory / "run\r");
    EXPECT_EQ(run_folder(), directory / "run\r");
}
// NOLINTEND(concurrency-mt-unsafe)

TEST(RunOptions, Help_DoesNotMentionRequireHistory) {
    RunOptions options;
    testing::internal::CaptureStdout();
    EXPECT_EQ(read_run_options({"--help"}, {}, options), 0);
    EXPECT_THAT(testing::internal::GetCapturedStdout(),
                testing::AllOf(HasSubstr("--new-validators"), testing::Not(HasSubstr("require-history"))));
}

TEST(RunOptions, SlashingProtectionFile_IsNotPassedOn_AndItsFormerNameIsRefused) {
    const RunOptions options = valid_options(with_required({"--slashing-protection-file", "old.json"}));
    EXPECT_EQ(options.history, "old.json");
    EXPECT_FALSE(options.primary.contains("history") || options.primary.contains("slashing-protection-file"));
    EXPECT_THAT(usage_error(with_required({"--history", "old.json"})), HasSubstr("use --slashing-protection-file"));
    EXPECT_THAT(usage_error(with_required({}), {"HOLDFAST_HISTORY=old.json"}), HasSubstr("HOLDFAST_HISTORY has been renamed"));
}

TEST(RunOptions, InvalidOptions_AreReported) {
    EXPECT_THAT(usage_error(with_required({}), {"HOLDFAST_BUILDER=yes"}), HasSubstr("(from HOLDFAST_BUILDER)"));
    EXPECT_THAT(usage_error(with_required({"--slashing-protection-file", "400"})), HasSubstr("--earnings-days"));
    EXPECT_THAT(usage_error(with_required({"--cluster", "cluster.toml"})), HasSubstr("--cluster"));
    EXPECT_THAT(usage_error({}), testing::AllOf(HasSubstr("beacon-nodes: is required"), HasSubstr("keystores: is required")));
}

}  // namespace
}  // namespace holdfast::cli
