#include "shared/signing/proposer_config.hpp"

#include <algorithm>

#include "shared/signing/yaml.hpp"
#include "shared/signing/yaml_fields.hpp"

namespace holdfast::signing {

namespace {

constexpr const char* kByKey = "proposer_config";
constexpr const char* kDefaults = "default_config";

KeySettings read_proposer_entry(Fields entry) {
    KeySettings settings;
    settings.fee_recipient = entry.parsed<Address>("fee_recipient", parse_fee_recipient);
    for (const char* misspelled : {"feeRecipient", "fee-recipient"}) {
        if (entry.has(misspelled)) entry.blame(misspelled, "is no setting; write fee_recipient");
    }
    settings.graffiti = entry.parsed<Root>("graffiti", parse_graffiti);
    Fields builder = entry.below("builder");
    settings.builder = builder.truth("enabled");
    settings.gas_limit = builder.number("gas_limit");
    settings.builder_boost_factor = builder.number("boost_factor");
    apply_builder_selection(builder.text("selection"), settings);
    return settings;
}

// As a member's name: quoted in JSON, and at the start of a line in YAML.
bool has_member(std::string_view text, const std::string& name) {
    const bool json = text.substr(std::min(text.find_first_not_of(" \t\r\n"), text.size())).starts_with('{');
    if (json) return text.find('"' + name + '"') != std::string_view::npos;
    return text.starts_with(name + ':') || text.find('\n' + name + ':') != std::string_view::npos;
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
    const Result<std::vector<Json::Value>> documents = parse_yaml(text);
    if (!documents || documents.value().empty() || !documents.value().front().isObject()) {
        problems.push_back(file + (documents ? ": expected an object" : " " + documents.error().message));
        return config;
    }
    const Json::Value& root = documents.value().front();
    Fields fields{root, file, problems};
    for (const char* name : {kByKey, kDefaults}) {
        if (fields.has(name) && !root[name].isObject()) fields.blame(name, "expected an object");
    }
    config.defaults = read_proposer_entry(fields.below(kDefaults));
    if (!root[kByKey].isObject()) return config;
    Fields entries = fields.below(kByKey);
    for (const std::string& name : root[kByKey].getMemberNames()) {
        const Result<PublicKey> key = parse_hex<PublicKey>(name);
        if (!key) {
            entries.blame(name.c_str(), key.error().message);
        } else if (!config.by_key.emplace(key.value(), read_proposer_entry(entries.below(name.c_str()))).second) {
            entries.blame(name.c_str(), "this key is named twice");
        }
    }
    return config;
}

void apply_builder_selection(std::string_view selection, KeySettings& settings) {
    if (selection.empty()) return;
    settings.builder = selection != "executiononly";
    if (selection == "builderalways" || selection == "builderonly") settings.builder_boost_factor = kBuilderAlways;
    if (selection == "executionalways") settings.builder_boost_factor = 0;
}

}  // namespace holdfast::signing
