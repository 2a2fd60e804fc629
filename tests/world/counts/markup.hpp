// Finds elements and numbers in what the programs show.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

namespace holdfast::world {

struct Element {
    std::string_view start_tag;
    std::string_view content;

    // Empty if it has none.
    [[nodiscard]] std::string_view attribute(std::string_view name) const;
    // The content, with a space in place of each run of tags inside it.
    [[nodiscard]] std::string text() const;
};

// Elements with this name must not be nested.
[[nodiscard]] std::vector<Element> elements_in(std::string_view html, std::string_view name);
// The content of the first element with this name whose attribute has this value; empty if there is none.
[[nodiscard]] std::string_view content_of(std::string_view html, std::string_view name, std::string_view attribute,
                                          std::string_view value);

// The numbers of the first match of `pattern`, in which each # stands for one. Empty if there is no match.
[[nodiscard]] std::vector<std::uint64_t> numbers_in(std::string_view text, std::string_view pattern);
[[nodiscard]] std::vector<std::string_view> pieces_of(std::string_view text, char separator);
[[nodiscard]] inline bool mentions(std::string_view text, std::string_view words) { return text.contains(words); }

}  // namespace holdfast::world
