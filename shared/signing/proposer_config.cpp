#include "shared/signing/proposer_config.hpp"

#include <algorithm>
#include <array>
#include <cctype>
#include <cstring>
#include <optional>
#include <set>
#include <utility>

#include "shared/base/base64.hpp"
#include "shared/base/text.hpp"
#include "shared/signing/builder_settings_json.hpp"
#include "shared/signing/yaml.hpp"
#include "shared/signing/yaml_fields.hpp"

namespace holdfast::signing {

namespace {

constexpr const char* kByKey = "proposer_config";
constexpr const char* kDefaults = "default_config";
constexpr std::size_t kIgnoredBytesMax = 1000;

// Lodestar's boost factors for the selections `default` and `maxprofit`.
constexpr std::uint64_t kDefaultSelectionFactor = 90;
constexpr std::uint64_t kMaxProfitFactor = 100;
constexpr std::array<std::string_view, 6> kSelections{"default",     "maxprofit",       "builderalways",
                                                      "builderonly", "executionalways", "executiononly"};

// Lower-case letters only, so that "feeRecipient" and "fee-recipient" compare equal.
std::string letters_of(const std::string& name) {
    std::string letters;
    for (const char c : name) {
        const auto byte = static_cast<unsigned char>(c);
        if (std::isalpha(byte) != 0) letters.push_back(static_cast<char>(std::tolower(byte)));
    }
    return letters;
}

// Teku and Prysm read YAML 1.1, which has more words for true and false.
std::optional<bool> switch_in(Fields& fields, const char* name) {
    const std::string word = letters_of(fields.text(name));
    if (word.size() == fields.text(name).size()) {
        if (word == "yes" || word == "y" || word == "on") return true;
        if (word == "no" || word == "n" || word == "off") return false;
    }
    return fields.boolean(name);
}

// Prysm writes bytes in base64. Any other value is returned unchanged.
Json::Value base64_as_hex(const Json::Value& value) {
    const std::string text = value.isString() ? value.asString() : "";
    if (text.size() < 4 || text.starts_with("0x")) return value;
    const std::size_t padding = static_cast<std::size_t>(std::count(text.end() - 2, text.end(), '='));
    std::vector<std::uint8_t> bytes(text.size() / 4 * 3 - padding);
    return from_base64(text, bytes) ? Json::Value{to_hex(bytes.data(), bytes.size())} : value;
}

// Converts Prysm's spellings in one entry of a list of builders to those of the Keymanager API.
Json::Value with_standard_spellings(Json::Value entry) {
    if (!entry.isObject()) return entry;
    if (Json::Value keys; !entry.isMember("builder_pubkeys") && entry.removeMember("pubkeys", &keys))
        entry["builder_pubkeys"] = std::move(keys);
    if (entry.isMember("auth_data")) entry["auth_data"] = base64_as_hex(entry["auth_data"]);
    if (!entry.isMember("builder_pubkeys") || !entry["builder_pubkeys"].isArray()) return entry;
    for (Json::Value& key : entry["builder_pubkeys"]) key = base64_as_hex(key);
    return entry;
}

// Reads the entries of one file, the defaults first.
class EntryReader {
public:
    KeySettings read_defaults(const Fields& entry) {
        KeySettings settings = read(entry);
        Fields builder = entry.below("builder");
        default_selection_ = builder.text("selection");
        const Result<std::uint64_t> factor = parse_decimal(builder.text("boost_factor"));
        if (factor) default_factor_ = factor.value();
        return settings;
    }

    KeySettings read(Fields entry) {
        KeySettings settings;
        // Prysm reads an empty address as "not set".
        if (entry.is_empty_text("fee_recipient")) {
            ignored_.insert("an empty fee_recipient");
        } else {
            settings.fee_recipient = entry.parsed<Address>("fee_recipient", parse_fee_recipient);
        }
        settings.graffiti = entry.parsed<Root>("graffiti", parse_graffiti);
        settings.gas_limit = entry.gas_limit("gas_limit");  // Prysm, version 2
        settings.strict_fee_recipient = switch_in(entry, "strict_fee_recipient_check");
        note_unknown(entry, "", {"fee_recipient", "graffiti", "gas_limit", "builder", "strict_fee_recipient_check"});
        if (entry.has("builder") && !entry.is_object("builder")) ignored_.insert("builder, which must be an object");
        read_builder(entry.below("builder"), settings);
        return settings;
    }

