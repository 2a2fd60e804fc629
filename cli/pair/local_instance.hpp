// The instance that runs on this machine, reached through its control socket. All calls block.
#pragma once

#include <filesystem>
#include <set>
#include <string>
#include <vector>

#include "cli/layout.hpp"
#include "cli/pair/instance_options.hpp"
#include "cli/pair/status_text.hpp"
#include "shared/base/options_file.hpp"
#include "shared/base/types.hpp"
#include "shared/duties/registry/validator_registry.hpp"

namespace holdfast::cli {

struct LocalInstance {
    std::string part{};  // "primary" or "secondary"
    OptionValues options{};
    InstanceAddress address{};
    bool has_file{true};  // false: the running instance has told its options

    // Reads primary.toml or secondary.toml in `settings`. kNotFound if there is neither. kRefused from step 1 of a growth on;
    // for a command that `changes_only_settings`, only while that has a temporary standby, which would not get them.
    [[nodiscard]] static Result<LocalInstance> find(const std::filesystem::path& settings, bool changes_only_settings = false);
    // Like find(), but without such a file it asks the running instance whose cluster file is in `settings`.
    [[nodiscard]] static Result<LocalInstance> locate(const std::filesystem::path& settings,
                                                      bool changes_only_settings = false);
    // Calls a route of instance/keymanager/local_api.hpp.
    [[nodiscard]] Result<Json::Value> call(const std::string& method, const std::string& path, std::string body = {}) const;
    // The running instance's keys with their settings. A builder_config shows only that there is one.
    [[nodiscard]] Result<std::vector<duties::RegistryEntry>> entries() const;
    // The keys that the running instance has, from any source, and that are neither disabled nor deleted.
    [[nodiscard]] Result<std::set<PublicKey>> enabled_keys() const;
    // Why the other instance of a pair lacks the change in that response; empty if it has it, or if there is none.
    [[nodiscard]] std::string unconfirmed(const Json::Value& response) const;
    // "this instance" or "this instance and secondary".
    [[nodiscard]] static std::string confirmed(const Json::Value& response);
};

// For Identity::without_operator, as in an instance's container. Whoever can read the instance's key can already do what its
// certificate allows.
void act_as_instance(Identity& identity, const std::filesystem::path& folder);

[[nodiscard]] InstanceAddress socket_address(const std::string& path);
// `part`: "primary" or "secondary".
[[nodiscard]] Result<InstanceStatus> local_status(const Layout& layout, const std::string& part);
[[nodiscard]] Result<InstanceStatus> fetch_status(const InstanceAddress& address);

// How to stop keys safely while `holdfast setup grow` is unfinished on the machine with this configuration folder.
[[nodiscard]] std::string leaving_during_growth(const std::filesystem::path& settings);

}  // namespace holdfast::cli
