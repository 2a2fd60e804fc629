#include "shared/signing/keymanager/key_registry.hpp"

#include <algorithm>
#include <array>
#include <chrono>
#include <optional>

#include "shared/base/json_reader.hpp"
#include "shared/base/json_tree.hpp"
#include "shared/base/json_writer.hpp"
#include "shared/signing/builder_settings_json.hpp"
#include "shared/signing/remote/key_list.hpp"
#include "shared/signing/safety_rule.hpp"

namespace holdfast::keymanager {

namespace {

constexpr std::string_view kKeyRowPrefix = "key ";
constexpr std::string_view kChoiceRowPrefix = "settings ";
constexpr std::string_view kSourceRowPrefix = "source ";

struct StateWord {
    KeyState state;
    const char* word;
};
constexpr std::array kStates{StateWord{KeyState::kUsed, "used"}, StateWord{KeyState::kLeaving, "leaving"},
                             StateWord{KeyState::kGone, "gone"}};

void write_stamp(JsonWriter& text, const PublicKey& key, const Stamp& stamp) {
    text.member("pubkey", key);
    text.decimal("number", stamp.number);
    text.member("by", stamp.by);
}

Result<std::pair<PublicKey, Stamp>> read_stamp(const Json::Value& object) {
    if (!object.isObject()) return failure(ErrorCode::kMalformed, "expected an object for each key");
    HOLDFAST_TRY(const std::string text, required_text(object, "pubkey"));
    const Result<PublicKey> key = parse_hex<PublicKey>(text);
    if (!key) return failure(ErrorCode::kMalformed, "pubkey: expected 0x and 96 hexadecimal digits");
    Stamp stamp;
    HOLDFAST_TRY(stamp.number, required_number(object, "number"));
    HOLDFAST_TRY(stamp.by, required_text(object, "by"));
    return std::pair{key.value(), stamp};
}

void copy_setting(Setting setting, const signing::KeySettings& from, signing::KeySettings& to) {
    if (setting == Setting::kFeeRecipient) to.fee_recipient = from.fee_recipient;
    if (setting == Setting::kGasLimit) to.gas_limit = from.gas_limit;
    if (setting == Setting::kGraffiti) to.graffiti = from.graffiti;
    if (setting == Setting::kBuilderConfig) to.builder_config = from.builder_config;
    if (setting == Setting::kBuilder) to.builder = from.builder;
    if (setting == Setting::kBoostFactor) to.builder_boost_factor = from.builder_boost_factor;
    if (setting == Setting::kGasLimitSource) to.gas_limit_source = from.gas_limit_source;
}

// Roughly what the builder configuration adds to a row's JSON.
std::size_t builder_bytes(const signing::KeySettings& choice) {
    if (!choice.builder_config || !choice.builder_config->builders) return 0;
    std::size_t bytes = 0;
    for (const signing::ExternalBuilder& builder : *choice.builder_config->builders) {
        bytes += 200 + builder.url.size() + 2 * builder.auth_data.size() + 104 * builder.keys.size();
    }
    return bytes;
}

bool lacks_entry(const KeyRow& row, const signing::KeySettings& entry) {
    return std::ranges::find(row.applied_entries, entry) == row.applied_entries.end();
}

bool is_of_older_version(const ChoiceRow& row) { return row.changed == ChoiceRow{}.changed; }

// Takes each setting from the row that changed it last.
ChoiceRow later_settings(const ChoiceRow& newer, const ChoiceRow& older) {
    ChoiceRow merged = newer;
    for (const Setting setting : kSettings) {
        const auto i = static_cast<std::size_t>(setting);
        if (older.changed.at(i) <= newer.changed.at(i)) continue;
        copy_setting(setting, older.choice, merged.choice);
        merged.changed.at(i) = older.changed.at(i);
    }
    return merged;
}

void write_pairing(JsonWriter& text, const PairingRecord& pairing) {
    text.object("keys", [&] {
        for (const auto& [name, key] : pairing.keys) text.member(name, key);
    });
}

Result<PairingRecord> read_pairing(const Json::Value& object) {
    PairingRecord pairing;
    const Json::Value& keys = part(object, "keys");
    if (!keys.isObject()) return failure(ErrorCode::kMalformed, "pairing: expected an object with keys");
    for (const std::string& name : keys.getMemberNames()) pairing.keys[name] = text_of(keys[name]);
    return pairing;
}

// The stored rows stay text until each is read, because a tree of all of them would take ten times the file's size.
struct StoredParts {
    Json::Value head{};  // with empty lists of rows
    std::vector<std::string_view> keys{};
    std::vector<std::string_view> settings{};
};

Result<StoredParts> split_stored(JsonText text) {
    StoredParts parts;
    std::string head;
    JsonReader reader{text};
    const auto next_value = [&] {
        const std::size_t from = reader.at();
        reader.skip();
        return text.view.substr(from, reader.at() - from);
    };
    reader.object([&](std::string_view name) {
        const bool has_rows = name == "keys" || name == "settings";
        if (has_rows) reader.array([&] { (name == "keys" ? parts.keys : parts.settings).push_back(next_value()); });
        head.append(head.empty() ? "\"" : ",\"").append(name).append("\":").append(has_rows ? "[]" : next_value());
    });
    reader.end();
    // The reader's own message could quote a signer's credentials.
    if (reader.failed()) return failure(ErrorCode::kMalformed, "expected a JSON object");
    HOLDFAST_TRY(parts.head, parse_object("{" + head + "}"));
    return parts;
}

}  // namespace

std::string_view to_string(Setting setting) {
    constexpr std::array<std::string_view, kSettings.size()> kNames{
        "fee_recipient", "gas_limit", "graffiti", "builder_config", "builder", "builder_boost_factor", "gas_limit_source"};
    return kNames.at(static_cast<std::size_t>(setting));
}

signing::KeySettings only(Setting setting, const signing::KeySettings& settings) {
    signing::KeySettings one;
    copy_setting(setting, settings, one);
    return one;
}

// Release 5114cf6 drops `imported` from a row, but keeps its stamp. Releases up to 0.3.0 do that with `applied_entries`.
bool KeyRow::replaces(const KeyRow& other) const {
    if (stamp != other.stamp) return stamp > other.stamp;
    return (imported && !other.imported) || std::ranges::any_of(applied_entries, [&other](const signing::KeySettings& entry) {
               return lacks_entry(other, entry);
           });
}

Stamp KeyRegistry::stamp_after(const Stamp& replaced, WallTime now) const {
    return {stamp_number_after(replaced, now), owner_};
}

void KeyRegistry::count_change(Change& change, RowId id, std::string from) {
    order_.erase(change.number);
    change = {++changes_, std::move(from)};
    order_.emplace(changes_, std::move(id));
}

void KeyRegistry::put(const PublicKey& key, KeyRow row, WallTime now) {
    Entry<KeyRow>& entry = keys_[key];
    row.stamp = stamp_after(entry.row.stamp, now);
    entry.row = std::move(row);
    count_change(entry.change, {RowKind::kKey, key});
}

void KeyRegistry::choose(const PublicKey& key, const signing::KeySettings& choice, WallTime now) {
    for (const Setting setting : kSettings) choose(key, setting, choice, now);
}

void KeyRegistry::choose(const PublicKey& key, Setting setting, const signing::KeySettings& choice, WallTime now) {
    if (key == kDefaultsKey) edits_.erase(setting);
    Entry<ChoiceRow>& entry = choices_[key];
    copy_setting(setting, choice, entry.row.choice);
    entry.row.stamp = stamp_after(entry.row.stamp, now);
    entry.row.changed.at(static_cast<std::size_t>(setting)) = entry.row.stamp.number;
    count_change(entry.change, {RowKind::kChoice, key});
}

void KeyRegistry::add_applied_entry(const PublicKey& key, const signing::KeySettings& entry) {
    Entry<KeyRow>& known = keys_.at(key);
    if (!lacks_entry(known.row, entry)) return;
    known.row.applied_entries.push_back(entry);
    count_change(known.change, {RowKind::kKey, key});
}

bool KeyRegistry::merge(const PublicKey& key, const KeyRow& row, const std::string& from) {
    const KeyRow* known = find(key);
    if (known != nullptr && (!row.replaces(*known) || !in_force(SafetyRule::kLaterChangeWins))) return false;
    const KeyRow replaced = std::exchange(keys_[key].row, row);
    count_change(keys_[key].change, {RowKind::kKey, key}, from);
    if (replaced.stamp != row.stamp) return true;
    for (const signing::KeySettings& entry : replaced.applied_entries) add_applied_entry(key, entry);
    return true;
}

bool KeyRegistry::merge(const PublicKey& key, const ChoiceRow& row, const std::string& from) {
    ChoiceRow received = row;
    if (is_of_older_version(row)) received.changed = {row.stamp.number, row.stamp.number, row.stamp.number, 0};
    ChoiceRow merged = received;
    if (const auto known = choices_.find(key); known != choices_.end()) {
        const ChoiceRow& ours = known->second.row;
        const bool is_newer = row.stamp > ours.stamp;
        if (!is_newer && is_of_older_version(row)) return false;
        merged = is_newer ? later_settings(received, ours) : later_settings(ours, received);
        if (merged == ours || !in_force(SafetyRule::kLaterChangeWins)) return false;
    }
    // The sender lacks a row that combines both sides.
    count_change(choices_[key].change, {RowKind::kChoice, key}, merged == received ? from : std::string{});
    choices_[key].row = std::move(merged);
    return true;
}

bool KeyRegistry::merge(const SourceRow& row, const std::string& from) {
    const std::string name = row.option + ' ' + row.stamp.by;
    if (sources_.contains(name) && row.stamp <= sources_.at(name).row.stamp) return false;
    sources_[name].row = row;
    count_change(sources_[name].change, {RowKind::kSource, {}, name}, from);
    return true;
}

bool KeyRegistry::publish(const std::string& option, const SourceVersion& version) {
    const SourceRow* known = find_source(option, owner_);
    if (known != nullptr && known->state != SourceRow::State::kWithdrawn && known->digest == version.digest) return false;
    SourceRow row = known == nullptr ? SourceRow{option} : *known;
    row.state = fits_key_sync(*version.text) ? SourceRow::State::kFollowed : SourceRow::State::kTooLarge;
    if (row.state == SourceRow::State::kFollowed) row.text = version.text;
    row.digest = version.digest;
    // The number before it is for the same version without URLs, which waits at the protectors.
    row.stamp = stamp_after(stamp_after(row.stamp, {}), version.date);
    return merge(row, {});
}

bool KeyRegistry::follow(const std::string& option, const SourceVersion* version, bool paired, WallTime now) {
    const auto own = own_sources_.find(option);
    const OwnSource* before = own == own_sources_.end() ? nullptr : &own->second;
    if (version != nullptr) {
        const OwnSource after = classify_source(before, *version, latest_source(option, owner_));
        const bool changed = before == nullptr || *before != after;
        own_sources_[option] = after;
        const bool publishes = paired && version->is_current && after.role == OwnSource::Role::kOriginal;
        return (publishes && publish(option, *version)) || changed;
    }
    // A replaced machine has never had the option, so it withdraws nothing that its predecessor has published.
    if (before == nullptr) return false;
    own_sources_.erase(own);
    if (const SourceRow* published = find_source(option, owner_))
        merge({.option = option, .state = SourceRow::State::kWithdrawn, .stamp = stamp_after(published->stamp, now)}, {});
    return true;
}

const SourceRow* KeyRegistry::find_source(const std::string& option, const std::string& by) const {
    const auto found = sources_.find(option + ' ' + by);
    return found == sources_.end() ? nullptr : &found->second.row;
}

const SourceRow* KeyRegistry::latest_source(const std::string& option, const std::string& except) const {
    const SourceRow* latest = nullptr;
    for (const auto& [name, entry] : sources_) {
        const SourceRow& row = entry.row;
        if (row.option != option || row.state == SourceRow::State::kWithdrawn || row.stamp.by == except) continue;
        if (latest == nullptr || row.stamp > latest->stamp) latest = &row;
    }
    return latest;
}

const SourceRow* KeyRegistry::received_source(const std::string& option) const {
    return !own_sources_.contains(option) || has_dropped_copy(option) ? latest_source(option, {}) : nullptr;
}

bool KeyRegistry::has_dropped_copy(const std::string& option) const {
    return own_sources_.contains(option) && own_sources_.at(option).role == OwnSource::Role::kDroppedCopy;
}

void KeyRegistry::record_options(const signing::KeySettings& options, const OptionDates& dates) {
    const std::optional<signing::KeySettings> before = std::exchange(options_, options);
    const std::set<Setting> absent_before = std::exchange(absent_options_, {});
    for (const Setting setting : kSettings) {
        // A missing option is no instruction.
        if (!dates.contains(setting) || only(setting, options).empty()) {
            absent_options_.insert(setting);
            edits_.erase(setting);
        } else if (before && (absent_before.contains(setting) || only(setting, options) != only(setting, *before))) {
            edits_[setting] = stamp_after({}, dates.at(setting)).number;
        }
    }
}

std::vector<Setting> KeyRegistry::apply_edits(bool synchronized) {
    std::vector<Setting> applied;
    for (const auto& [setting, time] : std::map{edits_}) {
        if (!options_ || only(setting, choice(kDefaultsKey)).empty()) continue;
        std::uint64_t& changed = choices_.at(kDefaultsKey).row.changed.at(static_cast<std::size_t>(setting));
        if (time <= changed) continue;
        choose(kDefaultsKey, setting, *options_, WallTime{std::chrono::microseconds{time}});
        changed = time;  // the row's stamp may be that of a later change to another setting
        applied.push_back(setting);
    }
    if (synchronized) edits_.clear();
    return applied;
}

void KeyRegistry::set_alarms(const AlarmChange& change, WallTime now) {
    alarms_.set(change, owner_, now);
    ++changes_;
}

bool KeyRegistry::merge(const StoredAlarms& alarms) {
    if (!alarms_.merge(alarms)) return false;
    ++changes_;
    return true;
}

std::vector<std::string> KeyRegistry::apply_alarm_edits(bool synchronized) {
    std::vector<std::string> applied = alarms_.apply_edits(owner_, synchronized);
    changes_ += applied.size();
    return applied;
}

void KeyRegistry::forget_origin(const std::string& partner) {
    const auto forget = [&partner](auto& rows) {
        for (auto& [key, entry] : rows) {
            if (entry.change.from == partner) entry.change.from.clear();
        }
    };
    forget(keys_);
    forget(choices_);
    forget(sources_);
}

void KeyRegistry::merge(const KeyRegistry& copy) {
    for (const auto& [key, entry] : copy.keys_) merge(key, entry.row, {});
    for (const auto& [key, entry] : copy.choices_) merge(key, entry.row, {});
    partners_.insert(copy.partners_.begin(), copy.partners_.end());
    if (!options_) options_ = copy.options_;
    merge(copy.alarms_);
    // An older version drops this record when it rewrites the file.
    if (pairing_ == PairingRecord{}) pairing_ = copy.pairing_;
}

const KeyRow* KeyRegistry::find(const PublicKey& key) const {
    const auto row = keys_.find(key);
    return row == keys_.end() ? nullptr : &row->second.row;
}

signing::KeySettings KeyRegistry::choice(const PublicKey& key) const {
    const auto row = choices_.find(key);
    return row == choices_.end() ? signing::KeySettings{} : row->second.row.choice;
}

bool KeyRegistry::allows(const PublicKey& key) const {
    const KeyRow* row = find(key);
    return row == nullptr || row->state == KeyState::kUsed;
}

std::vector<PublicKey> KeyRegistry::in_state(KeyState state) const {
    std::vector<PublicKey> keys;
    for (const auto& [key, entry] : keys_) {
        if (entry.row.state == state) keys.push_back(key);
    }
    return keys;
}

std::vector<PublicKey> KeyRegistry::chosen() const {
    std::vector<PublicKey> keys;
    for (const auto& [key, entry] : choices_) {
        if (key != kDefaultsKey && !entry.row.choice.empty()) keys.push_back(key);
    }
    for (const auto& [key, entry] : keys_) {
        if (entry.row.imported && choice(key).empty()) keys.push_back(key);
    }
    return keys;
}

bool KeyRegistry::has_room_for(const PublicKey& key, const signing::KeySettings& choice) const {
    constexpr std::size_t kBuilderBytesMax = std::size_t{48} << 20U;
    std::size_t bytes = builder_bytes(choice);
    for (const auto& [other, entry] : choices_) bytes += other == key ? 0 : builder_bytes(entry.row.choice);
    return bytes <= kBuilderBytesMax;
}

KeyRegistry::ChangeSet KeyRegistry::since(std::uint64_t after, const std::string& except, std::size_t max) const {
    ChangeSet change_set;
    change_set.upto = changes_;
    constexpr std::size_t kRowBytes = 2048;
    const auto is_wanted = [&except](const Change& change) { return except.empty() || change.from != except; };
    std::size_t rows = 0;
    for (auto next = order_.upper_bound(after); next != order_.end(); ++next) {
        const auto& [number, id] = *next;
        if (rows >= max) {
            change_set.more = true;
            change_set.upto = number - 1;
            break;
        }
        if (id.kind == RowKind::kKey && is_wanted(keys_.at(id.key).change)) {
            change_set.keys.emplace_back(id.key, keys_.at(id.key).row);
            ++rows;
        } else if (id.kind == RowKind::kChoice && is_wanted(choices_.at(id.key).change)) {
            change_set.choices.emplace_back(id.key, choices_.at(id.key).row);
            rows += 1 + builder_bytes(change_set.choices.back().second.choice) / kRowBytes;
        } else if (id.kind == RowKind::kSource && is_wanted(sources_.at(id.source).change)) {
            change_set.sources.push_back(sources_.at(id.source).row);
            rows += 1 + change_set.sources.back().text->size() / kRowBytes;
        }
    }
    return change_set;
}

void write_settings(JsonWriter& text, const signing::KeySettings& settings) {
    if (settings.fee_recipient) text.member("fee_recipient", *settings.fee_recipient);
    if (settings.gas_limit) text.decimal("gas_limit", *settings.gas_limit);
    if (settings.gas_limit_source) text.member("gas_limit_source", to_string(*settings.gas_limit_source));
    if (settings.graffiti) text.member("graffiti", *settings.graffiti);
    // As one string, so that the limit on JSON values holds for any number of builders.
    if (settings.builder_config) text.member("builder_config", signing::render_builder_settings(*settings.builder_config));
    if (settings.builder) text.member("builder", *settings.builder);
    if (settings.builder_boost_factor) text.decimal("builder_boost_factor", *settings.builder_boost_factor);
    if (settings.strict_fee_recipient) text.member("strict_fee_recipient_check", *settings.strict_fee_recipient);
}

Result<signing::KeySettings> read_settings(const Json::Value& object) {
    if (!object.isObject()) return failure(ErrorCode::kMalformed, "expected an object with settings");
    signing::KeySettings settings;
    if (object.isMember("fee_recipient")) {
        HOLDFAST_TRY(settings.fee_recipient, parse_hex<Address>(text_in(object, "fee_recipient")));
    }
    if (object.isMember("gas_limit")) {
        HOLDFAST_TRY(settings.gas_limit, required_number(object, "gas_limit"));
    }
    if (object.isMember("gas_limit_source")) {
        HOLDFAST_TRY(settings.gas_limit_source, signing::parse_gas_limit_source(text_in(object, "gas_limit_source")));
    }
    if (object.isMember("graffiti")) {
        HOLDFAST_TRY(settings.graffiti, parse_hex<Root>(text_in(object, "graffiti")));
    }
    if (object.isMember("builder_config")) {
        HOLDFAST_TRY(settings.builder_config, signing::parse_builder_settings(text_in(object, "builder_config")));
    }
    if (object.isMember("builder_boost_factor")) {
        HOLDFAST_TRY(settings.builder_boost_factor, required_number(object, "builder_boost_factor"));
    }
    if (object["builder"].isBool()) settings.builder = object["builder"].asBool();
    if (object["strict_fee_recipient_check"].isBool())
        settings.strict_fee_recipient = object["strict_fee_recipient_check"].asBool();
    return settings;
}

void write_row(JsonWriter& text, const PublicKey& key, const KeyRow& row) {
    write_stamp(text, key, row.stamp);
    const auto* state = std::ranges::find(kStates, row.state, &StateWord::state);
    text.member("state", state->word);
    if (row.remote) text.member("url", row.url);
    if (!row.path.empty()) text.member("path", row.path);
    if (row.imported) text.object("imported", [&] { write_settings(text, *row.imported); });
    if (row.applied_entries.empty()) return;
    text.list("applied_entries", row.applied_entries,
              [&](const signing::KeySettings& entry) { text.object([&] { write_settings(text, entry); }); });
}

void write_row(JsonWriter& text, const PublicKey& key, const ChoiceRow& row) {
    write_stamp(text, key, row.stamp);
    write_settings(text, row.choice);
    text.list("changed", row.changed, [&](std::uint64_t number) { text.decimal(number); });
}

Result<std::pair<PublicKey, KeyRow>> read_key_row(const Json::Value& object) {
    HOLDFAST_TRY(const auto stamped, read_stamp(object));
    HOLDFAST_TRY(const std::string word, required_text(object, "state"));
    const auto* state = std::ranges::find(kStates, word, &StateWord::word);
    if (state == kStates.end()) return failure(ErrorCode::kMalformed, "state: expected used, leaving or gone");
    KeyRow row{state->state, object.isMember("url"), text_in(object, "url"), text_in(object, "path"), stamped.second};
    if (object.isMember("imported")) {
        HOLDFAST_TRY(row.imported, read_settings(object["imported"]));
    }
    for (const Json::Value& entry : items(part(object, "applied_entries"))) {
        HOLDFAST_TRY(row.applied_entries.emplace_back(), read_settings(entry));
    }
    return std::pair{stamped.first, row};
}

Result<std::pair<PublicKey, ChoiceRow>> read_choice_row(const Json::Value& object) {
    HOLDFAST_TRY(const auto stamped, read_stamp(object));
    ChoiceRow row{{}, stamped.second};
    HOLDFAST_TRY(row.choice, read_settings(object));
    const Json::Value& changed = items(part(object, "changed"));
    for (Json::ArrayIndex i = 0; i < changed.size() && i < row.changed.size(); ++i) {
        HOLDFAST_TRY(row.changed.at(i), parse_decimal(text_of(changed[i])));
    }
    return std::pair{stamped.first, row};
}

void KeyRegistry::write_head(JsonWriter& text) const {
    text.count("version", 1);
    text.array("partners", [&] {
        for (const std::string& partner : partners_) text.value(partner);
    });
    text.object("pairing", [&] { write_pairing(text, pairing_); });
    if (options_) {
        text.object("options", [&] { write_settings(text, *options_); });
        text.object("absent_options", [&] {
            for (const Setting setting : absent_options_) text.member(to_string(setting), true);
        });
        text.object("edits", [&] {
            for (const auto& [setting, time] : edits_) text.decimal(to_string(setting), time);
        });
    }
    text.object("own_sources", [&] {
        for (const auto& own : own_sources_) text.object(own.first, [&] { write_own_source(text, own.second); });
    });
    if (alarms_ != StoredAlarms{}) {
        text.object("alarms", [&] {
            alarms_.write_values(text);
            alarms_.write_options(text);
        });
    }
}

std::vector<StoredRow> KeyRegistry::stored_rows(std::uint64_t after) const {
    std::vector<StoredRow> rows;
    const auto add = [&rows](std::string name, std::uint64_t change, const auto& write) {
        JsonWriter text;
        text.object([&] { write(text); });
        rows.push_back({std::move(name), change, text.take()});
    };
    add(std::string{kHeadRow}, changes_, [this](JsonWriter& text) {
        write_head(text);
        // Only here, because the change numbers are not part of render().
        text.decimal("confirmed", progress_.confirmed);
        text.decimal("seen", progress_.seen);
        text.member("partner_reads_protectors", progress_.reads_protectors);
    });
    for (auto next = order_.upper_bound(after); next != order_.end(); ++next) {
        const RowId& id = next->second;
        if (id.kind == RowKind::kKey) {
            add(std::string{kKeyRowPrefix} + to_hex(id.key), next->first,
                [&](JsonWriter& text) { write_row(text, id.key, keys_.at(id.key).row); });
        } else if (id.kind == RowKind::kSource) {
            add(std::string{kSourceRowPrefix} + id.source, next->first,
                [&](JsonWriter& text) { write_row(text, sources_.at(id.source).row); });
        } else {
            add(std::string{kChoiceRowPrefix} + to_hex(id.key), next->first,
                [&](JsonWriter& text) { write_row(text, id.key, choices_.at(id.key).row); });
        }
    }
    return rows;
}

Result<void> KeyRegistry::restore_row(const StoredRow& stored) {
    if (stored.change == 0 || order_.contains(stored.change)) return failure(ErrorCode::kMalformed, "invalid change number");
    HOLDFAST_TRY(const Json::Value object, parse_object(stored.content));
    changes_ = stored.change - 1;
    if (stored.name.starts_with(kKeyRowPrefix)) {
        HOLDFAST_TRY(const auto row, read_key_row(object));
        merge(row.first, row.second, {});
    } else if (stored.name.starts_with(kChoiceRowPrefix)) {
        HOLDFAST_TRY(const auto row, read_choice_row(object));
        merge(row.first, row.second, {});
    } else if (stored.name.starts_with(kSourceRowPrefix)) {
        HOLDFAST_TRY(const SourceRow row, read_source_row(object));
        merge(row, {});
    } else {
        return failure(ErrorCode::kMalformed, "unknown kind of row");
    }
    return success();
}

Result<KeyRegistry> KeyRegistry::restore(std::vector<StoredRow> rows, const std::string& owner) {
    const auto head = std::ranges::find(rows, kHeadRow, &StoredRow::name);
    if (head == rows.end()) return failure(ErrorCode::kMalformed, "its first row is missing");
    HOLDFAST_TRY(const Json::Value object, parse_object(head->content));
    KeyRegistry registry{owner};
    HOLDFAST_TRY(registry.read_head(object));
    registry.progress_ = {number_in(object, "confirmed"), number_in(object, "seen"),
                          bool_in(object, "partner_reads_protectors")};
    std::uint64_t latest = head->change;
    rows.erase(head);
    for (StoredRow& row : rows) {
        const Result<void> restored = registry.restore_row(row);
        if (!restored) return with_context("the row `" + row.name + "`", restored.error());
        latest = std::max(latest, row.change);
        row = {};
    }
    registry.changes_ = latest;
    return registry;
}

std::string KeyRegistry::render() const {
    JsonWriter text;
    text.object([&] {
        write_head(text);
        text.list("sources", sources_, [&](const auto& source) { text.object([&] { write_row(text, source.second.row); }); });
        text.array("keys", [&] {
            for (const auto& [key, entry] : keys_) text.object([&, &of = key, &row = entry.row] { write_row(text, of, row); });
        });
        text.array("settings", [&] {
            for (const auto& [key, entry] : choices_) {
                text.object([&, &of = key, &row = entry.row] { write_row(text, of, row); });
            }
        });
    });
    return text.take_line();
}

Result<void> KeyRegistry::read_head(const Json::Value& file) {
    if (!file["partners"].isArray()) return failure(ErrorCode::kMalformed, "partners: expected a list");
    for (const Json::Value& partner : file["partners"]) {
        if (partner.isString()) add_partner(partner.asString());
    }
    if (file.isMember("pairing")) {
        HOLDFAST_TRY(pairing_, read_pairing(file["pairing"]));
    }
    if (file.isMember("options")) {
        HOLDFAST_TRY(options_, read_settings(file["options"]));
    }
    for (const Setting setting : kSettings) {
        const std::string name{to_string(setting)};
        if (bool_in(file["absent_options"], name.c_str())) absent_options_.insert(setting);
        if (const std::uint64_t time = number_in(file["edits"], name.c_str())) edits_[setting] = time;
    }
    for (const char* option : {kProposerSettingsSource, kFeeRecipientSource, signing::kKeyListOption}) {
        const Json::Value& own = part(file["own_sources"], option);
        if (own.isNull()) continue;
        HOLDFAST_TRY(own_sources_[option], read_own_source(own));
    }
    HOLDFAST_TRY(alarms_, StoredAlarms::read(file["alarms"]));
    return success();
}

Result<KeyRegistry> KeyRegistry::parse(JsonText text, const std::string& owner) {
    HOLDFAST_TRY(const StoredParts parts, split_stored(text));
    const Json::Value& file = parts.head;
    HOLDFAST_TRY(const std::uint64_t version, required_number(file, "version"));
    const bool whole = file["partners"].isArray() && file["keys"].isArray() && file["settings"].isArray();
    if (version != 1 || !whole)
        return failure(ErrorCode::kMalformed, "the file was written by an incompatible version of Holdfast");
    KeyRegistry registry{owner};
    HOLDFAST_TRY(registry.read_head(file));
    // The other instance may not have them yet.
    if (StoredAlarms{}.merge(registry.alarms_)) ++registry.changes_;
    for (const Json::Value& source : items(file["sources"])) {
        HOLDFAST_TRY(const SourceRow row, read_source_row(source));
        registry.merge(row, {});
    }
    for (const std::string_view stored : parts.keys) {
        HOLDFAST_TRY(const Json::Value one, parse_object(stored));
        HOLDFAST_TRY(const auto row, read_key_row(one));
        registry.merge(row.first, row.second, {});
    }
    for (const std::string_view stored : parts.settings) {
        HOLDFAST_TRY(const Json::Value one, parse_object(stored));
        HOLDFAST_TRY(const auto row, read_choice_row(one));
        registry.merge(row.first, row.second, {});
    }
    return registry;
}

}  // namespace holdfast::keymanager
