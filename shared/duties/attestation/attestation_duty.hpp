// The attestation duty, slot by slot: decides the attestation data, and passes it to AttestationPublisher. What is decided off
// duty goes to CatchUp.
#pragma once

#include <deque>
#include <functional>
#include <map>
#include <memory>
#include <set>
#include <unordered_map>

#include "shared/base/notifier.hpp"
#include "shared/beacon/beacon_nodes.hpp"
#include "shared/duties/attestation/attester_duties.hpp"
#include "shared/duties/attestation/catch_up.hpp"
#include "shared/duties/attestation/consensus_run.hpp"
#include "shared/duties/attestation/slot_report.hpp"
#include "shared/duties/duty_parts.hpp"

namespace holdfast::duties {

struct AttestationOptions : PublishingOptions {
    OwnBlock own_block{};  // the slot's vote waits for it, halfway to the aggregates at most
    // AttesterDutiesService::wait_until_valid(); may be empty.
    std::function<Task<bool>(Epoch epoch, Root block, SteadyTime until)> wait_for_duties{};
};

class AttestationDuty {
public:
    using Observer = AttestationPublisher::Observer;

    // Everything passed must outlive the object.
    AttestationDuty(const DutyParts& parts, const DutyBook& book, DisputeWatch& disputes, LiveChain& live_chain,
                    AttestationOptions options, Observer observer);
    [[nodiscard]] AttestationPublisher& publisher() { return publisher_; }
    [[nodiscard]] const AttestationPublisher& publisher() const { return publisher_; }
    [[nodiscard]] CatchUp& catch_up() { return catch_up_; }

    // The duties of `slot`, from its start to its end at most (and the publication's time limit). Once for each slot, as all
    // duties. Without any it confirms the epoch's checkpoints, if that is still to be done.
    Task<void> perform(Slot slot);
    // Whether a validator of ours has a duty in `slot` that it has not signed for.
    [[nodiscard]] bool due_at(Slot slot) const { return !publisher_.pending_at(slot).empty(); }
    [[nodiscard]] std::vector<PublicKey> due_keys(Slot slot) const;
    [[nodiscard]] const CheckpointCache& checkpoints() const { return cache_; }
    // The checkpoints may come from a head of an earlier epoch, and can then change when the nodes catch up.
    [[nodiscard]] bool checkpoints_are_provisional() const { return provisional_; }
    // What is voted for in one of the last slots, once it is decided: our own decision, else what was adopted.
    [[nodiscard]] std::optional<ethereum::AttestationData> vote_of(Slot slot) const;
    // Nothing is under way that would still ask, sign or publish; what is only being decided doesn't count.
    [[nodiscard]] bool idle() const;
    // Until the votes of `slot` are sent, or there is nothing more to send, at `until` at the latest: for what can wait for
    // them.
    Task<void> wait_sent(Slot slot, SteadyTime until);
    // Every event of every node, as it comes.
    void on_event(const beacon::NodeEventAt& event);
    // BeaconNodes::fit() has changed for some node.
    void on_nodes_changed();
    // Ends what is still being sent; after the last perform().
    Task<void> stop();
    // The known duties stand on another branch: confirmed checkpoints may be another branch's too.
    void drop_checkpoints() { cache_.drop(); }

private:
    using Work = AttestationPublisher::Work;
    // A slot is in a set as long as this lives.
    struct Marked {
        std::set<Slot>& slots;
        Slot slot;
        Marked(std::set<Slot>& all, Slot which) : slots{all}, slot{which} { slots.insert(slot); }
        Marked(const Marked&) = delete;
        Marked& operator=(const Marked&) = delete;
        ~Marked() { slots.erase(slot); }
    };
    struct SeenHead {
        std::size_t node{0};
        WallTime when;
        beacon::HeadEvent event;
    };

    DutyParts parts_;
    DisputeWatch& disputes_;
    AttestationOptions options_;
    CheckpointCache cache_;
    bool provisional_{false};
    AttestationPublisher publisher_;
    CatchUp catch_up_;
    std::shared_ptr<ConsensusRun> current_;
    std::deque<SeenHead> seen_heads_;
    std::set<Slot> deciding_;  // whose vote is being decided
    std::set<Slot> unsent_;    // whose votes are not sent yet
    Notifier sent_;
    std::map<Slot, ethereum::AttestationData> votes_;

    [[nodiscard]] ConsensusSettings settings_for(Slot slot) const;
    [[nodiscard]] std::optional<GaveUp> why_hopeless(const SlotReport& report) const;
    Task<void> vote(SlotReport& report);
    Task<Work> decide(SlotReport& report, std::shared_ptr<ConsensusRun> run);
    void note_for_disputes(const ConsensusRun& run, ConsensusOutcome& outcome);
    [[nodiscard]] std::shared_ptr<ConsensusRun> begin(Slot slot);
    [[nodiscard]] Work make_work(SlotReport& report, const ConsensusOutcome& outcome);
    [[nodiscard]] std::vector<bool> who_announced(const Root& block) const;
    void note_head(SlotReport& report, const AttestationConsensus& machine) const;
    void remember(const beacon::NodeEventAt& at, const beacon::HeadEvent& event);
};

}  // namespace holdfast::duties
