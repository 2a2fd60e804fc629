// Decides when new shares may replace old ones, and with which slashing-protection data they start. Old and new shares that
// sign side by side, or new shares without the old ones' history, get the validators slashed. Pure.
//
// Any t of the n old nodes could sign (2t > n). An honest node that has stopped signs nothing more and reports what it signed.
// Given stop receipts of t nodes, of which fewer than 2t - n are Byzantine:
//   - the n - t other nodes and the Byzantine ones are fewer than t, so they cannot sign;
//   - every past signature involved 2t - n of the t nodes, so an honest one reports it.
// The handover therefore tolerates as many Byzantine nodes as the old cluster. If all are honest, n - t + 1 receipts suffice.
#pragma once

#include <cstddef>
#include <cstdint>
#include <set>
#include <span>
#include <vector>

#include "distributed/lock/lock.hpp"
#include "distributed/reshare/stop_receipt.hpp"
#include "shared/base/result.hpp"
#include "shared/protection/rejoin.hpp"

namespace holdfast::distributed {

// How many of `old`'s nodes must have stopped.
[[nodiscard]] std::size_t stops_needed(const ClusterLock& old, bool assume_honest);

// kRefused if the locks have a share in common: stopping the old shares has then stopped the new ones too.
[[nodiscard]] Result<void> check_shares_replaced(const ClusterLock& old, const ClusterLock& fresh);

struct HistoryTransfer {
    // Keyed by one new node's shares: the highest watermarks of all receipts. Every validator that is also in `old` has an
    // entry, even if it never signed.
    std::vector<protection::MemberRecords::Entry> history;
    std::size_t added_validators{0};  // validators that are not in `old`
};

// `node`: index in `fresh`. Several receipts of one node count once. kRefused: too few nodes have stopped, or the locks have
// no validator in common.
[[nodiscard]] Result<HistoryTransfer> transfer_history(const ClusterLock& old, const std::vector<StopReceipt>& stopped,
                                                       const ClusterLock& fresh, std::size_t node, bool assume_honest);

// kRefused if a watermark is further ahead of `now` than a protector approves, which would block its validator until then.
[[nodiscard]] Result<void> check_not_ahead(const StopReceipt& stopped, const ClusterLock& lock,
                                           const protection::ChainTime& now);

// An active validator attests in every epoch. If its last recorded attestation is older than this, the record may lack later
// signatures.
inline constexpr std::uint64_t kHistoryEpochsMax = 2;
[[nodiscard]] bool is_outdated(const protection::ValidatorRecord& record, Epoch now);

// Raises the record's watermarks to the floor. Never lowers one.
void apply_floor(protection::ValidatorRecord& record, const protection::Floor& floor);

// Receipts say nothing about what the new shares have signed since. This applies `floor` to each of `shares` that may have
// signed more than `history` and `recorded` (the node's protectors) contain, adding entries to `history` as needed:
//   - the newer of its two records is outdated, or
//   - the node has imported receipts before (`repeated`), and its protectors no longer have a record.
// Returns the number of such shares.
struct FloorInputs {
    std::span<const PublicKey> shares;
    std::span<const protection::MemberRecords::Entry> recorded;
    bool repeated{false};
    Epoch now;
    protection::Floor floor;
};
std::size_t cover_unknown_signatures(std::vector<protection::MemberRecords::Entry>& history, const FloorInputs& inputs);

// The shares whose receipts (`history`, before any floor) prove their records complete: the receipts are current, and either
// this is the node's first import, or its protectors still have exactly what it imported.
[[nodiscard]] std::set<PublicKey> proved_complete(std::span<const protection::MemberRecords::Entry> history,
                                                  const FloorInputs& inputs);

}  // namespace holdfast::distributed
