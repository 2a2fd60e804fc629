// Goal: a TOML error has its line number and the parser's description, and shows no value. Method: errors of the real parser.
#include "shared/base/toml_error.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "shared/base/toml_table.hpp"

namespace holdfast {
namespace {

using testing::EndsWith;
using testing::HasSubstr;
using testing::Not;
using testing::StartsWith;

std::string error_in_second_line(const std::string& line) {
    try {
        static_cast<void>(parse_toml("first = 1\n" + line + "\nlast = 3\n"));
    } catch (const toml::parse_error& error) {
        return describe_toml_error(error.source().begin.line, error.description());
    }
    return "no error";
}

TEST(TomlError, NamesTheLineAndWhatWasExpected) {
    EXPECT_THAT(error_in_second_line("graffiti: 'hello'"), testing::AllOf(StartsWith("line 2: "), EndsWith("expected '='")));
    EXPECT_THAT(error_in_second_line("first = 2"), HasSubstr("cannot redefine existing integer 'first'"));
}

TEST(TomlError, NoValueIsShown) {
    for (const char* value : {"https://user:7@host", "77777777777777777777", "7.7e77777", "tru7", "in7", R"("a\7")", "'a' 7",
                              "0x7777777777777777777", "2000-77-01", "[1 7]"}) {
        const std::string message = error_in_second_line(std::string{"token = "} + value);
        EXPECT_THAT(message, StartsWith("line 2: ")) << value;
        EXPECT_THAT(message, Not(HasSubstr("7"))) << value;
    }
}

}  // namespace
}  // namespace holdfast
