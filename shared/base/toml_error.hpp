// Reports TOML syntax errors without the file's values, which may be secrets.
#pragma once

#include <cstddef>
#include <string>
#include <string_view>

namespace holdfast {

// Returns "line N: " and toml++'s `description`, without the input that it quotes. The names of keys stay.
[[nodiscard]] std::string describe_toml_error(std::size_t line, std::string_view description);

}  // namespace holdfast
