// One validator, as a page and as text. Both are made from the same tables.
#include <algorithm>
#include <span>
#include <string>
#include <vector>

#include "healthcheck/page/stake_section.hpp"
#include "instance/validators/life_stage.hpp"
#include "instance/validators/views.hpp"
#include "shared/base/time_text.hpp"
#include "shared/page/components.hpp"
#include "shared/page/number_text.hpp"

namespace holdfast::instance {

namespace {

using healthcheck::income_text;
using page::Html;

constexpr std::size_t kNewestShown = 8;
constexpr std::string_view kIncomeScope =
    "Income is consensus-layer rewards minus penalties. Transaction fees and MEV go to the fee recipient and are not included.";

// An attestation or a proposal.
struct HistoryLine {
    std::string number;  // the epoch or slot
    std::string time;
    std::string result;
    std::string reward;
    std::string_view style;  // "done", "part" or "missed"
};

std::string start_text(std::optional<WallTime> start, const ViewContext& context) {
    return start ? clock_text(*start, context.now) : "";
}

HistoryLine attestation_line(const AttestationResult& result, const ViewContext& context) {
    HistoryLine line{to_string(result.epoch), start_text(context.start_of(result.epoch), context), "correct",
                     income_text(result.reward, context.stake.currency), "done"};
    if (!result.source && !result.target) {
        line.result = "missed";
        line.style = "missed";
    } else if (!result.source || !result.target || !result.head.value_or(true)) {
        line.result = !result.source ? "included late" : !result.target ? "wrong target" : "late or wrong head";
        line.style = "part";
    }
    return line;
}

HistoryLine proposal_line(const ProposalResult& result, const ViewContext& context) {
    const std::string unknown_reward = result.proposed ? "not known" : "none";
    return {to_string(result.slot), start_text(context.start_of(result.slot), context), result.proposed ? "proposed" : "missed",
            result.reward ? income_text(*result.reward, context.stake.currency) : unknown_reward,
            result.proposed ? "done" : "missed"};
}

struct HistoryTable {
    std::string_view title;
    std::string_view unit;  // "Epoch" or "Slot"
    std::string summary;
    std::vector<HistoryLine> lines{};
};

std::size_t count_with_style(const HistoryTable& table, std::string_view style) {
    return static_cast<std::size_t>(std::ranges::count(table.lines, style, &HistoryLine::style));
}

HistoryTable attestation_table(const ValidatorIncome& history, const ViewContext& context) {
    HistoryTable table{"Attestations", "Epoch", "None recorded yet. An epoch appears here two epochs after its start."};
    for (const AttestationResult& result : history.attestations) table.lines.push_back(attestation_line(result, context));
    if (table.lines.empty()) return table;
    table.summary = "In the last " + page::count_text(table.lines.size(), "recorded epoch") + ": " +
                    std::to_string(count_with_style(table, "done")) + " correct, " +
                    std::to_string(count_with_style(table, "part")) + " partly correct, " +
                    std::to_string(count_with_style(table, "missed")) + " missed.";
    return table;
}

HistoryTable proposal_table(const ValidatorIncome& history, const ViewContext& context) {
    HistoryTable table{"Proposals", "Slot", "None recorded. A proposal appears here in the following epoch."};
    for (const ProposalResult& result : history.proposals) table.lines.push_back(proposal_line(result, context));
    if (table.lines.empty()) return table;
    table.summary = std::to_string(count_with_style(table, "done")) + " proposed, " +
                    std::to_string(count_with_style(table, "missed")) + " missed.";
    return table;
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
        page::write_head(html, {table.unit, "Time (UTC)", "Result", "Reward"});
        html.element("tbody", {}, [&] {
            for (const HistoryLine& line : lines) {
                html.element("tr", {}, [&] {
                    html.element("th", {{"scope", "row"}}, line.number);
                    html.element("td", {{"class", "number faint less"}}, line.time);
                    html.element("td", {}, [&] {
                        if (line.style == "part") return html.element("span", {{"class", "mark notice"}}, line.result);
                        page::write_mark(html, line.style == "done", line.result);
                    });
                    html.element("td", {{"class", "amount"}}, line.reward);
                });
            }
        });
    });
}

// A square for each epoch, oldest first. The table says the same to screen readers.
void write_epoch_squares(Html& html, const HistoryTable& table) {
    html.element("p", {{"class", "squares"}, {"aria-hidden", "true"}}, [&] {
        std::for_each(table.lines.rbegin(), table.lines.rend(), [&html](const HistoryLine& line) {
            html.element("i", {{"class", line.style}, {"title", "epoch " + line.number + ": " + line.result}}, "");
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

void write_history(Html& html, const ValidatorDetail& detail, const ViewContext& context) {
    if (!detail.history) {
        html.element("h2", {}, "Attestations, proposals and income");
        return html.element("p", {}, detail.history_problem);
    }
    write_history_table(html, attestation_table(*detail.history, context));
    write_history_table(html, proposal_table(*detail.history, context));
}

// The status "active" alone says nothing about whether the validator's attestations reach the chain.
std::string missed_streak_text(const ValidatorDetail& detail) {
    if (!detail.history || !detail.row.chain || !detail.row.chain->attests()) return {};
    const std::vector<AttestationResult>& results = detail.history->attestations;
    const auto included = std::ranges::find_if(results, [](const AttestationResult& one) { return one.source || one.target; });
    const auto missed = included - results.begin();
    if (missed == 0) return {};
    return missed == 1 ? "Its last recorded attestation was missed."
                       : "Its last " + std::to_string(missed) + " recorded attestations were missed.";
}

std::string validator_summary(const ValidatorDetail& detail, const ViewContext& context) {
    const std::string missed = missed_streak_text(detail);
    return status_explanation(detail.row, context) + (missed.empty() ? "" : " " + missed);
}

page::PageStatus validator_mood(const ValidatorDetail& detail, const ViewContext& context) {
    const ValidatorRow& row = detail.row;
    const healthcheck::StatusGroup group = healthcheck::group_of_status(row.status());
    const bool endangered = row.suspension == Suspension::kDoppelgangerFound || row.suspension == Suspension::kSlashing;
    if (group == healthcheck::StatusGroup::kSlashed || endangered) return page::PageStatus::kBad;
    const bool deposited = life_stage_of(row, context).stage >= Stage::kQueued;
    const bool in_order = deposited && is_unhindered(row.suspension, context) && missed_streak_text(detail).empty();
    return in_order && !context.stake.stale ? page::PageStatus::kGood : page::PageStatus::kNotice;
}

std::string validator_headline(const ValidatorRow& row, const ViewContext& context) {
    const std::string suspension = suspension_label(row.suspension, context);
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
        text += "  " + padded_column(std::string{table.unit} + " " + line.number, 16) + padded_column(line.time + " UTC", 14) +
                padded_column(line.result, 20) + line.reward + "\n";
    }
    if (table.lines.size() > kLinesShown)
        text += "  and " + std::to_string(table.lines.size() - kLinesShown) + " older; see --json\n";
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
            html.element("p", {}, validator_summary(detail, context));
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
    if (!detail.history) return text + "\n" + detail.history_problem + "\n";
    return text + history_table_text(attestation_table(*detail.history, context)) +
           history_table_text(proposal_table(*detail.history, context)) + "\n" + std::string{kIncomeScope} + "\n";
}

}  // namespace holdfast::instance
