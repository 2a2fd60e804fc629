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
constexpr std::uint64_t kFirstEpochWithoutFinality = 3;
constexpr const char* kPayloadsPath = "/eth/v1/beacon/execution_payload_envelopes";

// One in 18 delays below this makes a usual block arrive after the attestation deadline.
std::uint64_t jitter_ms(const Scenario& scenario) {
    const std::uint64_t deadline = scenario.is_gloas(scenario.first_slot()) ? 3000 : 4000;
    return (deadline - kUsualBlockMs) * 18 / 17;
}

// With Scenario::irregular, 2 % of the blocks are missed, 2 % are late, and another 1 % are late and then orphaned.
enum class Irregularity : std::uint8_t { kNone, kMissed, kLate, kOrphaned };

Irregularity irregularity(const Scenario& scenario, std::uint64_t slot) {
    using enum Irregularity;
    constexpr std::array kByPercentile{kMissed, kMissed, kLate, kLate, kOrphaned};
    const std::uint64_t percentile = mix(mix(scenario.seed, 6), slot) % 100;
    const bool applies = scenario.irregular != 0 && slot >= scenario.first_slot() && slot + 1 < scenario.end_slot();
    return applies && percentile < kByPercentile.size() ? kByPercentile.at(percentile) : kNone;
}

std::uint64_t in_ms(Time time) { return static_cast<std::uint64_t>(time / milliseconds{1}); }

sim::Build client_of(const Scenario& scenario, std::size_t node) {
    constexpr std::array kClients{"lighthouse", "prysm", "teku", "nimbus", "lodestar", "grandine"};
    sim::Build build = sim::parse_build(kClients.at(mix(scenario.seed, 1000 + node) % kClients.size())).value();
    // No release has all of Gloas yet.
    if (scenario.has_gloas()) build.release = sim::kNextRelease;
    return build;
}

sim::ChainConfig chain_config(const Scenario& scenario) {
    sim::ChainConfig config = sim::config_of_preset(scenario.mainnet != 0 ? "mainnet" : "minimal").value();
    config.seed = scenario.seed;
    config.participation = scenario.participation;
    config.slot_ms = in_ms(kSlotTime);
    config.start_slot = Slot{scenario.install_slot() + 1};
    config.validators = scenario.keys;
    config.queued = {scenario.active_keys(), scenario.inactive_keys};
    config.exited = {config.queued.end(), scenario.inactive_keys};
    // The chain finalizes without our keys, and at most a quarter of them aggregate.
    config.others = scenario.mainnet != 0 ? 3200 * (1 + scenario.keys / 64) : 2048 + 4 * scenario.keys;
    config.fulu_epoch = Epoch{0};
    if (scenario.has_gloas()) config.gloas_epoch = Epoch{scenario.gloas};
    config.realistic_nodes = true;
    config.sync_seats = scenario.sync_committee * (scenario.mainnet != 0 || scenario.inactive_keys != 0 ? 1 : 2);
    if (scenario.own_seats != 0) config.sync_seats = (scenario.mainnet != 0 ? 512 : 32) * scenario.own_seats / 100;
    // Our keys propose far more often than their share, because proposals would otherwise be too rare to test.
    config.proposals_of_ours = (scenario.is_cluster() ? 3 : 7) + mix(scenario.seed, 999) % (scenario.is_cluster() ? 3 : 6);
    if (scenario.mainnet != 0) config.proposals_of_ours += 30;
    for (std::uint64_t slot = 0; slot <= scenario.end_slot() + kTrailingSlots; ++slot) {
        const bool gap = scenario.find(kEmptySlots, start_of(slot), start_of(slot)) != nullptr;
        // The last block must include the last attestations that are judged.
        if (gap || slot < scenario.first_slot() || slot >= scenario.end_slot()) config.slots_of_others.insert(Slot{slot});
    }
    for (const Fault& fault : scenario.faults) {
        const Slot onset{slot_at(fault.start)};
        if (scenario.early_proposals != 0) config.slots_of_ours.insert({onset + 1, onset + 2});
    }
    return config;
}

Task<net::Reply> refuse_payload() { co_return net::make_error(413, "Request Entity Too Large"); }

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
    if (world.scenario.find(kRefusesPayloads, Time{}, Time::max()) == nullptr) return;
    world.network().tap_servers([this](Process& /*server*/, net::HttpHandler handler) -> net::HttpHandler {
        return [this, handler = std::move(handler)](net::ServerRequest request) {
            return is_refused_payload(request) ? refuse_payload() : handler(std::move(request));
        };
    });
}

bool ChainFaults::is_refused_payload(const net::ServerRequest& request) const {
    if (request.path != kPayloadsPath) return false;
    const std::string url = "http://" + std::string{net::find_header(request.message.headers, "host").value_or("")};
    for (std::size_t node = 0; node < world_.scenario.node_count(); ++node) {
        if (simulation_.node(node).url() == url) return world_.active(kRefusesPayloads, node) != nullptr;
    }
    return false;
}

