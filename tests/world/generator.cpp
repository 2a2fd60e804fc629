#include "tests/world/generator.hpp"

#include <algorithm>
#include <bit>

#include "tests/world/combinations.hpp"
#include "tests/world/draws.hpp"
#include "tests/world/machine_faults.hpp"
#include "tests/world/operations.hpp"

namespace holdfast::world {

namespace {

using enum FaultKind;

class Generator : Draws {
public:
    explicit Generator(std::uint64_t seed) : Draws{seed} { scenario_.seed = seed; }

    Scenario draw() {
        draw_topology();
        if (mix(scenario_.seed, 2) % 100 < 15) return with_combination(scenario_);
        if (mix(scenario_.seed, 4) % 100 < 60) draw_installed_layout();
        onset_ = start_of(kFirstSlot + 1) + slots(0, 8);
        if (chance(2)) {
            if (chance(60)) draw_brief_fault();
            return scenario_;
        }
        chance(55) ? draw_operations_with_faults() : draw_faults();
        if (mix(scenario_.seed, 5) % 100 < 25) vary_node_faults();
        if (mix(scenario_.seed, 6) % 100 < 10) add_false_reports();
        std::ranges::stable_sort(scenario_.faults, {}, &Fault::start);
        return scenario_;
    }

    Scenario draw_cluster() {
        draw_cluster_topology();
        onset_ = start_of(kFirstSlot + 1) + slots(0, 5);
        if (chance(2)) return scenario_;
        if (scenario_.byzantine_max() > 0 && chance(60)) draw_byzantine_peers();
        const std::size_t count = scenario_.faults.size() + between(scenario_.faults.empty() ? 1 : 0, 2);
        while (scenario_.faults.size() < count) draw_cluster_fault();
        // The last epoch shows the recovery.
        const Time quiet_from = start_of(scenario_.end_slot() - kSlotsPerEpoch) - kTick;
        for (Fault& fault : scenario_.faults) fault.length = std::min(fault.length, quiet_from - fault.start);
        std::ranges::stable_sort(scenario_.faults, {}, &Fault::start);
        return scenario_;
    }

private:
    Scenario scenario_;
    Time onset_{};                       // of the first fault
    std::uint64_t primary_percent_{65};  // of the faults that strike one side

    std::size_t instance() { return scenario_.instances() == 1 || chance(primary_percent_) ? 0 : 1; }
    [[nodiscard]] std::uint64_t all_nodes() const { return (std::uint64_t{1} << scenario_.node_count()) - 1; }

    void draw_faults() {
        if (chance(15)) draw_incident();
        const std::size_t count = between(2, 3);
        const bool primary_dies = chance(25);
        if (primary_dies) primary_percent_ = 15;
        while (scenario_.faults.size() + (primary_dies ? 1 : 0) < count) draw_fault();
        if (primary_dies) draw_death_of_primary();
        if (chance(10)) repeat_last_fault();
        if (chance(20)) scenario_.faults.push_back({kConflicts, 0, onset_, start_of(scenario_.end_slot()) - onset_, flag(50)});
    }

    void draw_operations_with_faults() {
        const Time last = draw_operations(scenario_, onset_);
        onset_ += (last - onset_) / kTick * static_cast<std::int64_t>(between(0, 60)) / 100 * kTick;
        for (std::uint64_t count = one_of({0, 0, 1, 1, 2}); count > 0; --count) draw_fault();
    }

    // Other causes of a stuck head, of refused blocks, of lost messages and of a split.
    void vary_node_faults() {
        const bool one_split = std::ranges::count(scenario_.faults, kSplit, &Fault::kind) == 1;
        for (Fault& fault : scenario_.faults) {
            if (fault.kind == kStuck) fault.kind = pick({kOrphan, kDisconnected});
            if (fault.kind == kOptimistic) fault.kind = pick({kElOffline, kElSyncing, kRefusesBlocks});
            if (fault.kind == kNoGossip) {
                fault.kind = kLostSync;
                scenario_.sync_committee = 1;
            }
            if (fault.kind != kSplit || !one_split) continue;
            fault.kind = fault.amount < 100 ? kAcceptsInvalid : kRejectsValid;
            fault.amount = fault.amount < 100 ? 75 : 25;
        }
    }

    // Only the last protector lies. A rejoin or a change of members would need its records.
    void add_false_reports() {
        if (scenario_.protectors < 3 || !scenario_.actions.empty() || has_loss_or_wrong_clock()) return;
        const FaultKind kind = pick({kFalseLifts, kFutureRecords});
        scenario_.faults.push_back({kind, std::uint64_t{1} << (scenario_.protectors - 1), onset_, slots(8, 24), flag(50)});
        if (kind == kFalseLifts) scenario_.faults.back().amount = 0;
    }

