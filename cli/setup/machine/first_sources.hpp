// Gives a new instance the current content of the files that the other instance follows. It applies until key sync brings a
// later version, so the new instance needs neither the options nor copies of the files.
#pragma once

#include <string>

#include "cli/setup/machine/config_files.hpp"
#include "shared/signing/keymanager/key_registry.hpp"

namespace holdfast::cli {

// In the archive of a growth or a new pair: a rendered registry with only these sources.
inline constexpr const char* kPackedFirstSources = "sources.json";

// Adds a row for `option` of the running instance, unless `registry` has one. Returns false if the source is a URL, unreadable
// or too large for key sync, so that the new instance has to follow it itself.
[[nodiscard]] bool add_first_source(const OptionValues& running, const std::string& role, const char* option,
                                    keymanager::KeyRegistry& registry);

// The content of kPackedFirstSources for a new pair, as if the instance `other` followed a file with that address.
[[nodiscard]] std::string render_first_address(const std::string& other, const Address& address);

}  // namespace holdfast::cli