sim::Faults ChainFaults::faults_of(std::size_t node) const {
    sim::Faults faults;
    faults.tracks_liveness = true;
    faults.latency_ms = 2;
    faults.path_latency_ms["/validator/blocks/"] = kBlockProductionMs;
    const bool foreign = node == world_.scenario.node_count();
    faults.lag_ms = foreign ? kForeignLagMs : 40;
    for (const Fault& fault : world_.scenario.faults) {
        if (foreign || !fault.hits(node)) continue;
        if (fault.kind == kCheckpointSync && fault.end() <= world_.now()) {
            const std::uint64_t end = slot_at(fault.end());
            faults.checkpoint_slot = std::max(faults.checkpoint_slot, end - std::min(end, fault.amount));
        }
        if (!fault.overlaps(world_.now(), world_.now())) continue;
        switch (fault.kind) {
            case kNodeDown: faults.down = faults.stuck = true; break;
            case kStuck: faults.stuck = true; break;
            case kSyncing: faults.syncing = faults.stuck = faults.refuses_duties = true; break;
            case kOptimistic: faults.optimistic = faults.refuses_duties = true; break;
            case kElOffline:
                faults.el_offline = faults.zero_sync_distance = true;
                faults.path_latency_ms["/validator/blocks/"] = fault.amount;
                break;
            case kElSyncing: faults.el_syncing = true; break;
            case kRefusesBlocks: faults.refuses_blocks = true; break;
            case kSlowPayloads: faults.path_latency_ms[kPayloadsPath] = fault.amount; break;
            case kSlow: faults.latency_ms = std::max(faults.latency_ms, fault.amount); break;
            case kSlowData: faults.path_latency_ms["/attestation_data"] = fault.amount; break;
            case kSlowHeaders: faults.path_latency_ms["/beacon/headers"] = fault.amount; break;
            case kSlowBlocks:
                faults.path_latency_ms["/beacon/blocks/"] = faults.path_latency_ms["/beacon/blinded_blocks/"] = fault.amount;
                break;
            case kNoEvents: faults.no_events = true; break;
            case kNoGossip: faults.gossip_loss_percent = 100; break;
            case kPartialGossip: faults.gossip_loss_percent = std::max(faults.gossip_loss_percent, fault.amount); break;
            case kLag: faults.lag_ms = std::max(faults.lag_ms, fault.amount); break;
            case kNodeErrors: faults.error_percent = fault.amount; break;
            case kFalseLiveness: faults.false_liveness = true; break;
            case kFalseSlashing: faults.false_slashings = std::min(fault.amount, world_.scenario.keys); break;
            case kFalseAttestations: faults.false_attestations = true; break;
            case kWrongCheckpoints: faults.wrong_checkpoints = true; break;
            case kLostSync: faults.drop_sync_messages = true; break;
            case kOrphan: faults.stuck = faults.stuck || reorgs_done_.contains(&fault); break;
            case kDisconnected: (fault.divides_stake() ? faults.no_peers : faults.disconnected) = true; break;
            case kWrongRecipient: faults.foreign_payee = true; break;
            case kNoPublish: faults.refuses_posts = true; break;
            default: break;
        }
    }
    if (!foreign && division_ != nullptr && rejection(is_with_targets(node)) == Rejection::kRefuses)
        faults.syncing = faults.refuses_duties = true;
    // The two delays overlap.
    if (const auto data = faults.path_latency_ms.find("/attestation_data"); data != faults.path_latency_ms.end()) {
        data->second -= std::min(data->second, faults.latency_ms);
    }
    faults.latency_max_ms = faults.latency_ms + 20;
    faults.lag_max_ms = faults.lag_ms + (world_.scenario.jitter != 0 ? jitter_ms(world_.scenario) : 460);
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

// Whether the node is now on the same side of the present division as that fault's targets were at first.
bool ChainFaults::is_with_targets(std::size_t node) const {
    const auto moves = std::ranges::count_if(world_.scenario.faults, [&](const Fault& fault) {
        return fault.kind == kOtherBranch && fault.hits(node) && fault.overlaps(world_.now(), world_.now());
    });
    return division_->hits(node) == (moves % 2 == 0);
}

// The percent of the online stake that is now on that side.
std::uint64_t ChainFaults::share_of_targets() const {
    const Fault* moved = world_.active(kBranchStake);
    return moved != nullptr ? moved->amount : division_->amount;
}

// Of the side of the present division that has its targets, or of the other side.
Rejection ChainFaults::rejection(bool targets) const {
    const bool rejects = division_->kind == (targets ? kRejectsValid : kAcceptsInvalid);
    return rejects ? static_cast<Rejection>(world_.scenario.rejection) : Rejection::kBuilds;
}

void ChainFaults::order(const sim::BranchOrder& wanted) {
    const Result<void> ordered = simulation_.set_branch(wanted);
    HOLDFAST_ASSERT(ordered.has_value());
}

void ChainFaults::apply_branches() {
    const Scenario& scenario = world_.scenario;
    const bool justifies =
        world_.active(kNoFinality) == nullptr &&
        (scenario.finality != 0 || world_.now() < start_of(kFirstEpochWithoutFinality * scenario.epoch_slots() - 1));
    const std::uint64_t online = justifies ? scenario.participation : kLowParticipation;
    sim::BranchOrder valid{.participation = online};
    sim::BranchOrder invalid{.participation = 0, .block_percent = 0};
    const Fault* split = world_.active(kSplit);
    if (split != nullptr) {
        // The branch with more blocks has the attestations to justify its checkpoints.
        if (split->amount < 100) valid.participation = kLowParticipation;
        invalid.participation = split->amount < 100 ? scenario.participation : kLowParticipation;
        invalid.block_percent = 100;
    } else if (division_ != nullptr) {
        const std::uint64_t leaving = (online * share_of_targets() + 50) / 100;
        valid.participation = online - leaving;
        invalid.participation = leaving;
        invalid.block_percent.reset();  // see plan_division()
    }
    for (std::size_t node = 0; node < scenario.node_count(); ++node) {
        const bool leaves = world_.active(kSplit, node) != nullptr || (division_ != nullptr && is_with_targets(node));
        (leaves ? invalid : valid).nodes.push_back(node);
    }
    order(valid);
    const bool lasts = split != nullptr || division_ != nullptr;
    if (lasts && !invalid_branch_) invalid_branch_ = simulation_.chain().branches().size();
    if (!invalid_branch_) return;
    invalid.branch = *invalid_branch_;
    // Our own proposers make valid payloads.
    const sim::Block& last = simulation_.head();
    invalid.invalid_payload = scenario.invalid_payload != 0 && division_ != nullptr && division_->kind == kAcceptsInvalid &&
                              scenario.is_gloas(last.slot.value) && !simulation_.desk().proposed_by_client(last, last.slot);
    order(invalid);
    if (!lasts) invalid_branch_.reset();
}

void ChainFaults::apply() {
    if (division_ != nullptr && division_->end() <= world_.now()) division_ = nullptr;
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
    if (irregularity(world_.scenario, slot) == Irregularity::kMissed) return false;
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

// Whether the simulated block of this slot leaves out the head. The targets of kOrphan then stay on it.
bool ChainFaults::orphans_head(std::uint64_t slot) {
    const sim::Block& head = simulation_.head();
    if (head.slot.value + 1 != slot || simulation_.desk().proposed_by_client(head, head.slot)) return false;
    bool orphans = irregularity(world_.scenario, slot - 1) == Irregularity::kOrphaned;
    for (const Fault& fault : world_.scenario.faults) {
        const bool due = fault.kind == kOrphan && fault.start <= start_of(slot - 1) && start_of(slot) < fault.end();
        if (!due || !reorgs_done_.insert(&fault).second) continue;
        orphans = true;
        apply();
    }
    return orphans;
}

// A division of the stake begins with the next simulated block. Each later slot has one proposer, drawn by stake. Returns
// whether the valid branch gets the slot's block.
bool ChainFaults::plan_division(std::uint64_t slot, bool proposed) {
    const Fault* split = world_.scenario.find_split(start_of(slot), start_of(slot));
    const bool begins = proposed && division_ == nullptr && split != nullptr && split->divides_stake();
    if (begins) {
        division_ = split;
        apply();
    }
    if (division_ == nullptr || !invalid_branch_) return proposed;
    const bool by_targets =
        begins ? division_->kind == kAcceptsInvalid : mix(mix(world_.scenario.seed, 7), slot) % 100 < share_of_targets();
    const bool builds = proposed && rejection(by_targets) == Rejection::kBuilds;
    order({.branch = *invalid_branch_, .block_percent = builds && by_targets ? 100U : 0U});
    return builds && !by_targets;
}

Time ChainFaults::plan(std::uint64_t slot) {
    if (slot == kFirstEpochWithoutFinality * world_.scenario.epoch_slots() && world_.scenario.finality == 0) apply_branches();
    const std::uint64_t percentile = mix(world_.scenario.seed + 1, slot) % 100;
    // A usual block arrives before attestations are due, which is a second earlier from Gloas on.
    const std::uint64_t latest = world_.scenario.is_gloas(slot) ? 2400 : 3100;
    std::uint64_t ms = percentile < 89 ? 2300 : latest;
    if (percentile < 67 || world_.scenario.jitter != 0) ms = kUsualBlockMs;
    if (irregularity(world_.scenario, slot) >= Irregularity::kLate) ms = 4000 + 40 * percentile;
    if (const Fault* late = world_.scenario.find(kLateBlocks, start_of(slot), start_of(slot))) ms = late->amount;
    sim::SlotPlan planned;
    const bool by_client = simulation_.desk().proposed_by_client(simulation_.head(), Slot{slot});
    planned.skip = !plan_division(slot, has_block(slot) && !by_client);
    planned.late_ms = ms;
    if (!planned.skip) planned.reorg_depth = reorg_depth(slot);
    if (!planned.skip && planned.reorg_depth == 0 && orphans_head(slot)) planned.reorg_depth = 1;
    simulation_.plan(Slot{slot}, planned);
    return milliseconds{ms};
}

}  // namespace holdfast::world
