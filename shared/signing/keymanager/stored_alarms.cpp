#include "shared/signing/keymanager/stored_alarms.hpp"

#include <utility>

#include "shared/base/json_tree.hpp"
#include "shared/base/json_writer.hpp"

namespace holdfast::keymanager {

void StoredAlarms::set(const AlarmChange& change, const std::string& by, WallTime now) {
    for (const auto& [name, value] : change) {
        Entry& entry = entries_[name];
        entry = {value, {stamp_number_after(entry.stamp, now), by}};
        edits_.erase(name);
    }
}

bool StoredAlarms::merge(const StoredAlarms& other) {
    bool changed = false;
    for (const auto& [name, theirs] : other.entries_) {
        Entry& ours = entries_[name];
        if (theirs.stamp <= ours.stamp) continue;
        ours = theirs;
        changed = true;
    }
    return changed;
}

void StoredAlarms::record_options(const AlarmOptions& options) {
    const std::optional<AlarmValues> before = std::exchange(options_, options.values);
    // A missing option is no instruction.
    std::erase_if(edits_, [&options](const auto& edit) { return !options.values.contains(edit.first); });
    if (!before) return;
    for (const auto& [name, value] : options.values) {
        if (!before->contains(name) || before->at(name) != value) edits_[name] = stamp_number_after({}, options.dates.at(name));
    }
}

std::vector<std::string> StoredAlarms::apply_edits(const std::string& by, bool synchronized) {
    std::vector<std::string> applied;
    for (const auto& [name, time] : edits_) {
        const auto stored = entries_.find(name);
        if (stored == entries_.end() || !stored->second.value || time <= stored->second.stamp.number) continue;
        if (!options_ || !options_->contains(name)) continue;
        stored->second = {options_->at(name), {time, by}};
        applied.push_back(name);
    }
    if (synchronized) edits_.clear();
    return applied;
}

AlarmValues StoredAlarms::values() const { return applied_to({}); }

AlarmValues StoredAlarms::applied_to(AlarmValues options) const {
    for (const auto& [name, entry] : entries_) {
        if (entry.value) options.insert_or_assign(name, *entry.value);
    }
    return options;
}

void StoredAlarms::write_values(JsonWriter& json) const {
    for (const auto& named : entries_) {
        const Entry& entry = named.second;
        json.object(named.first, [&] {
            if (entry.value) write_alarm_value(json, "value", *entry.value);
            json.decimal("number", entry.stamp.number);
            json.member("by", entry.stamp.by);
        });
    }
}

void StoredAlarms::write_options(JsonWriter& json) const {
    if (!options_) return;
    const AlarmValues& options = *options_;
    json.object("options", [&] {
        for (const auto& [name, value] : options) write_alarm_value(json, name, value);
    });
    json.object("edits", [&] {
        for (const auto& [name, time] : edits_) json.decimal(name, time);
    });
}

Result<StoredAlarms> StoredAlarms::read(const Json::Value& object) {
    if (!object.isNull() && !object.isObject()) return failure(ErrorCode::kMalformed, "alarms: expected an object");
    StoredAlarms alarms;
    AlarmValues options;
    for (const char* name : kAlarmOptions) {
        if (const Json::Value& stored = part(object, name); stored.isObject()) {
            Entry& entry = alarms.entries_[name];
            HOLDFAST_TRY(entry.stamp.number, required_number(stored, "number"));
            HOLDFAST_TRY(entry.stamp.by, required_text(stored, "by"));
            if (stored.isMember("value")) {
                HOLDFAST_TRY(entry.value, read_alarm_value(stored["value"]));
            }
        }
        if (const Json::Value& option = part(part(object, "options"), name); !option.isNull()) {
            HOLDFAST_TRY(options[name], read_alarm_value(option));
        }
        if (const std::uint64_t time = number_in(part(object, "edits"), name)) alarms.edits_[name] = time;
    }
    if (part(object, "options").isObject()) alarms.options_ = std::move(options);
    return alarms;
}

Result<AlarmValue> read_alarm_value(const Json::Value& list) {
    AlarmValue value;
    for (const Json::Value& item : items(list)) {
        if (item.isString()) value.push_back(item.asString());
    }
    if (list.isArray() && value.size() == list.size()) return value;
    return failure(ErrorCode::kMalformed, "alarms: expected a list of strings");
}

void write_alarm_value(JsonWriter& json, const std::string& name, const AlarmValue& value) {
    json.list(name, value, [&json](const std::string& item) { json.value(item); });
}

}  // namespace holdfast::keymanager
