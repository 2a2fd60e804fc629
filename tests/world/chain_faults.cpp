#include "tests/world/chain_faults.hpp"

#include <algorithm>
#include <array>
#include <numeric>
#include <utility>

#include "shared/base/assert.hpp"

namespace holdfast::world {

namespace {

using enum FaultKind;
using std::chrono::milliseconds;

constexpr std::uint64_t kUsualBlockMs = 1400;
constexpr std::uint64_t kBlockProductionMs = 300;
// No block is imported before attestations are due.
constexpr std::uint64_t kForeignLagMs = 3400;
// Too little to justify a checkpoint, even with all of our keys.
constexpr std::uint64_t kLowParticipation = 45;
constexpr std::uint64_t kFirstSlotWithoutFinality = kFirstSlot - kSlotsPerEpoch;

std::uint64_t in_ms(Time time) { return static_cast<std::uint64_t>(time / milliseconds{1}); }

sim::Build client_of(const Scenario& scenario, std::size_t node) {
    constexpr std::array kClients{"lighthouse", "prysm", "teku", "nimbus", "lodestar", "grandine"};
    sim::Build build = sim::parse_build(kClients.at(mix(scenario.seed, 1000 + node) % kClients.size())).value();
    // No release has all of Gloas yet.
    if (scenario.gloas != 0) build.release = sim::kNextRelease;
    return build;
}

sim::ChainConfig chain_config(const Scenario& scenario) {
    sim::ChainConfig config;
    config.seed = scenario.seed;
    config.slots_per_epoch = kSlotsPerEpoch;
    config.slot_ms = in_ms(kSlotTime);
    config.start_slot = Slot{kInstallSlot + 1};
    config.validators = scenario.keys;
    // The chain finalizes without our keys, and at most a quarter of them aggregate.
    config.others = 2048 + 4 * scenario.keys;
    config.fulu_epoch = Epoch{0};
    if (scenario.gloas != 0) config.gloas_epoch = Epoch{scenario.gloas};
    config.realistic_nodes = true;
    config.sync_seats = 2 * scenario.sync_committee;
    // Our keys propose far more often than their share, because proposals would otherwise be too rare to test.
    config.proposals_of_ours = (scenario.is_cluster() ? 3 : 7) + mix(scenario.seed, 999) % (scenario.is_cluster() ? 3 : 6);
    for (std::uint64_t slot = 0; slot <= scenario.end_slot() + kTrailingSlots; ++slot) {
        const bool gap = scenario.find(kEmptySlots, start_of(slot), start_of(slot)) != nullptr;
        // The last block must include the last attestations that are judged.
        if (gap || slot < kFirstSlot || slot >= scenario.end_slot()) config.slots_of_others.insert(Slot{slot});
    }
    return config;
}

}  // namespace

sim::SimulationOptions simulation_options(const Scenario& scenario, const std::string& address) {
    sim::SimulationOptions options;
    options.config = chain_config(scenario);
    options.nodes = scenario.node_count() + 1;
    options.address = address;
    options.genesis_delay_ms = in_ms(kSlotTime);
    options.block_ms = kUsualBlockMs;
    options.builder_every = scenario.builder;
    for (std::size_t node = 0; node < options.nodes && scenario.clients != 0; ++node) {
        options.makes.push_back(client_of(scenario, node));
    }
    return options;
}

ChainFaults::ChainFaults(World& world, sim::Simulation& simulation, TaskGroup& tasks)
    : world_{world}, simulation_{simulation}, tasks_{tasks}, applied_(simulation.size()) {
    record_false_reports();
}

sim::Faults ChainFaults::faults_of(std::size_t node) const {
    sim::Faults faults;
    faults.tracks_liveness = true;
    faults.latency_ms = 2;
    faults.path_latency_ms["/validator/blocks/"] = kBlockProductionMs;
    const bool foreign = node == world_.scenario.node_count();
    faults.lag_ms = foreign ? kForeignLagMs : 40;
    for (const Fault& fault : world_.scenario.faults) {
        if (foreign || !fault.hits(node) || !fault.overlaps(world_.now(), world_.now())) continue;
        switch (fault.kind) {
            case kNodeDown: faults.down = faults.stuck = true; break;
            case kStuck: faults.stuck = true; break;
            case kSyncing: faults.syncing = faults.stuck = faults.refuses_duties = true; break;
            case kOptimistic: faults.optimistic = faults.refuses_duties = true; break;
            case kSlow: faults.latency_ms = std::max(faults.latency_ms, fault.amount); break;
            case kSlowData: faults.path_latency_ms["/attestation_data"] = fault.amount; break;
            case kNoEvents: faults.no_events = true; break;
            case kNoGossip: faults.gossip_loss_percent = 100; break;
            case kPartialGossip: faults.gossip_loss_percent = std::max(faults.gossip_loss_percent, fault.amount); break;
            case kLag: faults.lag_ms = std::max(faults.lag_ms, fault.amount); break;
            case kNodeErrors: faults.error_percent = fault.amount; break;
            case kFalseLiveness: faults.false_liveness = true; break;
            case kFalseSlashing: faults.false_slashings = std::min(fault.amount, world_.scenario.keys); break;
            case kFalseAttestations: faults.false_attestations = true; break;
            case kWrongCheckpoints: faults.wrong_checkpoints = true; break;
            case kWrongRecipient: faults.foreign_payee = true; break;
            case kNoPublish: faults.refuses_posts = true; break;
            default: break;
        }
    }
    // The two delays overlap.
    if (const auto data = faults.path_latency_ms.find("/attestation_data"); data != faults.path_latency_ms.end()) {
        data->second -= std::min(data->second, faults.latency_ms);
    }
    faults.latency_max_ms = faults.latency_ms + 20;
    faults.lag_max_ms = faults.lag_ms + 460;
    return faults;
}

void ChainFaults::apply_to_node(std::size_t node) {
    const sim::Faults faults = faults_of(node);
    const sim::Faults before = std::exchange(applied_[node], faults);
    if (faults == before) return;
    if (before.down) simulation_.node(node).forget();
    tasks_.spawn("node faults", simulation_.set_faults(node, faults));
    for (std::uint64_t key = before.false_slashings; key < faults.false_slashings; ++key) {
        simulation_.node(node).send_slashing_event(key, false);
    }
}

// In a split, the branch with more blocks has the attestations to justify its checkpoints.
void ChainFaults::apply_branches() {
    const auto order = [this](const sim::BranchOrder& wanted) {
        const Result<void> ordered = simulation_.set_branch(wanted);
        HOLDFAST_ASSERT(ordered.has_value());
    };
    const Fault* split = world_.active(kSplit);
    const bool invalid_leads = split != nullptr && split->amount < 100;
    sim::BranchOrder valid;
    sim::BranchOrder invalid;
    const bool justifies = world_.active(kNoFinality) == nullptr &&
                           (world_.scenario.finality != 0 || world_.now() < start_of(kFirstSlotWithoutFinality - 1));
    valid.participation = invalid_leads || !justifies ? kLowParticipation : 100;
    for (std::size_t node = 0; node < world_.scenario.node_count(); ++node) {
        (world_.active(kSplit, node) != nullptr ? invalid : valid).nodes.push_back(node);
    }
    order(valid);
    if (split != nullptr && !invalid_branch_) invalid_branch_ = simulation_.chain().branches().size();
    if (!invalid_branch_) return;
    invalid.branch = *invalid_branch_;
    invalid.participation = invalid_leads ? 100 : kLowParticipation;
    invalid.block_percent = split != nullptr ? 100 : 0;
    order(invalid);
    if (split == nullptr) invalid_branch_.reset();
}

void ChainFaults::apply() {
    for (std::size_t node = 0; node < simulation_.size(); ++node) apply_to_node(node);
    apply_branches();
}

void ChainFaults::record_false_reports() {
    for (const Fault& fault : world_.scenario.faults) {
        if (fault.kind != kFalseLiveness && fault.kind != kFalseSlashing && fault.kind != kFalseAttestations) continue;
        Act act{Act::Kind::kFalseReport, fault.start, fault.end()};
        act.keys.resize(fault.kind == kFalseSlashing ? std::min(fault.amount, world_.scenario.keys) : world_.scenario.keys);
        std::iota(act.keys.begin(), act.keys.end(), 0);
        world_.scheduler().at(fault.start, [this, act] { world_.recording.acts.push_back(act); });
    }
}

void ChainFaults::stall_nodes() {
    for (std::size_t node = 0; node < world_.scenario.node_count(); ++node) {
        if (const Fault* stall = world_.active(kStall, node)) simulation_.node(node).stall(milliseconds{stall->amount});
    }
}

// Whether the valid branch gets a block in this slot, provided that the proposer is simulated.
bool ChainFaults::has_block(std::uint64_t slot) const {
    return std::ranges::none_of(world_.scenario.faults, [&](const Fault& fault) {
        if (!fault.overlaps(start_of(slot), start_of(slot))) return false;
        const bool thins = fault.kind == kSparse || fault.kind == kSplit;
        return fault.kind == kEmptySlots || (thins && mix(world_.scenario.seed, slot) % 100 >= fault.amount);
    });
}

// In blocks. A reorg happens with the first simulated block after the fault begins.
std::uint64_t ChainFaults::reorg_depth(std::uint64_t slot) {
    std::uint64_t slots = 0;
    for (const Fault& fault : world_.scenario.faults) {
        if (fault.kind != kReorg || fault.start >= start_of(slot + 1) || !reorgs_done_.insert(&fault).second) continue;
        slots = std::max(slots, fault.amount);
    }
    std::uint64_t depth = 0;
    for (const sim::Block* block = &simulation_.head(); block->parent != nullptr && block->slot.value + slots >= slot;
         block = block->parent) {
        ++depth;
    }
    return depth;
}

Time ChainFaults::plan(std::uint64_t slot) {
    if (slot == kFirstSlotWithoutFinality && world_.scenario.finality == 0) apply_branches();
    const std::uint64_t percentile = mix(world_.scenario.seed + 1, slot) % 100;
    std::uint64_t ms = percentile < 89 ? 2300 : 3100;
    if (percentile < 67) ms = kUsualBlockMs;
    if (const Fault* late = world_.scenario.find(kLateBlocks, start_of(slot), start_of(slot))) ms = late->amount;
    sim::SlotPlan planned;
    planned.skip = !has_block(slot);
    planned.late_ms = ms;
    if (!planned.skip && !simulation_.desk().proposed_by_client(simulation_.head(), Slot{slot})) {
        planned.reorg_depth = reorg_depth(slot);
    }
    simulation_.plan(Slot{slot}, planned);
    return milliseconds{ms};
}

}  // namespace holdfast::world
