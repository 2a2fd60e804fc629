// The changes made through the Keymanager API: added and removed keys, and per-key settings. Each instance of a pair has its
// own registry and replicates its writes to the other. Of two changes to the same item, the later wins. Pure.
#pragma once

#include <array>
#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include <json/forwards.h>

#include "shared/base/json_reader.hpp"
#include "shared/base/result.hpp"
#include "shared/base/time.hpp"
#include "shared/base/types.hpp"
#include "shared/signing/key_settings.hpp"
#include "shared/signing/keymanager/shared_sources.hpp"
#include "shared/signing/keymanager/stamp.hpp"
#include "shared/signing/keymanager/stored_alarms.hpp"

namespace holdfast {
class JsonWriter;
}

namespace holdfast::keymanager {

enum class KeyState : std::uint8_t {
    kUsed,
    kLeaving,  // must not sign; its slashing-protection data has not been exported yet
    kGone,
};

struct KeyRow {
    KeyState state{KeyState::kUsed};
    bool remote{false};  // held by a remote signer
    std::string url{};   // of that signer; empty: the signers of --remote-signer
    std::string path{};  // derivation path from the keystore; may be empty
    Stamp stamp{};
    // Only after `holdfast keys add`: the settings of the folder that it read.
    std::optional<signing::KeySettings> imported{};
    // The key's entries in a key folder that either instance has applied since then. They leave the stamp unchanged, so that
    // they cannot undo a deletion.
    std::vector<signing::KeySettings> applied_entries{};
    [[nodiscard]] bool replaces(const KeyRow& other) const;
    friend bool operator==(const KeyRow&, const KeyRow&) = default;
};

enum class Setting : std::uint8_t {
    kFeeRecipient,
    kGasLimit,
    kGraffiti,
    kBuilderConfig,
    kBuilder,
    kBoostFactor,
    kGasLimitSource
};
inline constexpr std::array kSettings{Setting::kFeeRecipient,  Setting::kGasLimit, Setting::kGraffiti,
                                      Setting::kBuilderConfig, Setting::kBuilder,  Setting::kBoostFactor,
                                      Setting::kGasLimitSource};
// As in JSON: "fee_recipient".
[[nodiscard]] std::string_view to_string(Setting setting);
// `settings` with only this one.
[[nodiscard]] signing::KeySettings only(Setting setting, const signing::KeySettings& settings);

// The options that the operator has given, each with the time of its last possible edit.
using OptionDates = std::map<Setting, WallTime>;

// The row of this key, which is no valid public key, holds the defaults from `holdfast set`.
inline constexpr PublicKey kDefaultsKey{};

// The settings that were changed at run time.
struct ChoiceRow {
    signing::KeySettings choice{};
    Stamp stamp{};  // of the last change
    // The stamp number of each Setting, so that a change of one does not undo a change of another. All are 0 in a row of an
    // older version, which replaces the first three settings.
    std::array<std::uint64_t, kSettings.size()> changed{};
    friend bool operator==(const ChoiceRow&, const ChoiceRow&) = default;
};

// Whom this instance gives its keystores to (instance/keymanager/pairing.hpp).
struct PairingRecord {
    std::map<std::string, std::string> keys{};  // the partners' public pairing keys, by name
    friend bool operator==(const PairingRecord&, const PairingRecord&) = default;
};

// How far key sync with the paired instance has come, in change numbers. It outlasts restarts.
struct SyncProgress {
    std::uint64_t confirmed{0};    // it has our changes up to this one
    std::uint64_t seen{0};         // we have its changes up to this one
    bool reads_protectors{false};  // its release fetches unconfirmed changes from the protectors
    friend bool operator==(const SyncProgress&, const SyncProgress&) = default;
};

// A row of registry_database.hpp.
struct StoredRow {
    std::string name{};       // kHeadRow, or the kind of row and its subject
    std::uint64_t change{0};  // see KeyRegistry::changes()
    std::string content{};    // a JSON object
};
// The row with everything that does not belong to one key.
inline constexpr std::string_view kHeadRow = "head";

class KeyRegistry {
public:
    // `owner`: the name of this instance.
    explicit KeyRegistry(std::string owner) : owner_{std::move(owner)} {}

