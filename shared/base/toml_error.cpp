#include "shared/base/toml_error.hpp"

namespace holdfast {

std::string describe_toml_error(std::size_t line, std::string_view description) {
    std::string text{description.substr(0, description.find(", saw "))};
    // These two forms quote syntax and keys. The others quote a number or an escape sequence.
    const bool quotes_no_value = text.contains("expected ") || text.contains("cannot ");
    const std::size_t first = text.find('\'');
    const std::size_t last = text.rfind('\'');
    if (!quotes_no_value && first < last) text.replace(first + 1, last - first - 1, "...");
    return "line " + std::to_string(line) + ": " + text;
}

}  // namespace holdfast
