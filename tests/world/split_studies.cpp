#include "tests/world/split_studies.hpp"

#include "tests/world/draws.hpp"

namespace holdfast::world {

namespace {

using enum FaultKind;

constexpr std::uint64_t kGeneratedRuns = 5000;
constexpr std::uint64_t kBothSides = 3;
constexpr Time kRestOfRun = start_of(200);
// After the last change: for a move of duty, some attestations, and the report of a hold.
constexpr std::uint64_t kSettlingSlots = 14;

// Masks of targets mean the same side for instances, beacon nodes and machines.
class PairDraws : protected Draws {
protected:
    Scenario scenario;

    PairDraws(std::uint64_t seed, std::uint64_t family) : Draws{mix(seed, family)} {
        scenario.seed = seed;
        scenario.installed = scenario.mainnet = scenario.halt_all = 1;
        scenario.protectors = 3;
        scenario.irregular = flag(80);
        scenario.clients = flag(50);
        scenario.sync_committee = flag(15);
        scenario.keys = chance(8) ? 1 : 32;
        const std::uint64_t key_source = between(0, 9);
        scenario.remote_signer = key_source == 0 ? 1 : 0;
        scenario.api_keys = key_source == 1 ? (scenario.keys + 1) / 2 : 0;
    }

    void add(FaultKind kind, std::uint64_t targets, Time start, Time length, std::uint64_t amount = 0) {
        const Time first = std::max(start, start_of(scenario.first_slot()));
        scenario.faults.push_back({kind, targets, first, std::max(kTick, start + length - first), amount});
    }

    // These two faults begin shortly before `time`, and last beyond it.
    void slow_down(std::uint64_t nodes, Time time, bool all_routes) {
        const std::uint64_t ms = one_of({100, 200, 200, 500, 1000, 2500, 5000, 13'000, 30'000});
        const Time before = slots(0, 8);
        const Time length = before + (chance(50) ? kRestOfRun : slots(2, 16));
        const std::uint64_t routes = all_routes ? 0 : between(1, 3);
        if (all_routes) add(kSlow, nodes, time - before, length, ms);
        if ((routes & 1U) != 0) add(kSlowHeaders, nodes, time - before, length, ms);
        if ((routes & 2U) != 0) add(kSlowBlocks, nodes, time - before, length, ms);
    }
    void fail_requests(std::uint64_t nodes, Time time) {
        const Time before = slots(0, 8);
        const Time after = slots(1, 16);
        add(kNodeErrors, nodes, time - before, before + after, one_of({10, 30, 60, 100}));
    }

    // These return at `time`.
    void restart_node(std::uint64_t nodes, Time time) {
        const Time down = kTick * 200 + slots(0, 6);
        const Time syncing = chance(40) ? slots(1, 4) : Time{};
        add(kNodeDown, nodes, time - syncing - down, down);
        if (syncing != Time{}) add(kSyncing, nodes, time - syncing, syncing);
    }
    void restart_instance(std::uint64_t instances, Time time) {
        const Time down = kTick * 100 + slots(0, 6);
        const FaultKind kind = pick({kKill, kKill, kStop, kPowerCut});
        add(kind, instances, time - down, down);
    }

    Study::Run finish(std::string row, Time last_change) {
        const std::uint64_t after = scenario.keys == 1 ? scenario.epoch_slots() : kSettlingSlots;
        scenario.slots = slot_at(last_change) + after - scenario.first_slot();
        std::ranges::stable_sort(scenario.faults, {}, &Fault::start);
        return {std::move(row), scenario};
    }
};

class SplitDraws : PairDraws {
public:
    explicit SplitDraws(std::uint64_t seed) : PairDraws{seed, 1} {}

    Study::Run draw() {
        scenario.participation = one_of({100, 99, 99, 99, 99, 99, 95, 90});
        scenario.rejection = one_of({0, 0, 1, 2});
        wrong_ = between(1, 2);
        scenario.on_duty = (chance(65) ? wrong_ : right()) - 1;
        split_ = start_of(scenario.first_slot() + between(0, scenario.epoch_slots() - 1));
        const std::uint64_t share = between(70, 85);
        last_change_ = justified_ = first_own_source(share);
        add(kAcceptsInvalid, wrong_, split_, kRestOfRun, share);
        std::string row = draw_arrival();
        if (chance(30)) move_stake();
        for (std::uint64_t count = one_of({0, 1, 1, 2, 3}); count > 0; --count) draw_disturbance();
        scenario.invalid_payload = flag(50);
        if (chance(25)) lose_data();
        if (chance(30)) accept_valid_branch();
        return finish(std::move(row), last_change_);
    }

private:
    std::uint64_t wrong_{1};  // the side whose node follows the invalid branch
    Time split_{};
    Time justified_{};  // from about then on, an attestation on the invalid branch locks its key out
    Time arrival_{};    // of the wrong node on that branch
    Time last_change_{};

