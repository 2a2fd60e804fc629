// Limits of TOML and JSON are found in the text, and strings and comments do not count.
#include "shared/base/parse_limits.hpp"

#include <gmock/gmock.h>
#include <unistd.h>

#include <filesystem>
#include <fstream>
#include <string>
#include <vector>

#include "shared/base/options_file.hpp"

namespace holdfast {
namespace {

std::string dotted(std::size_t parts, const std::string& part = "a") {
    std::string key = part;
    while (--parts > 0) key.append(".").append(part);
    return key;
}

TEST(DeepTomlKey, IsFoundInKeysHeadersAndInlineTables) {
    EXPECT_EQ(find_deep_toml_key(dotted(16) + " = 1.5\n"), std::nullopt);
    EXPECT_EQ(find_deep_toml_key("x = 1\n" + dotted(17) + " = 1\n"), 2U);
    EXPECT_EQ(find_deep_toml_key("[" + dotted(17, R"("a=b")") + "]"), 1U);
    EXPECT_EQ(find_deep_toml_key("x = {" + dotted(17, "'#'") + " = 1}"), 1U);
}

TEST(DeepTomlKey, StringsAndCommentsNeitherCountNorHideOne) {
    const std::string many = dotted(40);
    const std::vector<std::string> lines{"# it's " + many,
                                         "x = \"\\\"" + many + '"',
                                         "x = '\\' # " + many,
                                         "x = \"\"\"\n" + many + std::string(4, '"'),
                                         "x = '''" + many + std::string(5, '\''),
                                         "x = " + std::string(2, '"')};
    for (const std::string& line : lines) {
        EXPECT_EQ(find_deep_toml_key(line), std::nullopt) << line;
        EXPECT_TRUE(find_deep_toml_key(std::string{line}.append("\n").append(many).append(" = 1"))) << line;
    }
}

TEST(JsonValues, AreCountedOutsideStrings) {
    const std::string text = R"({"a": [1, 2, 3], "b": "[,\",{"})";
    EXPECT_EQ(count_json_values(text), 6U);
    EXPECT_EQ(count_json_values(R"(["\\", "", "\\\",", 1])"), 5U) << "only an odd number of backslashes escapes a quote";
    EXPECT_EQ(count_json_values("\"unterminated, \\"), 1U);
}

Result<OptionValues> read_options_text(const std::string& text) {
    const std::string file = testing::TempDir() + "holdfast-options-" + std::to_string(::getpid()) + ".toml";
    std::ofstream{file} << text;
    Result<OptionValues> options = read_options_file(file);
    std::filesystem::remove(file);
    return options;
}

TEST(OptionsFile, IsReadInAnySpelling_AndSurvivesRendering) {
    const std::string text =
        "fee_recipient = '0x12'\nnotify = [\n  \"a\",  # one\n  'b\"',\n]\nbuilder = true\nhistory = 4_00\n";
    const OptionValues options = read_options_text(text).value();
    EXPECT_EQ(render_options(options),
              "builder = true\nfee-recipient = \"0x12\"\nhistory = 400\nnotify = [\"a\", \"b\\\"\"]\n");
    EXPECT_EQ(read_options_text(render_options(options)).value(), options);
    EXPECT_EQ(option_text(options, "graffiti"), "");
}

std::string misplaced_at(std::string_view text) {
    const std::optional<TextPosition> at = find_misplaced_toml_character(text);
    return at ? std::to_string(at->line) + ":" + std::to_string(at->column) : "none";
}

TEST(MisplacedTomlCharacter, IsFoundWhereTheParserTestsForWhitespace) {
    EXPECT_EQ(misplaced_at("\u00E9 = 1"), "1:1");
    EXPECT_EQ(misplaced_at("a = 1\nb = '\u00E9' \u3001"), "2:9");
    EXPECT_EQ(misplaced_at("a = 1.'\u00E9'"), "1:8");
    EXPECT_EQ(misplaced_at("a = [{}, 1'\u00E9']"), "1:12");
    EXPECT_EQ(misplaced_at("a = \"\"\"x\\\n  \u00E9\"\"\""), "2:3");
}

TEST(MisplacedTomlCharacter, StringsCommentsAndByteOrderMarkAreAllowed) {
    for (const char* text : {"\uFEFFa = 1# \u00E9", "[a.'\u00E9']\nb.'\u00E9'='\u00E9'", "a = [1,'\u00E9',{b=1,c.'\u00E9'=2}]",
                             "a = '''\\\n\u00E9'''", "a = \"\"\"\\\\\u00E9\n\u00E9\"\"\"", "a = 'unterminated\nb = '\u00E9'"}) {
        EXPECT_EQ(misplaced_at(text), "none") << text;
    }
}

TEST(OptionsFile, NonAsciiKeyIsRefused) {
    EXPECT_THAT(read_options_text("a = 1\ncaf\u00E9 = 1\n").error().message,
                testing::HasSubstr("line 2: unexpected non-ASCII character in column 4"));
}

TEST(OptionsFile, DeepKeyIsRefused) {
    EXPECT_THAT(read_options_text(dotted(200'000) + " = 1\n").error().message, testing::HasSubstr("more than 16 dotted parts"));
}

}  // namespace
}  // namespace holdfast