    // Write a row with a new stamp.
    void put(const PublicKey& key, KeyRow row, WallTime now = {});
    void choose(const PublicKey& key, const signing::KeySettings& choice, WallTime now = {});
    // Takes only one setting from `choice`.
    void choose(const PublicKey& key, Setting setting, const signing::KeySettings& choice, WallTime now);
    // Adds to KeyRow::applied_entries of an existing row.
    void add_applied_entry(const PublicKey& key, const signing::KeySettings& entry);
    // Merges a row received from `from`. Returns false if the local row is at least as new.
    bool merge(const PublicKey& key, const KeyRow& row, const std::string& from);
    bool merge(const PublicKey& key, const ChoiceRow& row, const std::string& from);
    bool merge(const SourceRow& row, const std::string& from);
    // Records what this instance's own option names now; null if it has no such option. If `paired`, it publishes the version.
    // Returns whether anything has changed.
    bool follow(const std::string& option, const SourceVersion* version, bool paired, WallTime now);
    // Writes this instance's row, unless it has that version.
    bool publish(const std::string& option, const SourceVersion& version);
    // Makes since() include the rows that were received from this partner, which may have lost them.
    void forget_origin(const std::string& partner);
    // Merges another copy of this instance's registry.
    void merge(const KeyRegistry& copy);
    // Records this instance's options at startup; those without a date are built-in defaults. One that has changed since the
    // previous start is an edit.
    void record_options(const signing::KeySettings& options, const OptionDates& dates);
    // Each edit replaces an earlier default from `holdfast set`, at both instances. Returns those that do. Until the instances
    // are `synchronized`, such a default may still arrive, so the other edits are kept.
    std::vector<Setting> apply_edits(bool synchronized);
    // As in StoredAlarms. A changed value counts in changes().
    void set_alarms(const AlarmChange& change, WallTime now);
    bool merge(const StoredAlarms& alarms);
    void record_options(const AlarmOptions& options) { alarms_.record_options(options); }
    std::vector<std::string> apply_alarm_edits(bool synchronized);
    // Another partner has confirmed nothing yet.
    void set_pairing(PairingRecord pairing) {
        if (pairing.keys != pairing_.keys) progress_ = {};
        pairing_ = std::move(pairing);
    }
    void set_progress(const SyncProgress& progress) { progress_ = progress; }
    // Adds a replication partner. Returns false if it was already known.
    bool add_partner(const std::string& partner) { return partners_.insert(partner).second; }

    // Null if there is none.
    [[nodiscard]] const KeyRow* find(const PublicKey& key) const;
    [[nodiscard]] signing::KeySettings choice(const PublicKey& key) const;
    // Whether this registry permits the key to sign.
    [[nodiscard]] bool allows(const PublicKey& key) const;
    [[nodiscard]] std::vector<PublicKey> in_state(KeyState state) const;
    // The keys that have settings, from either kind of row.
    [[nodiscard]] std::vector<PublicKey> chosen() const;
    // Whether the builder configurations of all keys would still fit into the file, if `key` had that of `choice`.
    [[nodiscard]] bool has_room_for(const PublicKey& key, const signing::KeySettings& choice) const;
    // What the instance `by` has published or withdrawn; null if there is nothing.
    [[nodiscard]] const SourceRow* find_source(const std::string& option, const std::string& by) const;
    // The version that applies instead of an own source; null if there is none.
    [[nodiscard]] const SourceRow* received_source(const std::string& option) const;
    [[nodiscard]] bool has_dropped_copy(const std::string& option) const;
    [[nodiscard]] const std::set<std::string>& partners() const { return partners_; }
    [[nodiscard]] const StoredAlarms& alarms() const { return alarms_; }
    [[nodiscard]] const SyncProgress& progress() const { return progress_; }
    [[nodiscard]] const PairingRecord& pairing() const { return pairing_; }

