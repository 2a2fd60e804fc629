// What a simulated chain is: its preset, lengths, forks and validators. spec_values.hpp tells it to clients.
#pragma once

#include <cstdint>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "shared/base/result.hpp"
#include "shared/base/types.hpp"

namespace holdfast::sim {

// A range of validators or nodes; count 0 is none.
struct IndexRange {
    std::uint64_t first{0};
    std::uint64_t count{0};
    [[nodiscard]] std::uint64_t end() const { return first + count; }
    [[nodiscard]] bool contains(std::uint64_t index) const { return index >= first && index - first < count; }
};

// From `epoch` on it is `value`: blobs in a block, or gas.
struct ScheduleEntry {
    Epoch epoch;
    std::uint64_t value{0};
};

struct ChainConfig {
    std::string preset{"minimal"};
    std::uint64_t slots_per_epoch{8};
    std::uint64_t max_committees_per_slot{4};
    std::uint64_t target_committee_size{4};
    std::uint64_t sync_committee_size{32};
    std::uint64_t epochs_per_sync_period{8};
    std::uint64_t withdrawals_per_payload{4};
    std::uint64_t ptc_size{16};  // of the payload timeliness committee
    std::uint64_t slot_ms{2000};
    std::uint64_t validators{64};  // those with keys
    std::uint64_t seed{1};
    std::uint64_t proposals_of_ours{0};  // every so many slots the proposer is one of the validators; 0: never
    IndexRange ours;                     // the validators that may be drawn then; none given: all
    IndexRange not_ours;                 // but none of these
    Epoch fulu_epoch{kFarFutureEpoch};   // Electra until then, from genesis on
    Epoch gloas_epoch{kFarFutureEpoch};
    Epoch heze_epoch{kFarFutureEpoch};  // told to clients only: the chain does not go over to it
    std::vector<ScheduleEntry> blob_schedule;
    std::vector<ScheduleEntry> gas_limit_schedule;
    // The values that config/spec leaves out, as a node does whose release does not know them yet.
    std::set<std::string> untold{"HEZE_FORK_EPOCH", "HEZE_FORK_VERSION"};

    std::uint64_t first_index{0};  // of the validators with keys
    std::uint64_t others{0};       // active validators without keys; they appear only as bits in aggregates
    // The first slot with scored duties. If not 0, the chain has three epochs of history before it.
    Slot start_slot{};
    std::uint64_t participation{100};                   // percent of the simulated attesters, at the start
    std::uint64_t epochs_without_finality{0};           // before the history begins
    std::uint64_t leak_speed{1};                        // one epoch of an inactivity leak costs as much as this many
    IndexRange blobs{};                                 // the possible numbers of blobs in a block, up to Fulu
    bool transactions{false};                           // as many as on mainnet
    bool mainnet{false};                                // forks, sizes, latencies and client behaviour of mainnet_profile.hpp
    std::optional<ForkVersion> genesis_fork_version{};  // instead of the simulator's own
    bool mainnet_genesis{false};                        // mainnet's genesis time and validators root

    // Validators with keys that are not active at the start (life_cycle.hpp).
    IndexRange undeposited{};
    IndexRange queued{};  // in the deposit queue
    IndexRange exited{};

    // The nodes and builders behave as in the mainnet profile, without its sizes and latencies. A node also drops attestations
    // for blocks that it cannot import.
    bool realistic_nodes{false};
    std::set<Slot> slots_of_ours{};             // in addition to proposals_of_ours
    std::set<Slot> slots_of_others{};           // exceptions to both
    std::optional<std::uint64_t> sync_seats{};  // how many seats of the sync committee have a key; by default they are drawn
    std::int64_t payload_time_offset{0};        // in seconds

    [[nodiscard]] bool realistic() const { return mainnet || realistic_nodes; }
    // The validators with keys.
    [[nodiscard]] IndexRange keyed() const { return {first_index, validators}; }
    // The number changes by up to 0.02 % from epoch to epoch, as validators enter and exit.
    [[nodiscard]] std::uint64_t others_in(Epoch epoch) const { return others + epoch.value * 7 % (others / 5000 + 1); }
    // Of the oldest block that the chain has.
    [[nodiscard]] Slot anchor_slot() const;
    [[nodiscard]] Epoch epoch_of(Slot slot) const { return Epoch{slot.value / slots_per_epoch}; }
    [[nodiscard]] Slot first_slot(Epoch epoch) const { return Slot{epoch.value * slots_per_epoch}; }
    [[nodiscard]] Slot last_slot(Epoch epoch) const { return Slot{(epoch.value + 1) * slots_per_epoch - 1}; }
};

// "minimal", "mainnet" or "gnosis"; kInvalidArgument for any other.
[[nodiscard]] Result<ChainConfig> config_of_preset(std::string_view preset);

struct ForkEntry {
    std::string name;  // "electra"
    ForkVersion version;
    Epoch epoch;
};
// Phase 0 to Heze, in order; those that are not scheduled at kFarFutureEpoch.
[[nodiscard]] std::vector<ForkEntry> forks_of(const ChainConfig& config);
// The one in force: Gloas at most.
[[nodiscard]] ForkEntry fork_at(const ChainConfig& config, Epoch epoch);

// A digest of the configuration: another seed or number of validators is another chain.
[[nodiscard]] Root genesis_validators_root_of(const ChainConfig& config);

}  // namespace holdfast::sim
