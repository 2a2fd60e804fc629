// The options in a program's TOML file, for commands that read or derive another program's configuration.
#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <string_view>
#include <vector>

#include "shared/base/result.hpp"

namespace holdfast {

struct OptionValue {
    enum class Form : std::uint8_t { kText, kList, kBare };  // kBare: a number, true or false
    Form form{Form::kText};
    std::vector<std::string> items{};  // exactly one, unless it is a list

    [[nodiscard]] static OptionValue text(std::string value) { return {Form::kText, {std::move(value)}}; }
    [[nodiscard]] static OptionValue enabled() { return {Form::kBare, {"true"}}; }
    friend bool operator==(const OptionValue&, const OptionValue&) = default;
};

// By name, with dashes where the file has underscores.
using OptionValues = std::map<std::string, OptionValue, std::less<>>;

// The failure names the file, and shows no values.
[[nodiscard]] Result<OptionValues> read_options_file(const std::string& path);
// Sets options in one write, and keeps everything else. The values are in TOML syntax; an empty one removes its option.
[[nodiscard]] Result<void> edit_options_file(const std::string& path, const std::map<std::string, std::string>& values);
[[nodiscard]] std::string render_options(const OptionValues& options);
// The option's first item; empty if there is none.
[[nodiscard]] std::string option_text(const OptionValues& options, std::string_view name);

}  // namespace holdfast
