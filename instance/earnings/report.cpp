#include "instance/earnings/report.hpp"

#include <spdlog/fmt/fmt.h>

#include <algorithm>
#include <cmath>
#include <optional>

#include "instance/earnings/report_figures.hpp"
#include "shared/base/time_text.hpp"
#include "shared/page/number_text.hpp"

namespace holdfast::instance {

namespace {

constexpr std::size_t kGapsListed = 5;

// "2027-01-15 08:44:48"
std::string second_text(WallTime when) {
    std::string text = time_text(when);
    text.resize(text.find('.'));
    text[text.find('T')] = ' ';
    return text;
}

// Rounded down, so that only a perfect result is 100.00 %.
std::string percent_text(double percent) { return fmt::format("{:.2f} %", std::floor(percent * 100 + 1e-6) / 100); }

// `in_blocks` has the distances.
std::string attestation_cells(const validator::AttestationCounts& counts, const validator::AttestationCounts& in_blocks,
                              std::optional<double> missed) {
    if (counts.due == 0) return ",,,,,,";
    const std::string distance =
        in_blocks.due == 0 ? "" : fmt::format("{:.3f}", ratio(in_blocks.distance_sum, in_blocks.included));
    return fmt::format(",{:.4f},{},{:.4f},{:.4f},{:.4f},{}", ratio(counts.included, counts.due), distance,
                       ratio(counts.source, counts.due), ratio(counts.target, counts.due), ratio(counts.head, counts.due),
                       missed ? fmt::format("{:.0f}", *missed) : "");
}

std::string income_cells(const EpochRecord& record) {
    const auto cell = [](bool known, auto number) { return known ? fmt::format(",{}", number) : ","; };
    const std::int64_t attestations = record.attestations ? record.attestations->reward : 0;
    const bool blocks = record.blocks_complete;
    return cell(record.complete(), attestations + record.proposal_reward + record.sync_reward) +
           cell(record.attestations.has_value(), attestations) + cell(blocks, record.proposal_reward) +
           cell(blocks, record.sync_reward) + cell(blocks, record.proposals_due) + cell(blocks, record.proposed);
}

std::string gaps_text(const Period& period) {
    const std::vector<std::pair<Epoch, Epoch>> gaps = gaps_of(period);
    std::string text;
    for (std::size_t i = gaps.size() - std::min(gaps.size(), kGapsListed); i < gaps.size(); ++i) {
        text += (text.empty() ? "" : ", ") + epochs_text(gaps[i].first, gaps[i].second);
    }
    if (gaps.size() > kGapsListed) text += fmt::format(", and {} earlier", gaps.size() - kGapsListed);
    return (gaps.size() == 1 ? "Gap: " : "Gaps: ") + text +
           ". Rewards and penalties of that time are missing, wholly or in part.";
}

std::string validators_table(const Period& period, std::size_t count) {
    const std::vector<ValidatorTotals> listed = listed_validators(period, count);
    if (listed.empty()) return {};
    std::string text = "\n" + validators_title(period, listed.size()) + "\n";
    const auto add_line = [&](const std::string& index, const std::string& attested, const std::string& blocks,
                              const std::string& income, const std::string& missed) {
        text += fmt::format("  {:<10}{:>18}{:>12}{:>16}{:>16}\n", index, attested, blocks, income, missed);
    };
    add_line("index", "attestations", "blocks", "income (" + period.currency.unit + ")",
             "missed (" + period.currency.unit + ")");
    for (const ValidatorTotals& one : listed) {
        add_line(to_string(one.validator), part_text(one.included, one.due), part_text(one.proposed, one.proposals_due),
                 period.currency.number(one.income.total(), kAmountDecimals),
                 period.currency.number(one.income.missed, kAmountDecimals));
    }
    if (listed.size() < period.validators.size()) text += "  `holdfast report --validators` lists all.\n";
    return text;
}

std::string worst_epochs_table(const Period& period, const EpochStart& start) {
    std::string text;
    for (const EpochRecord& record : worst_epochs(period)) {
        const validator::AttestationCounts counts = attestation_counts(record);
        const std::optional<double> missed = missed_gwei(record);
        text += fmt::format("  {} ({} UTC): {} attestations included, {} with the correct head{}\n", record.epoch.value,
                            minute_text(start(record.epoch)), part_text(counts.included, counts.due), counts.head,
                            missed ? ", " + period.currency.text(std::llround(*missed), kAmountDecimals) + " missed" : "");
    }
    return text.empty() ? text : "\nEpochs with the largest losses\n" + text;
}

}  // namespace

std::string part_text(std::uint64_t part, std::uint64_t of) { return fmt::format("{} of {}", part, of); }

std::string epochs_text(Epoch first, Epoch last) {
    return first == last ? fmt::format("epoch {}", first.value) : fmt::format("epochs {} to {}", first.value, last.value);
}

std::string minute_text(WallTime when) {
    constexpr std::size_t kMinutes = 16;
    return second_text(when).substr(0, kMinutes);
}

std::string span_text(const Period& period, const EpochStart& start) {
    return fmt::format("{}, from {} UTC", epochs_text(period.first, period.last), minute_text(start(period.first)));
}

std::string headline_text(const Period& period) {
    const IncomeSummary summary = summary_of(period);
    if (summary.gaps == period.epochs()) return "Income is unknown for this period";
    const std::int64_t total = summary.income.total();
    std::string text = period.currency.text(std::abs(total), kAmountDecimals) + (total < 0 ? " lost" : " earned");
    if (summary.gaps > 0) text += ", with " + part_text(summary.gaps, period.epochs()) + " epochs missing";
    return text;
}

std::vector<std::string> headline_notes(const Report& report) {
    const Period& period = *report.period;
    std::vector<std::string> notes;
    if (summary_of(period).gaps > 0) {
        notes.push_back(gaps_text(period));
        notes.emplace_back("A gap is filled in if a beacon node still has the states of that time.");
    } else if (const Effectiveness percent = effectiveness(period); percent.ours) {
        const std::string average = percent.average ? "; the network average is " + percent_text(*percent.average) : "";
        notes.push_back("Attestations earned " + percent_text(*percent.ours) + " of the maximum" + average + ".");
    }
    std::uint64_t uncounted = 0;
    for (const EpochRecord& record : period.records) uncounted += record.attestations ? 0 : record.uncounted;
    if (uncounted > 0) {
        notes.push_back("Not counted below: " + page::count_text(uncounted, "attestation") +
                        " of validators that were not allowed to sign, or in blocks that could not be fetched.");
    }
    if (!report.error.empty()) notes.push_back("The latest request for rewards failed: " + report.error);
    notes.emplace_back("Consensus layer only: execution-layer fees and builder payments are not included.");
    return notes;
}

std::vector<ReportRow> income_rows(const Period& period) {
    const Income income = summary_of(period).income;
    std::uint64_t due = 0;
    std::uint64_t proposed = 0;
    bool attestations = false;
    bool blocks = false;
    for (const EpochRecord& record : period.records) {
        due += record.proposals_due;
        proposed += record.proposed;
        attestations = attestations || record.attestations;
        blocks = blocks || record.blocks_complete || record.proposal_reward != 0 || record.sync_reward != 0;
    }
    const auto amount = [&period](bool known, std::int64_t gwei) {
        return known ? period.currency.number(gwei, kAmountDecimals) : "unknown";
    };
    return {
        {"attestations", amount(attestations, income.attestations)},
        {due == 0 ? "block proposals" : "block proposals (" + part_text(proposed, due) + ")", amount(blocks, income.proposals)},
        {"sync committees", amount(blocks, income.sync_committees)},
        {"total", amount(attestations && blocks, income.total())},
        {"missed by attestations", amount(attestations, income.missed)}};
}

std::vector<ReportRow> attestation_rows(const Period& period) {
    using Counts = validator::AttestationCounts;
    Counts ours;
    Counts in_blocks;
    Counts all;
    for (const EpochRecord& record : period.records) {
        ours.add(attestation_counts(record));
        in_blocks.add(record.ours);
        all.add(record.all);
    }
    if (ours.due == 0) return {};
    const auto rate = [](const Counts& counts, std::uint64_t Counts::*flag) {
        return counts.due == 0 ? "unknown" : percent_text(100 * ratio(counts.*flag, counts.due));
    };
    const auto row = [&](const char* name, std::uint64_t Counts::*flag) {
        return ReportRow{name, rate(ours, flag), rate(all, flag)};
    };
    const auto distance = [](const Counts& counts) {
        return counts.included == 0 ? "unknown" : fmt::format("{:.3f}", ratio(counts.distance_sum, counts.included));
    };
    const auto percent = [](std::optional<double> value) { return value ? percent_text(*value) : "unknown"; };
    const Effectiveness earned = effectiveness(period);
    return {row("attestations in the chain", &Counts::included),
            {"inclusion distance", distance(in_blocks), distance(all)},
            row("timely source", &Counts::source),
            row("timely target", &Counts::target),
            row("timely head", &Counts::head),
            {"share of the maximum reward", percent(earned.ours), percent(earned.average)}};
}

std::string attestations_title(const Period& period) {
    const auto has_data = [](const EpochRecord& record) { return record.attestations || record.ours.due > 0; };
    const auto known = static_cast<std::uint64_t>(std::ranges::count_if(period.records, has_data));
    return known == period.epochs() ? "Attestations" : "Attestations in " + part_text(known, period.epochs()) + " epochs";
}

std::string validators_title(const Period& period, std::size_t listed) {
    std::string title = "Validators";
    if (listed < period.validators.size()) {
        title = fmt::format("The {} of {} validators that missed most", listed, page::grouped_text(period.validators.size()));
    }
    if (period.validators_first < period.first) title += ", from epoch " + to_string(period.validators_first);
    return title;
}

std::string report_csv(const Report& report) {
    std::string text =
        "epoch,begins,attestations,included,distance,source,target,head,missed_gwei,average_included,average_distance,"
        "average_source,average_target,average_head,average_missed_gwei,"
        "income_gwei,attestation_gwei,proposal_gwei,sync_committee_gwei,proposals,proposed\n";
    if (!report.period) return text;
    for (const EpochRecord& record : report.period->records) {
        const validator::AttestationCounts counts = attestation_counts(record);
        if (counts.due == 0 && !(record.complete() && record.sync_reward != 0)) continue;
        text += fmt::format("{},{},{}", record.epoch.value, second_text(report.start(record.epoch)), counts.due);
        text += attestation_cells(counts, record.ours, missed_gwei(record));
        text += attestation_cells(record.all, record.all, average_missed_gwei(record));
        text += income_cells(record) + "\n";
    }
    return text;
}

std::string validators_csv(const Report& report) {
    std::string text =
        "validator,first_epoch,last_epoch,attestations,attestations_included,missed_gwei,"
        "income_gwei,attestation_gwei,proposal_gwei,sync_committee_gwei,proposals,proposed,gap_epochs\n";
    if (!report.period) return text;
    const Period& period = *report.period;
    const std::uint64_t gaps = summary_of(period).gaps;
    for (const ValidatorTotals& one : period.validators) {
        const Income& income = one.income;
        text += fmt::format("{},{},{},{},{},{},{},{},{},{},{},{},{}\n", one.validator.value, period.validators_first.value,
                            period.last.value, one.due, one.included, income.missed, income.total(), income.attestations,
                            income.proposals, income.sync_committees, one.proposals_due, one.proposed, gaps);
    }
    return text;
}

std::string report_text(const Report& report, bool all_validators) {
    if (!report.period) return fmt::format("{}. {}\n", kNoEpochYet, kWhenFirstEpoch);
    const Period& period = *report.period;
    std::string text = headline_text(period) + " (" + span_text(period, report.start) + ")\n";
    for (const std::string& note : headline_notes(report)) text += note + "\n";
    text += fmt::format("\n{:<38}{:>14}\n", "Income", period.currency.unit);
    for (const ReportRow& row : income_rows(period)) text += fmt::format("  {:<36}{:>14}\n", row.name, row.ours);
    const std::vector<ReportRow> rows = attestation_rows(period);
    if (!rows.empty()) text += fmt::format("\n{:<38}{:>14}{:>18}\n", attestations_title(period), "yours", "network average");
    for (const ReportRow& row : rows) text += fmt::format("  {:<36}{:>14}{:>18}\n", row.name, row.ours, row.average);
    text += validators_table(period, all_validators ? period.validators.size() : kValidatorsListed);
    return text + worst_epochs_table(period, report.start);
}

}  // namespace holdfast::instance
