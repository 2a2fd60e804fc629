// Builder settings in the JSON of the Keymanager API's builder_config. TOML and YAML files are converted to it and share this
// reader. Numbers may be quoted, and names may be in camel case. Pure.
#pragma once

#include <json/forwards.h>

#include <string>
#include <vector>

#include "shared/signing/builder_settings.hpp"

namespace holdfast::signing {

// Each error is added to `problems`, after `where`. An unknown field is an error.
[[nodiscard]] std::vector<ExternalBuilder> read_builder_list(const Json::Value& list, const std::string& where,
                                                             std::vector<std::string>& problems);
[[nodiscard]] BuilderSettings read_builder_settings(const Json::Value& object, const std::string& where,
                                                    std::vector<std::string>& problems);
// kInvalidArgument with the first error.
[[nodiscard]] Result<BuilderSettings> parse_builder_settings(std::string_view json);
// Omits unset fields. The text holds the builders' URLs and auth data, which may be secrets.
[[nodiscard]] Json::Value builder_settings_tree(const BuilderSettings& settings);
[[nodiscard]] std::string render_builder_settings(const BuilderSettings& settings);

}  // namespace holdfast::signing
