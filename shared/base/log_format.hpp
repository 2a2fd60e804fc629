// The format of the lines that this process writes to standard error.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

namespace holdfast {

enum class LogFormat : std::uint8_t {
    kText,
    kJson,  // one object a line: {"time":"2026-01-02T03:04:05.678Z","level":"info","program":"holdfast-primary","msg":"..."}
};

// The target of --log-format. It belongs to the process, not to a program's options, so that errors in the other options are
// already reported in this format. Set it before threads start.
[[nodiscard]] LogFormat& log_format();

// Reports why a program cannot start or continue, at any log level: "program: message", or one JSON object for each line.
void report_error(std::string_view program, std::string_view message);
// The same for each message. A long list is cut off, and the rest is counted.
void report_errors(std::string_view program, const std::vector<std::string>& messages);

}  // namespace holdfast
