// Records what validator clients publish, and afterwards what the final chain made of it.
#pragma once

#include <map>
#include <set>
#include <tuple>
#include <unordered_map>
#include <vector>

#include "simulator/simulation.hpp"
#include "tests/world/world.hpp"

namespace holdfast::world {

class ChainRecorder {
public:
    // Observes the servers that `process` opens from now on.
    ChainRecorder(World& world, sim::Simulation& simulation, const Process& process);

    // A simulated proposer's block of this slot is published so long after its start.
    void expect_block(std::uint64_t slot, Time after) { publications_[slot] = after; }
    void record(const ethereum::SingleAttestation& attestation, std::size_t signer);
    void record(const sim::Object& signed_block, std::size_t signer);
    // When the slot's attestations are due.
    void note_head(std::uint64_t slot);
    // Just before the next slot.
    void note_pool(std::uint64_t slot);
    // Adds the blocks and duties to the recording.
    void complete();

    [[nodiscard]] Root signing_root(const ethereum::AttestationData& data) const;
    [[nodiscard]] Recording::Attestation describe(const ethereum::AttestationData& data, std::size_t instance,
                                                  std::uint64_t key);
    [[nodiscard]] Recording::Block describe_block(const Root& root, std::size_t instance) const;
    // After complete().
    void place(Recording::Attestation& attestation) const;

private:
    struct KnownData {
        ethereum::AttestationData data;
        Root signing_root;
    };
    struct KnownBlock {
        const sim::Block* block{nullptr};
        Time time{};
        sim::Inclusion inclusion;
    };
    struct SlotFacts {
        const sim::Block* head{nullptr};      // of the valid branch, when attestations were due
        std::vector<sim::Included> gossiped;  // in time, and for a valid head
        std::vector<const KnownBlock*> valid_blocks;
        std::map<std::uint64_t, bool> sync_messages;  // by key in the committee: it has voted for `head`
    };

    World& world_;
    sim::Simulation& simulation_;
    sim::Chain& chain_;
    sim::Domains domains_;
    std::vector<KnownData> data_;  // Recording::Attestation::data is an index
    std::unordered_map<Root, std::uint64_t> data_by_root_;
    std::set<std::tuple<bool, std::uint64_t, std::uint64_t>> signed_;          // foreign or not, key and data
    std::map<std::size_t, std::string> last_body_;                             // of attestations, by signer
    std::map<std::pair<std::size_t, std::uint64_t>, std::uint64_t> prepared_;  // by instance and key
    std::map<std::size_t, std::uint64_t> heads_;                               // by beacon node
    std::map<std::uint64_t, Time> publications_;
    std::map<std::uint64_t, KnownBlock> blocks_;  // by id_of()
    std::map<std::uint64_t, SlotFacts> slots_;
    std::vector<const sim::Block*> final_;  // by slot: the final chain's last block up to it

    Task<net::Reply> observe(net::ServerRequest request, const net::HttpHandler& handler);
    void record_heads();
    void record_preparations(const net::HttpRequest& request, std::size_t instance);
    void record_attestations(const net::HttpRequest& request, std::size_t signer);
    void record_block(const net::ServerRequest& request, std::size_t signer);
    void on_block(const sim::Block& block, const sim::Inclusion& inclusion);
    [[nodiscard]] std::uint64_t index_of(const ethereum::AttestationData& data);
    [[nodiscard]] bool is_final(const sim::Block& block) const { return final_.at(block.slot.value) == &block; }
    [[nodiscard]] std::vector<std::uint64_t> foreign_keys(const sim::Inclusion& inclusion);
    [[nodiscard]] bool has_late_block(std::uint64_t slot) const;
    [[nodiscard]] bool has_clear_head(std::uint64_t slot) const;
    [[nodiscard]] Recording::SlotDuties duties_of(std::uint64_t slot) const;
    void add_sync_duties(std::uint64_t slot);
    void add_proposal_duty(std::uint64_t slot);
    void add_attestation_duties(std::uint64_t slot);
};

}  // namespace holdfast::world
