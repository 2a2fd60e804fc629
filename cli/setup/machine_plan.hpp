// What a machine is to become, as it travels there: an archive with everything it needs.
//   NAME/machine.toml          the plan
//   NAME/cluster/WHO/          of each WHO that lives there: what `holdfast cluster` has made for it
//   NAME/keystores/, NAME/keystores-password.txt, NAME/history.json    of the instances, as far as there are any
//   NAME/instance.toml, NAME/files/    further options of the instance, and the files that they name
//   NAME/first.toml            of the second member of a cluster that grows: the cluster in which its protector begins
#pragma once

#include <filesystem>
#include <string>
#include <vector>

#include "shared/base/result.hpp"

namespace holdfast::cli {

struct MachinePlan {
    std::string protector{};                  // its name
    std::string instance{};                   // "primary" or "secondary"; empty: none
    std::string person{};                     // whose operator's certificate is there, too; empty: nobody's
    std::string control_listen{};             // of the instance
    std::string primary{};                    // of a secondary: where the primary is asked
    std::vector<std::string> beacon_nodes{};  // empty: those that are found there
    std::string fee_recipient{};              // empty: none
    bool rejoin{false};                       // the cluster is at work, whoever answers

    [[nodiscard]] std::string render() const;
    [[nodiscard]] static Result<MachinePlan> read(const std::filesystem::path& file);
};

// `folder` becomes `archive` (.tar.gz), which only its owner can read, and goes away.
[[nodiscard]] Result<void> pack_machine(const std::filesystem::path& folder, const std::filesystem::path& archive);
// The only folder in the archive, put into `into`.
[[nodiscard]] Result<std::filesystem::path> unpack_machine(const std::filesystem::path& archive,
                                                           const std::filesystem::path& into);

}  // namespace holdfast::cli
