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

// In the destination: RemovalPlan::stopped, written before the halt.
inline constexpr const char* kHaltedKeysFile = "halted-keys.list";

struct RemovalPlan {
    std::string keystores{};  // the key folder
    std::filesystem::path to{};
    bool all{false};
    std::filesystem::path store{};           // the Keymanager store
    std::optional<LocalInstance> running{};  // the instance that uses the folder
    std::set<PublicKey> keys{};              // to halt; some may have no keystore here

    // Set by remove_installed_keys():
    std::set<PublicKey> stopped{};  // the keys that could sign here until this command, or an earlier run of it, halted them
    bool repeated{false};           // this run stops no further key
    signing::KeyFolder used{};      // the keystores of `stopped`, for `to`, with the settings of their copies
    signing::KeyFolder unused{};    // those of the other keys, which may be running elsewhere
    bool only_copy_unused{false};   // `unused` has a key that no earlier removal has copied

    // For `unused`. It is beside `to`, because other clients search subfolders.
    [[nodiscard]] std::filesystem::path unused_folder() const;
};

struct Removal {
    std::uint64_t first_safe_epoch{0};  // for a client without the slashing-protection data
    std::size_t deleted_at_instance{0};
    std::size_t left_in_store{0};        // because the instance is not running
    Json::Value response{};              // of the running instance
    std::set<std::string> files_left{};  // that still hold one of the keys
    bool folder_is_read_only{false};     // as a mounted Secret is
};

// A failure says whether the keys are halted, and how to go on or back.
[[nodiscard]] Result<Removal> remove_installed_keys(const Connection& connection, const Installation& installation,
                                                    RemovalPlan& plan);

// The command that undoes the halt, with the same cluster and identity.
[[nodiscard]] std::string lift_command(const Connection& connection, const RemovalPlan& plan);

}  // namespace holdfast::cli
