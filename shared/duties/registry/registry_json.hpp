// Registry entries as JSON, for `holdfast keys list --json` and GET /v1/validators.
#pragma once

#include <string>

#include "shared/base/json_writer.hpp"
#include "shared/duties/registry/validator_registry.hpp"

namespace holdfast::duties {

// The graffiti without trailing zeros; hexadecimal if it is not UTF-8. Empty if there is none.
[[nodiscard]] std::string graffiti_text(const ProposerChoice& settings);
// Like graffiti_text(), but also hexadecimal if it contains control characters.
[[nodiscard]] std::string printable_graffiti(const ProposerChoice& settings);

// Writes the fields into the object that is open in `json`. Settings without a value are omitted.
void write_entry(JsonWriter& json, const RegistryEntry& entry);

// {"disabled":["0x..."],"deleted":[]}: the body of /v1/excluded-keys, and the content of the stored copy.
[[nodiscard]] std::string render_excluded_keys(const ExcludedKeys& keys);
// kMalformed unless both lists are present and valid.
[[nodiscard]] Result<ExcludedKeys> parse_excluded_keys(std::string_view json);

// The stored copy is in the data directory, under the instance's name and this suffix.
inline constexpr const char* kPeerKeysSuffix = ".peer-keys.json";

}  // namespace holdfast::duties
