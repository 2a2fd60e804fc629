#include "simulator/simulation.hpp"

#include <spdlog/spdlog.h>

#include <algorithm>
#include <utility>

#include "simulator/digest.hpp"

namespace holdfast::sim {
namespace {

constexpr std::size_t kBranchesMax = 16;

// The Beacon API tells genesis in seconds.
WallTime genesis_of(const SimulationOptions& options, WallTime now) {
    const ChainConfig& config = options.config;
    if (config.mainnet_genesis) return WallTime{std::chrono::seconds{kMainnetGenesisTime}};
    const std::chrono::milliseconds before_start{config.start_slot.value * config.slot_ms};
    return std::chrono::ceil<std::chrono::seconds>(now + std::chrono::milliseconds{options.genesis_delay_ms} - before_start);
}

SimulationOptions with_start_slot(SimulationOptions options, WallTime now) {
    if (!options.config.mainnet_genesis) return options;
    const ChainTime time{genesis_of(options, now), options.config.slot_ms};
    options.config.start_slot = time.slot_at(now + std::chrono::milliseconds{options.genesis_delay_ms}) + 1;
    return options;
}

// Blocks of ours fall to scored validators that have a client.
SimulationOptions with_proposers(SimulationOptions options) {
    options.config.ours = options.scored.value_or(IndexRange{});
    options.config.not_ours = options.attest_rest;
    return options;
}

}  // namespace

Simulation::Simulation(Executor executor, Clock& clock, Random& random, WorkerPool& pool, const SignatureChecker& keys,
                       SimulationOptions options)
    : options_{with_proposers(with_start_slot(std::move(options), clock.now()))},
      clock_{clock},
      time_{genesis_of(options_, clock.now()), options_.config.slot_ms},
      chain_{options_.config},
      ledger_{chain_, options_.scored.value_or(options_.config.keyed()), options_.attest_rest},
      intake_{options_.config, time_, clock, pool, keys, ledger_},
      desk_{chain_,
            ledger_,
            time_,
            clock,
            pool,
            keys,
            [this](std::size_t node, const Offer& offer, const Root& root) { return propose(node, offer, root); },
            [this](const Block& block) { reveal(block); }},
      world_{chain_, time_, clock, random, intake_, desk_, keys, executor, options_.address, options_.builder_every},
      tasks_{executor} {
    ForkView old{options_.config};
    old.forget_last();
    for (std::size_t number = 0; number < options_.nodes; ++number) {
        nodes_.push_back(std::make_unique<Node>(world_, number));
        if (!options_.makes.empty()) nodes_.back()->set_build(options_.makes[number % options_.makes.size()]);
        if (options_.not_upgraded.contains(number)) nodes_.back()->set_forks(old);
    }
    intake_.on_verified([this](const ethereum::SingleAttestation& attestation) {
        for (const auto& node : nodes_) node->receive(attestation);
    });
    make_history();
}

Result<void> Simulation::open(std::uint16_t base_port) {
    for (std::size_t number = 0; number < nodes_.size(); ++number) {
        const std::size_t port = base_port == 0 ? 0 : base_port + number;
        HOLDFAST_TRY(nodes_[number]->open(static_cast<std::uint16_t>(port)));
    }
    return success();
}

Task<void> Simulation::run() {
    tasks_.spawn("intake", intake_.run());
    tasks_.spawn("desk", desk_.run());
    for (Slot slot = head().parent == nullptr ? head().slot : head().slot + 1; !finished(); ++slot) {
        co_await sleep_until(clock_, time_.start_of(slot));
        begin_slot(slot);
        // The block's arrival decides whether the run is over.
        if (options_.epochs != 0) co_await sleep_until(clock_, time_.start_of(slot + 1) - std::chrono::milliseconds{1});
    }
}

Task<void> Simulation::close() {
    tasks_.cancel();
    for (const auto& node : nodes_) co_await node->close();
    co_await tasks_.join();
}

bool Simulation::finished() const {
    if (options_.epochs == 0) return false;
    const ChainConfig& config = chain_.config();
    const Slot last = config.last_slot(config.epoch_of(config.start_slot) + (options_.epochs - 1)) + kInclusionSlots;
    return head().slot >= last || slot() > last + kInclusionSlots;
}

// The blocks from the oldest one up to the present slot.
void Simulation::make_history() {
    for (Slot past = head().slot + 1; past <= slot() && past < options_.config.start_slot; ++past) {
        ledger_.attest_for(head(), past - 1, options_.config.participation);
        arrive(make_block(head(), past, 0));
    }
    if (head().parent == nullptr) return;
    for (const auto& node : nodes_) node->receive(head());
}

void Simulation::begin_slot(Slot slot) {
    if (slot >= options_.config.start_slot) tasks_.spawn("score a slot", close_later(slot));
    if (slot == chain_.genesis().slot) {
        announce(chain_.genesis(), options_.block_ms);
        return;
    }
    const std::vector<Branch>& branches = chain_.branches();
    for (const Branch& branch : branches) {
        // Branches that have just forked share a head, and its attestations.
        const bool first = &*std::ranges::find(branches, branch.head, &Branch::head) == &branch;
        if (first) ledger_.attest_for(branch.head->head_at_deadline(slot - 1), slot - 1, branch.participation);
    }
    for (std::size_t branch = 0; branch < branches.size(); ++branch) extend(branch, slot);
    if (options_.config.mainnet) stall_at_transition(slot);
}

// The block of another proposer, if the branch has one in this slot.
void Simulation::extend(std::size_t branch, Slot slot) {
    const ChainConfig& config = chain_.config();
    const SlotPlan plan = branch == 0 ? plans_.take(slot) : SlotPlan{};
    const Block* parent = chain_.branch(branch).head;
    if (plan.skip || desk_.proposed_by_client(*parent, slot)) return;
    const std::optional<std::uint64_t> usual_ms = config.mainnet ? block_arrival_ms(config, slot) : options_.block_ms;
    const bool drawn = draw("proposed", {config.seed, slot.value, branch}) % 100 < chain_.branch(branch).block_percent;
    const bool ordered = plan.late_ms || plan.withhold || plan.reorg_depth > 0;
    if (!ordered && (!drawn || !usual_ms)) return;
    for (std::uint64_t i = 0; i < plan.reorg_depth && parent->parent != nullptr; ++i) parent = parent->parent;
    const Block& block = make_block(*parent, slot, branch);
    const std::uint64_t into_slot_ms = plan.late_ms.value_or(usual_ms.value_or(options_.block_ms));
    chain_.set_publication_time(block, into_slot_ms);
    if (config.epoch_of(slot) >= config.gloas_epoch) {
        chain_.set_payload(block, false);
        if (!plan.withhold) reveal_later(block, into_slot_ms);
    }
    announce(block, into_slot_ms);
}

const Block& Simulation::make_block(const Block& parent, Slot slot, std::size_t branch) {
    const Desk::Made made = desk_.make_block(parent, slot, branch);
    const Block& block = chain_.add_block(parent, slot, made.root, made.inclusion, made.leaving, branch);
    const Part bits = desk_.signed_block(made.root)->find({"message", "body", "sync_aggregate", "sync_committee_bits"});
    chain_.pay_block_rewards(desk_.proposer(parent, slot), bits.bytes);
    return block;
}

void Simulation::stall_at_transition(Slot slot) {
    const Epoch epoch = options_.config.epoch_of(slot);
    if (slot != options_.config.last_slot(epoch)) return;
    const TransitionStall stall = transition_stall(options_.config, epoch, nodes_.size());
    const SteadyTime begin = clock_.steady_at(time_.start_of(slot)) + std::chrono::milliseconds{stall.begin_ms};
    clock_.call_at(begin, [this, stall] { nodes_[stall.node]->stall(std::chrono::milliseconds{stall.length_ms}); });
}

std::chrono::milliseconds Simulation::lag_of(std::size_t node, const Block& block) const {
    const std::uint64_t import_ms = options_.config.mainnet ? block_import_ms(options_.config, block.slot, node) : 0;
    const Faults& faults = nodes_[node]->faults();
    std::uint64_t lag_ms = faults.lag_ms;
    if (faults.lag_max_ms > lag_ms) lag_ms += draw("lag", {node}, block.root) % (faults.lag_max_ms - lag_ms);
    return std::chrono::milliseconds{node * options_.node_lag_ms + lag_ms + import_ms};
}

Result<void> Simulation::set_branch(const BranchOrder& order) {
    const auto invalid = [](std::string why) { return failure(ErrorCode::kInvalidArgument, std::move(why)); };
    const std::size_t count = chain_.branches().size();
    if (order.branch > count || order.branch >= kBranchesMax)
        return invalid("branch must be a number from 0 to " + std::to_string(std::min(count, kBranchesMax - 1)));
    if (order.participation > 100U || order.block_percent > 100U)
        return invalid("participation and block_percent must be numbers from 0 to 100");
    if (std::ranges::any_of(order.nodes, [this](std::size_t node) { return node >= nodes_.size(); }))
        return invalid("nodes must be numbers from 0 to " + std::to_string(nodes_.size() - 1));
    if (order.branch == count) {
        const Block* base = &head();
        for (std::uint64_t i = 0; i < order.depth && base->parent != nullptr; ++i) base = base->parent;
        if (order.invalid_payload) {
            if (options_.config.epoch_of(base->slot) < options_.config.gloas_epoch)
                return invalid("invalid_payload needs a block of Gloas");
            chain_.invalidate_payload(*base, count);
        }
        chain_.add_branch({base, options_.config.participation});
    }
    Branch& branch = chain_.branch(order.branch);
    branch.participation = order.participation.value_or(branch.participation);
    branch.block_percent = order.block_percent.value_or(branch.block_percent);
    for (const std::size_t node : order.nodes) nodes_[node]->follow(order.branch);
    return success();
}

// A builder's payload follows its block, in time if the block was.
void Simulation::reveal_later(const Block& block, std::uint64_t into_slot_ms) {
    const SteadyTime start = clock_.steady_at(time_.start_of(block.slot));
    const std::uint64_t ms = into_slot_ms + options_.config.slot_ms / 8;
    if (ms < options_.config.slot_ms / 2)
        clock_.call_at(start + std::chrono::milliseconds{ms}, [this, &block] { reveal(block); });
}

void Simulation::reveal(const Block& block) {
    if (block.payload || block.invalid_payload_on) return;
    chain_.set_payload(block, true);
    for (std::size_t number = 0; number < nodes_.size(); ++number) {
        Node& node = *nodes_[number];
        clock_.call_at(clock_.steady() + lag_of(number, block), [&node, &block] { node.receive_payload(block); });
    }
}

// A node imports its client's block on any parent that it has. The branch's stake follows only one that extends its head.
bool Simulation::propose(std::size_t number, const Offer& offer, const Root& root) {
    Node& node = *nodes_[number];
    const Block* const parent = chain_.find(offer.forged.block.find({"parent_root"}).as_bytes<Root>());
    const bool connected = !node.faults().disconnected;
    const bool extends = connected && parent == chain_.branch(offer.branch).head;
    const Block* const known = chain_.find(root);
    if (parent == nullptr || (known == nullptr && !extends && !node.can_extend(*parent))) return false;
    const Block& block = known != nullptr ? *known : add_proposal(*parent, offer, root);
    if (extends) arrive(block);
    node.import_block(block);
    if (extends || (connected && known == nullptr)) gossip(block);
    return true;
}

const Block& Simulation::add_proposal(const Block& parent, const Offer& offer, const Root& root) {
    const Block& block = chain_.add_block(parent, offer.slot, root, offer.inclusion, offer.leaving, offer.branch);
    chain_.pay_block_rewards(offer.proposer, offer.forged.block.find({"body", "sync_aggregate", "sync_committee_bits"}).bytes);
    if (chain_.config().epoch_of(offer.slot) >= chain_.config().gloas_epoch) {
        chain_.set_payload(block, false);
        const auto into = std::chrono::duration_cast<std::chrono::milliseconds>(clock_.now() - time_.start_of(offer.slot));
        if (!offer.forged.envelope) reveal_later(block, static_cast<std::uint64_t>(std::max<std::int64_t>(0, into.count())));
    }
    return block;
}

void Simulation::gossip(const Block& block) {
    const std::uint64_t hop_ms = std::min(options_.block_ms, options_.config.slot_ms / 16);
    for (std::size_t other = 0; other < nodes_.size(); ++other) {
        Node& node = *nodes_[other];
        const std::chrono::milliseconds lag = std::chrono::milliseconds{hop_ms} + lag_of(other, block);
        clock_.call_at(clock_.steady() + lag, [&node, &block] { node.receive(block); });
    }
}

Task<void> Simulation::close_later(Slot slot) {
    co_await sleep_until(clock_, time_.start_of(slot + 1) + time_.slot() / 2);
    co_await desk_.close(slot);
}

void Simulation::slash(std::uint64_t validator, bool by_blocks) {
    desk_.slash(validator, head().slot);
    for (const auto& node : nodes_) {
        if (!node->head_is_stuck() && !node->faults().disconnected) node->send_slashing_event(validator, by_blocks);
    }
}

void Simulation::set_live(std::uint64_t validator, Epoch epoch) {
    for (const auto& node : nodes_) node->set_live(validator, epoch);
}

Json::Value Simulation::score(bool only_final) {
    Json::Value result = ledger_.score(only_final);
    const Slot first = chain_.config().first_slot(chain_.config().epoch_of(Slot{std::max<std::uint64_t>(slot().value, 1) - 1}));
    result["kinds"] = Json::objectValue;
    if (!only_final) result["kinds"] = desk_.score().total();
    if (only_final && first.value > 0) result["kinds"] = desk_.score().total(first - 1);
    result["counts"] = desk_.score().counts();
    result["registered"] = Json::UInt64{desk_.preparation().registered()};
    return result;
}

Json::Value Simulation::score_of_slot(Slot slot) {
    Json::Value result = ledger_.score_of_slot(slot);
    result["kinds"] = desk_.score().of_slot(slot);
    return result;
}

void Simulation::announce(const Block& block, std::uint64_t into_slot_ms) {
    const SteadyTime start = clock_.steady_at(time_.start_of(block.slot));
    const SteadyTime arrival = start + std::chrono::milliseconds{into_slot_ms};
    clock_.call_at(arrival, [this, &block] { arrive(block); });
    for (std::size_t number = 0; number < nodes_.size(); ++number) {
        Node& node = *nodes_[number];
        clock_.call_at(arrival + lag_of(number, block), [this, &node, &block] {
            // Timers of the same instant fire in any order, and fork choice needs the branch's head.
            if (chain_.branch(block.branch).head->slot < block.slot) arrive(block);
            node.receive(block);
        });
    }
}

// A block that comes after its successor's time has been left behind: the chain goes on without it.
void Simulation::arrive(const Block& block) {
    Branch& branch = chain_.branch(block.branch);
    if (block.slot < branch.head->slot) return;
    branch.head = &block;
    if (block.branch == 0) ledger_.head_is(block);
}

Result<void> Simulation::reopen(Node& node) {
    if (node.is_open() || node.faults().down) return success();
    return node.open(node.port());
}

Task<void> Simulation::restart(std::size_t number, Duration down, NodeRelease release) {
    Node& node = *nodes_[number];
    co_await node.close();
    node.forget();
    co_await sleep_for(clock_, down);
    if (release.build) node.set_build(*release.build);
    if (release.forks) node.set_forks(*release.forks);
    const auto opened = reopen(node);
    if (!opened) spdlog::error("Cannot restart node {}: {}", number, opened.error().message);
}

Task<void> Simulation::set_faults(std::size_t number, Faults faults) {
    Node& node = *nodes_[number];
    node.set_faults(faults);
    if (faults.down) co_await node.close();
    const auto opened = reopen(node);
    if (!opened) spdlog::error("Cannot restart node {}: {}", number, opened.error().message);
}

}  // namespace holdfast::sim