    // The number of the latest change. The first is 1.
    [[nodiscard]] std::uint64_t changes() const { return changes_; }
    struct ChangeSet {
        std::vector<std::pair<PublicKey, KeyRow>> keys{};
        std::vector<std::pair<PublicKey, ChoiceRow>> choices{};
        std::vector<SourceRow> sources{};
        std::uint64_t upto{0};  // includes all changes up to this number
        bool more{false};
    };
    // The changes after number `after`, oldest first and at most `max` rows, excluding those received from `except`. A large
    // source or builder configuration counts as several rows.
    [[nodiscard]] ChangeSet since(std::uint64_t after, const std::string& except, std::size_t max) const;

    // The head, and the rows that have changed after number `after`.
    [[nodiscard]] std::vector<StoredRow> stored_rows(std::uint64_t after = 0) const;
    // kMalformed if a row is invalid, or the head is missing.
    [[nodiscard]] static Result<KeyRegistry> restore(std::vector<StoredRow> rows, const std::string& owner);

    // One JSON document, as in setup archives and in book.json of releases up to 0.5.1. parse() returns kMalformed for invalid
    // input.
    [[nodiscard]] std::string render() const;
    [[nodiscard]] static Result<KeyRegistry> parse(JsonText text, const std::string& owner);

private:
    struct Change {
        std::uint64_t number{0};
        std::string from{};  // empty: a local change
    };
    template <class Row>
    struct Entry {
        Row row{};
        Change change{};
    };

    enum class RowKind : std::uint8_t { kKey, kChoice, kSource };
    struct RowId {
        RowKind kind{};
        PublicKey key{};
        std::string source{};  // a key of sources_
    };

    std::string owner_;
    std::map<PublicKey, Entry<KeyRow>> keys_;
    std::map<PublicKey, Entry<ChoiceRow>> choices_;
    std::map<std::string, Entry<SourceRow>> sources_;  // by option and instance
    std::map<std::string, OwnSource> own_sources_;     // by option
    std::set<std::string> partners_;
    PairingRecord pairing_;
    SyncProgress progress_;
    StoredAlarms alarms_;
    std::optional<signing::KeySettings> options_;
    std::set<Setting> absent_options_;        // built-in defaults in options_
    std::map<Setting, std::uint64_t> edits_;  // as stamp numbers
    std::uint64_t changes_{0};
    std::map<std::uint64_t, RowId> order_;  // every row, by the number of its latest change

    // Gives a row the next number.
    void count_change(Change& change, RowId id, std::string from = {});
    // The latest that is not withdrawn, and not by `except`.
    [[nodiscard]] const SourceRow* latest_source(const std::string& option, const std::string& except) const;
    void write_head(JsonWriter& text) const;
    [[nodiscard]] Result<void> read_head(const Json::Value& file);
    [[nodiscard]] Result<void> restore_row(const StoredRow& stored);
    [[nodiscard]] Stamp stamp_after(const Stamp& replaced, WallTime now) const;
};

// Write a row's fields into an open JSON object, and read them back. kMalformed names the invalid field.
void write_settings(JsonWriter& text, const signing::KeySettings& settings);
[[nodiscard]] Result<signing::KeySettings> read_settings(const Json::Value& object);
void write_row(JsonWriter& text, const PublicKey& key, const KeyRow& row);
void write_row(JsonWriter& text, const PublicKey& key, const ChoiceRow& row);
[[nodiscard]] Result<std::pair<PublicKey, KeyRow>> read_key_row(const Json::Value& object);
[[nodiscard]] Result<std::pair<PublicKey, ChoiceRow>> read_choice_row(const Json::Value& object);

}  // namespace holdfast::keymanager
