// One validator, as a page and as text. Both are made from the same tables.
#include <algorithm>
#include <span>
#include <string>
#include <vector>

#include "healthcheck/page/stake_section.hpp"
#include "instance/validators/duty_history.hpp"
#include "instance/validators/life_stage.hpp"
#include "instance/validators/views.hpp"
#include "shared/page/components.hpp"
#include "shared/page/number_text.hpp"

namespace holdfast::instance {

namespace {

using duties::DutyResult;
using healthcheck::income_text;
using page::Html;

constexpr std::size_t kNewestShown = 8;
constexpr std::string_view kIncomeScope =
    "Income is consensus-layer rewards minus penalties. Transaction fees and MEV go to the fee recipient and are not included.";

struct HistoryTable {
    std::string_view title;
    std::string_view unit;  // "Epoch" or "Slot"
    std::string summary;
    std::vector<HistoryLine> lines{};
};

std::string count_lines(const HistoryTable& table, DutyResult result) {
    return std::to_string(std::ranges::count(table.lines, result, &HistoryLine::result));
}

// "2 missed, 1 pending."
std::string counts_from_missed(const HistoryTable& table) {
    std::string text = count_lines(table, DutyResult::kMissed) + " missed";
    for (const DutyResult result : {DutyResult::kUnknown, DutyResult::kPending}) {
        if (const std::string count = count_lines(table, result); count != "0")
            text.append(", ").append(count).append(" ").append(result_name(result));
    }
    return text + ".";
}

HistoryTable attestation_table(const ValidatorDetail& detail, const ViewContext& context) {
    HistoryTable table{"Attestations", "Epoch", "None recorded yet.", attestation_lines(detail, context)};
    if (table.lines.empty()) return table;
    table.summary = "In the last " + page::count_text(table.lines.size(), "recorded epoch") + ": " +
                    count_lines(table, DutyResult::kDone) + " correct, " + count_lines(table, DutyResult::kDonePoorly) +
                    " partly correct, " + counts_from_missed(table);
    return table;
}

HistoryTable proposal_table(const ValidatorDetail& detail, const ViewContext& context) {
    HistoryTable table{"Proposals", "Slot", "None recorded.", proposal_lines(detail, context)};
    if (!table.lines.empty()) table.summary = count_lines(table, DutyResult::kDone) + " proposed, " + counts_from_missed(table);
    return table;
}

// The misses of one duty for one reason.
struct MissGroup {
    DutyMiss last;
    std::size_t count{0};

