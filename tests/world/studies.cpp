#include "tests/world/studies.hpp"

#include <numeric>
#include <utility>

#include "tests/world/spare_study.hpp"
#include "tests/world/split_studies.hpp"
#include "tests/world/witness_study.hpp"

namespace holdfast::world {

namespace {

constexpr std::uint64_t kMainnetEpochSlots = 32;
constexpr Time kUntilTheEnd = start_of(200);

// The digits of a place in a product of choices.
class Choices {
public:
    explicit Choices(std::uint64_t place) : rest_{place} {}
    std::uint64_t next(std::uint64_t count) { return std::exchange(rest_, rest_ / count) % count; }

private:
    std::uint64_t rest_;
};

struct StudyRow {
    std::string name;
    FaultKind kind{};
    std::uint64_t amount{0};
};

// One protector halves the processor time of a run.
Scenario mainnet_pair(std::uint64_t seed) {
    Scenario scenario;
    scenario.seed = seed;
    scenario.mainnet = scenario.irregular = scenario.sync_committee = 1;
    scenario.participation = 99;
    scenario.keys = 32;
    scenario.epochs = 3;
    return scenario;
}

using Variation = std::function<void(Scenario&, Choices&)>;

// Each row's fault strikes the side on duty in every slot of an epoch, with either instance on duty, and in `variants` ways.
std::vector<Study::Run> study_runs(const std::vector<StudyRow>& rows, std::uint64_t variants, const Variation& vary) {
    std::vector<std::uint64_t> places(2 * kMainnetEpochSlots * variants);
    std::vector<Study::Run> runs(places.size() * rows.size());
    std::iota(places.begin(), places.end(), 0);
    for (std::size_t number = 0; number < rows.size(); ++number) {
        const StudyRow& row = rows[number];
        std::ranges::sort(places, {}, [number](std::uint64_t place) { return mix(number, place); });
        for (std::size_t turn = 0; turn < places.size(); ++turn) {
            const std::size_t index = turn * rows.size() + number;
            Choices choices{places[turn]};
            Scenario scenario = mainnet_pair(index + 1);
            scenario.on_duty = choices.next(2);
            const Time start = start_of(scenario.first_slot() + choices.next(kMainnetEpochSlots));
            scenario.faults.push_back({row.kind, 1 + scenario.on_duty, start, kUntilTheEnd, row.amount});
            vary(scenario, choices);
            runs[index] = {row.name, std::move(scenario)};
        }
    }
    return runs;
}

Study split_limits_study() {
    using enum FaultKind;
    const std::vector<StudyRow> rows{{"Invalid branch with 88 %", kAcceptsInvalid, 88},
                                     {"Invalid branch with 95 %", kAcceptsInvalid, 95},
                                     {"One node and 5 % reject a valid block", kRejectsValid, 5},
                                     {"One node and 12 % reject a valid block", kRejectsValid, 12},
                                     {"One node and 25 % reject a valid block", kRejectsValid, 25}};
    // Either node is wrong, with each kind of Rejection.
    const auto vary = [](Scenario& scenario, Choices& choices) {
        scenario.sync_committee = 0;
        scenario.faults.front().targets = 1 + choices.next(2);
        scenario.rejection = choices.next(3);
    };
    return {study_runs(rows, 6, vary), [](const RunFigures&) { return false; }};
}

Study orphans_study() {
    using enum FaultKind;
    const std::vector<StudyRow> rows{{"Stuck on an orphan", kOrphan},
                                     {"Disconnected", kDisconnected},
                                     {"On a block that no other node has", kAcceptsInvalid},
                                     {"Private branch with 3 % of the stake", kAcceptsInvalid, 3}};
    const auto shorten = [](Scenario& scenario, Choices&) { scenario.epochs = 2; };
    return {study_runs(rows, 1, shorten), [](const RunFigures& run) { return run.slots > 6; }, 5,
            "available: the reference client did more"};
}

Study late_node_study() {
    const auto vary = [](Scenario& scenario, Choices& choices) {
        scenario.keys = 3;
        scenario.inactive_keys = 1;
        scenario.epochs = 2;
        scenario.sync_committee = choices.next(2);
    };
    return {study_runs({{"One validator, beacon node 4.2 s late", FaultKind::kLag, 4200}}, 2, vary),
            [](const RunFigures& run) { return run.moves == 0 || run.seconds > 120; }};
}

Scenario day_of(std::uint64_t keys) {
    Scenario scenario = mainnet_pair(keys);
    scenario.keys = keys;
    scenario.epochs = 225;
    return scenario;
}

Study day_study() {
    return {{{"A day with one validator", day_of(1)}, {"A day with 32 validators", day_of(32)}},
            [](const RunFigures& run) { return run.moves > 1; }};
}

// The reference client votes through whichever node is in time, which no pair can do without moving duty.
Study jitter_study() {
    Study study{{{"One validator", day_of(1)}, {"8 validators", day_of(8)}},
                [](const RunFigures& run) { return run.moves > 1 || run.lost > run.plain_lost; },
                0,
                "available: the reference client did more"};
    for (Study::Run& run : study.runs) run.scenario.jitter = 1;
    return study;
}

}  // namespace

std::optional<Study> find_study(std::string_view name) {
    if (name == "splits") return splits_study();
    if (name == "split-limits") return split_limits_study();
    if (name == "orphans") return orphans_study();
    if (name == "ordinary-faults") return ordinary_faults_study();
    if (name == "late-node") return late_node_study();
    if (name == "day") return day_study();
    if (name == "jitter") return jitter_study();
    if (name == "wrong-witness") return wrong_witness_study();
    if (name == "spare-client") return spare_client_study();
    return std::nullopt;
}

}  // namespace holdfast::world
