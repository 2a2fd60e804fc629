#include "tests/world/counts/markup.hpp"

#include <algorithm>
#include <charconv>

namespace holdfast::world {

namespace {

std::vector<std::uint64_t> numbers_at_start(std::string_view text, std::string_view pattern) {
    std::vector<std::uint64_t> numbers;
    for (const char wanted : pattern) {
        if (wanted != '#') {
            if (!text.starts_with(wanted)) return {};
            text.remove_prefix(1);
            continue;
        }
        const auto [end, error] = std::from_chars(text.begin(), text.end(), numbers.emplace_back());
        if (error != std::errc{}) return {};
        text = {end, text.end()};
    }
    return numbers;
}

}  // namespace

std::string_view Element::attribute(std::string_view name) const {
    const std::string prefix = " " + std::string{name} + "=\"";
    const std::size_t at = start_tag.find(prefix);
    if (at == std::string_view::npos) return {};
    const std::string_view rest = start_tag.substr(at + prefix.size());
    return rest.substr(0, rest.find('"'));
}

std::string Element::text() const {
    std::string text;
    for (std::string_view piece : pieces_of(content, '<')) {
        if (const std::size_t end = piece.find('>'); end != std::string_view::npos) piece.remove_prefix(end + 1);
        if (!text.empty() && !piece.empty()) text += ' ';
        text += piece;
    }
    return text;
}

std::vector<Element> elements_in(std::string_view html, std::string_view name) {
    const std::string opening = "<" + std::string{name};
    const std::string closing = "</" + std::string{name} + ">";
    std::vector<Element> found;
    for (std::size_t at = html.find(opening); at != std::string_view::npos; at = html.find(opening, at + 1)) {
        const std::size_t tag_end = html.find('>', at);
        if (tag_end == std::string_view::npos) break;
        if (tag_end != at + opening.size() && html[at + opening.size()] != ' ') continue;
        const std::string_view rest = html.substr(tag_end + 1);
        found.push_back({html.substr(at, tag_end - at), rest.substr(0, rest.find(closing))});
    }
    return found;
}

std::string_view content_of(std::string_view html, std::string_view name, std::string_view attribute, std::string_view value) {
    for (const Element& element : elements_in(html, name)) {
        if (element.attribute(attribute) == value) return element.content;
    }
    return {};
}

std::vector<std::uint64_t> numbers_in(std::string_view text, std::string_view pattern) {
    for (; !text.empty(); text.remove_prefix(1)) {
        if (std::vector<std::uint64_t> numbers = numbers_at_start(text, pattern); !numbers.empty()) return numbers;
    }
    return {};
}

std::vector<std::string_view> pieces_of(std::string_view text, char separator) {
    std::vector<std::string_view> pieces;
    for (std::size_t at = 0; at <= text.size(); at += pieces.back().size() + 1)
        pieces.push_back(text.substr(at, std::min(text.find(separator, at), text.size()) - at));
    return pieces;
}

}  // namespace holdfast::world