    [[nodiscard]] std::uint64_t right() const { return kBothSides - wrong_; }

    // The valid branch still justifies an epoch whose first half it had. A small majority may need the next epoch's blocks.
    [[nodiscard]] Time first_own_source(std::uint64_t share) const {
        const std::uint64_t slot = slot_at(split_);
        const bool late = slot % scenario.epoch_slots() > scenario.epoch_slots() / 2;
        const bool narrow = share * scenario.participation < 7200 && (late || slot % scenario.epoch_slots() < 8);
        return start_of((scenario.epoch_of(slot) + 1 + (late ? 1 : 0) + (narrow ? 1 : 0)) * scenario.epoch_slots());
    }

    Time note(Time change) {
        last_change_ = std::max(last_change_, change);
        return change;
    }
    // Mostly when the next attestation can lock a key out.
    Time moment() {
        if (chance(60)) return note(justified_ - 3 * kSlotTime + slots(0, 14));
        return split_ + slots(1, slot_at(justified_ - split_));
    }

    // A finalized checkpoint is two epochs old. A younger one lacks the same blocks sooner, which keeps the run short.
    void sync_from_checkpoint(std::uint64_t nodes, Time from, Time time) {
        add(kCheckpointSync, nodes, from, time - from, one_of({8, 8, 16, 32}));
    }

    std::string draw_arrival() {
        const std::uint64_t way = between(0, 9);
        arrival_ = way < 4 ? split_ : moment();
        if (way < 4) return "The wrong node accepts the block";
        if (chance(45)) slow_down(wrong_, arrival_, chance(25));
        const bool misses_split = way == 9 || (way >= 7 && chance(60));
        const Time from = misses_split ? split_ - slots(0, 4) : std::max(split_, arrival_ - slots(1, 8));
        if (!misses_split) {
            scenario.faults.front().targets = 0;
            add(kOtherBranch, wrong_, way < 7 ? arrival_ : from, kRestOfRun);
        }
        if (way < 7) return "It reorgs onto the invalid branch";
        if (way < 9) {
            sync_from_checkpoint(wrong_, from, arrival_);
            return "It is synced from a checkpoint there";
        }
        add(pick({kNodeDown, kKill, kPowerCut}), wrong_, from, arrival_ - from);
        return "It or its instance is down at first";
    }

    // Stake joins or leaves the invalid branch, and may return.
    void move_stake() {
        const std::uint64_t share = chance(70) ? between(88, 98) : between(45, 65);
        const Time start = moment();
        const Time length = share > 65 && chance(75) ? kRestOfRun : slots(3, 14);
        if (length != kRestOfRun) note(start + length);
        add(kBranchStake, 0, start, length, share);
    }

    // Often while the other side is down, so that the hold cannot begin again.
    void lose_data() {
        const std::uint64_t side = one_of({wrong_, wrong_, wrong_, right()});
        const Time time = moment();
        const Time down = kTick * 100 + slots(0, 4);
        const FaultKind kind = pick({kLoseData, kLoseData, kRestoreData, kRestoreData, kDiskLost});
        add(kind, side, time - down, down, kind == kRestoreData ? one_of({8, 24, 48}) : 0);
        if (chance(50)) add(pick({kNodeDown, kKill}), kBothSides - side, time - down, kRestOfRun);
    }

    // The operator may stop the wrong node first. Afterwards, the right side may fail or move to the invalid branch.
    void accept_valid_branch() {
        const Time time = note(std::max(arrival_ + slots(10, 16), justified_ - slots(0, 6)));
        scenario.actions.push_back({ActionKind::kAcceptBranch, right() - 1, time});
        if (chance(50)) add(kNodeDown, wrong_, time - slots(0, 2), chance(60) ? kRestOfRun : slots(3, 8));
        const Time later = note(time + kSlotTime + slots(0, 6));
        const std::uint64_t kind = between(0, 9);
        if (kind < 5) add(kOtherBranch, right(), later, kRestOfRun);
        if (kind == 0) sync_from_checkpoint(right(), later - kSlotTime, later);
        if (kind == 4 || kind == 5) restart_instance(one_of({1, 2}), note(later + slots(1, 4)));
        if (kind == 6) add(pick({kNodeDown, kKill}), right(), later, kRestOfRun);
        if (kind == 3 || kind == 7) add(kLoseData, right(), later - kSlotTime / 2, kSlotTime);
    }

