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
           cell(blocks, record.sync_reward) + cell(blocks, record.proposals_due) + cell(blocks, record.proposed) +
           cell(blocks, record.payloads_missed);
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
        add_line(to_string(one.validator), part_text(one.included, one.due), part_text(one.proposals_done(), one.proposals_due),
                 period.currency.number(one.income.total(), kAmountDecimals),
                 period.currency.number(one.income.missed, kAmountDecimals));
    }
    if (listed.size() < period.validators.size()) text += "  `holdfast report --validators` lists all.\n";
    return text;
}

std::string worst_epochs_table(const Period& period, const Calendar& calendar) {
    std::string text;
    for (const EpochRecord& record : worst_epochs(period)) {
        const validator::AttestationCounts counts = attestation_counts(record);
        const std::optional<double> missed = missed_gwei(record);
        text += fmt::format("  {} ({} UTC): {} attestations included, {} with the correct head{}\n", record.epoch.value,
                            minute_text(calendar.start_of(record.epoch)), part_text(counts.included, counts.due), counts.head,
                            missed ? ", " + period.currency.text(std::llround(*missed), kAmountDecimals) + " missed" : "");
    }
    return text.empty() ? text : "\nEpochs with the largest losses\n" + text;
}

std::string misses_table(const Period& period) {
    std::string text;
    for (const MissTotal& total : miss_totals(period)) {
        text += fmt::format("  {:>10}  {}: {}\n", total.count, duty_text(total.duty), reason_text(total.reason));
    }
    return text.empty() ? text : "\nMissed duties\n" + text;
}

std::string blocks_table(const Period& period, const Calendar& calendar) {
    std::string text;
    for (const ProposalResult& block : period.proposals) {
        std::string result = block.proposed ? "payload missed" : "missed";
        if (block.done()) {
            result = (block.value ? block_value_text(*block.value, period.currency.scale != 1) : "value unknown") +
                     (block.payee ? ", paid to " + to_hex(*block.payee) : "");
        }
        text += fmt::format("  slot {} ({} UTC), validator {}: {}\n", block.slot.value,
                            minute_text(calendar.start_of(block.slot)), block.validator.value, result);
    }
    return text.empty() ? text : "\nBlocks\n" + text;
}

// "epochs 7 to 9 (2027-01-15 08:44 to 2027-01-15 09:04 UTC)"
std::string dated_epochs_text(EpochRange range, const Calendar& calendar) {
    return fmt::format("{} ({} to {} UTC)", epochs_text(range.first, range.last), minute_text(calendar.start_of(range.first)),
                       minute_text(calendar.start_of(range.last + 1)));
}

// The parts of the requested range that lie outside the period.
std::vector<std::string> range_notes(const Report& report) {
    std::vector<std::string> notes;
    for (const UnknownRange& one : unknown_ranges(report)) {
        if (one.cause == UnknownCause::kGap) continue;
        notes.push_back((one.cause == UnknownCause::kNotRecorded ? "Not recorded, or no longer kept: " : "Not complete yet: ") +
                        dated_epochs_text(one.epochs, report.calendar) + ".");
    }
    return notes;
}

