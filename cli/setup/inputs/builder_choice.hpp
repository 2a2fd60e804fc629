// Setup's questions about builders. They concern MEV-Boost until the Gloas fork, and a list of builders from then on.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "cli/prompter.hpp"
#include "shared/protection/cluster.hpp"

namespace holdfast::cli {

struct BuilderChoice {
    bool enabled{false};
    std::vector<std::string> urls{};  // as --builder-urls; empty: not chosen
};

// When the chain forks. `of_node` is a beacon node's schedule; without it, that of a public network applies.
[[nodiscard]] std::optional<WallTime> gloas_time(const protection::ChainIdentity& chain, std::optional<Epoch> of_node);
// Asks only if the flags, which are `given`, do not enable builders.
[[nodiscard]] Result<BuilderChoice> choose_builders(BuilderChoice given, std::optional<WallTime> gloas, WallTime now,
                                                    const Prompter& prompter);
// Lines for setup's summary. `exceptions` follows "on" or "off".
[[nodiscard]] std::string describe_builders(const BuilderChoice& choice, const std::string& exceptions,
                                            std::optional<WallTime> gloas, WallTime now);

}  // namespace holdfast::cli
