#include "tests/world/counts/markup.hpp"

#include <gtest/gtest.h>

namespace holdfast::world {
namespace {

TEST(Markup, FindsElementsByTheirWholeName) {
    const std::string_view html =
        R"(<table id="a"><thead></thead><th>No</th></table><table id="b"><th class="x"><b>1</b><i>2</i></th></table>)";
    EXPECT_EQ(elements_in(html, "th").size(), 2U);
    const std::vector<Element> cells = elements_in(content_of(html, "table", "id", "b"), "th");
    ASSERT_EQ(cells.size(), 1U);
    EXPECT_EQ(cells[0].attribute("class"), "x");
    EXPECT_EQ(cells[0].text(), "1 2");
    EXPECT_EQ(content_of(html, "table", "id", "c"), "");
}

TEST(Markup, ReadsTheWholeNumbersOfTheFirstMatch) {
    EXPECT_EQ(numbers_in("slot 7: 12 of 34 attested; 1 of 2 attested", "# of # attested"),
              (std::vector<std::uint64_t>{12, 34}));
    EXPECT_TRUE(numbers_in("12 of all attested", "# of # attested").empty());
}

TEST(Markup, KeepsEmptyPieces) { EXPECT_EQ(pieces_of("a,,b,", ','), (std::vector<std::string_view>{"a", "", "b", ""})); }

}  // namespace
}  // namespace holdfast::world
