// Reads per-key settings from TOML: settings.toml in a key directory, and --proposer-settings (see duties/proposer_settings.hpp
// for an example). Includes toml++, so include it only from source files.
#pragma once

#include <json/forwards.h>
#include <toml++/toml.h>

#include <map>
#include <string>
#include <string_view>
#include <vector>

#include "shared/base/config.hpp"
#include "shared/base/types.hpp"
#include "shared/signing/key_settings.hpp"

namespace holdfast::signing {

struct KeyTables {
    std::map<PublicKey, KeySettings> by_key{};
    std::vector<PublicKey> disabled{};  // keys that must not sign
    bool has_values{false};             // also if they equal the defaults
};

// Dates and floating-point numbers become empty strings.
[[nodiscard]] Json::Value json_of_toml(const toml::node& node);
// Reads the `keys` table into `into`. `where` names the file in the errors, which are added to `problems`.
void read_key_tables(const toml::table& keys, const std::string& where, KeyTables& into, Problems& problems);
// Parses a file that contains only the `keys` table.
[[nodiscard]] KeyTables parse_key_settings(std::string_view text, const std::string& file, Problems& problems);

}  // namespace holdfast::signing
