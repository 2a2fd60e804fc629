// The proposer configuration of Teku, Prysm and Lodestar: `proposer_config` by public key and `default_config`, in JSON or
// YAML.
#pragma once

#include <map>
#include <string>
#include <string_view>
#include <vector>

#include "shared/base/types.hpp"
#include "shared/signing/key_settings.hpp"

namespace holdfast::signing {

struct ProposerConfig {
    std::map<PublicKey, KeySettings> by_key;
    KeySettings defaults;
    std::vector<std::string> warnings{};  // settings in it that are ignored
    bool has_values{false};               // for a key, also if they mean "not set"

    // The key's own settings, completed by the defaults.
    [[nodiscard]] KeySettings of(const PublicKey& key) const;
};

// Whether the text is JSON or YAML with one of the two fields.
[[nodiscard]] bool is_proposer_config(std::string_view text);
// Adds every error to `problems`, with `file` and the line.
[[nodiscard]] ProposerConfig parse_proposer_config(std::string_view text, const std::string& file,
                                                   std::vector<std::string>& problems);

// Lodestar's `builder.selection`. Only `maxprofit` keeps the boost factor of `settings`. Nothing changes for an empty one.
void apply_builder_selection(std::string_view selection, KeySettings& settings);

}  // namespace holdfast::signing
