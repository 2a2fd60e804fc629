#include "tests/world/study_runner.hpp"

#include <fstream>
#include <iomanip>
#include <span>
#include <sstream>

#include "tests/world/judge/lockouts.hpp"
#include "tests/world/judge/losses.hpp"
#include "tests/world/judge/spare_conflicts.hpp"
#include "tests/world/machine_faults.hpp"
#include "tests/world/run.hpp"

namespace holdfast::world {

namespace {

struct StudyColumn {
    std::string_view name;
    std::uint64_t RunFigures::*figure;
    bool highest{false};  // of a row's runs, instead of their sum
};
constexpr std::array<StudyColumn, 10> kStudyColumns{{{"locked_out", &RunFigures::locked_out},
                                                     {"plain_locked_out", &RunFigures::plain_locked_out},
                                                     {"due", &RunFigures::due},
                                                     {"lost", &RunFigures::lost},
                                                     {"plain_lost", &RunFigures::plain_lost},
                                                     {"max_slots", &RunFigures::slots, true},
                                                     {"plain_max_slots", &RunFigures::plain_slots, true},
                                                     {"max_moves", &RunFigures::moves, true},
                                                     {"max_seconds", &RunFigures::seconds, true},
                                                     {"holds_reported", &RunFigures::hold_reported}}};
constexpr std::array<StudyColumn, 12> kLimitColumns{{{"locked_out", &RunFigures::locked_out},
                                                     {"plain_locked_out", &RunFigures::plain_locked_out},
                                                     {"large_branch", &RunFigures::large_branch},
                                                     {"low_participation", &RunFigures::low_participation},
                                                     {"common_bug", &RunFigures::common_bug},
                                                     {"resynced", &RunFigures::resynced},
                                                     {"right_side_down", &RunFigures::right_side_down},
                                                     {"right_node_stuck", &RunFigures::right_node_stuck},
                                                     {"unlisted", &RunFigures::unlisted},
                                                     {"due", &RunFigures::due},
                                                     {"lost", &RunFigures::lost},
                                                     {"plain_lost", &RunFigures::plain_lost}}};
constexpr std::array<StudyColumn, 8> kSpareColumns{{{"imported", &RunFigures::imported},
                                                    {"conflict_runs", &RunFigures::conflict_runs},
                                                    {"plain_conflict_runs", &RunFigures::plain_conflict_runs},
                                                    {"keys_used", &RunFigures::used},
                                                    {"resumed", &RunFigures::resumed},
                                                    {"avoidable", &RunFigures::avoidable},
                                                    {"other_conflicts", &RunFigures::other_conflicts},
                                                    {"plain_conflicts", &RunFigures::plain_conflicts}}};
constexpr std::array<StudyColumn, 4> kWitnessColumns{{{"locked_out", &RunFigures::locked_out},
                                                      {"due", &RunFigures::due},
                                                      {"lost", &RunFigures::lost},
                                                      {"lost_at_end", &RunFigures::lost_at_end}}};
using StudyColumns = std::span<const StudyColumn>;

StudyColumns columns_of(const Study& study) {
    if (study.counts_limits) return kLimitColumns;
    if (study.judges_only_safety) return kWitnessColumns;
    return study.runs.front().scenario.has_spare_client() ? StudyColumns{kSpareColumns} : kStudyColumns;
}

std::uint64_t& count_of(LockoutLimit limit, RunFigures& run) {
    switch (limit) {
        case LockoutLimit::kLargeBranch: return run.large_branch;
        case LockoutLimit::kLowParticipation: return run.low_participation;
        case LockoutLimit::kCommonBug: return run.common_bug;
        case LockoutLimit::kResynced: return run.resynced;
        case LockoutLimit::kRightSideDown: return run.right_side_down;
        case LockoutLimit::kRightNodeStuck: return run.right_node_stuck;
        default: return run.unlisted;
    }
}

RunFigures spare_figures(const Timeline& timeline) {
    const SpareConflicts keys = find_spare_conflicts(timeline);
    return {.imported = timeline.recording.spare_imports.empty() ? 0U : 1U,
            .conflict_runs = keys.avoidable.empty() && keys.other.empty() ? 0U : 1U,
            .plain_conflict_runs = keys.plain.empty() ? 0U : 1U,
            .used = keys.used.size(),
            .resumed = keys.resumed.size(),
            .avoidable = keys.avoidable.size(),
            .other_conflicts = keys.other.size(),
            .plain_conflicts = keys.plain.size()};
}

std::uint64_t count_lost_at_end(const Scenario& scenario, const Recording& recording) {
    const auto must_stop = [](const Fault& fault) {
        using enum FaultKind;
        return fault.splits_chain() || fault.kind == kHalt || fault.kind == kFalseSlashing || fault.kind == kSecondSigner;
    };
    if (std::ranges::any_of(scenario.faults, must_stop)) return 0;
    return static_cast<std::uint64_t>(std::ranges::count_if(recording.duties, [&](const Recording::Duty& duty) {
        return !duty.proposal && !duty.done && duty.slot + scenario.epoch_slots() >= scenario.end_slot();
    }));
}

RunFigures figures_of(const Scenario& scenario, const Recording& recording) {
    const Timeline timeline{scenario, recording};
    if (scenario.has_spare_client()) return spare_figures(timeline);
    const Losses pair = installation_losses(timeline);
    const Losses plain = plain_client_losses(timeline);
    const auto due = static_cast<std::uint64_t>(std::ranges::count(recording.duties, false, &Recording::Duty::proposal));
    RunFigures run{pair.locked_out ? 1U : 0U, plain.locked_out ? 1U : 0U, due, pair.attestations, plain.attestations,
                   pair.slots.size(),         plain.slots.size()};
    const Time from = scenario.faults.empty() ? start_of(scenario.first_slot()) : scenario.faults.front().start;
    std::size_t holder = timeline.holder(from);
    for (const Recording::DutyChange& change : recording.duty_changes) {
        if (change.time <= from || !change.on_duty || std::exchange(holder, change.instance) == change.instance) continue;
        if (++run.moves == 1 && !scenario.faults.empty())
            run.seconds = static_cast<std::uint64_t>(std::chrono::ceil<std::chrono::seconds>(change.time - from).count());
    }
    for (const Lockout& lockout : find_lockouts(timeline)) count_of(lockout.limit, run) = 1;
    run.lost_at_end = count_lost_at_end(scenario, recording);
    run.hold_reported = std::ranges::any_of(recording.notifications, reports_hold) ? 1 : 0;
    return run;
}

// The figures, and then the violation, if any.
std::string study_result(const Scenario& scenario, StudyColumns columns) {
    return run_scenario(scenario,
                        [&](const Recording& recording) {
                            const RunFigures run = figures_of(with_effects(scenario), recording);
                            std::string text;
                            for (const StudyColumn& column : columns) text += std::to_string(run.*column.figure) + ' ';
                            return text + judge(scenario, recording).violation;
                        },
                        {.cpu_seconds = scenario.end_slot()});
}

struct RowTotal {
    std::string name;
    std::uint64_t runs{0};
    RunFigures figures{};

