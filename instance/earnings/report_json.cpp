// The report as JSON.
#include <string_view>

#include "instance/earnings/report.hpp"
#include "instance/earnings/report_figures.hpp"
#include "shared/base/json_writer.hpp"

namespace holdfast::instance {

namespace {

void write_range_members(JsonWriter& json, EpochRange range, const Calendar& calendar) {
    json.member("first_epoch", range.first);
    json.member("last_epoch", range.last);
    json.member("from", calendar.start_of(range.first));
    json.member("until", calendar.start_of(range.last + 1));
}

void write_figure_members(JsonWriter& json, const ValidatorTotals& totals) {
    json.count("attestations", totals.due);
    json.count("attestations_included", totals.included);
    json.count("proposals", totals.proposals_due);
    json.count("proposed", totals.proposed);
    json.count("payloads_missed", totals.payloads_missed);
    json.member("income_gwei", std::to_string(totals.income.total()));
    json.member("attestation_gwei", std::to_string(totals.income.attestations));
    json.member("proposal_gwei", std::to_string(totals.income.proposals));
    json.member("sync_committee_gwei", std::to_string(totals.income.sync_committees));
    json.member("missed_gwei", std::to_string(totals.income.missed));
}

void write_coverage_members(JsonWriter& json, const Report& report) {
    if (report.period) {
        json.object("period", [&] { write_range_members(json, {report.period->first, report.period->last}, report.calendar); });
    } else {
        json.null("period");
    }
    const std::vector<UnknownRange> unknown = unknown_ranges(report);
    const std::vector<EpochRange> added = report.period ? report.period->added : std::vector<EpochRange>{};
    json.member("exact", report.period && unknown.empty() && added.empty());
    json.list("unknown", unknown, [&](const UnknownRange& one) {
        json.object([&] {
            write_range_members(json, one.epochs, report.calendar);
            json.member("cause", to_string(one.cause));
        });
    });
    json.list("added_by_daily_sums", added,
              [&](EpochRange one) { json.object([&] { write_range_members(json, one, report.calendar); }); });
    json.list("notes", duty_notes(report), [&](const std::string& note) { json.value(note); });
}

void write_totals_members(JsonWriter& json, const Period& period) {
    const BlockValues values = block_values(period);
    json.count("validators", period.validators.size());
    write_figure_members(json, sum_of_validators(period));
    json.member("block_value_wei", wei_digits(values.sum));
    json.count("blocks_without_value", values.unknown);
}

void write_validator_totals(JsonWriter& json, const Period& period, const ValidatorTotals& one) {
    const auto key = period.keys.find(one.validator);
    const bool known = key != period.keys.end();
    json.object([&] {
        json.member("index", one.validator);
        json.member("pubkey", known ? std::optional{key->second.key} : std::nullopt);
        json.member("loaded_since_epoch", known ? std::optional{key->second.since} : std::nullopt);
        write_figure_members(json, one);
    });
}

void write_misses_members(JsonWriter& json, const Period& period, const Calendar& calendar) {
    json.list("missed_by_reason", miss_totals(period), [&](const MissTotal& one) {
        json.object([&] {
            write_reason_members(json, one.duty, one.reason);
            json.count("count", one.count);
        });
    });
    json.list("misses", period.misses, [&](const DutyMiss& miss) {
        json.object([&] {
            json.member("time", miss.slot ? calendar.start_of(*miss.slot) : calendar.start_of(miss.epoch));
            write_miss_members(json, miss);
            json.count("count", miss.validators.size() + miss.unnamed);
            json.list("validators", miss.validators, [&](ValidatorIndex index) { json.value(index); });
        });
    });
    json.count("misses_not_listed", unlisted_misses(period));
}

}  // namespace

void write_proposal_members(JsonWriter& json, const ProposalResult& proposal) {
    json.member("slot", proposal.slot);
    json.member("proposed", proposal.proposed);
    json.member("payload_missed", proposal.proposed && proposal.payload_missed);
    json.member("reward_gwei", proposal.reward ? std::optional{std::to_string(*proposal.reward)} : std::nullopt);
    json.member("value_wei", proposal.value ? std::optional{wei_digits(*proposal.value)} : std::nullopt);
    json.member("payee", proposal.payee);
}

std::string report_json(const Report& report) {
    const Period none;
    const Period& period = report.period ? *report.period : none;
    JsonWriter json;
    json.object([&] {
        write_coverage_members(json, report);
        if (report.period) {
            json.object("totals", [&] { write_totals_members(json, period); });
        } else {
            json.null("totals");
        }
        json.list("validators", period.validators,
                  [&](const ValidatorTotals& one) { write_validator_totals(json, period, one); });
        json.list("keys_without_index", period.keys_without_index, [&](const PublicKey& key) { json.value(key); });
        write_misses_members(json, period, report.calendar);
        json.list("blocks", period.proposals, [&](const ProposalResult& proposal) {
            json.object([&] {
                json.member("time", report.calendar.start_of(proposal.slot));
                json.member("validator", proposal.validator);
                write_proposal_members(json, proposal);
            });
        });
    });
    return json.take_line();
}

}  // namespace holdfast::instance