    void draw_disturbance() {
        const std::uint64_t side = one_of({wrong_, wrong_, wrong_, right(), right(), kBothSides});
        const Time time = chance(30) ? note(arrival_ + slots(0, 5)) : moment();
        const std::uint64_t kind = between(0, 99);
        if (kind < 25) return slow_down(side, time, chance(40));
        if (kind < 37) return fail_requests(side, time);
        if (kind < 52) return restart_node(side, time);
        if (kind < 77) return restart_instance(side, time);
        if (kind < 85) return sync_from_checkpoint(side, time - slots(1, 8), time);
        if (kind < 90) return add(pick({kNodeDown, kKill, kPowerCut}), right(), time, kRestOfRun);
        if (kind < 93) return add(kStuck, right(), chance(50) ? time : split_ - slots(0, 6), kRestOfRun);
        if (kind < 96) return add(kOtherBranch, right(), chance(30) ? split_ : time, kRestOfRun);
        // The wrong node is on its other branch for a while.
        const Time length = slots(2, 12);
        add(kOtherBranch, wrong_, time - length, length);
    }
};

class OrdinaryDraws : PairDraws {
public:
    explicit OrdinaryDraws(std::uint64_t seed) : PairDraws{seed, 2} {}

    Study::Run draw() {
        const std::uint64_t turn = scenario.seed - 1;
        scenario.participation = turn / kRows.size() % 2 == 0 ? 100 : 80;
        scenario.on_duty = flag(50);
        // A new source is first used when an epoch begins. From epoch 3 on, every key has a record, and a restart needs no
        // wait.
        const Time new_source = start_of((turn % kRows.size() == kSyncRow ? 5 : one_of({3, 3, 4})) * scenario.epoch_slots());
        draw_fault(turn % kRows.size(), new_source);
        for (std::uint64_t count = one_of({0, 1, 1, 2}); count > 0; --count) draw_fault(between(0, kRows.size()), new_source);
        scenario.own_seats = chance(25) ? 33 : 0;
        return finish(std::string{kRows.at(turn % kRows.size())} + ", " + std::to_string(scenario.participation) + " % online",
                      new_source + 6 * kSlotTime);
    }

private:
    static constexpr std::array<std::string_view, 6> kRows{"Slow node",       "Slow headers or blocks", "Failing requests",
                                                           "Restarting node", "Checkpoint sync",        "Node behind"};

    static constexpr std::uint64_t kSyncRow = 4;

    // `kind` is a row, or one more for the restart of an instance.
    void draw_fault(std::uint64_t kind, Time new_source) {
        const std::uint64_t side = one_of({1, 1, 2, 2, kBothSides});
        const Time time = new_source - 2 * kSlotTime + slots(0, 6);
        switch (kind) {
            case 0: return slow_down(side, time, true);
            case 1: return slow_down(side, time, false);
            case 2: return fail_requests(side, time);
            case 3: return restart_node(side, time);
            case kSyncRow: return sync_from_finalized_checkpoint(side, time);
            case 5: return fall_behind(between(1, 2), time - slots(0, 24));
            default: return restart_instance(side, time);
        }
    }

    void sync_from_finalized_checkpoint(std::uint64_t nodes, Time time) {
        const Time down = slots(1, 12);
        add(kCheckpointSync, nodes, time - down, down, 2 * scenario.epoch_slots() + slot_at(time) % scenario.epoch_slots());
        // The other node's head may be older than the checkpoint.
        if (nodes != kBothSides && chance(50)) fall_behind(kBothSides - nodes, start_of(scenario.first_slot()) + slots(0, 32));
    }

    void fall_behind(std::uint64_t node, Time start) {
        const FaultKind kind = pick({kStuck, kStuck, kOrphan, kDisconnected, kSyncing, kLag});
        add(kind, node, start, kRestOfRun, kind == kLag ? one_of({14'000, 26'000, 60'000}) : 0);
    }
};

template <class Generator>
Study generated_study() {
    Study study{{}, [](const RunFigures&) { return false; }};
    study.noted_properties = {"calm", "told"};
    for (std::uint64_t seed = 1; seed <= kGeneratedRuns; ++seed) study.runs.push_back(Generator{seed}.draw());
    return study;
}

}  // namespace

Study splits_study() {
    Study study = generated_study<SplitDraws>();
    study.noted_properties = {"calm"};
    study.counts_limits = true;
    return study;
}

Study ordinary_faults_study() { return generated_study<OrdinaryDraws>(); }

}  // namespace holdfast::world