std::string earned_text(std::int64_t gwei, const Period& period) {
    const std::uint64_t gaps = summary_of(period).gaps;
    if (gaps == period.epochs()) return "Income is unknown for this period";
    return period.currency.text(std::abs(gwei), kAmountDecimals) + (gwei < 0 ? " lost" : " earned") +
           (gaps > 0 ? ", with " + part_text(gaps, period.epochs()) + " epochs missing" : "");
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

std::string span_text(const Period& period, const Calendar& calendar) {
    return fmt::format("{}, from {} UTC", epochs_text(period.first, period.last), minute_text(calendar.start_of(period.first)));
}

std::string_view to_string(UnknownCause cause) {
    switch (cause) {
        case UnknownCause::kNotRecorded: return "not_recorded";
        case UnknownCause::kGap: return "gap";
        case UnknownCause::kNotComplete: break;
    }
    return "not_complete";
}

std::vector<UnknownRange> unknown_ranges(const Report& report) {
    std::vector<UnknownRange> ranges;
    if (!report.period) {
        if (report.first && report.last) ranges.push_back({{*report.first, *report.last}, UnknownCause::kNotRecorded});
        return ranges;
    }
    const Period& period = *report.period;
    if (report.first && *report.first < period.first)
        ranges.push_back({{*report.first, period.first - 1}, UnknownCause::kNotRecorded});
    for (const auto& [first, last] : gaps_of(period)) ranges.push_back({{first, last}, UnknownCause::kGap});
    if (report.last && *report.last > period.last)
        ranges.push_back({{period.last + 1, *report.last}, UnknownCause::kNotComplete});
    return ranges;
}

std::pair<std::string, std::string> empty_report_text(const Report& report) {
    if (!report.first) return {kNoEpochYet, kWhenFirstEpoch};
    return {"Nothing is recorded for this period",
            "An epoch appears two epochs after its start, and stays for --earnings-days."};
}

std::vector<std::string> duty_notes(const Report& report) {
    if (!report.period) {
        const auto [headline, note] = empty_report_text(report);
        return {headline + ". " + note};
    }
    const Period& period = *report.period;
    std::vector<std::string> notes = range_notes(report);
    if (summary_of(period).gaps > 0) notes.push_back(gaps_text(period) + " So are its counts of attestations and proposals.");
    for (const EpochRange added : period.added) {
        notes.push_back("Only daily sums are left of that time, so the report also includes " +
                        dated_epochs_text(added, report.calendar) + ".");
    }
    const auto loaded_later = [&period](const auto& entry) { return entry.second.since > period.first; };
    if (const auto later = static_cast<std::uint64_t>(std::ranges::count_if(period.keys, loaded_later)); later > 0) {
        notes.push_back(count_text(later, "key was", "keys were") +
                        " loaded after the period began. A validator counts only while its key is loaded.");
    }
    if (!period.keys_without_index.empty()) {
        notes.push_back(count_text(period.keys_without_index.size(), "key has", "keys have") +
                        " no figures, because no validator index is recorded.");
    }
    if (const std::uint64_t unknown = block_values(period).unknown; unknown > 0) {
        notes.push_back("The value of " + count_text(unknown, "block") +
                        " is unknown here. Only the instance that made a block knows its value.");
    }
    notes.emplace_back("Income is the consensus layer's. It does not include the blocks' values.");
    return notes;
}

std::string headline_text(const Period& period) { return earned_text(summary_of(period).income.total(), period); }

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
    for (std::string& note : range_notes(report)) notes.push_back(std::move(note));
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
    std::uint64_t done = 0;
    bool attestations = false;
    bool blocks = false;
    for (const EpochRecord& record : period.records) {
        due += record.proposals_due;
        done += record.proposals_done();
        attestations = attestations || record.attestations;
        blocks = blocks || record.blocks_complete || record.proposal_reward != 0 || record.sync_reward != 0;
    }
    const auto amount = [&period](bool known, std::int64_t gwei) {
        return known ? period.currency.number(gwei, kAmountDecimals) : "unknown";
    };
    return {{"attestations", amount(attestations, income.attestations)},
            {due == 0 ? "block proposals" : "block proposals (" + part_text(done, due) + ")", amount(blocks, income.proposals)},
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
    if (period.validators_last > period.last) title += ", to epoch " + to_string(period.validators_last);
    return title;
}

std::string report_csv(const Report& report) {
    std::string text =
        "epoch,begins,attestations,included,distance,source,target,head,missed_gwei,average_included,average_distance,"
        "average_source,average_target,average_head,average_missed_gwei,"
        "income_gwei,attestation_gwei,proposal_gwei,sync_committee_gwei,proposals,proposed,payloads_missed\n";
    if (!report.period) return text;
    for (const EpochRecord& record : report.period->records) {
        const validator::AttestationCounts counts = attestation_counts(record);
        if (counts.due == 0 && !(record.complete() && record.sync_reward != 0)) continue;
        // The shares of a partial count are not those of the epoch.
        const std::uint64_t uncounted = record.attestations ? 0 : record.uncounted;
        text += fmt::format("{},{},{}", record.epoch.value, second_text(report.calendar.start_of(record.epoch)),
                            counts.due + uncounted);
        text += attestation_cells(uncounted == 0 ? counts : validator::AttestationCounts{}, record.ours, missed_gwei(record));
        text += attestation_cells(record.all, record.all, average_missed_gwei(record));
        text += income_cells(record) + "\n";
    }
    return text;
}

std::string validators_csv(const Report& report) {
    std::string text =
        "validator,first_epoch,last_epoch,attestations,attestations_included,missed_gwei,"
        "income_gwei,attestation_gwei,proposal_gwei,sync_committee_gwei,proposals,proposed,gap_epochs,payloads_missed\n";
    if (!report.period) return text;
    const Period& period = *report.period;
    const std::uint64_t gaps = summary_of(period).gaps;
    for (const ValidatorTotals& one : period.validators) {
        const Income& income = one.income;
        text += fmt::format("{},{},{},{},{},{},{},{},{},{},{},{},{},{}\n", one.validator.value, period.validators_first.value,
                            period.validator_epochs().last.value, one.due, one.included, income.missed, income.total(),
                            income.attestations, income.proposals, income.sync_committees, one.proposals_due, one.proposed,
                            gaps, one.payloads_missed);
    }
    return text;
}

std::string report_text(const Report& report, bool all_validators) {
    if (!report.period) return duty_notes(report).front() + "\n";
    const Period& period = *report.period;
    std::string text = headline_text(period) + " (" + span_text(period, report.calendar) + ")\n";
    for (const std::string& note : headline_notes(report)) text += note + "\n";
    text += fmt::format("\n{:<38}{:>14}\n", "Income", period.currency.unit);
    for (const ReportRow& row : income_rows(period)) text += fmt::format("  {:<36}{:>14}\n", row.name, row.ours);
    const std::vector<ReportRow> rows = attestation_rows(period);
    if (!rows.empty()) text += fmt::format("\n{:<38}{:>14}{:>18}\n", attestations_title(period), "yours", "network average");
    for (const ReportRow& row : rows) text += fmt::format("  {:<36}{:>14}{:>18}\n", row.name, row.ours, row.average);
    text += validators_table(period, all_validators ? period.validators.size() : kValidatorsListed);
    return text + misses_table(period) + worst_epochs_table(period, report.calendar);
}

std::string selection_text(const Report& report) {
    if (!report.period) return duty_notes(report).front() + "\n";
    const Period& period = *report.period;
    const ValidatorTotals sum = sum_of_validators(period);
    std::string text = fmt::format("{}: {}, {}\n{} attestations included, {} blocks proposed.\n",
                                   earned_text(sum.income.total(), period), count_text(period.validators.size(), "validator"),
                                   dated_epochs_text({period.first, period.last}, report.calendar),
                                   part_text(sum.included, sum.due), part_text(sum.proposals_done(), sum.proposals_due));
    for (const std::string& note : duty_notes(report)) text += note + "\n";
    return text + validators_table(period, period.validators.size()) + misses_table(period) +
           blocks_table(period, report.calendar);
}

}  // namespace holdfast::instance
