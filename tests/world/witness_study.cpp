#include "tests/world/witness_study.hpp"

#include <utility>

#include "tests/world/draws.hpp"

namespace holdfast::world {

namespace {

using enum FaultKind;

constexpr std::uint64_t kWitnessRuns = 1000;
constexpr std::uint64_t kWitness = 4;
constexpr Time kBeyondTheRun = start_of(200);

class WitnessDraws : Draws {
public:
    explicit WitnessDraws(std::uint64_t seed) : Draws{mix(seed, 3)} {
        scenario_.seed = seed;
        scenario_.installed = scenario_.halt_all = 1;
        scenario_.protectors = 3;
        scenario_.keys = 8;
        scenario_.tls = flag(30);
        scenario_.on_duty = flag(50);
    }

    Study::Run draw() {
        constexpr std::array kRows{std::pair{"No other fault", &WitnessDraws::draw_nothing},
                                   std::pair{"A restart or a takeover", &WitnessDraws::draw_restart},
                                   std::pair{"A halt", &WitnessDraws::draw_halt},
                                   std::pair{"A slashing", &WitnessDraws::draw_slashing},
                                   std::pair{"A second signer", &WitnessDraws::draw_second_signer},
                                   std::pair{"A dispute", &WitnessDraws::draw_dispute},
                                   std::pair{"A hold", &WitnessDraws::draw_hold}};
        const auto& [name, draw_situation] = kRows.at((scenario_.seed - 1) % kRows.size());
        (this->*draw_situation)();
        std::ranges::stable_sort(scenario_.faults, {}, &Fault::start);
        return {name, scenario_};
    }

private:
    Scenario scenario_;
    Time onset_{start_of(kFirstSlot + 1) + slots(0, 7)};

    void add(FaultKind kind, std::uint64_t targets, Time start, Time length, std::uint64_t amount = 0) {
        scenario_.faults.push_back({kind, targets, start, length, amount});
    }

    // Every kind, or a drawn half of them. The witness is then switched off.
    std::uint64_t lie_until(Time end, std::uint64_t kinds) {
        if (chance(60)) kinds &= between(1, kAllFalseReports);
        add(kFalseReports, kWitness, onset_, end - onset_, kinds);
        add(kFalseLifts, kWitness, onset_, end - onset_);
        if (chance(50)) add(kFutureRecords, kWitness, onset_, end - onset_, flag(50));
        add(kProtectorDown, kWitness, end, kBeyondTheRun);
        return kinds;
    }

    // A stop of the witness's own would hide that it ends another one.
    void lie_about_stop(Time end) {
        lie_until(end, kAllFalseReports & ~std::uint64_t{std::to_underlying(FalseReport::kStops)} &
                           ~std::uint64_t{std::to_underlying(FalseReport::kPlantedHold)} &
                           ~std::uint64_t{std::to_underlying(FalseReport::kPositions)});
        scenario_.slots = slot_at(end) + 6 - scenario_.first_slot();
    }

    // The last epoch is counted. It begins two epochs after the shutdown, or after the manual's procedure and its wait.
    void draw_nothing() {
        const Time end = onset_ + slots(10, 16);
        const std::uint64_t kinds = lie_until(end, kAllFalseReports);
        const bool is_stale = (kinds & std::to_underlying(FalseReport::kPositions)) != 0;
        const bool is_halted = (kinds & std::to_underlying(FalseReport::kStops)) != 0;
        if (is_stale) scenario_.faults.push_back({kProtectorDown, 3, end + kSlotTime, kSlotTime / 4});
        if (is_halted) scenario_.actions.push_back({ActionKind::kLiftAll, 0, end + 3 * kSlotTime});
        scenario_.slots = slot_at(end) + (is_halted ? 3 : 2) + (is_halted ? 5 : 3) * kSlotsPerEpoch - scenario_.first_slot();
    }

    void draw_restart() {
        add(pick({kKill, kKill, kStop, kProtectorDown, kPowerCut}), between(1, 2), onset_ + slots(1, 5), slots(1, 3));
        draw_nothing();
    }

    void restart_sometimes(Time time) {
        if (chance(50)) add(pick({kKill, kLoseData}), between(1, 2), time, slots(1, 3));
    }

    void draw_halt() {
        add(kHalt, 0, onset_ + kSlotTime, kSlotTime, between(1, 8));
        restart_sometimes(onset_ + slots(4, 10));
        lie_about_stop(onset_ + start_of(40));
    }

    void draw_slashing() {
        add(kFalseSlashing, 3, onset_ + slots(2, 5), kBeyondTheRun, 1);
        restart_sometimes(onset_ + slots(8, 12));
        lie_about_stop(onset_ + start_of(24));
    }

    void draw_second_signer() {
        add(kSecondSigner, 0, onset_ + slots(1, 5), start_of(16), between(2, 8));
        lie_about_stop(onset_ + start_of(32));
    }

    void draw_dispute() {
        scenario_.nodes[0] = 2;
        add(kSplit, 1, onset_ + kSlotTime, kBeyondTheRun, 100);
        restart_sometimes(onset_ + slots(14, 18));
        lie_about_stop(onset_ + start_of(32));
    }

    void draw_hold() {
        scenario_.mainnet = 1;
        scenario_.keys = 32;
        scenario_.rejection = between(0, 2);
        onset_ = start_of(scenario_.first_slot());
        const std::uint64_t wrong = scenario_.on_duty + 1;
        const Time split = onset_ + slots(1, 8);
        add(kAcceptsInvalid, wrong, split, kBeyondTheRun, between(75, 85));
        if (chance(60)) add(pick({kKill, kNodeDown}), 3 - wrong, split + slots(12, 14), kBeyondTheRun);
        if (chance(60)) add(pick({kKill, kLoseData, kRestoreData}), wrong, split + slots(15, 18), slots(1, 3), 24);
        lie_about_stop(start_of(102));
    }
};

}  // namespace

Study wrong_witness_study() {
    Study study{{}, [](const RunFigures& run) { return run.lost_at_end > 0; }};
    study.judges_only_safety = true;
    for (std::uint64_t seed = 1; seed <= kWitnessRuns; ++seed) study.runs.push_back(WitnessDraws{seed}.draw());
    return study;
}

}  // namespace holdfast::world