    // Alone, so that it explains whatever follows.
    void draw_brief_fault() {
        const FaultKind kind = pick({kFreeze, kProtectorDown, kNodeDown});
        scenario_.faults.push_back({kind, 1, onset_, kTick * 20 + slots(0, 2), 0});
    }

    // Something flaps.
    void repeat_last_fault() {
        if (scenario_.faults.back().kind >= kSplit) return;
        scenario_.faults.back().length = kTick * 20 + slots(0, 1);
        for (std::uint64_t count = between(2, 4); count > 0; --count) {
            Fault again = scenario_.faults.back();
            again.start = again.end() + kTick * 20 + slots(0, 4);
            scenario_.faults.push_back(again);
        }
    }

    void draw_topology() {
        scenario_.keys = between(0, 199) == 0 ? 1000 : one_of({1, 2, 8, 12, 16, 16, 16, 24, 24, 64});
        scenario_.nodes[0] = one_of({1, 1, 1, 2, 2, 3, 3, 3, 4, 5});
        scenario_.nodes[1] = chance(60) ? scenario_.nodes[0] : one_of({1, 1, 2, 3, 4, 5});
        scenario_.shared_nodes = chance(25) ? 1 : 0;
        if (scenario_.shared_nodes != 0) scenario_.nodes[1] = scenario_.nodes[0];
        if (chance(5)) scenario_.nodes[1] = 0;
        scenario_.protectors = one_of({1, 1, 1, 1, 1, 1, 1, 1, 1, 1, 1, 1, 2, 2, 3, 3, 3, 3, 4, 5});
        for (std::uint64_t& ms : scenario_.protector_ms) ms = one_of({1, 2, 2, 2, 10, 40, 150, 300});
        scenario_.builder = chance(40) ? 1 : 0;
        scenario_.remote_signer = scenario_.keys <= 24 && chance(20) ? 1 : 0;
        scenario_.sync_committee = chance(10) ? 1 : 0;
        scenario_.clients = flag(50);
        scenario_.gloas = one_of({1, 1, 1, 1, 0, 5});
        scenario_.slasher = one_of({0, 1, 12});
        scenario_.extra_quorum = scenario_.protectors == 5 ? flag(50) : 0;
        scenario_.shared = scenario_.instances() == 2 ? flag(6) : 0;
        scenario_.bootstrap = flag(25);
        scenario_.enrolment = flag(8);
        scenario_.tls = flag(20);
        scenario_.halt_all = flag(50);
        scenario_.earnings = flag(5);
        scenario_.fee_source = one_of({0, 0, 1, 2});
    }

    // What `holdfast setup` offers: a pair with a witness, a single machine, or 3 of 4.
    void draw_installed_layout() {
        scenario_.installed = scenario_.tls = scenario_.halt_all = 1;
        scenario_.shared = scenario_.shared_nodes = scenario_.extra_quorum = scenario_.bootstrap = scenario_.enrolment = 0;
        scenario_.protectors = one_of({3, 3, 3, 3, 3, 3, 3, 1, 1, 4});
        scenario_.nodes[0] = one_of({1, 1, 1, 2});
        scenario_.nodes[1] = scenario_.protectors == 1 ? 0 : scenario_.nodes[0];
        scenario_.finality = flag(75);
    }

    // One node, all nodes of an instance, some of them, or every node.
    std::uint64_t some_nodes() {
        const std::vector<std::size_t> own = scenario_.nodes_of(instance());
        std::uint64_t mask = std::uint64_t{1} << own[between(0, own.size() - 1)];
        const std::uint64_t percent = one_of({0, 0, 50, 100, 100});
        for (const std::size_t node : own) mask |= chance(percent) ? std::uint64_t{1} << node : 0;
        if (chance(15)) mask |= between(0, all_nodes());
        return chance(8) ? all_nodes() : mask;
    }
    // A split divides nodes by their client, not by their instance.
    std::uint64_t split_nodes() {
        std::uint64_t mask = between(1, all_nodes());
        if (chance(40)) {
            for (const std::size_t node : scenario_.nodes_of(between(0, scenario_.instances() - 1)))
                mask |= std::uint64_t{1} << node;
        }
        return mask;
    }
    std::uint64_t some_protectors() {
        const std::uint64_t one = std::uint64_t{1} << between(0, scenario_.protectors - 1);
        return chance(60) ? one : between(1, (std::uint64_t{1} << scenario_.protectors) - 1);
    }