    [[nodiscard]] std::vector<std::string> warnings(const std::string& file) const {
        if (ignored_.empty()) return {};
        std::string names;
        for (const std::string& name : ignored_) names += (names.empty() ? "" : "; ") + name;
        return {file + ": ignored " + shortened(names, kIgnoredBytesMax)};
    }

private:
    std::string default_selection_;
    std::optional<std::uint64_t> default_factor_;
    std::set<std::string> ignored_;

    void note_unknown(const Fields& fields, const std::string& prefix, std::initializer_list<std::string_view> known) {
        for (const std::string& name : fields.names()) {
            if (fields.has(name.c_str()) && std::ranges::find(known, name) == known.end()) ignored_.insert(prefix + name);
        }
    }

    // Unlike the Keymanager API, a file may repeat a builder. The first entry counts.
    std::vector<ExternalBuilder> read_builders(Json::Value list, std::vector<std::string>& problems) {
        for (Json::Value& entry : list) entry = with_standard_spellings(entry);
        std::vector<ExternalBuilder> builders;
        for (ExternalBuilder& builder : read_builder_list(list, "", problems)) {
            const auto is_same = [&](const ExternalBuilder& one) {
                return one.url == builder.url && one.auth_data == builder.auth_data;
            };
            if (std::ranges::any_of(builders, is_same)) {
                ignored_.insert("a repeated entry of builder.builders");
            } else {
                builders.push_back(std::move(builder));
            }
        }
        return builders;
    }

    void read_builder(Fields builder, KeySettings& settings) {
        settings.builder = switch_in(builder, "enabled");
        if (!settings.gas_limit) settings.gas_limit = builder.gas_limit("gas_limit");
        settings.builder_boost_factor = builder.number(builder.has("boost_factor") ? "boost_factor" : "builder_boost_factor");
        // Prysm, version 2: a list of builders turns MEV-Boost on, and an empty list turns it off.
        const std::optional<std::size_t> builders = builder.list_size("builders");
        if (builders) settings.builder = *builders > 0 || settings.builder.value_or(false);
        note_unknown(builder, "builder.",
                     {"enabled", "gas_limit", "boost_factor", "builder_boost_factor", "selection", "builders", "min_bid",
                      "max_execution_payment"});
        // Earlier releases did not read these fields, so an invalid one must not invalidate the file.
        for (const char* name : {"builders", "min_bid", "max_execution_payment"}) {
            if (!builder.has(name)) continue;
            std::vector<std::string> problems;
            const Json::Value field = builder.select({name});
            BuilderSettings config = field.isMember("builders")
                                         ? BuilderSettings{.builders = read_builders(field[name], problems)}
                                         : read_builder_settings(field, "", problems);
            for (const std::string& problem : problems) ignored_.insert("builder." + problem);
            if (problems.empty()) settings.fill_up({.builder_config = std::move(config)});
        }
        read_selection(builder, settings);
    }

    // Lodestar inherits the selection and the boost factor separately, and derives the effective factor from both.
    void read_selection(Fields& builder, KeySettings& settings) const {
        const std::string own = builder.text("selection");
        if (builder.has("selection") && std::ranges::find(kSelections, own) == kSelections.end()) {
            return builder.blame("selection", "unknown value '" + own + "'");
        }
        if (own.empty() && !settings.builder_boost_factor) return;
        if (!settings.builder_boost_factor) settings.builder_boost_factor = default_factor_;
        apply_builder_selection(own.empty() ? default_selection_ : own, settings);
    }
};

// Reports every fee recipient and public key that EntryReader does not use: the operator expects it to have an effect.
// Annotations, such as an entry's `pubkey` or `withdrawal_address`, are only named in its warning.
class UnusedValues {
public:
    UnusedValues(const std::string& file, ProposerConfig& config, std::vector<std::string>& problems)
        : file_{file}, config_{config}, problems_{problems} {}