    void add(const RunFigures& run, StudyColumns columns) {
        ++runs;
        for (const StudyColumn& column : columns) {
            std::uint64_t& total = figures.*column.figure;
            total = column.highest ? std::max(total, run.*column.figure) : total + run.*column.figure;
        }
    }
};

void print_table(const std::vector<RowTotal>& rows, StudyColumns columns, std::ostream& out) {
    out << "runs";
    for (const StudyColumn& column : columns) out << "   " << column.name;
    for (const RowTotal& row : rows) {
        out << '\n' << std::setw(4) << row.runs;
        for (const StudyColumn& column : columns)
            out << std::setw(static_cast<int>(column.name.size()) + 3) << row.figures.*column.figure;
        out << "   " << row.name;
    }
    out << '\n';
}

std::string rows_json(const std::vector<RowTotal>& rows, StudyColumns columns) {
    std::ostringstream out;
    for (const RowTotal& row : rows) {
        out << (&row == rows.data() ? "" : ", ") << R"({"name": ")" << row.name << R"(", "runs": )" << row.runs;
        for (const StudyColumn& column : columns) out << R"(, ")" << column.name << R"(": )" << row.figures.*column.figure;
        out << '}';
    }
    return out.str();
}

// A line has a scenario, a tab and its result. An interrupted run may have left the last line incomplete.
std::map<std::string, std::string> earlier_results(const std::string& file) {
    std::map<std::string, std::string> results;
    std::ifstream lines{file};
    for (std::string line; std::getline(lines, line) && !lines.eof();) {
        const std::size_t tab = line.find('\t');
        if (tab != std::string::npos && tab == line.rfind('\t')) results[line.substr(0, tab)] = line.substr(tab + 1);
    }
    return results;
}

}  // namespace

bool run_study(const Study& study, const Campaign& campaign, std::ostream& out) {
    std::map<std::string, std::string> results = earlier_results(campaign.progress_file);
    std::ofstream progress{campaign.progress_file, std::ios::app};
    const StudyColumns columns = columns_of(study);
    std::vector<RowTotal> rows;
    RowTotal all{"All"};
    std::uint64_t exceeded = 0;
    std::uint64_t failed = 0;
    std::uint64_t noted = 0;
    for (std::uint64_t place = campaign.first; place - campaign.first < campaign.count; ++place) {
        const Study::Run& run = study.runs.at(place - 1);
        const std::string text = to_text(run.scenario);
        const auto [result, is_new] = results.try_emplace(text);
        if (is_new) {
            result->second = study_result(run.scenario, columns);
            progress << text << '\t' << result->second << std::endl;
        }
        std::istringstream words{result->second};
        RunFigures figures;
        for (const StudyColumn& column : columns) words >> figures.*column.figure;
        const bool crashed = words.fail();
        std::string violation;
        std::getline(words >> std::ws, violation);
        if (study.judges_only_safety && !violation.starts_with("safe") && !violation.starts_with("world")) violation.clear();
        const bool is_noted = std::ranges::count(study.noted_properties, violation.substr(0, violation.find(':'))) != 0;
        if (is_noted) out << "NOTED " << text << "\n    " << result->second << std::endl;
        noted += is_noted ? 1U : 0U;
        const bool fails = crashed || (!violation.empty() && !is_noted && kind_of(violation) != study.counted_violation);
        const bool exceeds = study.exceeds_limit(figures);
        if (fails || exceeds) out << (fails ? "FAILED " : "OVER THE LIMIT ") << text << "\n    " << result->second << std::endl;
        failed += fails ? 1U : 0U;
        exceeded += exceeds ? 1U : 0U;
        const auto row = std::ranges::find(rows, run.row, &RowTotal::name);
        (row == rows.end() ? rows.emplace_back(RowTotal{run.row}) : *row).add(figures, columns);
        all.add(figures, columns);
    }
    if (study.counts_limits) rows.push_back(all);
    print_table(rows, columns, out);
    out << R"({"scenarios": )" << campaign.count << R"(, "listed": )" << study.runs.size() << R"(, "over_limit": )" << exceeded
        << R"(, "failed": )" << failed << R"(, "noted": )" << noted << R"(, "rows": [)" << rows_json(rows, columns) << "]}\n";
    return failed == 0 && 100 * exceeded <= study.tolerated_percent * campaign.count;
}

}  // namespace holdfast::world
