// The installation plan of one machine, and the archive that carries it there with all required files.
//   NAME/machine.toml          the plan
//   NAME/cluster/WHO/          the files from `holdfast cluster` for each identity WHO on that machine
//   NAME/keystores/, NAME/keystores-password.txt, NAME/history.json    only for a machine with an instance
//   NAME/instance.toml, NAME/files/    further options of the instance, and the files that they name
//   NAME/first.toml            only for the second protector of a growing cluster: the cluster that it starts in
// A replacement has the further files of maintenance/replacement_state.hpp.
#pragma once

#include <filesystem>
#include <string>
#include <vector>

#include "shared/base/result.hpp"

namespace holdfast::cli {

struct MachinePlan {
    std::string protector{};                  // its name
    std::string instance{};                   // "primary" or "secondary"; empty: none
    std::string operator_name{};              // the operator whose certificate is included; empty: none
    std::string control_listen{};             // of the instance
    std::string primary{};                    // for a secondary: the primary's control URL
    std::vector<std::string> beacon_nodes{};  // empty: those found on that machine
    std::string fee_recipient{};              // empty: none
    bool rejoin{false};                       // the cluster is already in use, even if no protector responds
    std::string fee_recipient_file{};         // followed if this machine has it; empty: none

    [[nodiscard]] std::string render() const;
    [[nodiscard]] static Result<MachinePlan> read(const std::filesystem::path& file);
};

// Packs `folder` into `archive` (.tar.gz), readable only by its owner, and removes the folder.
[[nodiscard]] Result<void> pack_machine(const std::filesystem::path& folder, const std::filesystem::path& archive);
// Extracts the archive into `into`, and returns its only folder.
[[nodiscard]] Result<std::filesystem::path> unpack_machine(const std::filesystem::path& archive,
                                                           const std::filesystem::path& into);

}  // namespace holdfast::cli
