#include "simulator/incidents.hpp"

#include <spdlog/fmt/fmt.h>
#include <spdlog/spdlog.h>

#include <algorithm>
#include <array>
#include <initializer_list>
#include <utility>

#include "shared/base/assert.hpp"

namespace holdfast::sim {
namespace {

using Phases = std::vector<IncidentPhase>;
using NodeFaults = std::map<std::size_t, Faults>;

constexpr std::uint64_t kSlotsBeforeBoundary = 2;
constexpr std::uint64_t kWarmUpSlots = 4;
constexpr std::uint64_t kShortSlots = 16;
constexpr std::uint64_t kClosingSlots = 5;

// The parameters of an incident. `amount` comes from its entry in kIncidents.
struct Setting {
    SimulationOptions& options;
    bool full_length{false};
    std::uint64_t amount{0};

    [[nodiscard]] std::uint64_t epoch() const { return options.config.slots_per_epoch; }
    [[nodiscard]] std::uint64_t slots_for(std::uint64_t epochs) const { return full_length ? epochs * epoch() : kShortSlots; }
    [[nodiscard]] bool separate_nodes() const { return options.nodes >= 6; }
};

NodeFaults at_nodes(std::initializer_list<std::size_t> nodes, const Faults& faults) {
    NodeFaults all;
    for (const std::size_t node : nodes) all[node] = faults;
    return all;
}

BranchOrder valid_branch(std::uint64_t participation, std::uint64_t block_percent) {
    return {.participation = participation, .block_percent = block_percent};
}

Faults overloaded(const Setting& setting) {
    const ChainConfig& config = setting.options.config;
    return {.latency_ms = scaled_ms(config, 1000), .latency_max_ms = scaled_ms(config, 8000)};
}

// The faults of the last phase continue while the active instance is killed.
void add_kill(Phases& phases) {
    IncidentPhase kill{"active instance killed", kClosingSlots, phases.back().expectation, phases.back().faults};
    kill.kills_active = true;
    phases.push_back(std::move(kill));
}

void add_recovery(Phases& phases, std::uint64_t participation = 99) {
    phases.push_back({"recovery", kClosingSlots, Expectation::kAllSlots, {}, {valid_branch(participation, 100)}});
}

// Most of the stake accepts an invalid block and justifies it. The valid branch has a block in eight slots.
std::vector<BranchOrder> holesky_split(std::vector<std::size_t> invalid_nodes) {
    return {valid_branch(20, 12), {.branch = 1, .participation = 80, .block_percent = 100, .nodes = std::move(invalid_nodes)}};
}

void add_holesky_recovery(Phases& phases) {
    add_recovery(phases);
    phases.back().branches.front().nodes = {0, 1, 2, 3, 4, 5};
    phases.back().branches.push_back({.branch = 1, .participation = 0, .block_percent = 0});
}

// One of each instance's three nodes is on the invalid branch.
Phases holesky(const Setting& setting) {
    Phases phases{{"split", setting.epoch() - 4, Expectation::kAllSlots, {}, holesky_split({2, 3})},
                  {"valid nodes report syncing", 8, Expectation::kAllSlots, at_nodes({0, 1, 4, 5}, {.syncing = true})}};
    add_kill(phases);
    add_holesky_recovery(phases);
    return phases;
}

// The primary's two running nodes disagree, and the secondary's own nodes are all on the invalid branch.
Phases holesky_dispute(const Setting& setting) {
    const NodeFaults one_down = at_nodes({2}, {.down = true});
    Phases phases{{"split", kSlotsBeforeBoundary, Expectation::kUnspecified, one_down, holesky_split({1, 3, 4, 5})},
                  {"disputed checkpoints", setting.epoch() + 2, Expectation::kNoSlots, one_down}};
    add_kill(phases);
    add_holesky_recovery(phases);
    return phases;
}

// Two weeks later. In the end 65 % of the validators are enough to justify, because the others have leaked.
Phases holesky_leak(const Setting& setting) {
    setting.options.config.epochs_without_finality = 3150;
    setting.options.config.participation = 45;
    Phases phases{{"inactivity leak", setting.slots_for(3), Expectation::kAllSlots, {}, {valid_branch(45, 50)}}};
    add_kill(phases);
    add_recovery(phases, 65);
    return phases;
}

// 149 of 288 blocks were missing.
Phases may_2023(const Setting& setting) {
    const NodeFaults slow = at_nodes({0, 1, 3, 4}, overloaded(setting));
    Phases phases{{"two slow nodes", setting.slots_for(9), Expectation::kMostSlots, slow, {valid_branch(35, 48)}}};
    add_kill(phases);
    add_recovery(phases);
    return phases;
}

// Nodes 0 and 3 are Prysm in the mainnet profile.
Phases december_2025(const Setting& setting) {
    const NodeFaults slow = at_nodes({0, 3}, overloaded(setting));
    Phases phases{{"one slow node", setting.slots_for(42), Expectation::kAllSlots, slow, {valid_branch(75, 81)}}};
    add_kill(phases);
    add_recovery(phases);
    return phases;
}

// Execution clients reject a valid block.
Phases failing_nodes(const Setting& setting, const Faults& fault) {
    const Expectation with_two = setting.separate_nodes() ? Expectation::kMostSlots : Expectation::kUnspecified;
    Phases phases{{"one node fails", 8, Expectation::kAllSlots, at_nodes({0}, fault)},
                  {"two nodes fail", 10, with_two, at_nodes({0, 1}, fault)},
                  {"one node is back", kClosingSlots, Expectation::kAllSlots, at_nodes({0}, fault)}};
    add_kill(phases);
    add_recovery(phases);
    return phases;
}

Phases stuck_nodes(const Setting& setting) { return failing_nodes(setting, {.stuck = true}); }
Phases optimistic_nodes(const Setting& setting) { return failing_nodes(setting, {.optimistic = true}); }

// All of the primary's nodes run the same execution client, so they agree on a stale head.
Phases all_nodes_stuck(const Setting& setting) {
    const Expectation expectation = setting.separate_nodes() ? Expectation::kMostSlots : Expectation::kUnspecified;
    Phases phases{{"three nodes are stuck", 12, expectation, at_nodes({0, 1, 2}, {.stuck = true})}};
    add_recovery(phases);
    add_kill(phases);
    return phases;
}

Phases gap(const Setting& setting) {
    setting.options.config.proposals_of_ours = 0;
    Phases phases{{"empty slots", setting.amount - kClosingSlots, Expectation::kAllSlots, {}, {valid_branch(99, 0)}}};
    add_kill(phases);
    add_recovery(phases);
    return phases;
}

// The orphaned blocks include the last one of an epoch.
Phases reorg(const Setting& setting) {
    setting.options.config.proposals_of_ours = 0;
    Phases phases{{"before the reorg", kSlotsBeforeBoundary + (setting.amount > 2 ? 2 : 0)},
                  {"reorg", 6, Expectation::kAllSlots, {}, {}, setting.amount}};
    add_kill(phases);
    return phases;
}

struct NamedIncident {
    std::string_view name;
    Phases (*build)(const Setting&){nullptr};
    std::uint64_t amount{0};
};
constexpr NamedIncident kIncidents[] = {{"holesky-2025", holesky},
                                        {"holesky-2025-dispute", holesky_dispute},
                                        {"holesky-2025-leak", holesky_leak},
                                        {"may-2023", may_2023},
                                        {"december-2025", december_2025},
                                        {"january-2024", stuck_nodes},
                                        {"january-2024-optimistic", optimistic_nodes},
                                        {"january-2024-all-stuck", all_nodes_stuck},
                                        {"gap-9", gap, 9},
                                        {"gap-33", gap, 33},
                                        {"gap-70", gap, 70},
                                        {"reorg-1", reorg, 1},
                                        {"reorg-7", reorg, 7},
                                        {"reorg-40", reorg, 40}};

// The block arrives before the attestation deadline with every seed.
void order_reorg(Simulation& simulation, Slot slot, std::uint64_t depth) {
    Json::Value reorg;
    reorg["reorg"] = Json::UInt64{slot.value};
    reorg["depth"] = Json::UInt64{depth};
    Json::Value arrival;
    arrival["late"] = Json::UInt64{slot.value};
    arrival["ms"] = Json::UInt64{scaled_ms(simulation.options().config, 1500)};
    const bool ordered = simulation.order(reorg).has_value() && simulation.order(arrival).has_value();
    if (!ordered) spdlog::error("Skipped the reorg of slot {}: the slot has already started", slot.value);
}

Task<void> begin_phase(const IncidentPhase& phase, Simulation& simulation) {
    for (BranchOrder order : phase.branches) {
        std::erase_if(order.nodes, [&simulation](std::size_t node) { return node >= simulation.size(); });
        const Result<void> changed = simulation.set_branch(order);
        HOLDFAST_ASSERT(changed.has_value());
    }
    for (std::size_t node = 0; node < simulation.size(); ++node) {
        const auto found = phase.faults.find(node);
        Faults faults = found == phase.faults.end() ? Faults{} : found->second;
        co_await simulation.set_faults(node, std::move(faults));
    }
}

}  // namespace

std::vector<std::string> incident_names() {
    std::vector<std::string> names;
    for (const NamedIncident& incident : kIncidents) names.emplace_back(incident.name);
    return names;
}

Result<Incident> prepare_incident(std::string_view name, bool full_length, SimulationOptions& options) {
    const auto* const found = std::ranges::find(kIncidents, name, &NamedIncident::name);
    if (found == std::end(kIncidents)) {
        return failure(ErrorCode::kInvalidArgument,
                       fmt::format("unknown incident '{}'; choose one of {}", name, fmt::join(incident_names(), ", ")));
    }
    return Incident{std::string{name}, found->build({options, full_length, found->amount})};
}

Slot incident_start(const ChainConfig& config) {
    const Epoch epoch = config.epoch_of(config.start_slot + (kWarmUpSlots + kSlotsBeforeBoundary - 1));
    return config.first_slot(epoch + 1) - kSlotsBeforeBoundary;
}

Task<void> play_incident(const Incident& incident, Simulation& simulation, Clock& clock) {
    Slot first = incident_start(simulation.options().config);
    for (const IncidentPhase& phase : incident.phases) {
        if (phase.reorg_depth > 0) order_reorg(simulation, first, phase.reorg_depth);
        // Before the slot's block is made, and too late to affect the duties of the slot before.
        const WallTime shortly_before = simulation.time().start_of(first) - std::chrono::milliseconds{1};
        co_await sleep_until(clock, shortly_before);
        co_await begin_phase(phase, simulation);
        first = first + phase.slots;
    }
}

Json::Value to_json(const Incident& incident, const ChainConfig& config) {
    constexpr std::array<const char*, 4> kExpectations{"all", "most", "none", "unspecified"};
    Json::Value result;
    result["name"] = incident.name;
    Slot first = incident_start(config);
    for (const IncidentPhase& phase : incident.phases) {
        Json::Value& item = result["phases"].append(Json::objectValue);
        item["name"] = phase.name;
        item["first_slot"] = Json::UInt64{first.value};
        item["slots"] = Json::UInt64{phase.slots};
        item["expectation"] = kExpectations.at(static_cast<std::size_t>(phase.expectation));
        item["kills_active"] = phase.kills_active;
        first = first + phase.slots;
    }
    return result;
}

}  // namespace holdfast::sim
