// Log lines with fields, for programs that read the JSON log.
#pragma once

#include <cstdint>
#include <span>
#include <string>
#include <string_view>
#include <variant>
#include <vector>

#include "shared/base/log.hpp"

namespace holdfast {

// `name` must not be one that every line has: time, level, program or msg.
struct LogField {
    std::string_view name;
    std::variant<std::uint64_t, std::string, std::vector<std::uint64_t>> value;
};

// Like log_line. The JSON log has the fields beside `msg`; the text log has only the message.
void log_with_fields(LogLevel level, std::string_view message, std::span<const LogField> fields);

}  // namespace holdfast
