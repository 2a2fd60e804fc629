// Reads the claims of an installation as an operator does: from the status, and from the exit codes of commands.
#pragma once

#include "shared/base/json_tree.hpp"
#include "tests/world/claims/record.hpp"
#include "tests/world/installation/shell.hpp"

namespace holdfast::world {

// The peers that the operator stops to test a cluster's claim, as a bit mask: all but a threshold.
[[nodiscard]] std::uint64_t spare_peers(const Scenario& scenario);

class ClaimReader {
public:
    explicit ClaimReader(Shell& shell) : shell_{shell}, world_{shell.world()} {}

    // Sets the record's `time`, `possible` and `made`, for all claims or only one. A drill takes up to two slots.
    Task<void> read(ClaimRecord& record, std::optional<Claim> only);
    Task<void> read_status(std::size_t instance);

    // As last read; null if the instance did not respond.
    [[nodiscard]] const Json::Value& status(std::size_t instance) const { return statuses_.at(instance); }
    [[nodiscard]] const Json::Value& verdict(std::size_t instance) const { return part(status(instance), "verdict"); }
    // The repair that `Action` names, if a command is all that it takes; otherwise empty.
    [[nodiscard]] std::string advised_command(std::size_t instance) const;

    Task<Shell::Output> run_at(std::size_t instance, const std::string& command);
    Task<Shell::Output> run_protection(const std::string& command);

private:
    Shell& shell_;
    World& world_;
    std::array<Json::Value, kPeersMax> statuses_;
    std::set<Claim> passed_;  // by their commands

    [[nodiscard]] bool is_made(const Statement& statement) const;
    [[nodiscard]] bool counts_remaining_peers(std::size_t asked) const;
};

}  // namespace holdfast::world
