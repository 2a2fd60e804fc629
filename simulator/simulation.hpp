// The whole simulated chain: blocks at their times, nodes, intake, ledger. Used on the I/O thread only; the clock may be
// virtual.
#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <vector>

#include "shared/base/task_group.hpp"
#include "simulator/node.hpp"
#include "simulator/slot_plan.hpp"

namespace holdfast::sim {

struct SimulationOptions {
    ChainConfig config;
    std::size_t nodes{3};
    std::string address{"127.0.0.1"};      // where the nodes listen
    std::uint64_t genesis_delay_ms{3000};  // at least; genesis is at a whole second
    std::uint64_t block_ms{300};           // into its slot, when a block reaches node 0
    std::uint64_t node_lag_ms{0};          // later at each further node
    std::uint64_t epochs{0};               // run() ends when these are scored; 0: never
    std::optional<IndexRange> scored;      // all if not given
    IndexRange attest_rest;                // whom the simulation attests for
    std::uint64_t builder_every{0};        // every so many slots a builder offers a block; 0: never
    std::vector<Build> makes;              // of the nodes, over and over; none: like nobody's
    IndexRange not_upgraded;               // nodes that don't know the last fork
};

// What a node comes back as; what isn't given stays.
struct NodeRelease {
    std::optional<Build> build;
    std::optional<ForkView> forks;
};

// Creates or changes a branch; what isn't given stays.
struct BranchOrder {
    std::size_t branch{0};   // an existing one, or the next number
    std::uint64_t depth{0};  // a new one forks off so many blocks before the head of branch 0
    std::optional<std::uint64_t> participation{};
    std::optional<std::uint64_t> block_percent{};
    std::vector<std::size_t> nodes{};  // switch to it
    bool invalid_payload{false};       // only a new one accepts the payload of the block at which it forks off
};

class Simulation {
public:
    // config.start_slot begins `genesis_delay_ms` from now; with mainnet's genesis it is set to the first slot after that.
    // `keys` are derived for config.keyed(). Everything passed must outlive it.
    Simulation(Executor executor, Clock& clock, Random& random, WorkerPool& pool, const SignatureChecker& keys,
               SimulationOptions options);
    Simulation(const Simulation&) = delete;
    Simulation& operator=(const Simulation&) = delete;

    // Node i listens on base_port + i; all on free ports if that is 0.
    Result<void> open(std::uint16_t base_port);
    // From genesis until the epochs asked for are scored, or cancellation.
    Task<void> run();
    Task<void> close();
    // Closes a node's port and connections now and opens them again after `down`, with what is new in `release`.
    Task<void> restart(std::size_t node, Duration down, NodeRelease release = {});
    Task<void> set_faults(std::size_t node, Faults faults);
    // kInvalidArgument for an unknown node or branch, or a share above 100; nothing has changed then.
    Result<void> set_branch(const BranchOrder& order);
    Result<void> order(const Json::Value& command) { return plans_.order(command, slot()); }
    // For a slot that has not begun.
    void plan(Slot slot, const SlotPlan& plan) { plans_.set(slot, plan); }

    [[nodiscard]] const SimulationOptions& options() const { return options_; }
    [[nodiscard]] const ChainTime& time() const { return time_; }
    [[nodiscard]] Slot slot() const { return time_.slot_at(clock_.now()); }
    [[nodiscard]] const Chain& chain() const { return chain_; }
    [[nodiscard]] Chain& chain() { return chain_; }
    // Of branch 0.
    [[nodiscard]] const Block& head() const { return *chain_.branches().front().head; }
    [[nodiscard]] Ledger& ledger() { return ledger_; }
    [[nodiscard]] Desk& desk() { return desk_; }
    // Of attestations by epoch, of all other duties by kind; `only_final`: of epochs that nothing is waited for any more.
    [[nodiscard]] Json::Value score(bool only_final);
    [[nodiscard]] Json::Value score_of_slot(Slot slot);
    // From now on the chain knows the validator as slashed, and all nodes that follow it tell it.
    void slash(std::uint64_t validator, bool by_blocks);
    // Every node reports the validator as live in that epoch.
    void set_live(std::uint64_t validator, Epoch epoch);
    [[nodiscard]] Intake& intake() { return intake_; }
    [[nodiscard]] std::size_t size() const { return nodes_.size(); }
    [[nodiscard]] Node& node(std::size_t number) { return *nodes_[number]; }

private:
    SimulationOptions options_;
    Clock& clock_;
    ChainTime time_;
    Chain chain_;
    Ledger ledger_;
    Intake intake_;
    Desk desk_;
    World world_;
    std::vector<std::unique_ptr<Node>> nodes_;
    SlotPlans plans_;
    TaskGroup tasks_;

    void make_history();
    void begin_slot(Slot slot);
    void extend(std::size_t branch, Slot slot);
    const Block& make_block(const Block& parent, Slot slot, std::size_t branch);
    void stall_at_transition(Slot slot);
    [[nodiscard]] std::chrono::milliseconds lag_of(std::size_t node, const Block& block) const;
    void announce(const Block& block, std::uint64_t into_slot_ms);
    bool propose(std::size_t node, const Offer& offer, const Root& root);
    const Block& add_proposal(const Block& parent, const Offer& offer, const Root& root);
    void gossip(const Block& block);
    Task<void> close_later(Slot slot);
    void reveal(const Block& block);
    void reveal_later(const Block& block, std::uint64_t into_slot_ms);
    void arrive(const Block& block);
    Result<void> reopen(Node& node);
    [[nodiscard]] bool finished() const;
};

}  // namespace holdfast::sim
