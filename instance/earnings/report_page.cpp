// The earnings page: the income at a glance, the chart, and the tables.
#include <algorithm>
#include <cmath>
#include <initializer_list>
#include <string_view>

#include "instance/earnings/report.hpp"
#include "instance/earnings/report_figures.hpp"
#include "shared/page/components.hpp"
#include "shared/page/html.hpp"

namespace holdfast::instance {

namespace {

using page::Html;

constexpr double kBelowAverageMax = 1;  // percentage points
constexpr double kEffectivenessMin = 90;

// A range, so that a link covers the page's epochs whenever it is followed.
std::string range_parameters(const Period& period) {
    return "&first_epoch=" + to_string(period.first) + "&last_epoch=" + to_string(period.last);
}

void write_chart(Html& html, const Period& period, const std::string& description) {
    const std::string address = "earnings?form=svg" + range_parameters(period) + "&width=";
    html.element("picture", {}, [&] {
        html.empty_element("source", {{"media", "(max-width: 46rem)"}, {"srcset", address + "350"}});
        html.empty_element("img", {{"class", "drawing"}, {"src", address + std::to_string(kChartWidth)}, {"alt", description}});
    });
}

template <class Items, class WriteRow>
void write_table(Html& html, std::string_view id, std::string_view title, std::initializer_list<std::string_view> columns,
                 const Items& items, WriteRow write_row) {
    if (items.empty()) return;
    html.element("section", {{"aria-labelledby", id}}, [&] {
        html.element("h2", {{"id", id}}, title);
        html.element("table", {{"class", "rows"}}, [&] {
            page::write_head(html, columns);
            html.element("tbody", {}, [&] {
                for (const auto& item : items) html.element("tr", {}, [&] { write_row(item); });
            });
        });
    });
}

// `name` labels the cell on a narrow screen, where the table has no header.
void write_number(Html& html, std::string_view name, const std::string& text) {
    html.element("td", {{"class", "number"}, {"data-name", name}}, text);
}

void write_tables(Html& html, const Period& period, const Calendar& calendar) {
    write_table(html, "income", "Income", {"Source", period.currency.unit}, income_rows(period), [&](const ReportRow& row) {
        html.element("th", {{"scope", "row"}}, row.name);
        write_number(html, period.currency.unit, row.ours);
    });
    write_table(html, "attestations", attestations_title(period), {"Measure", "Yours", "Network average"},
                attestation_rows(period), [&](const ReportRow& row) {
                    html.element("th", {{"scope", "row"}}, row.name);
                    write_number(html, "yours", row.ours);
                    write_number(html, "average", row.average);
                });
    write_table(html, "missed", "Missed duties", {"Duty", "Missed", "Reason"}, miss_totals(period),
                [&](const MissTotal& total) {
                    html.element("th", {{"scope", "row"}}, duty_text(total.duty));
                    write_number(html, "missed", page::grouped_text(total.count));
                    html.element("td", {{"class", "wide"}}, reason_text(total.reason));
                });
    const std::vector<ValidatorTotals> listed = listed_validators(period, kValidatorsListed);
    write_table(html, "validators", validators_title(period, listed.size()),
                {"Index", "Attestations", "Blocks", "Income", "Missed"}, listed, [&](const ValidatorTotals& one) {
                    const std::string index = to_string(one.validator);
                    html.element("th", {{"scope", "row"}, {"data-name", "Validator"}}, [&] {
                        html.element("a", {{"href", "validators/" + index}}, index);
                    });
                    write_number(html, "attestations", part_text(one.included, one.due));
                    write_number(html, "blocks", part_text(one.proposals_done(), one.proposals_due));
                    write_number(html, "income", period.currency.text(one.income.total(), kAmountDecimals));
                    write_number(html, "missed", period.currency.text(one.income.missed, kAmountDecimals));
                });
    write_table(html, "worst", "Epochs with the largest losses", {"Epoch", "Start (UTC)", "Included", "Correct head", "Missed"},
                worst_epochs(period), [&](const EpochRecord& record) {
                    const validator::AttestationCounts counts = attestation_counts(record);
                    const std::optional<double> missed = missed_gwei(record);
                    html.element("th", {{"scope", "row"}, {"data-name", "Epoch"}}, to_string(record.epoch));
                    write_number(html, "start", minute_text(calendar.start_of(record.epoch)));
                    write_number(html, "included", part_text(counts.included, counts.due));
                    write_number(html, "correct head", part_text(counts.head, counts.due));
                    write_number(html, "missed",
                                 missed ? period.currency.text(std::llround(*missed), kAmountDecimals) : "unknown");
                });
}

void write_period_links(Html& html) {
    html.element("nav", {{"class", "filters"}, {"aria-label", "Period"}}, [&] {
        for (const std::uint64_t days : {1U, 7U, 30U}) {
            html.element("a", {{"href", "earnings?form=page&days=" + std::to_string(days)}},
                         days == 1 ? "Last day" : "Last " + std::to_string(days) + " days");
        }
    });
}

void write_downloads(Html& html, const Period& period) {
    const std::string range = range_parameters(period);
    html.element("footer", {}, [&] {
        html.text("Download this period as CSV ");
        html.element("a", {{"href", "earnings?form=csv" + range}}, "by epoch");
        html.text(" or ");
        html.element("a", {{"href", "earnings?form=csv" + range + "&by=validator"}}, "by validator");
        html.text(", or as ");
        html.element("a", {{"href", "earnings?form=json" + range}}, "JSON with each miss and block");
        html.text(".");
    });
}

bool needs_attention(const Period& period) {
    const Effectiveness percent = effectiveness(period);
    const double expected = std::max(percent.average.value_or(100) - kBelowAverageMax, kEffectivenessMin);
    const auto missed_block = [](const EpochRecord& record) { return record.proposals_done() < record.proposals_due; };
    return summary_of(period).gaps > 0 || percent.ours.value_or(100) < expected ||
           std::ranges::any_of(period.records, missed_block);
}

}  // namespace

page::Content report_page(const Report& report) {
    const std::optional<Period>& period = report.period;
    page::Content content;
    content.title = "Earnings";
    if (period && needs_attention(*period)) content.overall_status = page::PageStatus::kNotice;
    const std::pair<std::string, std::string> empty = empty_report_text(report);
    const std::string headline = period ? headline_text(*period) : empty.first;
    const std::vector<std::string> notes = period ? headline_notes(report) : std::vector<std::string>(1, empty.second);
    Html html;
    page::write_top(html, "earnings", "consensus layer", period ? span_text(*period, report.calendar) : "");
    page::write_navigation(html, page::Section::kEarnings, true);
    html.element("main", {}, [&] {
        html.element("section", {{"class", "headline"}}, [&] {
            html.element("h1", {}, headline);
            for (const std::string& note : notes) html.element("p", {}, note);
        });
        write_period_links(html);
        if (!period) return;
        write_chart(html, *period, "Attestation rewards by epoch. " + notes.front());
        write_tables(html, *period, report.calendar);
    });
    if (period) write_downloads(html, *period);
    content.html = html.take();
    return content;
}

}  // namespace holdfast::instance
