#include <string>

#include "instance/earnings/report.hpp"
#include "instance/validators/duty_history.hpp"
#include "instance/validators/life_stage.hpp"
#include "instance/validators/views.hpp"
#include "shared/base/json_writer.hpp"
#include "shared/duties/registry/registry_json.hpp"

namespace holdfast::instance {

namespace {

std::optional<std::string_view> unless_empty(std::string_view text) {
    return text.empty() ? std::nullopt : std::optional{text};
}

void write_slot_member(JsonWriter& json, std::string_view name, std::optional<Slot> slot, const ViewContext& context,
                       std::string_view duty = {}) {
    if (!slot) return json.null(name);
    json.object(name, [&] {
        if (!duty.empty()) json.member("duty", duty);
        json.member("slot", *slot);
        json.member("time", context.start_of(*slot));
    });
}

void write_epoch_member(JsonWriter& json, std::string_view name, std::optional<Epoch> epoch, const ViewContext& context) {
    if (!epoch) return json.null(name);
    json.object(name, [&] {
        json.member("epoch", *epoch);
        json.member("time", context.start_of(*epoch));
    });
}

void write_stage_members(JsonWriter& json, const ValidatorRow& row, const ViewContext& context) {
    const LifeStage life = life_stage_of(row, context);
    json.member("stage", to_string(life.stage));
    json.member("stage_text", status_explanation(row, context));
    json.member("queue_problem", unless_empty(life.queue_problem));
    write_epoch_member(json, "estimated_activation", life.activation, context);
    json.member("consolidation_target", life.target);
    // Past sync committees are not known, so neither is the end of past duties.
    const bool remaining = row.last_duty && life.stage != Stage::kDone;
    write_epoch_member(json, "duties_end", remaining ? std::optional{row.last_duty->end} : std::nullopt, context);
    write_epoch_member(json, "duties_end_latest", remaining ? std::optional{row.last_duty->latest_end} : std::nullopt, context);
}

void write_row_members(JsonWriter& json, const ValidatorRow& row, const ViewContext& context) {
    const beacon::Validator chain = row.chain.value_or(beacon::Validator{});
    json.member("index", row.index());
    json.member("pubkey", row.key);
    json.member("share_pubkey", row.share);
    json.member("status", row.status());
    json.member("suspended", unless_empty(to_string(row.suspension)));
    json.member("suspended_text", unless_empty(suspension_label(row, context)));
    json.member("stopped", is_not_signing(row, context));
    json.member("location", to_string(row.location));
    json.member("balance_gwei", row.has_balance() ? std::optional{chain.balance} : std::nullopt);
    json.member("effective_balance_gwei", row.has_balance() ? std::optional{chain.effective_balance} : std::nullopt);
    json.member("withdrawal_credentials", chain.withdrawal_credentials);
    json.member("withdrawal_address", chain.withdrawal_address());
    json.member("activation_epoch", chain.activates);
    json.member("exit_epoch", chain.exits);
    json.member("withdrawable_epoch", chain.withdrawable);
    json.member("fee_recipient", row.fee_recipient);
    json.member("builder", row.builder);
    const std::optional<NextDuty> next = next_duty_of(row, context.slot());
    write_slot_member(json, "next_duty", next ? std::optional{next->slot} : std::nullopt, context, next ? next->kind : "");
    write_slot_member(json, "next_attestation", next_slot_of(row.attestations, context.slot()), context);
    write_slot_member(json, "next_proposal", next_slot_of(row.proposals, context.slot()), context);
    json.member("sync_committee", row.sync_committee);
    write_slot_member(json, "next_sync_committee", row.next_sync_committee, context);
    write_stage_members(json, row, context);
}

void write_context_members(JsonWriter& json, const ViewContext& context) {
    json.member("now", context.now);
    json.member("slot", context.slot());
    json.object("stake", [&] { healthcheck::write_stake_members(json, context.stake); });
    json.member("other_instance", unless_empty(to_string(context.other)));
    json.member("warning", unless_empty(healthcheck::staleness_text(context.stake, context.now)));
    if (!context.outage) return json.null("outage");
    json.object("outage", [&] {
        json.member("total", context.outage->total);
        json.member("code", unless_empty(context.outage->code));
        json.member("text", context.outage->cause);
        json.member("action", unless_empty(context.outage->action));
    });
}

void write_summary_member(JsonWriter& json, std::string_view name, const std::optional<IncomeSummary>& summary) {
    if (!summary) return json.null(name);
    json.object(name, [&] {
        json.member("first_epoch", summary->first);
        json.member("last_epoch", summary->last);
        json.count("gaps", summary->gaps);
        json.member("total_gwei", std::to_string(summary->income.total()));
        json.member("attestations_gwei", std::to_string(summary->income.attestations));
        json.member("proposals_gwei", std::to_string(summary->income.proposals));
        json.member("sync_committees_gwei", std::to_string(summary->income.sync_committees));
        json.member("missed_gwei", std::to_string(summary->income.missed));
    });
}

void write_history_members(JsonWriter& json, const ValidatorIncome& history) {
    write_summary_member(json, "last_day", history.last_day);
    write_summary_member(json, "all", history.all);
    json.list("attestations", history.attestations, [&](const AttestationResult& result) {
        json.object([&] {
            json.member("epoch", result.epoch);
            json.member("included", result.included());
            json.member("source", result.source);
            json.member("target", result.target);
            json.member("head", result.head);
            json.member("reward_gwei", std::to_string(result.reward));
            json.member("missed_gwei", std::to_string(result.missed));
        });
    });
    json.list("proposals", history.proposals,
              [&](const ProposalResult& result) { json.object([&] { write_proposal_members(json, result); }); });
}

void write_duty_members(JsonWriter& json, const ValidatorDetail& detail, const ViewContext& context) {
    json.list("missed_duties", missed_duties(detail, context),
              [&](const DutyMiss& miss) { json.object([&] { write_miss_members(json, miss); }); });
    json.list("recent_duties", detail.recent, [&](const duties::DutyOutcome& outcome) {
        const std::optional<beacon::Wei>& value = outcome.payment.value;
        json.object([&] {
            json.member("slot", outcome.slot);
            json.member("duty", duties::to_string(outcome.kind));
            json.member("result", result_name(outcome.result));
            json.member("reason", outcome.reason ? std::optional{duties::code_of(*outcome.reason)} : std::nullopt);
            if (outcome.kind != duties::DutyKind::kProposal) return;
            json.member("value_wei", value ? std::optional{wei_digits(*value)} : std::nullopt);
            json.member("payee", outcome.payment.payee);
        });
    });
}

}  // namespace

std::string validator_list_json(const ListQuery& query, const ListResult& result, const ViewContext& context) {
    JsonWriter json;
    json.object([&] {
        write_context_members(json, context);
        json.count("matches", result.matches);
        json.count("page", query.page);
        json.count("pages", result.pages);
        json.object("not_signing", [&] {
            json.count("count", result.suspended);
            json.count("halted", result.halted);
            json.list("first_halted", result.first_halted, [&](const ValidatorRow* row) {
                json.object([&] {
                    json.member("pubkey", row->key);
                    json.member("suspended", to_string(row->suspension));
                });
            });
        });
        json.list("validators", result.rows,
                  [&](const ValidatorRow* row) { json.object([&] { write_row_members(json, *row, context); }); });
    });
    return json.take_line();
}

std::string validator_json(const ValidatorDetail& detail, const ViewContext& context) {
    JsonWriter json;
    json.object([&] {
        write_row_members(json, detail.row, context);
        json.object("settings", [&] { duties::write_entry(json, detail.settings); });
        write_duty_members(json, detail, context);
        if (detail.history) {
            json.object("history", [&] { write_history_members(json, *detail.history); });
        } else {
            json.null("history");
        }
        json.member("history_problem", unless_empty(detail.history_problem));
        write_context_members(json, context);
    });
    return json.take_line();
}

}  // namespace holdfast::instance