    void check(const Json::Value& root) {
        check_entry(root[kDefaults], false);
        for (const Json::Value& entry : root[kByKey]) check_entry(entry, true);
        has_fee_recipient_ = false;
        for (const std::string& name : root.getMemberNames()) {
            in_anchor_ = has_anchor(root[name]);
            if (name != kByKey && name != kDefaults) visit(name, root[name], true);
        }
    }

private:
    const std::string& file_;
    ProposerConfig& config_;
    std::vector<std::string>& problems_;
    bool in_anchor_{false};          // a merge may override its values, or it is kept for later
    bool has_fee_recipient_{false};  // the entry that is being checked
    bool warned_{false};
    std::set<std::ptrdiff_t> used_;  // the positions of the fee recipients that are used

    void check_entry(const Json::Value& entry, bool is_of_key) {
        has_fee_recipient_ = entry["fee_recipient"].isString() && !entry["fee_recipient"].asString().empty();
        for (const std::string& name : entry.getMemberNames()) {
            const Json::Value& value = entry[name];
            if (name == "fee_recipient") {
                used_.insert(value.getOffsetLimit());
            } else if (name == "builder" && value.isObject()) {
                check_builder(value);
            } else {
                visit(name, value, false, is_of_key);
            }
        }
    }

    // Two fields hold other public keys than those of validators.
    void check_builder(const Json::Value& builder) {
        for (const std::string& name : builder.getMemberNames()) {
            visit(name, builder[name], false, name == "builders" || name == "registration_overrides");
        }
    }

    // `is_outside`: not under kByKey or kDefaults, where a value may be an anchor.
    void visit(const std::string& name, const Json::Value& value, bool is_outside, bool allows_keys = false) {
        const std::string text = value.isString() ? value.asString() : "";
        const std::string letters = letters_of(name);
        const bool named_so = value.isString() && letters.contains("feerec") && !letters.starts_with("strict");
        const std::optional<PublicKey> key = key_in(text);
        if (key_in(name) || (key && !allows_keys && !(is_outside && config_.by_key.contains(*key)))) {
            return blame(name, value, "this public key has no effect; list keys directly under proposer_config");
        }
        const bool is_misplaced = named_so || is_address(name) || (is_address(text) && !is_annotation(letters, is_outside));
        if (is_misplaced && !(is_outside && used_.contains(value.getOffsetLimit()))) {
            if (in_anchor_) return warn_of_unused(value);
            return blame(
                name, value,
                "this fee recipient has no effect; use fee_recipient directly under a public key in proposer_config, or "
                "under default_config");
        }
        for (auto below = value.begin(); below != value.end(); ++below) {
            visit(value.isObject() ? below.name() : name, *below, is_outside, allows_keys);
        }
    }

    // For a field that holds an address. `letters` are those of its name.
    [[nodiscard]] bool is_annotation(const std::string& letters, bool is_outside) const {
        constexpr std::array kPaymentWords{"fee", "recip", "coinbase", "etherbase", "beneficiary", "reward", "pay"};
        const auto has = [&letters](const char* word) { return letters.contains(word); };
        if (has_fee_recipient_ || has("withdraw")) return true;
        return !is_outside && letters != "address" && std::ranges::none_of(kPaymentWords, has);
    }

    void warn_of_unused(const Json::Value& value) {
        if (std::exchange(warned_, true)) return;
        config_.warnings.push_back(file_ + " line " + std::to_string(value.getOffsetStart()) +
                                   ": no key uses this anchor's fee recipient");
    }

    static std::optional<PublicKey> key_in(const std::string& text) {
        if (text.size() < 2 * PublicKey::kSize) return std::nullopt;
        const Result<PublicKey> key = parse_hex<PublicKey>(text);
        return key ? std::optional{key.value()} : std::nullopt;
    }
    static bool is_address(const std::string& text) { return text.starts_with("0x") && parse_hex<Address>(text).has_value(); }

