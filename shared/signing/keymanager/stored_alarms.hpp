// The alarm settings from `holdfast set`, which override the options of the same names. They are part of the key registry, and
// follow its rules: of two changes to a setting the later wins, and an edited option is a change. The URLs are secrets. Pure.
#pragma once

#include <array>
#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include <json/forwards.h>

#include "shared/base/result.hpp"
#include "shared/signing/keymanager/stamp.hpp"

namespace holdfast {
class JsonWriter;
}

namespace holdfast::keymanager {

inline constexpr const char* kNotifyOption = "notify";
inline constexpr const char* kPingUrlOption = "ping-url";
inline constexpr const char* kExternalMonitoringOption = "external-monitoring";
inline constexpr std::array kAlarmOptions{kNotifyOption, kPingUrlOption, kExternalMonitoringOption};

// The targets, at most one ping URL, or "true" or "false". An empty list turns the alarm off.
using AlarmValue = std::vector<std::string>;
// By the option's name.
using AlarmValues = std::map<std::string, AlarmValue>;
// Without a value, the stored one is removed, and the option applies again.
using AlarmChange = std::map<std::string, std::optional<AlarmValue>>;

// The alarm options that an instance was given.
struct AlarmOptions {
    AlarmValues values{};
    std::map<std::string, WallTime> dates{};  // of each value's last possible edit
};

class StoredAlarms {
public:
    // `by`: the name of this instance.
    void set(const AlarmChange& change, const std::string& by, WallTime now);
    // Takes the later value of each setting. Returns whether there was one.
    bool merge(const StoredAlarms& other);
    // Records this instance's options at startup. One that has changed since the previous start is an edit.
    void record_options(const AlarmOptions& options);
    // Each edit replaces an earlier stored value. Returns the names of those that do. Until the instances are `synchronized`,
    // such a value may still arrive, so the other edits are kept.
    std::vector<std::string> apply_edits(const std::string& by, bool synchronized);

    [[nodiscard]] AlarmValues values() const;
    // `options`, overridden by the stored values.
    [[nodiscard]] AlarmValues applied_to(AlarmValues options) const;

    // Both write fields into an open JSON object. The other instance gets only the first part.
    void write_values(JsonWriter& json) const;
    void write_options(JsonWriter& json) const;
    // Reads what they wrote; null is empty. The kMalformed error quotes no value.
    [[nodiscard]] static Result<StoredAlarms> read(const Json::Value& object);

    friend bool operator==(const StoredAlarms&, const StoredAlarms&) = default;

private:
    struct Entry {
        std::optional<AlarmValue> value{};
        Stamp stamp{};
        friend bool operator==(const Entry&, const Entry&) = default;
    };

    std::map<std::string, Entry> entries_;
    std::optional<AlarmValues> options_;          // at the last start
    std::map<std::string, std::uint64_t> edits_;  // as stamp numbers
};

// kMalformed unless it is a list of strings.
[[nodiscard]] Result<AlarmValue> read_alarm_value(const Json::Value& list);
void write_alarm_value(JsonWriter& json, const std::string& name, const AlarmValue& value);

}  // namespace holdfast::keymanager
