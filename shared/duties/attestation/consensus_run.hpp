// The consensus of one slot at work: feeds the state machine with the nodes' head events, answers and time, and asks what it
// wants asked.
#pragma once

#include <functional>
#include <memory>
#include <utility>
#include <variant>
#include <vector>

#include "shared/base/notifier.hpp"
#include "shared/base/task_group.hpp"
#include "shared/beacon/beacon_nodes.hpp"
#include "shared/duties/attestation/attestation_consensus.hpp"

namespace holdfast::duties {

using ConsensusOutcome = std::variant<Decided, GaveUp>;

// Whether a block of ours is to come in a slot.
using OwnBlock = std::function<bool(Slot)>;

// Held by shared_ptr: questions under way keep it alive. `nodes` and `clock` must outlive them (join()).
class ConsensusRun : public std::enable_shared_from_this<ConsensusRun> {
public:
    ConsensusRun(Executor executor, Clock& clock, beacon::BeaconNodes& nodes, const ConsensusSettings& settings,
                 CheckpointCache& cache, OwnBlock own_block);

    // Until there is an outcome. Call once.
    Task<ConsensusOutcome> run();
    // Called when AttestationConsensus::disagreement() has changed and is not empty.
    void on_disagreement(std::function<void(std::vector<NodeData>)> observer) { on_disagreement_ = std::move(observer); }
    void on_head(std::size_t node, const beacon::HeadEvent& event);
    // The set of usable nodes has changed.
    void wake() { changed_.notify_all(); }
    // Ends run() with this data, unless there is an outcome already.
    void settle(const ethereum::AttestationData& data);
    // No more actions from here on; questions under way are cancelled.
    void close();
    Task<void> join() { return askers_.join(); }

    [[nodiscard]] const AttestationConsensus& machine() const { return machine_; }
    [[nodiscard]] CheckpointCache& checkpoints() { return machine_.checkpoints(); }
    [[nodiscard]] Slot slot() const { return slot_; }
    [[nodiscard]] SteadyTime end() const { return end_; }
    [[nodiscard]] const std::optional<ConsensusOutcome>& outcome() const { return outcome_; }

private:
    Clock& clock_;
    beacon::BeaconNodes& nodes_;
    Slot slot_;
    OwnBlock own_block_;
    SteadyTime end_;
    AttestationConsensus machine_;
    TaskGroup askers_;
    Notifier changed_;
    std::optional<ConsensusOutcome> outcome_;
    bool closed_{false};
    std::function<void(std::vector<NodeData>)> on_disagreement_;
    std::vector<NodeData> disagreement_;

    void act(const Actions& actions);
    void refresh();  // what the machine knows of the nodes, and of a block of ours
    static Task<void> ask(std::shared_ptr<ConsensusRun> self, std::size_t node);
};

}  // namespace holdfast::duties
