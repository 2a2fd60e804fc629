// What a chain is: its constants and forks as a beacon node tells them, and the arithmetic of its slots. Specification:
// consensus-specs configs and presets; Beacon API /eth/v1/config/spec, /eth/v1/beacon/genesis.
#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "shared/base/result.hpp"
#include "shared/base/time.hpp"
#include "shared/base/types.hpp"
#include "shared/ethereum/fork.hpp"

namespace holdfast::ethereum {

struct Genesis {
    WallTime time;
    Root validators_root;
    ForkVersion fork_version;
    friend bool operator==(const Genesis&, const Genesis&) = default;
};

// A value that never changes; copies share it. Who takes one has the chain as it was known then: it is asked for anew at each
// duty, for nodes that were upgraded know more forks.
class ChainSpec {
public:
    // `values` as /eth/v1/config/spec gives them (those that are strings). kMalformed names the value that is missing or wrong.
    // Slot length: SLOT_DURATION_MS, else SECONDS_PER_SLOT. Deadlines: *_DUE_BPS, else those of the specification.
    static Result<ChainSpec> parse(SpecValues values);
    // The same chain with other forks, of which the first must be in force from epoch 0 on, and with other values for all that
    // isn't named here by a function of its own.
    [[nodiscard]] ChainSpec with(std::vector<Fork> forks, SpecValues values) const;

    [[nodiscard]] Duration slot_duration() const { return known_->slot_duration; }
    [[nodiscard]] std::uint64_t slots_per_epoch() const { return known_->slots_per_epoch; }
    [[nodiscard]] Epoch epoch_of(Slot slot) const { return Epoch{slot.value / known_->slots_per_epoch}; }
    // The last slot there is for an epoch beyond all slots.
    [[nodiscard]] Slot first_slot(Epoch epoch) const;

    // Forks with a scheduled epoch, in order; the fork in force at an epoch. Also those that this version has no rules for.
    [[nodiscard]] std::vector<Fork> forks() const { return known_->forks; }
    [[nodiscard]] Fork fork_at(Epoch epoch) const;

    // How far into its slot an attestation is due (ATTESTATION_DUE_BPS, from Gloas on ATTESTATION_DUE_BPS_GLOAS), and an
    // aggregate.
    [[nodiscard]] Duration attestation_due(Slot slot) const;
    [[nodiscard]] Duration aggregate_due(Slot slot) const;
    // The same of a sync committee message and a contribution.
    [[nodiscard]] Duration sync_message_due(Slot slot) const;
    [[nodiscard]] Duration contribution_due(Slot slot) const;
    // From Gloas on: when a payload has to be published, and when the PTC attests to it.
    [[nodiscard]] Duration payload_due(Slot slot) const;
    [[nodiscard]] Duration payload_attestation_due(Slot slot) const;

    [[nodiscard]] std::uint64_t target_aggregators_per_committee() const;
    // What proposers vote for from `epoch` on who want nothing else (GAS_LIMIT_SCHEDULE, EIP-8261): advice, and nothing where
    // the node names none.
    [[nodiscard]] std::optional<std::uint64_t> gas_limit_at(Epoch epoch) const;
    // From BLOB_SCHEDULE. Only an estimate for buffer sizes: without an entry it is Electra's limit on mainnet.
    [[nodiscard]] std::uint64_t blobs_max_at(Epoch epoch) const;
    // The number of `name`, as the node gave it; kNotFound if it did not.
    [[nodiscard]] Result<std::uint64_t> number(std::string_view name) const;
    [[nodiscard]] const SpecValues& values() const& { return known_->values; }
    const SpecValues& values() && = delete;  // it would be gone at once

    // What makes it another chain than `other` at `now`: the length of slots or epochs, or a fork that is in force in one of
    // them. Forks that lie ahead and deadlines may differ: nodes are upgraded one by one, and not all name every value. A
    // sentence that names the first difference; empty if there is none.
    [[nodiscard]] std::string difference(const ChainSpec& other, Epoch now) const;
    friend bool operator==(const ChainSpec& a, const ChainSpec& b) { return a.known_ == b.known_ || *a.known_ == *b.known_; }

private:
    struct Known {
        Duration slot_duration{};
        std::uint64_t slots_per_epoch{1};
        std::vector<Fork> forks;
        SpecValues values;
        friend bool operator==(const Known&, const Known&) = default;
    };
    std::shared_ptr<const Known> known_;

    explicit ChainSpec(Known known) : known_{std::make_shared<const Known>(std::move(known))} {}
    [[nodiscard]] std::optional<std::uint64_t> scheduled(const std::string& name, Epoch epoch) const;
    [[nodiscard]] Duration due(Slot slot, std::string_view name, std::uint64_t standard, std::uint64_t gloas_standard) const;
};

// The slots of one chain in wall time. Nodes may name any slot: those that would start after the year 2200 all start then,
// which leaves room in 64 bits of nanoseconds for what is added to it.
class SlotClock {
public:
    SlotClock(const ChainSpec& spec, WallTime genesis) : slot_duration_{spec.slot_duration()}, genesis_{genesis} {}
    [[nodiscard]] WallTime start_of(Slot slot) const;
    // Slot 0 before genesis.
    [[nodiscard]] Slot slot_at(WallTime when) const;
    [[nodiscard]] WallTime genesis() const { return genesis_; }

private:
    Duration slot_duration_;
    WallTime genesis_;
};

}  // namespace holdfast::ethereum
