// Takes keys out of an installation, whichever way they came. The order makes every interruption safe, and a repetition
// completes it: check the destination, halt, export the history, copy, decrypt the copy, remove the original.
#pragma once

#include <filesystem>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "cli/keys/installed_keys.hpp"
#include "cli/pair/local_instance.hpp"
#include "cli/protection/recorded_history.hpp"

namespace holdfast::cli {

// In the destination, for keys that did not sign here and may be running elsewhere. No loader reads a subfolder of this name.
inline constexpr const char* kUnusedKeysFolder = "disabled";

struct RemovalPlan {
    std::string keystores{};  // the key folder
    std::filesystem::path to{};
    bool all{false};
    std::filesystem::path store{};           // the Keymanager store
    std::optional<LocalInstance> running{};  // the instance that uses the folder
    std::set<PublicKey> keys{};              // to halt; some may have no keystore here
    std::set<PublicKey> newly_halted{};      // those of `keys` whose halt the way back lifts
    signing::KeyFolder used{};               // the keystores for `to`, with the settings of their copies
    signing::KeyFolder unused{};             // those for kUnusedKeysFolder
};

struct Removal {
    std::uint64_t first_safe_epoch{0};  // for a client without the slashing-protection data
    std::size_t deleted_at_instance{0};
    std::size_t left_in_store{0};        // because the instance is not running
    Json::Value response{};              // of the running instance
    std::set<std::string> files_left{};  // that still hold one of the keys
};

// A failure says whether the keys are halted, and how to go on or back.
[[nodiscard]] Result<Removal> remove_installed_keys(const Connection& connection, const Installation& installation,
                                                    RemovalPlan& plan);

// RemovalPlan::newly_halted of an earlier removal of all keys to this folder.
[[nodiscard]] std::set<PublicKey> keys_of_earlier_run(const std::filesystem::path& to);
// The command that undoes the halt, with the same cluster and identity.
[[nodiscard]] std::string lift_command(const Connection& connection, const RemovalPlan& plan);

}  // namespace holdfast::cli
