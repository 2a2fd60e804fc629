#include "shared/base/toml_editor.hpp"

#include <gtest/gtest.h>

namespace holdfast {
namespace {

std::string without_key_a(std::string_view text) {
    Result<TomlEditor> editor = TomlEditor::open(text);
    editor.value().remove({"keys"}, "a");
    return editor.value().text().value();
}

TEST(TomlEditor, RemovesOnlyTheNamedTable) {
    EXPECT_EQ(without_key_a("[keys.\"a\"]\nx = 1\n# kept\n  [keys.'b']\r\n  y = 2\r\n"), "# kept\n  [keys.'b']\r\n  y = 2\r\n");
    EXPECT_EQ(without_key_a("[keys.a]\nx = '''\n[keys.b]\n'''\n[keys.c] # kept\n[[keys.a.list]]\nz = [\n1]"),
              "[keys.c] # kept\n");
    EXPECT_EQ(without_key_a("[keys]\na.x = 1\nb = {y = 2} # kept\na.y = 3\n"), "[keys]\nb = {y = 2} # kept\n");
}

TEST(TomlEditor, KeepsATableThatBecomesEmpty) { EXPECT_EQ(without_key_a("# kept\n[keys.a]\nx = 1\n"), "# kept\n[keys]\n"); }

TEST(TomlEditor, KeepsOtherEntriesOfTheSameLine) {
    EXPECT_EQ(toml::parse(without_key_a("keys = {a = {x = 1}, b = {y = 2}}")), toml::parse("keys.b.y = 2"));
}

TEST(TomlEditor, ReplacesAValueInAnySpelling) {
    Result<TomlEditor> editor = TomlEditor::open("  text = '''\nold-list = 1'''\n  \"old_list\" = [\n 1,\n]\n  last = 2");
    ASSERT_TRUE(editor.value().set({}, "old-list", "[3]"));
    EXPECT_FALSE(editor.value().set({}, "other", "no value"));
    EXPECT_EQ(editor.value().text().value(), "  text = '''\nold-list = 1'''\n  old-list = [3]\n  last = 2\n");
}

}  // namespace
}  // namespace holdfast