    std::uint64_t clock_error() { return one_of({2000, 8000, 30'000, 250'000, 3'600'000}); }

    void draw_fault() {
        Fault fault;
        fault.start = scenario_.faults.empty() ? onset_ : onset_ + slots(0, 11);
        fault.length = chance(25) ? kTick * 20 + slots(0, 2) : slots(3, 30);
        const std::uint64_t subject = between(0, 99);
        if (subject < 33) {
            draw_instance_fault(fault);
        } else if (subject < 72) {
            chance(25) ? draw_node_defect(fault) : draw_node_fault(fault);
        } else if (subject < 81) {
            draw_protector_fault(fault);
        } else {
            draw_chain_fault(fault);
        }
        if (scenario_.installed != 0 && belongs_to_machine(fault.kind)) draw_machine_fault(fault);
        // The chain has one other branch.
        if (fault.kind == kSplit && scenario_.find(kSplit, Time{}, Time::max()) != nullptr) return;
        scenario_.faults.push_back(fault);
    }

    bool belongs_to_machine(FaultKind kind) {
        constexpr std::array kOfMachines{kPowerOff,
                                         kIsolate,
                                         kCutPair,
                                         kCutNodes,
                                         kCutProtectors,
                                         kCutMembers,
                                         kClockAhead,
                                         kClockBehind,
                                         kProtectorClockAhead,
                                         kProtectorClockBehind};
        return std::ranges::count(kOfMachines, kind) != 0 || chance(20);
    }

    // A bound for missing history depends on the clock, and the operator repairs one loss at a time.
    [[nodiscard]] bool has_loss_or_wrong_clock() const {
        return std::ranges::any_of(std::array{kLoseDisk, kRestoreDisk, kDiskLost, kBootAhead, kBootBehind},
                                   [this](FaultKind kind) { return scenario_.find(kind, Time{}, Time::max()) != nullptr; });
    }

    void draw_machine_fault(Fault& fault) {
        fault.kind = pick({kPowerCut, kPowerCut, kSuspend, kLateAddress, kDiskFull, kCutLinks, kCutLinks});
        if (!has_loss_or_wrong_clock() && scenario_.actions.empty() && chance(35))
            fault.kind = pick({kBootAhead, kBootBehind, kDiskLost});
        fault.targets = some_protectors();
        fault.amount = fault.kind == kBootAhead || fault.kind == kBootBehind ? clock_error() : 0;
        if (fault.kind != kCutLinks) return;
        fault.targets = 0;
        for (std::size_t from = 0; from < scenario_.protectors; ++from) {
            for (std::size_t to = 0; to < scenario_.protectors; ++to)
                fault.targets |= from != to && chance(40) ? link_bit(from, to) : 0;
        }
        if (fault.targets == 0) fault = {kPowerCut, 1, fault.start, fault.length};
    }

    // The case that a pair exists for, while the other faults are active.
    void draw_death_of_primary() {
        const FaultKind kind = pick({kKill, kKill, kKillAtApproval, scenario_.installed != 0 ? kPowerCut : kPowerOff});
        const Time start = onset_ + slots(3, 12);
        scenario_.faults.push_back({kind, 1, start, slots(12, 24), 0});
    }

    void draw_instance_fault(Fault& fault) {
        fault.kind = pick({kKill, kKill, kKill, kPowerOff, kFreeze, kStop, kIsolate, kCutPair, kCutNodes, kCutProtectors});
        if (chance(35))
            fault.kind = pick({kKillAtApproval, kLoseResponses, kLossy, kDelayed, kDuplicated, kClockAhead, kClockBehind});
        if (scenario_.remote_signer != 0 && chance(50)) fault.kind = pick({kSignerDown, kSignerUnhealthy});
        fault.targets = std::uint64_t{1} << instance();
        if (fault.kind == kSignerUnhealthy && chance(50)) fault.targets = 3;
        if (fault.kind == kCutProtectors || fault.kind == kLoseResponses) fault.amount = some_protectors();
        if (fault.kind == kLossy) fault.amount = one_of({5, 20, 50});
        if (fault.kind == kDelayed || fault.kind == kDuplicated) fault.amount = one_of({300, 3000, 12000, 30000});
        if (fault.kind == kClockAhead || fault.kind == kClockBehind) fault.amount = clock_error();
    }

