// The files and URLs that each instance of a pair follows. An instance learns the other's through key sync and stores them, so
// that `holdfast setup replace` knows them after that machine is lost. Loading and saving block on the disk.
#pragma once

#include <filesystem>
#include <map>
#include <optional>
#include <set>
#include <string>

#include <json/forwards.h>

#include "shared/base/result.hpp"

namespace holdfast {
class JsonWriter;
}

namespace holdfast::keymanager {

// Absolute paths and URLs, by the name of their option. URLs may contain secrets.
using FollowedSources = std::map<std::string, std::string>;
// The entry for a fee recipient file in the key folder, which has no option of its own.
inline constexpr const char* kFollowedInKeyFolder = "keystores";

// `fee_recipient_files`: that of the option, and those in the key folder.
[[nodiscard]] FollowedSources followed_sources(const std::string& proposer_settings, const std::string& fee_recipient_file,
                                               std::set<std::string> fee_recipient_files = {});
void write_followed_sources(JsonWriter& json, const char* name, const FollowedSources& sources);
// Ignores what is not a string.
[[nodiscard]] FollowedSources read_followed_sources(const Json::Value& object);

// As of the last contact.
struct PairSources {
    FollowedSources partner{};
    FollowedSources own{};
};

[[nodiscard]] Result<void> save_pair_sources(const std::filesystem::path& store, const std::string& partner,
                                             const PairSources& sources);
// None if that partner has never sent its sources, or the file is unusable.
[[nodiscard]] std::optional<PairSources> load_pair_sources(const std::filesystem::path& store, const std::string& partner);

}  // namespace holdfast::keymanager