    void blame(const std::string& name, const Json::Value& value, const char* what) {
        constexpr std::size_t kNameBytesMax = 100;
        if (!problems_.empty()) return;  // aliases could repeat it a million times
        problems_.push_back(file_ + " line " + std::to_string(value.getOffsetStart()) + ": " + shortened(name, kNameBytesMax) +
                            ": " + what);
    }
};

// Unknown fields are allowed, because they may hold YAML anchors, unless they look like misplaced settings.
void check_top_level(Fields& root) {
    const auto is_key = [](const std::string& name) { return parse_hex<PublicKey>(name).has_value(); };
    for (const std::string& name : root.names()) {
        if (name == kByKey || name == kDefaults) continue;
        const std::string letters = letters_of(name);
        const std::vector<std::string> below = root.below(name.c_str()).names();
        if (letters.starts_with("proposerconf") || letters.starts_with("defaultconf") || is_key(name) ||
            std::ranges::any_of(below, is_key)) {
            root.blame(name.c_str(), "unknown field; settings belong under proposer_config or default_config");
        }
    }
    if (!root.has(kByKey) && !root.has(kDefaults)) root.blame(kByKey, "is empty, and so is default_config");
}

bool has_value(const Json::Value& tree) {
    return tree.isObject() ? std::any_of(tree.begin(), tree.end(), has_value) : tree.isString() && !tree.asString().empty();
}

bool is_json(std::string_view text) {
    return text.substr(std::min(text.find_first_not_of(" \t\r\n"), text.size())).starts_with('{');
}

// A field name is quoted in JSON and starts a line in YAML.
bool has_member(std::string_view text, const std::string& name) {
    if (is_json(text)) {
        // This runs for every keystore, and contains() stops at each quotation mark.
        const std::string quoted = '"' + name + '"';
        return ::memmem(text.data(), text.size(), quoted.data(), quoted.size()) != nullptr;
    }
    for (std::size_t at = text.find(name); at != std::string_view::npos; at = text.find(name, at + 1)) {
        const std::size_t before = text.substr(0, at).find_last_not_of(" \"'");
        const std::size_t after = text.find_first_not_of(" \"'", at + name.size());
        const bool starts_line = before == std::string_view::npos || text[before] == '\n';
        if (starts_line && after != std::string_view::npos && text[after] == ':') return true;
    }
    return false;
}

}  // namespace

KeySettings ProposerConfig::of(const PublicKey& key) const {
    const auto own = by_key.find(key);
    KeySettings settings = own == by_key.end() ? KeySettings{} : own->second;
    settings.fill_up(defaults);
    return settings;
}

bool is_proposer_config(std::string_view text) { return has_member(text, kByKey) || has_member(text, kDefaults); }

ProposerConfig parse_proposer_config(std::string_view text, const std::string& file, std::vector<std::string>& problems) {
    ProposerConfig config;
    const Result<std::vector<Json::Value>> documents = parse_yaml(text, is_json(text) ? "JSON" : "YAML");
    if (!documents || documents.value().empty() || !documents.value().front().isObject()) {
        problems.push_back(file + (documents ? ": expected an object" : " " + documents.error().message));
        return config;
    }
    const Json::Value& root = documents.value().front();
    Fields fields{root, file, problems};
    const auto has_content = [](const Json::Value& document) { return !document.isNull(); };
    if (std::ranges::count_if(documents.value(), has_content) > 1) {
        problems.push_back(file + ": has several YAML documents; join them by removing the --- between them");
    }
    for (const char* name : {kByKey, kDefaults}) {
        if (fields.has(name) && !root[name].isObject()) fields.blame(name, "expected an object");
    }
    check_top_level(fields);
    EntryReader reader;
    config.defaults = reader.read_defaults(fields.below(kDefaults));
    Fields entries = fields.below(kByKey);
    for (const std::string& name : entries.names()) {
        const Result<PublicKey> key = parse_hex<PublicKey>(name);
        if (!key) {
            entries.blame(name.c_str(), key.error().message);
        } else if (!root[kByKey][name].isObject()) {
            entries.blame(name.c_str(), "expected an object with settings; the file may be incomplete");
        } else if (!config.by_key.emplace(key.value(), reader.read(entries.below(name.c_str()))).second) {
            entries.blame(name.c_str(), "this key is listed twice");
        }
    }
    config.warnings = reader.warnings(file);
    if (problems.empty()) UnusedValues{file, config, problems}.check(root);
    config.has_values = has_value(root[kByKey]);
    return config;
}

void apply_builder_selection(std::string_view selection, KeySettings& settings) {
    if (selection.empty()) return;
    settings.builder = selection != "executiononly";
    if (selection == "builderalways" || selection == "builderonly") settings.builder_boost_factor = kBuilderAlways;
    if (selection == "default") settings.builder_boost_factor = kDefaultSelectionFactor;
    if (selection == "maxprofit" && !settings.builder_boost_factor) settings.builder_boost_factor = kMaxProfitFactor;
    if (selection == "executionalways") settings.builder_boost_factor = 0;
}

}  // namespace holdfast::signing