    void draw_node_fault(Fault& fault) {
        fault.kind =
            pick({kNodeDown, kStuck, kStuck, kSyncing, kOptimistic, kSlow, kSlowData, kStall, kNoEvents, kNoGossip, kSplit});
        fault.targets = fault.kind == kSplit ? split_nodes() : some_nodes();
        if (fault.kind == kSlow) fault.amount = one_of({300, 750, 1500, 2500, 5000, 8000});
        if (fault.kind == kSlowData) fault.amount = between(1000, 3500);
        if (fault.kind == kStall) fault.amount = between(1000, 4000);
        if (fault.kind == kSplit) fault.amount = one_of({12, 50, 100});
    }

    // Only one node of a scenario lies.
    void draw_node_defect(Fault& fault) {
        fault.kind = pick(
            {kPartialGossip, kLag, kLag, kNodeErrors, kFalseLiveness, kFalseSlashing, kFalseAttestations, kWrongCheckpoints});
        fault.targets =
            fault.kind < kFalseLiveness ? some_nodes() : std::uint64_t{1} << (mix(scenario_.seed, 0) % scenario_.node_count());
        if (fault.kind == kPartialGossip || fault.kind == kNodeErrors) fault.amount = one_of({20, 50, 80});
        if (fault.kind == kLag) fault.amount = between(3000, 6000);
        if (fault.kind == kFalseSlashing) fault.amount = between(1, scenario_.keys);
    }

    void draw_protector_fault(Fault& fault) {
        fault.kind = pick({kProtectorDown, kProtectorDown, kDiskHang, kDiskHang, kCutMembers});
        fault.targets = some_protectors();
        // A bound for missing history depends on the clock.
        if (!chance(25) || scenario_.find(kLoseDisk, Time{}, Time::max()) != nullptr ||
            scenario_.find(kRestoreDisk, Time{}, Time::max()) != nullptr)
            return;
        fault.kind = pick({kProtectorClockAhead, kProtectorClockBehind});
        fault.amount = clock_error();
    }

    void draw_chain_fault(Fault& fault) {
        fault.kind = pick({kEmptySlots, kEmptySlots, kSparse, kLateBlocks, kNoFinality, kReorg, kReorg, kHalt});
        if (fault.kind == kEmptySlots) fault.length = slots(2, 14);
        if (fault.kind == kSparse) fault.amount = one_of({12, 50, 80});
        if (fault.kind == kLateBlocks) fault.amount = one_of({3200, 3800, 3900, 4500, 7000});
        if (fault.kind == kReorg) fault.amount = one_of({1, 2, 4, 7, 12});
        if (fault.kind == kReorg) fault.length = kSlotTime;
        if (fault.kind == kHalt) fault.amount = between(1, scenario_.keys);
    }

    // Traffic grows with the square of the peers, so large clusters are drawn less often.
    void draw_cluster_topology() {
        scenario_.epochs = chance(15) ? 4 : 3;
        scenario_.peers = one_of({3, 3, 3, 4, 4, 4, 4, 4, 4, 4, 4, 5, 5, 6, 7});
        scenario_.peer_ms = one_of({2, 2, 40, 100, 150, 300, 300});
        scenario_.keys = one_of({4, 8, 8, 12});
        scenario_.nodes[0] = one_of({1, 1, 1, 1, 1, 1, 2, 3});
        scenario_.protectors = one_of({1, 1, 1, 1, 1, 1, 1, 3});
        scenario_.protector_ms[0] = one_of({2, 2, 2, 40});
        scenario_.builder = chance(40) ? 1 : 0;
        scenario_.sync_committee = chance(10) ? 1 : 0;
    }

    std::uint64_t peer_mask(std::size_t count) {
        std::uint64_t mask = 0;
        while (static_cast<std::size_t>(std::popcount(mask)) < count)
            mask |= std::uint64_t{1} << between(0, scenario_.peers - 1);
        return mask;
    }
    // Usually no more peers than the cluster can lose.
    std::uint64_t some_peers() {
        const std::size_t spare = scenario_.peers - scenario_.peer_threshold();
        return peer_mask(between(1, chance(70) ? spare : scenario_.peers));
    }
    // A mask of some or all of the beacon nodes or protectors that belong to `peers`. Every peer has `each` of them.
    std::uint64_t owned_by(std::uint64_t peers, std::size_t each) {
        const std::uint64_t all = (std::uint64_t{1} << each) - 1;
        std::uint64_t mask = 0;
        for (std::size_t peer = 0; peer < scenario_.peers; ++peer) {
            if ((peers >> peer & 1U) != 0) mask |= (chance(60) ? all : between(1, all)) << (peer * each);
        }
        return mask;
    }

