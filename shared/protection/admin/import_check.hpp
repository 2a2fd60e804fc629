// The check before keys or their slashing protection history are imported. It reports facts; whether one is an error, a warning
// or a question for the operator is up to the caller. Pure.
//
// A history comes from `parse_interchange`, which rejects a file of another chain.
#pragma once

#include <cstdint>
#include <set>
#include <span>
#include <vector>

#include "shared/base/time.hpp"
#include "shared/protection/cluster.hpp"
#include "shared/protection/rejoin.hpp"

namespace holdfast::protection {

// Slot 0 before genesis.
[[nodiscard]] ChainTime chain_time_at(const ChainIdentity& chain, WallTime when);

// Whether a record lies beyond `now` by more than the margin (rejoin.hpp). Records never decrease, so importing it stops its
// validator until then.
[[nodiscard]] bool attestation_in_future(const ValidatorRecord& record, ChainTime now);
[[nodiscard]] bool block_in_future(const ValidatorRecord& record, ChainTime now);
[[nodiscard]] bool in_future(const ValidatorRecord& record, ChainTime now);

struct FutureRecord {
    PublicKey key;
    bool block{false};       // otherwise an attestation
    std::uint64_t until{0};  // the block's slot, or the attestation's epoch
    Duration blocked_for{};  // from now until then; Duration::max() if that is too long to represent
};

struct ImportFindings {
    ChainTime now;
    std::vector<PublicKey> uncovered;  // imported keys without an entry in the history
    std::vector<FutureRecord> future;  // for each such entry of the history, the record that lies furthest ahead
    std::vector<PublicKey> halted;     // imported keys that the protectors halt

    // A validator would be stopped for more than a day. Even an operator must confirm that.
    [[nodiscard]] bool far_future() const;
};

[[nodiscard]] ImportFindings check_import(std::span<const PublicKey> keys, std::span<const MemberRecords::Entry> history,
                                          const std::set<PublicKey>& halted, const ChainIdentity& chain, WallTime now);

}  // namespace holdfast::protection
