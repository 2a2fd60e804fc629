#include "shared/duties/registry/proposer_settings.hpp"

#include <json/value.h>
#include <toml++/toml.h>

#include <algorithm>
#include <limits>
#include <unordered_set>
#include <utility>

#include "shared/base/file.hpp"
#include "shared/base/toml_error.hpp"
#include "shared/base/toml_table.hpp"
#include "shared/duties/registry/settings_source.hpp"
#include "shared/signing/builder_settings_json.hpp"
#include "shared/signing/key_tables.hpp"

namespace holdfast::duties {

namespace {

// Keys in one sentence.
constexpr std::size_t kNamedMax = 20;

// A field of the key's own choice if it has one, of the others' otherwise.
template <class T>
std::optional<T> chosen(const ProposerSettings& settings, const PublicKey& key, std::optional<T> ProposerChoice::*field) {
    const auto own = settings.by_key.find(key);
    if (own != settings.by_key.end() && own->second.*field) return own->second.*field;
    return settings.otherwise.*field;
}

}  // namespace

std::optional<Address> ProposerSettings::fee_recipient(const PublicKey& key) const {
    const auto by_all = agreed.find(key);
    if (by_all != agreed.end()) return by_all->second.message.fee_recipient;
    return chosen(*this, key, &ProposerChoice::fee_recipient);
}

std::string ProposerSettings::unknown_keys(const std::vector<PublicKey>& loaded) const {
    const std::unordered_set<PublicKey> known{loaded.begin(), loaded.end()};
    std::vector<PublicKey> unknown;
    for (const auto& [key, choice] : by_key) {
        if (!known.contains(key)) unknown.push_back(key);
    }
    if (unknown.empty()) return {};
    std::ranges::sort(unknown);
    std::string text =
        "the settings of " + std::to_string(unknown.size()) + " keys have no effect because the keys are not loaded:";
    for (std::size_t i = 0; i < std::min(unknown.size(), kNamedMax); ++i) text += " " + to_hex(unknown[i]);
    if (unknown.size() > kNamedMax) text += " and " + std::to_string(unknown.size() - kNamedMax) + " more";
    return text;
}

std::uint64_t ProposerSettings::gas_limit(const PublicKey& key, std::optional<std::uint64_t> of_chain) const {
    const auto by_all = agreed.find(key);
    if (by_all != agreed.end()) return by_all->second.message.gas_limit;
    const std::uint64_t scheduled = of_chain.value_or(kGasLimitIfNotTold);
    if (otherwise.gas_limit_source == GasLimitSource::kSchedule) return scheduled;
    return chosen(*this, key, &ProposerChoice::gas_limit).value_or(scheduled);
}

std::uint64_t ProposerSettings::target_gas_limit(const PublicKey& key, std::uint64_t of_chain) const {
    const auto own = by_key.find(key);
    const bool has_own = own != by_key.end() && own->second.gas_limit;
    const bool from_file = has_own ? gas_limits_from_files.contains(key) : default_gas_limit_from_file;
    // All nodes of a distributed validator must sign the same value.
    const bool is_distributed = behind_middleware || agreed.contains(key);
    const bool is_unused = from_file && !is_distributed && !uses_builder(key) && !otherwise.gas_limit_source;
    return is_unused ? of_chain : gas_limit(key, of_chain);
}

std::optional<Root> ProposerSettings::graffiti(const PublicKey& key) const {
    return chosen(*this, key, &ProposerChoice::graffiti);
}

bool ProposerSettings::is_strict_about_fee_recipient(const PublicKey& key) const {
    return chosen(*this, key, &ProposerChoice::strict_fee_recipient).value_or(false);
}

bool ProposerSettings::uses_builder(const PublicKey& key) const {
    return chosen(*this, key, &ProposerChoice::builder).value_or(use_builder);
}

bool ProposerSettings::relies_on_mev_boost(const PublicKey& key) const {
    const auto chooses = [](const ProposerChoice& choice) {
        return choice.builder_config && (choice.builder_config->builders || choice.builder_config->enabled == false);
    };
    if (!uses_builder(key) || builders_chosen || chooses(otherwise)) return false;
    const auto own = by_key.find(key);
    return own == by_key.end() || !chooses(own->second);
}

bool ProposerSettings::anybody_uses_builders() const {
    return use_builder || std::ranges::any_of(by_key, [](const auto& one) { return one.second.builder.value_or(false); });
}

std::uint64_t ProposerSettings::boost_factor(const PublicKey& key) const {
    return chosen(*this, key, &ProposerChoice::builder_boost_factor).value_or(builder_boost_factor);
}

BidTerms ProposerSettings::bid_terms(const PublicKey& key) const {
    ProposerChoice choice = otherwise;
    if (const auto own = by_key.find(key); own != by_key.end()) {
        choice = own->second;
        choice.fill_up(otherwise);
    }
    const signing::BuilderSettings config = choice.builder_config.value_or(signing::BuilderSettings{});
    BidTerms terms{config.enabled.value_or(uses_builder(key)), config.min_bid.value_or(builder_min_bid)};
    if (!terms.enabled) return terms;
    terms.boost_factor = config.boost_factor.value_or(boost_factor(key));
    terms.builders = config.builders.value_or(builders);
    for (ExternalBuilder& builder : terms.builders) {
        builder.max_execution_payment = builder.max_execution_payment.value_or(config.max_execution_payment.value_or(0));
        builder.min_bid = builder.min_bid.value_or(terms.min_bid);
        builder.boost_factor = builder.boost_factor.value_or(terms.boost_factor);
    }
    return terms;
}

ProposerFile parse_proposer_file(std::string_view text, const std::string& where, Problems& problems) {
    ProposerFile file;
    signing::KeyTables of_keys;
    try {
        const toml::table root = parse_toml(text);
        for (const auto& [name, node] : root) {
            const toml::table* keys = node.as_table();
            if (name.str() == "keys" && keys != nullptr) {
                signing::read_key_tables(*keys, where, of_keys, problems);
            } else if (name.str() == "builders" && node.is_array()) {
                file.builders = signing::read_builder_list(signing::json_of_toml(node), where, problems);
            } else {
                problems.push_back(where + std::string{name.str()} +
                                   R"(: expected only tables like [keys."0x93247f22.."] and [[builders]])");
            }
        }
    } catch (const toml::parse_error& error) {
        problems.push_back(where + describe_toml_error(error.source().begin.line, error.description()));
    }
    file.by_key = std::move(of_keys.by_key);
    file.disabled = std::move(of_keys.disabled);
    file.has_values = of_keys.has_values;
    return file;
}

ProposerFile read_proposer_file(const std::string& path, Problems& problems) {
    const Result<std::string> text = read_text_file(path, kSettingsSourceBytesMax);
    if (!text) {
        problems.push_back(text.error().message);
        return {};
    }
    return parse_proposer_settings(text.value(), path, problems);
}

}  // namespace holdfast::duties
