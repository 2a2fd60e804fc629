// Goal: options are written in the form that the programs read, and changing one preserves the rest of the file.
#include "cli/setup/machine/config_files.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <sys/stat.h>
#include <unistd.h>

#include <fstream>
#include <iterator>

#include "cli/setup/machine/machine_files.hpp"

namespace holdfast::cli {
namespace {

using testing::HasSubstr;

class PartFiles : public testing::Test {
protected:
    std::filesystem::path folder{std::filesystem::temp_directory_path() / ("part_files." + std::to_string(::getpid()))};
    std::filesystem::path file{folder / "primary.toml"};

    void SetUp() override { std::filesystem::create_directories(folder); }
    void TearDown() override { std::filesystem::remove_all(folder); }
    void write(const std::string& text) const { std::ofstream{file} << text; }
    [[nodiscard]] std::string text() const {
        std::ifstream stream{file};
        return {std::istreambuf_iterator<char>{stream}, {}};
    }
};

TEST_F(PartFiles, AChange_PreservesTheRest) {
    write("# mine\nlisten = \"127.0.0.1:1\"\ncluster-name = \"x\"\ncluster = \"/a\"  # this one\ngraffiti = \"cluster = b\"\n");
    ::chmod(file.c_str(), 0640);
    ASSERT_TRUE(set_value_in(file, "cluster", "\"/b\""));
    EXPECT_EQ(text(), "# mine\nlisten = \"127.0.0.1:1\"\ncluster-name = \"x\"\ncluster = \"/b\"\ngraffiti = \"cluster = b\"\n");
    struct stat status {};
    ASSERT_EQ(::stat(file.c_str(), &status), 0);
    EXPECT_EQ(status.st_mode & 07777U, 0640U);
    EXPECT_EQ(value_in(file, "cluster"), "/b");
    EXPECT_EQ(value_in(file, "cluster-name"), "x");
    EXPECT_EQ(value_in(file, "keystores"), "");
}

TEST_F(PartFiles, EscapedQuotesAndBackslashes_AreDecoded) {
    write("cluster = \"/a \\\"b\\\" \\\\c\"  # \"comment\"\n");
    EXPECT_EQ(value_in(file, "cluster"), "/a \"b\" \\c");
}

TEST_F(PartFiles, ANewOption_IsInsertedBeforeTheFirstTable) {
    write("a = 1\n\n[chain]\ncluster = \"other\"\n");
    ASSERT_TRUE(set_value_in(file, "cluster", "\"/b\""));
    EXPECT_EQ(text(), "a = 1\n\ncluster = \"/b\"\n[chain]\ncluster = \"other\"\n");
    write("a = 1\n");
    ASSERT_TRUE(set_value_in(file, "b", "2"));
    EXPECT_EQ(text(), "a = 1\nb = 2\n");
}

TEST_F(PartFiles, AnExistingFile_IsNotOverwritten) {
    write("the user's");
    EXPECT_FALSE(write_new_file(file, "ours", Access::kPublic).value());
    EXPECT_EQ(text(), "the user's");
}

TEST(RenderInstance, OmitsDefaults) {
    const std::string primary = render_instance({}, {.part = "primary", .beacon_nodes = {"http://127.0.0.1:5052"}});
    EXPECT_THAT(primary, HasSubstr("beacon-nodes = [\"http://127.0.0.1:5052\"]\nkeystores = \"/etc/holdfast/keystores\"\n"
                                   "cluster = \"/etc/holdfast/cluster.toml\"\ndata-dir = \"/var/lib/holdfast/primary\"\n"));
    EXPECT_EQ(primary.find("control"), std::string::npos);
    const std::string elsewhere = render_instance({"/tmp/x"}, {.part = "primary", .beacon_nodes = {"http://a", "http://b"}});
    EXPECT_THAT(elsewhere, HasSubstr("control-socket = \"/tmp/x/run/holdfast/primary.sock\"\n"));
}

TEST(RenderInstance, RecordsEarningsUnlessOverridden) {
    EXPECT_THAT(render_instance({}, {.part = "secondary"}), HasSubstr("\nearnings-days = 400\n"));
    const OptionValues off{{"history", {OptionValue::Form::kBare, {"0"}}}};
    EXPECT_THAT(render_instance({}, {.part = "secondary", .more = off}), testing::Not(HasSubstr("earnings-days")));
}

TEST(TomlText, KeepsEveryCharacter) { EXPECT_EQ(toml_text("a\"b\\c\n"), "\"a\\\"b\\\\c\\u000A\""); }

TEST_F(PartFiles, AListOnSeveralLines_IsReplacedOrRemovedWhole) {
    write(
        "beacon_nodes = [  # mine ]\n  \"http://[::1]:1\",\n  'http://b/#]',\n]\nattestation-threshold = 1 # [\ngraffiti = "
        "\"x\"\n");
    ASSERT_TRUE(set_value_in(file, "beacon-nodes", "[\"http://c\"]"));
    ASSERT_TRUE(set_value_in(file, "attestation-threshold", ""));
    ASSERT_TRUE(set_value_in(file, "missing", ""));
    EXPECT_EQ(text(), "beacon-nodes = [\"http://c\"]\ngraffiti = \"x\"\n");
}

}  // namespace
}  // namespace holdfast::cli
