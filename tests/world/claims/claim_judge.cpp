#include "tests/world/claims/claim_judge.hpp"

#include "tests/world/claims/notices.hpp"
#include "tests/world/judge/facts.hpp"

namespace holdfast::world {

namespace {

bool is_planned_stop(Claim claim) { return claim == Claim::kRestart || claim == Claim::kProtectionWait; }

std::string statement_text(const Statement& statement, Time time) {
    return "claim: " + name_of(statement.claim) + ": target " + std::to_string(statement.target) + " at " + time_text(time);
}

// "Action: none" and a planned stop concern all installed keys. The other claims say that those which work will go on.
std::set<std::uint64_t> promised_keys(const Scenario& scenario, const Recording& recording, const ClaimRecord& record,
                                      Claim claim) {
    std::set<std::uint64_t> keys;
    for (std::uint64_t key = 0; key < scenario.keys; ++key) keys.insert(key);
    if (scenario.is_cluster()) return keys;
    const bool all = claim == Claim::kNoAction || is_planned_stop(claim);
    for (const Recording::Duty& duty : recording.duties) {
        if (all || record.all_keys_work || duty.proposal || duty.slot >= slot_at(record.time)) continue;
        keys.erase(duty.key);
        if (duty.done) keys.insert(duty.key);
    }
    const Facts facts{scenario, recording};
    std::erase_if(keys, [&](std::uint64_t index) {
        const KeyHistory::State& key = facts.keys.at(index, slot_at(record.time));
        return (!key.loaded[0] && !key.loaded[1]) || (!all && !key.permitted());
    });
    return keys;
}

// Then the duties go on there, and nothing can tell the instances that the branch is invalid.
bool all_follow_invalid_branch(const Scenario& scenario, Time time) {
    const Fault* split = scenario.find_split(time, time);
    if (split == nullptr) return false;
    for (std::size_t instance = 0; instance < scenario.instances(); ++instance) {
        if (scenario.is_cluster() && scenario.find(FaultKind::kPowerOff, instance, time, time + kSlotTime) != nullptr) continue;
        const auto nodes =
            std::ranges::count_if(scenario.nodes_of(instance), [&](std::size_t node) { return split->hits(node); });
        if (std::cmp_less(nodes, scenario.threshold(instance))) return false;
    }
    return true;
}

struct ObservedDuties {
    std::set<std::uint64_t> lost_slots;
    // Of the attestations after the slots that a fault may cost.
    std::uint64_t later_due{0};
    std::uint64_t later_done{0};
};

ObservedDuties observed_duties(const Scenario& scenario, const Recording& recording, const ClaimRecord& record, Claim claim) {
    const std::set<std::uint64_t> keys = promised_keys(scenario, recording, record, claim);
    const auto is_observed = [&](const auto& duty) {
        return duty.slot >= record.first_slot && duty.slot < record.end_slot && keys.contains(duty.key);
    };
    ObservedDuties observed;
    for (const Recording::Duty& duty : recording.duties) {
        if (!is_observed(duty)) continue;
        if (!duty.done) observed.lost_slots.insert(duty.slot);
        if (duty.proposal || duty.slot <= record.first_slot + kSlotsPerFault) continue;
        ++observed.later_due;
        observed.later_done += duty.done ? 1 : 0;
    }
    // A standby cannot know that its node would drop them.
    if (claim != Claim::kNoAction && scenario.find(FaultKind::kLostSync, record.time, record.time) != nullptr) return observed;
    for (const Recording::HeadVote& vote : recording.head_votes) {
        if (vote.sync_committee && is_observed(vote) && !vote.done) observed.lost_slots.insert(vote.slot);
    }
    return observed;
}

// Returns what contradicts the claim; empty if nothing does.
std::string judge_drawn_claim(const Scenario& scenario, const Recording& recording, const ClaimRecord& record, Claim claim,
                              std::uint64_t lost_anyway, std::map<std::string, std::uint64_t>& counts) {
    std::uint64_t& tested = counts[name_of(claim) + " tested"];
    if (claim == Claim::kAdvice) {
        tested = 1;
        return record.remaining_advice.empty() ? "" : "the command left this advice: " + record.remaining_advice;
    }
    if (claim == Claim::kFailover || claim == Claim::kDrill) {
        const std::string payment = judge_payments(Facts{scenario, recording});
        // A copy, because GCC 12 at -O2 takes the move of a string this long for an overflow.
        if (payment.starts_with("paid: wrong fee recipient")) return payment.substr();
    }
    if (all_follow_invalid_branch(scenario, record.time)) return {};
    const ObservedDuties observed = observed_duties(scenario, recording, record, claim);
    counts[kLostSlots] = observed.lost_slots.size();
    // A planned stop costs nothing, unless it meets an earlier fault.
    const bool faulty = std::ranges::any_of(
        scenario.faults, [&record](const Fault& fault) { return fault.start < record.time && fault.end() > record.time; });
    const std::uint64_t allowed = lost_anyway + (is_planned_stop(claim) && !faulty ? 0 : kSlotsPerFault);
    const bool stopped = observed.later_due > 0 && observed.later_done == 0 && observed.lost_slots.size() > lost_anyway;
    const bool holds = !stopped && observed.lost_slots.size() <= allowed;
    tested = !holds || observed.later_done > 0 ? 1 : 0;
    if (holds) return {};
    std::string text = "duties were lost in slots";
    for (const std::uint64_t slot : observed.lost_slots) text += " " + std::to_string(slot);
    return text;
}

}  // namespace

Judgement judge_claims(const Scenario& scenario, const Recording& recording, const ClaimRecord& record,
                       std::uint64_t lost_anyway) {
    if (record.end == Time{}) return {"world: the trial did not finish: the operator was still waiting", {}};
    Judgement judgement = scenario.is_cluster() ? Judgement{} : judge_notices(scenario, recording, record);
    for (const Statement& statement : record.possible) judgement.counts[name_of(statement.claim) + " asked"] = 1;
    for (const Statement& statement : record.made) judgement.counts[name_of(statement.claim) + " made"] = 1;
    if (!record.withheld.empty())
        judgement.violation =
            statement_text(record.withheld.front(), record.time) + ": not made, although nothing has happened";
    if (!record.drawn) return judgement;
    const Statement drawn = *record.drawn;
    judgement.counts[name_of(drawn.claim) + " drawn"] = 1;
    const std::string problem = judge_drawn_claim(scenario, recording, record, drawn.claim, lost_anyway, judgement.counts);
    if (!problem.empty()) judgement.violation = statement_text(drawn, record.time) + ": " + problem;
    return judgement;
}

}  // namespace holdfast::world
