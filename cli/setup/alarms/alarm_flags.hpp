// The options with which `holdfast setup`, `setup pair` and `set` take notification targets and a ping URL.
#pragma once

#include <string>
#include <string_view>

#include "shared/base/config.hpp"
#include "shared/signing/keymanager/stored_alarms.hpp"

namespace holdfast::cli {

class AlarmFlags {
public:
    // Parsing reads the files, or standard input.
    void declare(OptionSet& set);
    // The settings that were given, all valid.
    [[nodiscard]] const keymanager::AlarmValues& values() const { return values_; }

private:
    struct Source {
        std::string text;
        std::string file;
    };

    Source notify_;
    Source ping_url_;
    keymanager::AlarmValues values_;

    void read(const std::string& name, const Source& source, Problems& problems);
};

// Parses `none`, or URLs with one of `separators` between them. The error quotes no secret.
[[nodiscard]] Result<keymanager::AlarmValue> parse_alarm_urls(const std::string& name, std::string_view text,
                                                              std::string_view separators);
// For one line of input: commas separate notification targets, but may be part of a ping URL.
[[nodiscard]] Result<keymanager::AlarmValue> parse_alarm_line(const std::string& name, std::string_view line);

}  // namespace holdfast::cli