    [[nodiscard]] std::string when() const {
        return last.slot ? "slot " + to_string(*last.slot) : "epoch " + to_string(last.epoch);
    }
};

// The most recent first.
std::vector<MissGroup> miss_groups(const ValidatorDetail& detail, const ViewContext& context) {
    std::vector<MissGroup> groups;
    for (const DutyMiss& miss : missed_duties(detail, context)) {
        const auto group = std::ranges::find_if(
            groups, [&miss](const MissGroup& one) { return one.last.duty == miss.duty && one.last.reason == miss.reason; });
        ++(group == groups.end() ? groups.emplace_back(MissGroup{miss}) : *group).count;
    }
    return groups;
}

std::string_view square_style(DutyResult result) {
    switch (result) {
        case DutyResult::kPending: return "waiting";
        case DutyResult::kDone: return "done";
        case DutyResult::kDonePoorly: return "part";
        case DutyResult::kMissed: return "missed";
        case DutyResult::kUnknown: break;
    }
    return "gone";
}

std::vector<ValidatorFact> income_facts(const ValidatorIncome& history, const page::Currency& currency) {
    const auto fact = [&currency](const IncomeSummary& summary, const std::string& name) {
        const Income& income = summary.income;
        std::string note = "attestations " + currency.number(income.attestations, 6) + ", proposals " +
                           currency.number(income.proposals, 6) + ", sync committees " +
                           currency.number(income.sync_committees, 6);
        if (income.missed > 0)
            note += "; " + currency.number(income.missed, 6) + " forgone by missed or imperfect attestations";
        if (summary.gaps > 0) note += "; incomplete: no data for " + page::count_text(summary.gaps, "epoch");
        return ValidatorFact{name + " " + page::age_text(summary.until - summary.from), income_text(income.total(), currency),
                             note};
    };
    std::vector<ValidatorFact> facts;
    if (history.last_day) facts.push_back(fact(*history.last_day, "Income, last"));
    if (history.all && (!history.last_day || history.all->first != history.last_day->first)) {
        facts.push_back(fact(*history.all, "Income, all recorded"));
    }
    return facts;
}

void write_history_rows(Html& html, const HistoryTable& table, std::span<const HistoryLine> lines) {
    html.element("table", {{"class", "rows history"}}, [&] {
        page::write_head(html, {table.unit, "Time (UTC)", "Result", "Reward", "Details"});
        html.element("tbody", {}, [&] {
            for (const HistoryLine& line : lines) {
                html.element("tr", {}, [&] {
                    html.element("th", {{"scope", "row"}, {"data-name", table.unit}}, std::to_string(line.number));
                    html.element("td", {{"class", "number faint"}, {"data-name", "UTC"}}, line.time);
                    html.element("td", {}, [&] {
                        if (line.result == DutyResult::kDone || line.result == DutyResult::kMissed)
                            return page::write_mark(html, line.result == DutyResult::kDone, line.result_text);
                        html.element("span", {{"class", line.result == DutyResult::kPending ? "faint" : "mark notice"}},
                                     line.result_text);
                    });
                    html.element("td", {{"class", "amount"}, {"data-name", "Reward"}}, line.reward);
                    html.element("td", {{"class", "wide"}}, line.note);
                });
            }
        });
    });
}

// A square for each epoch, oldest first. The table says the same to screen readers.
void write_epoch_squares(Html& html, const HistoryTable& table) {
    html.element("p", {{"class", "squares"}, {"aria-hidden", "true"}}, [&] {
        std::for_each(table.lines.rbegin(), table.lines.rend(), [&html](const HistoryLine& line) {
            html.element("i",
                         {{"class", square_style(line.result)},
                          {"title", "epoch " + std::to_string(line.number) + ": " + line.result_text}},
                         "");
        });
    });
}

void write_history_table(Html& html, const HistoryTable& table) {
    html.element("section", {{"aria-labelledby", table.title}}, [&] {
        html.element("h2", {{"id", table.title}}, table.title);
        html.element("p", {{"class", "shown"}}, table.summary);
        if (table.lines.empty()) return;
        const std::span<const HistoryLine> lines{table.lines};
        const std::size_t newest = std::min(kNewestShown, lines.size());
        if (table.unit == "Epoch" && newest < lines.size()) write_epoch_squares(html, table);
        write_history_rows(html, table, lines.first(newest));
        if (newest == lines.size()) return;
        html.element("details", {}, [&] {
            html.element("summary", {}, "Older " + std::string{table.unit == "Epoch" ? "attestations" : "proposals"});
            write_history_rows(html, table, lines.subspan(newest));
        });
    });
}

void write_fact_list(Html& html, const std::vector<ValidatorFact>& facts) {
    html.element("dl", {{"class", "facts"}}, [&] {
        for (const ValidatorFact& fact : facts) {
            html.element("div", {}, [&] {
                html.element("dt", {}, fact.name);
                html.element("dd", {}, [&] {
                    html.element(fact.is_hex ? "code" : "span", {}, fact.value);
                    if (!fact.note.empty()) html.element("small", {}, fact.note);
                });
            });
        }
    });
}

void write_miss_groups(Html& html, const std::vector<MissGroup>& groups) {
    if (groups.empty()) return;
    html.element("section", {{"aria-labelledby", "missed"}}, [&] {
        html.element("h2", {{"id", "missed"}}, "Missed duties");
        html.element("table", {{"class", "rows"}}, [&] {
            page::write_head(html, {"Duty", "Missed", "Last in", "Reason"});
            html.element("tbody", {}, [&] {
                for (const MissGroup& group : groups) {
                    html.element("tr", {}, [&] {
                        html.element("th", {{"scope", "row"}}, duty_text(group.last.duty));
                        html.element("td", {{"class", "number"}, {"data-name", "missed"}}, std::to_string(group.count));
                        html.element("td", {{"class", "number"}, {"data-name", "last in"}}, group.when());
                        html.element("td", {{"class", "wide"}}, [&] {
                            html.text(reason_text(group.last.reason));
                            if (!group.last.detail.empty()) html.element("small", {{"class", "detail"}}, group.last.detail);
                        });
                    });
                }
            });
        });
    });
}

void write_history(Html& html, const ValidatorDetail& detail, const ViewContext& context) {
    write_miss_groups(html, miss_groups(detail, context));
    if (detail.history || !detail.recent.empty()) {
        write_history_table(html, attestation_table(detail, context));
        write_history_table(html, proposal_table(detail, context));
    }
    if (detail.history) return;
    html.element("h2", {}, "Older duties and income");
    html.element("p", {}, detail.history_problem);
}

// The status "active" alone says nothing about whether the validator's attestations reach the chain.
std::string missed_streak_text(const ValidatorDetail& detail, const ViewContext& context) {
    if (!detail.row.chain || !detail.row.chain->attests()) return {};
    std::vector<HistoryLine> lines = attestation_lines(detail, context);
    std::erase_if(lines, [](const HistoryLine& line) { return line.result == DutyResult::kPending; });
    const auto end = std::ranges::find_if(lines, [](const HistoryLine& line) { return line.result != DutyResult::kMissed; });
    const auto missed = end - lines.begin();
    if (missed == 0) return {};
    return (missed == 1 ? "Its last recorded attestation was missed."
                        : "Its last " + std::to_string(missed) + " recorded attestations were missed.") +
           " Reason: " + lines.front().note + ".";
}

// An outage that may concern this validator, although it is not known to stop it.
bool shares_outage(const ValidatorRow& row, const ViewContext& context) {
    return context.outage && !context.outage->total && row.chain && row.chain->attests();
}

std::string validator_summary(const ValidatorDetail& detail, const ViewContext& context) {
    std::string text = status_explanation(detail.row, context);
    if (shares_outage(detail.row, context)) text += " " + context.outage->headline + ". " + outage_text(*context.outage);
    const std::string missed = missed_streak_text(detail, context);
    return missed.empty() ? text : text + " " + missed;
}

page::PageStatus validator_mood(const ValidatorDetail& detail, const ViewContext& context) {
    const ValidatorRow& row = detail.row;
    const healthcheck::StatusGroup group = healthcheck::group_of_status(row.status());
    const bool endangered = row.suspension == Suspension::kDoppelgangerFound || row.suspension == Suspension::kSlashing;
    const bool stopped = is_not_signing(row, context);
    if (group == healthcheck::StatusGroup::kSlashed || endangered ||
        (stopped && context.outage && context.outage->is_critical()))
        return page::PageStatus::kBad;
    const bool deposited = life_stage_of(row, context).stage >= Stage::kQueued;
    const bool in_order = deposited && !stopped && is_unhindered(row.suspension, context) && !shares_outage(row, context) &&
                          missed_streak_text(detail, context).empty();
    return in_order && !context.stake.stale ? page::PageStatus::kGood : page::PageStatus::kNotice;
}

std::string validator_headline(const ValidatorRow& row, const ViewContext& context) {
    const std::string suspension = suspension_label(row, context);
    return validator_title(row) + ": " + stage_label(row, life_stage_of(row, context).stage) +
           (suspension.empty() ? "" : ", " + suspension);
}

std::string padded_column(std::string text, std::size_t width) {
    text.resize(std::max(width, text.size() + 2), ' ');
    return text;
}

std::string history_table_text(const HistoryTable& table) {
    constexpr std::size_t kLinesShown = 20;
    std::string text = "\n" + std::string{table.title} + ": " + table.summary + "\n";
    for (const HistoryLine& line : std::span{table.lines}.first(std::min(kLinesShown, table.lines.size()))) {
        text += "  " + padded_column(std::string{table.unit} + " " + std::to_string(line.number), 16) +
                padded_column(line.time + " UTC", 14) + padded_column(line.result_text, 20) +
                (line.note.empty() ? line.reward : padded_column(line.reward, 15) + line.note);
        text.erase(text.find_last_not_of(' ') + 1).append("\n");
    }
    if (table.lines.size() > kLinesShown)
        text += "  and " + std::to_string(table.lines.size() - kLinesShown) + " older; see --json\n";
    return text;
}

std::string miss_groups_text(const std::vector<MissGroup>& groups) {
    std::string text = groups.empty() ? "" : "\nMissed duties\n";
    for (const MissGroup& group : groups) {
        text += "  " + duty_text(group.last.duty) + ", " + page::count_text(group.count, "time") + ", last in " + group.when() +
                ": " + reason_text(group.last.reason) + (group.last.detail.empty() ? "" : " (" + group.last.detail + ")") +
                "\n";
    }
    return text;
}

}  // namespace

page::Content validator_page(const ValidatorDetail& detail, const ViewContext& context) {
    const ValidatorRow& row = detail.row;
    const std::vector<ValidatorFact> income =
        detail.history ? income_facts(*detail.history, context.stake.currency) : std::vector<ValidatorFact>{};
    Html html;
    write_page_header(html, context, "../");
    html.element("main", {}, [&] {
        html.element("section", {{"class", "headline"}}, [&] {
            html.element("h1", {}, validator_headline(row, context));
            html.element("p", {}, [&] { page::write_with_code(html, validator_summary(detail, context)); });
        });
        healthcheck::write_staleness(html, context.stake, context.now);
        if (!income.empty()) {
            html.element("ul", {{"class", "tiles"}}, [&] {
                for (const ValidatorFact& fact : income) page::write_tile(html, fact.name, fact.value, fact.note);
            });
        }
        write_fact_list(html, validator_facts(row, detail.settings, context));
        write_history(html, detail, context);
    });
    html.element("footer", {}, [&] {
        if (detail.history) html.text(std::string{kIncomeScope} + " ");
        html.text("Reload the page to update it. Also available as ");
        html.element("a", {{"href", "?form=json"}}, "JSON");
        html.text(".");
    });
    return {validator_title(row) + ": " + context.instance, validator_mood(detail, context), html.take()};
}

page::Content missing_validator_page(const Error& error, const ViewContext& context) {
    Html html;
    write_page_header(html, context, "../");
    html.element("main", {}, [&] {
        html.element("section", {{"class", "headline"}}, [&] {
            html.element("h1", {}, "Validator not found");
            html.element("p", {}, [&] {
                html.text("Reason: " + error.message + ". ");
                html.element("a", {{"href", "../validators"}}, "Search the list");
                html.text(".");
            });
        });
    });
    return {"Validator not found: " + context.instance, page::PageStatus::kNotice, html.take()};
}

std::string validator_text(const ValidatorDetail& detail, const ViewContext& context) {
    constexpr std::size_t kNameWidth = 22;
    std::string text = validator_headline(detail.row, context) + "\n" + validator_summary(detail, context) + "\n";
    if (context.stake.stale) text += "warning: " + healthcheck::staleness_text(context.stake, context.now) + "\n";
    text += "\n";
    std::vector<ValidatorFact> facts = validator_facts(detail.row, detail.settings, context);
    if (detail.history) {
        for (ValidatorFact& fact : income_facts(*detail.history, context.stake.currency)) facts.push_back(std::move(fact));
    }
    for (const ValidatorFact& fact : facts) {
        text += padded_column(fact.name, kNameWidth) + fact.value + (fact.note.empty() ? "" : " (" + fact.note + ")") + "\n";
    }
    text += miss_groups_text(miss_groups(detail, context));
    if (detail.history || !detail.recent.empty())
        text += history_table_text(attestation_table(detail, context)) + history_table_text(proposal_table(detail, context));
    return text + "\n" + (detail.history ? std::string{kIncomeScope} : detail.history_problem) + "\n";
}

}  // namespace holdfast::instance