    void draw_byzantine_peers() {
        const std::uint64_t peers = peer_mask(scenario_.byzantine_max());
        for (std::uint64_t kinds = between(1, 2); kinds > 0; --kinds) {
            Fault fault{static_cast<FaultKind>(between(static_cast<std::uint64_t>(kPadding), kFaultKinds - 1)), peers, onset_};
            fault.length = slots(8, 19);
            if (fault.kind == kSilence) fault.amount = peer_mask(between(1, scenario_.peers));
            scenario_.faults.push_back(fault);
        }
    }

    void draw_cluster_fault() {
        Fault fault;
        fault.start = onset_ + slots(0, 6);
        fault.length = chance(20) ? kTick * 20 + slots(0, 2) : slots(3, 18);
        const std::uint64_t subject = between(0, 99);
        if (subject < 25) {
            fault.kind = pick({kKill, kKill, kPowerOff, kFreeze, kStop, kIsolate, kCutNodes, kCutPeers, kCutPeers, kCutPeers});
            fault.targets = some_peers();
            if (fault.kind == kCutPeers) fault.amount = peer_mask(between(1, scenario_.peers - 1));
        } else if (subject < 45) {
            draw_node_fault(fault);
            fault.targets = owned_by(some_peers(), scenario_.nodes[0]);
        } else if (subject < 62) {
            fault.kind = pick({kWrongRecipient, kNoPublish});
            fault.targets = owned_by(some_peers(), scenario_.nodes[0]);
        } else if (subject < 79) {
            // Long enough for the branches to justify different checkpoints.
            fault = {kSplit, 0, onset_, slots(10, 19), one_of({12, 50, 50, 100})};
            fault.targets = owned_by(peer_mask(between(1, scenario_.peers)), scenario_.nodes[0]);
        } else if (subject < 85) {
            fault.kind = pick({kProtectorDown, kDiskHang});
            fault.targets = owned_by(some_peers(), scenario_.protectors);
        } else {
            draw_chain_fault(fault);
        }
        if (fault.kind == kHalt || (fault.kind == kSplit && scenario_.find(kSplit, Time{}, Time::max()) != nullptr)) return;
        scenario_.faults.push_back(fault);
    }

    // Historical incidents, shortened to a few epochs.
    void draw_incident() {
        const auto add = [this](FaultKind kind, std::uint64_t targets, Time after, Time length, std::uint64_t amount) {
            scenario_.faults.push_back({kind, targets, onset_ + after, length, amount});
        };
        const std::uint64_t nodes = some_nodes();
        const Time length = slots(16, 24);
        switch (between(0, 6)) {
            case 0:  // Holesky, February 2025: the invalid branch justifies, the valid one has a block in eight slots
                scenario_.epochs = 5;
                return add(kSplit, split_nodes(), {}, length, 12);
            case 1:  // its aftermath: validators that attested on the invalid branch are locked out
                scenario_.epochs = 6;
                add(kSplit, all_nodes(), {}, length, 50);
                return add(kNoFinality, 0, {}, start_of(48), 0);
            case 2:  // May 2023: half the blocks missing, no finality, overloaded nodes
                add(kSparse, 0, {}, length, 50);
                add(kNoFinality, 0, {}, length, 0);
                return add(kSlow, nodes, {}, length, between(1000, 8000));
            case 3:  // December 2025: a fifth of the blocks missing, one client overloaded
                add(kSparse, 0, {}, length, 80);
                return add(kSlow, nodes, {}, length, between(1000, 8000));
            case 4:  // January 2024: an execution client rejects a valid block, on one node and then on others
                add(pick({kStuck, kOptimistic}), std::uint64_t{1} << between(0, scenario_.node_count() - 1), {}, length, 0);
                return add(kStuck, nodes, start_of(kSlotsPerEpoch), length, 0);
            case 5: {  // a long gap
                const std::uint64_t gap = one_of({9, 9, 12, 33});
                if (gap > 12) scenario_.epochs = 7;
                return add(kEmptySlots, 0, {}, start_of(gap), 0);
            }
            default:  // a reorg deeper than an epoch
                return add(kReorg, 0, start_of(kSlotsPerEpoch), kSlotTime, between(7, 14));
        }
    }
};

}  // namespace

Scenario generate(std::uint64_t seed) { return Generator{seed}.draw(); }

Scenario generate_cluster(std::uint64_t seed) { return Generator{seed}.draw_cluster(); }

}  // namespace holdfast::world
