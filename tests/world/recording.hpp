// What the network and the operator saw of a scenario. The judge gets nothing else from the run.
#pragma once

#include <array>
#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "tests/world/observations.hpp"
#include "tests/world/scenario.hpp"

namespace holdfast::world {

struct Recording : Observations {
    // Every signed message that reached a beacon node, gossiped or not. Repetitions by the same signer are left out.
    struct Attestation {
        Time time{};
        std::size_t instance{0};  // or kForeignSigner
        std::uint64_t key{0};
        std::uint64_t slot{0};
        std::uint64_t source{0};
        std::uint64_t target{0};
        std::uint64_t data{0};           // equal for equal attestation data
        bool invalid_checkpoint{false};  // a source or target that only the invalid branch has
        bool abandoned{false};           // its head is not on the final chain
        std::uint64_t source_id{0};      // equal for equal source checkpoints
        std::uint64_t head{0};           // as the keys of `chain`
    };
    struct Block {
        Time time{};
        std::size_t instance{0};  // or kForeignSigner
        std::uint64_t key{0};
        std::uint64_t slot{0};
        std::uint64_t root{0};
        std::uint64_t fee_recipient{0};  // as Scenario::fee_recipient(); 0: the node's own
        bool from_builder{false};
        std::size_t maker{0};  // the instance that obtained it from a node, or forged it
    };
    // A duty on the final chain. Slots in which the other validators fared no better are left out.
    struct Duty {
        std::uint64_t slot{0};
        std::uint64_t key{0};
        bool proposal{false};
        bool done{false};                // on the final chain: a block with its payload, an attestation with the right target
        std::uint64_t source{0};         // that the attestation needs
        std::uint64_t target_root{0};    // likewise; as the keys of `chain`
        std::uint64_t included_slot{0};  // of the first block with an attestation or proposal of any signer; 0: none
    };
    // A vote for the final chain's head, in a slot whose block was on time or missing.
    struct HeadVote {
        std::uint64_t slot{0};
        std::uint64_t key{0};
        std::uint64_t head{0};       // as the keys of `chain`
        bool sync_committee{false};  // otherwise part of an attestation in `duties`
        bool done{false};            // an attestation in a block; a sync committee message gossiped within its slot
    };
    // All that was due for our keys in a slot, whoever could have done it, and what the final chain has of it.
    struct SlotDuties {
        struct Attester {
            std::uint64_t key{0};
            std::uint64_t included_slot{0};  // 0: in no block
            bool right_target{false};
        };
        std::vector<Attester> attesters{};
        std::optional<std::uint64_t> proposer{};  // if it is one of our keys
        bool has_block{false};                    // of any proposer
        bool lacks_payload{false};                // of that block, from Gloas on
    };
    struct DutyChange {
        Time time{};
        std::size_t instance{0};
        bool on_duty{false};
    };
    // A response of /healthz; each instance is asked once a slot.
    struct Health {
        Time time{};
        std::size_t instance{0};
        std::string problems;      // empty: status 200 and no failing check
        bool status_warns{false};  // `holdfast status` marks a problem
        bool on_duty{false};
        bool only_inclusion_fails{false};
    };
    struct Notification {
        Time time{};
        bool alarming{false};  // a warning or worse
        std::string text;      // "SEVERITY EVENT from INSTANCE: BODY"
        bool critical{false};
        // The fields of the webhook.
        std::size_t sender{0};  // an instance or a peer
        std::string event{};
        std::string state{};
        std::string code{};
        std::string machine{};
        std::string subject{};
        std::string body{};
        std::string faults{};
    };
    struct Problem {
        std::string code;
        std::string machine{};
        std::string subject{};
    };
    // A response of /status, without advisory problems.
    struct Report {
        Time time{};
        std::size_t instance{0};
        std::vector<Problem> causes{};  // the problems that are no consequence of another
        std::string action{};           // of the verdict
        bool lists_hold{false};
        std::optional<std::vector<Problem>> metric{};  // the series of holdfast_problem, if /metrics was read too
    };
    struct Start {
        Time time{};
        std::size_t instance{0};
    };

    std::vector<Attestation> attestations;
    std::vector<Attestation> approval_requests;  // that reached a protector: they bind the key, signed or not
    std::vector<std::pair<std::uint64_t, Time>> conflicts_recorded;  // a minority approved a forbidden request for this key
    std::array<std::vector<Time>, kPeersMax>
        publications;  // by instance: when an attestation reached a node, also a repeated one
    std::vector<Block> blocks;
    std::vector<Duty> duties;                   // by slot
    std::map<std::uint64_t, SlotDuties> slots;  // every slot after that of the installation
    std::vector<HeadVote> head_votes;
    std::vector<Duty> orphaned_proposals;  // the block, or the head that it would have extended, is not on the final chain
    std::vector<DutyChange> duty_changes;
    std::vector<Health> health;
    std::vector<Notification> notifications;
    std::vector<Report> reports;  // by time; not in clusters
    std::vector<std::string> node_urls;
    std::vector<std::uint64_t> block_slots;  // of the final chain
    std::vector<std::string> errors;  // of the world itself or of a program, such as a command that should have succeeded

    // Only in clusters. The partial signatures that each peer's program sent, before any Byzantine change.
    std::vector<Attestation> partial_attestations;
    std::vector<Block> partial_blocks;
    std::vector<Start> unknown_partials;    // of an attestation or block that no beacon node or peer made
    std::vector<Start> invalid_signatures;  // that reached a beacon node
    // A beacon node gave an instance attestation data with this source.
    struct Confirmation {
        Time time{};
        std::size_t instance{0};
        std::uint64_t source_id{0};
    };
    std::vector<Confirmation> confirmations;
    // A peer's metrics count a protocol violation.
    struct Accusation {
        Time time{};  // when they were read
        std::size_t accuser{0};
        std::size_t accused{0};
        std::string what;
    };
    std::vector<Accusation> accusations;
};

}  // namespace holdfast::world
