#include "instance/validators/life_stage.hpp"

#include <algorithm>
#include <array>

#include "healthcheck/last_duty_text.hpp"
#include "shared/base/time_text.hpp"
#include "shared/page/number_text.hpp"

namespace holdfast::instance {

namespace {

using healthcheck::DateOf;

healthcheck::EpochDates dates_of(const ViewContext& context) {
    return {context.now, context.genesis, context.epoch_duration()};
}

// Empty if `reading` tells whether the key is in the queue.
std::string queue_problem_of(const QueueReading* reading, const PublicKey& key) {
    if (reading == nullptr || !reading->searched.contains(key)) return "it has not been read yet; try again in a minute";
    return reading->problem;
}

LifeStage queued_stage(const std::string& state, Epoch estimate, const ViewContext& context) {
    // An activation is scheduled several epochs ahead, so an estimate that is closer is out of date.
    const Epoch epoch = std::max(estimate, context.epoch() + context.deposit_rules.activation_delay / 2);
    return {Stage::kQueued,
            state + " Its activation is estimated for " + dates_of(context).date_in_full(epoch, DateOf::kStart) +
                ". Keep it running.",
            "active about " + dates_of(context).date(epoch, DateOf::kStart), epoch};
}

LifeStage stage_from_deposit_queue(const ValidatorRow& row, const ViewContext& context) {
    const QueueReading* reading = context.queues.deposits.get();
    if (const std::string problem = queue_problem_of(reading, row.key); !problem.empty()) {
        return {.text = "It is not active, and the deposit queue is unknown: " + problem + ". It may still be activated.",
                .note = "the deposit queue is unknown",
                .queue_problem = problem};
    }
    const auto found = reading->deposits.find(row.key);
    // Once the index is known, the balance shows what a deposit that had just left the queue was worth.
    const bool in_queue = found != reading->deposits.end() && (found->second.position > 0 || !row.chain);
    if (in_queue && found->second.activation) {
        const std::size_t position = found->second.position;
        return queued_stage(position == 0 ? "Its deposit is processed."
                                          : "Its deposit is queued at position " + page::grouped_text(position) + ".",
                            *found->second.activation, context);
    }
    const std::string as_of = "as of " + clock_text(reading->time, context.now) + " UTC";
    const std::string delay = " A new deposit can take an hour to show here.";
    if (!in_queue && !row.chain) {
        return {Stage::kNoDeposit,
                "It has no deposit on this network, " + as_of + "." + delay +
                    " If you deposited earlier, check that the beacon nodes follow the right network.",
                as_of};
    }
    const auto amount = [&context](Gwei gwei) { return context.stake.currency.text(static_cast<std::int64_t>(gwei.value), 2); };
    const std::string total = amount(in_queue ? found->second.total : row.chain->balance);
    const std::string needed = amount(context.deposit_rules.activation_balance);
    return {Stage::kIncompleteDeposit,
            "Its deposits total " + total + " " + as_of + ", and its activation needs " + needed + "." + delay,
            total + " of " + needed};
}

LifeStage stage_of_pending(const beacon::Validator& chain, const ViewContext& context) {
    if (chain.activates) {
        return {
            Stage::kQueued,
            "Its duties begin at " + dates_of(context).date_in_full(*chain.activates, DateOf::kStart) + ". Keep it running.",
            "active from " + dates_of(context).date(*chain.activates, DateOf::kStart), chain.activates};
    }
    const std::uint64_t elapsed = chain.status == "pending_initialized" ? 1 : 2;
    return queued_stage("Its deposit is processed.", context.epoch() + (context.deposit_rules.activation_delay - elapsed),
                        context);
}

std::string last_duty_note(const validator::LastDuty& last, const ViewContext& context) {
    if (last.done(context.epoch())) return "no duties remain";
    if (last.end <= context.epoch()) return "duties are possible until " + dates_of(context).date(last.latest_end);
    return (last.sync_committee ? "sync committee until " : "duties until ") + dates_of(context).date(last.end) +
           (last.certain() ? "" : " or later");
}

void add_consolidation(LifeStage& life, const ValidatorRow& row, const ViewContext& context) {
    const QueueReading* reading = context.queues.consolidations.get();
    life.queue_problem = queue_problem_of(reading, row.key);
    if (!life.queue_problem.empty()) {
        life.text += " The consolidation queue is unknown: " + life.queue_problem + ".";
    } else if (const auto found = reading->targets.find(row.key); found != reading->targets.end()) {
        life.target = found->second;
        if (life.stage == Stage::kExiting) life.stage = Stage::kConsolidating;
        life.text = "Its balance is being consolidated into validator " + to_string(found->second) + ". " + life.text;
        life.note = "into validator " + to_string(found->second) + "; " + life.note;
    }
}

LifeStage stage_of_leaving(const ValidatorRow& row, const ViewContext& context) {
    // The validators that are stored for a restart have no exit epoch.
    if (!row.last_duty) return {Stage::kExiting, "The end of its duties is not known yet. Keep it running."};
    LifeStage life{
        row.last_duty->done(context.epoch()) ? Stage::kDone : Stage::kExiting,
        (row.chain->attests() ? "" : "It has exited. ") + last_duty_text(*row.last_duty, context.epoch(), dates_of(context)),
        last_duty_note(*row.last_duty, context)};
    if (needs_consolidation_queue(row, context)) add_consolidation(life, row, context);
    return life;
}

}  // namespace

std::string_view to_string(Stage stage) {
    constexpr std::array<std::string_view, 9> kNames{
        "unknown", "disabled", "no_deposit", "incomplete_deposit", "queued", "active", "consolidating", "exiting", "done"};
    return kNames.at(static_cast<std::size_t>(stage));
}

std::string stage_label(const ValidatorRow& row, Stage stage) {
    constexpr std::array<const char*, 9> kLabels{
        "Unknown", "Disabled", "No deposit", "Incomplete deposit", "Queued", "Active", "Consolidating", "Exiting", "Done"};
    if (row.status().ends_with("_slashed")) return row.chain->attests() ? "Slashed" : "Slashed, exited";
    if (stage == Stage::kDone && row.status() == "withdrawal_done") return "Done, withdrawn";
    return kLabels.at(static_cast<std::size_t>(stage));
}

bool needs_deposit_queue(const ValidatorRow& row, const ViewContext& context) {
    if (!row.chain) return !row.disabled;
    return row.status() == "pending_initialized" && row.has_balance() &&
           row.chain->balance < context.deposit_rules.activation_balance;
}

// A consolidation leaves the queue when its source is withdrawable, and is dropped if the source is slashed.
bool needs_consolidation_queue(const ValidatorRow& row, const ViewContext& context) {
    return row.chain && row.chain->withdrawable > context.epoch() && !row.status().ends_with("_slashed");
}

LifeStage life_stage_of(const ValidatorRow& row, const ViewContext& context) {
    if (row.disabled)
        return {Stage::kDisabled,
                "The key is disabled in the settings. It signs nothing here, and its state on the chain is not followed."};
    if (needs_deposit_queue(row, context)) return stage_from_deposit_queue(row, context);
    if (row.status().starts_with("pending")) return stage_of_pending(*row.chain, context);
    if (row.last_duty || (row.status() != "active_ongoing" && row.status() != "active")) return stage_of_leaving(row, context);
    return {Stage::kActive, "It is due to attest once in every epoch."};
}

}  // namespace holdfast::instance
