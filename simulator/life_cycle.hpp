// Deposits, activations, and the exits and consolidations that are requested through the execution layer. All branches share
// them. Specification: consensus-specs, electra/beacon-chain.md: process_pending_deposits, process_registry_updates,
// process_withdrawal_request, process_consolidation_request and process_pending_consolidations. No I/O.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string_view>
#include <utility>
#include <vector>

#include "simulator/chain_config.hpp"

namespace holdfast::sim {

inline constexpr std::uint64_t kMaxSeedLookahead = 4;
inline constexpr std::uint64_t kWithdrawabilityDelay = 256;  // MIN_VALIDATOR_WITHDRAWABILITY_DELAY
inline constexpr std::uint64_t kShardCommitteePeriod = 2;    // SHARD_COMMITTEE_PERIOD, which is longer on real chains
inline constexpr std::uint64_t kSweepEpochs = 2048;  // between sweeps; also from the withdrawable epoch to the withdrawal

// A validator in one state, as the Beacon API reports it.
struct ValidatorFacts {
    std::string_view status{};  // empty if it is not in the registry
    Epoch eligibility{};
    Epoch activation{};
    Epoch exit{kFarFutureEpoch};
    Epoch withdrawable{kFarFutureEpoch};
    std::uint64_t balance_eth{0};  // the effective balance
    bool compounding{false};
    bool slashed{false};

    // A sweep withdraws what exceeds this.
    [[nodiscard]] std::uint64_t balance_max_eth() const;
};

class LifeCycle {
public:
    // An epoch, and the slot of the first state that has it.
    struct Scheduled {
        Epoch epoch{kFarFutureEpoch};
        Slot known{};

        [[nodiscard]] Epoch in_state(Slot slot) const { return slot >= known ? epoch : kFarFutureEpoch; }
    };
    struct Record {
        std::optional<Slot> deposit{Slot{}};
        Epoch registered{};  // it has left the deposit queue, and has an index
        Epoch eligibility{};
        Scheduled activation{Epoch{0}};
        Scheduled exit{};
        std::optional<std::uint64_t> target{};  // of its consolidation
    };
    struct TopUp {
        std::uint64_t validator{0};
        std::uint64_t gwei{0};
        Slot queued{};
        Epoch epoch{};  // the first whose states have the amount
    };

    // Validators outside config.undeposited, config.queued and config.exited are active from epoch 0.
    explicit LifeCycle(ChainConfig config);

    // Each request shows in the states after the slot `now`. An `epoch` must be at least two epochs away, because the next
    // epoch's duties are already known. After kInvalidArgument, nothing has changed.

    // The deposit joins the queue, and stays there until activate().
    Result<void> deposit(std::uint64_t validator, Slot now);
    // The deposit leaves the queue when the next epoch begins. Without an `epoch`, the validator is activated as the
    // specification says: once its eligibility is final, which takes seven more epochs on a healthy chain.
    Result<void> activate(std::uint64_t validator, Slot now, std::optional<Epoch> epoch = {});
    // Without an `epoch`, the validator exits after five epochs.
    Result<void> exit(std::uint64_t validator, Slot now, std::optional<Epoch> epoch = {});
    // The source exits, and its balance moves to the target once it is withdrawable.
    Result<void> consolidate(std::uint64_t source, std::uint64_t target, Slot now, std::optional<Epoch> epoch = {});
    // A further deposit, of at least 1 ETH. Without an `epoch`, it leaves the queue after two epochs.
    Result<void> top_up(std::uint64_t validator, std::uint64_t gwei, Slot now, std::optional<Epoch> epoch = {});
    // A sweep in addition to the periodic ones. Without an `epoch`, it comes when the next epoch begins.
    Result<void> sweep(std::uint64_t validator, Slot now, std::optional<Epoch> epoch = {});

    // Call for each new block, with the finalized epoch of its state.
    void on_block(Slot slot, Epoch finalized);

    [[nodiscard]] Record record(std::uint64_t validator) const;
    // Of the validators that were not simply active from epoch 0 on.
    [[nodiscard]] const std::map<std::uint64_t, Record>& records() const { return records_; }
    // In the state of `slot`. `signed_exit` is the epoch of a voluntary exit on that state's branch.
    [[nodiscard]] ValidatorFacts facts(std::uint64_t validator, Slot slot, std::optional<Epoch> signed_exit,
                                       bool slashed) const;
    // The validators whose deposits are queued in the state of `slot`, oldest first.
    [[nodiscard]] std::vector<std::uint64_t> pending_deposits(Slot slot) const;
    // The sources, oldest first.
    [[nodiscard]] std::vector<std::uint64_t> pending_consolidations(Slot slot) const;
    // Oldest first, also those that have left the queue.
    [[nodiscard]] const std::vector<TopUp>& top_ups() const { return top_ups_; }
    // Whether the sweep reaches the validator when `epoch` begins.
    [[nodiscard]] bool is_swept(std::uint64_t validator, Epoch epoch) const;

private:
    ChainConfig config_;
    std::map<std::uint64_t, Record> records_;
    std::vector<TopUp> top_ups_;
    std::set<std::pair<std::uint64_t, Epoch>> sweeps_;

    [[nodiscard]] Result<void> check_request(std::uint64_t validator, Slot now, std::optional<Epoch> epoch) const;
    [[nodiscard]] Result<void> check_ongoing(std::uint64_t validator, Slot now) const;
    [[nodiscard]] std::uint64_t staked_eth(std::uint64_t validator, Epoch epoch) const;
};

}  // namespace holdfast::sim
