// Voluntary exits on the simulated chain. Specification: consensus-specs, process_voluntary_exit (phase0, with the changes of
// Deneb and Electra), initiate_validator_exit and compute_exit_epoch_and_update_churn (Electra). No I/O.
#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string_view>
#include <vector>

#include "shared/ethereum/containers.hpp"
#include "simulator/life_cycle.hpp"

namespace holdfast::sim {

// The churn counts this balance for every validator.
inline constexpr std::uint64_t kBalanceGwei = 32'000'000'000;
inline constexpr std::size_t kExitsInBlock = 16;  // MAX_VOLUNTARY_EXITS

// The part of a branch's state that exits change.
struct ExitQueue {
    std::map<std::uint64_t, Epoch> exits;  // exit_epoch of the validators that have initiated their exit
    Epoch earliest;                        // earliest_exit_epoch
    std::uint64_t left_gwei{0};            // exit_balance_to_consume
    std::shared_ptr<const LifeCycle> life{std::make_shared<const LifeCycle>(ChainConfig{})};  // shared by all branches

    // These combine the branch's voluntary exits with `life`.
    [[nodiscard]] std::optional<Epoch> exit_of(std::uint64_t validator) const;
    [[nodiscard]] bool is_active(std::uint64_t validator, Epoch epoch) const;
    [[nodiscard]] std::set<std::uint64_t> inactive_in(Epoch epoch) const;
    [[nodiscard]] ValidatorFacts facts(std::uint64_t validator, Slot slot, bool slashed) const;
    // initiate_validator_exit in epoch `now`. Has no effect if the validator is already exiting.
    void initiate(const ChainConfig& config, std::uint64_t validator, Epoch now);
};

// Accepted exits that await inclusion in a block.
class ExitPool {
public:
    // The reason why process_voluntary_exit and gossip would reject this exit in epoch `now`. Does not check the signature.
    [[nodiscard]] std::optional<std::string_view> fault_of(const ethereum::VoluntaryExit& exit, const ChainConfig& config,
                                                           const ExitQueue& queue, Epoch now) const;
    [[nodiscard]] bool knows(std::uint64_t validator) const { return waiting_.contains(validator); }
    void add(const ethereum::SignedVoluntaryExit& exit) { waiting_.emplace(exit.message.validator_index.value, exit); }
    // The exits that no block of the branch has included.
    [[nodiscard]] std::vector<ethereum::SignedVoluntaryExit> waiting(const ExitQueue& queue) const;
    // Adds a pending partial withdrawal, which prevents the validator from exiting.
    void withdraw(std::uint64_t validator) { withdrawals_.insert(validator); }
    [[nodiscard]] const std::set<std::uint64_t>& withdrawals() const { return withdrawals_; }

private:
    std::map<std::uint64_t, ethereum::SignedVoluntaryExit> waiting_;
    std::set<std::uint64_t> withdrawals_;
};

}  // namespace holdfast::sim
