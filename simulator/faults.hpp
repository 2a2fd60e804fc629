// What can be wrong with one simulated node. All off at first.
#pragma once

#include <json/value.h>

#include <cstdint>
#include <map>
#include <string>

#include "shared/base/result.hpp"

namespace holdfast::sim {

struct Faults {
    std::uint64_t latency_ms{0};          // before every answer
    std::uint64_t error_percent{0};       // of the answers are 500
    std::uint64_t late_events_ms{0};      // before every event
    std::uint64_t lag_ms{0};              // sees each block that much later
    bool hang{false};                     // takes requests and never answers
    bool down{false};                     // its port is closed
    bool garbage{false};                  // 200, and a body that means nothing
    bool wrong_head{false};               // names a block that nobody else has
    bool wrong_checkpoints{false};        // names source and target that nobody else has
    bool stale_head{false};               // its head stays where it is, while it claims to be synced
    bool freeze_attestation_data{false};  // the first answer of a slot is the answer for the whole slot
    bool drop_posts{false};               // 200 for attestations, which are then lost
    bool no_events{false};
    bool duplicate_events{false};
    bool optimistic{false};
    bool foreign_genesis{false};  // says it is on another chain
    bool foreign_payee{false};    // its blocks pay to an address that nobody asked for
    bool wrong_block{false};      // its blocks name another proposer
    bool half_aggregates{false};  // has only half of the votes in aggregates and contributions
    bool wrong_payload{false};    // from Gloas on: says the opposite of what is known of payloads
    bool old{false};              // lacks v2 of proposer duties, and head_v2
    bool json_only{false};        // neither takes nor gives SSZ
    bool tracks_liveness{false};  // no fault: the liveness tracking of a make that has it off by default is on

    std::uint64_t latency_max_ms{0};  // if above latency_ms: each latency is drawn between the two
    bool stuck{false};                // stale_head, and later blocks are not found
    bool syncing{false};              // reports is_syncing, and still serves duties
    bool zero_sync_distance{false};   // reports sync_distance 0 however old its head is
    bool zero_head_slot{false};       // reports head_slot 0, as Teku does without networking
    bool no_peers{false};             // reports that its peers have disconnected
    // Added to the latency of each request whose path contains the key.
    std::map<std::string, std::uint64_t> path_latency_ms{};

    std::uint64_t lag_max_ms{0};  // if above lag_ms: each block's lag is drawn between the two
    // Percent of the attestations that pass neither from it to the network nor back. With 100, nor do its local blocks.
    std::uint64_t gossip_loss_percent{0};
    bool refuses_duties{false};        // 503 for duties and for data to sign
    bool refuses_posts{false};         // 500 for attestations and blocks
    bool false_liveness{false};        // reports all validators as live
    bool false_attestations{false};    // adds an attestation that nobody signed to the blocks that it serves
    std::uint64_t false_slashings{0};  // reports so many validators as slashed, from the first one on
    bool disconnected{false};          // has no peers and no gossip in either direction, but imports its clients' blocks
    bool drop_sync_messages{false};    // 200 for sync committee messages, which are then lost
    bool el_offline{false};            // reports that its execution client is offline, and produces no block
    bool el_syncing{false};            // is optimistic for a part of each slot, and produces no block
    bool refuses_blocks{false};        // produces no block, and reports no fault
    // The attester duties of past epochs are those of a branch that lacks their dependent block. Prysm 7.1.6 counts a pruned
    // orphan as canonical for two epochs (beacon-chain/db/kv/finalized_block_roots.go), and then replays its state.
    bool orphaned_duties{false};
    // It was synced from a checkpoint: it lacks the blocks and states before the last block up to this slot.
    std::uint64_t checkpoint_slot{0};

    friend bool operator==(const Faults&, const Faults&) = default;
};

// Of {"latency_ms": 500, "hang": true, ...}: what isn't named is off. kInvalidArgument names an unknown fault or a wrong value.
[[nodiscard]] Result<Faults> parse_faults(const Json::Value& json);
// Only those that are on.
[[nodiscard]] Json::Value to_json(const Faults& faults);

}  // namespace holdfast::sim
