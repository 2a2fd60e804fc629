#include "tests/world/judge/judge.hpp"

#include <algorithm>

#include "tests/world/judge/facts.hpp"
#include "tests/world/judge/messages.hpp"
#include "tests/world/judge/spare_conflicts.hpp"
#include "tests/world/machine_faults.hpp"

namespace holdfast::world {

using std::to_string;

namespace {

// The reference client does not know of a spare client, so the properties that depend on it are left out.
Judgement judge_with_spare_client(const Facts& facts) {
    const SpareConflicts conflicts = find_spare_conflicts(facts.timeline);
    Judgement judgement{conflicts.violation,
                        {{"keys with another conflict", conflicts.other.size()},
                         {"keys with a conflict at a plain client", conflicts.plain.size()}}};
    for (const auto check : {judge_quorum, judge_safety, judge_payments}) {
        if (judgement.violation.empty()) judgement.violation = check(facts);
    }
    return judgement;
}

}  // namespace

Judgement judge(const Scenario& scenario, const Recording& recording) {
    if (!recording.errors.empty()) return {"world: error: " + recording.errors.front(), {}};
    if (!recording.forbidden_approvals.empty())
        return {"safe: forbidden request approved: " + recording.forbidden_approvals.front(), {}};
    const Scenario complete = with_effects(scenario);
    const Facts facts{complete, recording};
    if (scenario.has_spare_client()) return judge_with_spare_client(facts);
    Judgement judgement;
    for (const std::string& violation :
         {judge_quorum(facts), judge_safety(facts), judge_splits(facts, judgement.counts), judge_payments(facts),
          judge_availability(facts, judgement.counts), judge_proposals(facts), judge_failover(facts), judge_reports(facts),
          judge_messages(facts), judge_recovery(facts, judgement.counts)}) {
        if (judgement.violation.empty()) judgement.violation = violation;
    }
    return judgement;
}

std::string kind_of(const std::string& violation) { return violation.substr(0, violation.find(':', violation.find(':') + 1)); }

std::string describe(const Scenario& scenario, const Recording::Attestation& attestation) {
    const std::string signer = attestation.instance == kForeignSigner ? "another signer" : scenario.name(attestation.instance);
    return "slot " + to_string(attestation.slot) + " (source " + to_string(attestation.source) + ", target " +
           to_string(attestation.target) + ", by " + signer + " at " + time_text(attestation.time) + ")";
}

bool are_slashable(const Recording::Attestation& a, const Recording::Attestation& b) {
    const bool surround = (a.source < b.source && b.target < a.target) || (b.source < a.source && a.target < b.target);
    return surround || (a.target == b.target && a.data != b.data);
}

std::string find_slashable(const Scenario& scenario, const std::vector<Recording::Attestation>& attestations,
                           const std::vector<Recording::Block>& blocks) {
    std::map<std::uint64_t, std::vector<const Recording::Attestation*>> by_key;
    for (const Recording::Attestation& b : attestations) {
        for (const Recording::Attestation* a : by_key[b.key]) {
            if (!are_slashable(*a, b)) continue;
            return "safe: slashable attestations: validator " + to_string(b.key) + " in " + describe(scenario, *a) + " and " +
                   describe(scenario, b);
        }
        by_key[b.key].push_back(&b);
    }
    std::map<std::pair<std::uint64_t, std::uint64_t>, std::uint64_t> roots;
    for (const Recording::Block& block : blocks) {
        if (roots.try_emplace({block.key, block.slot}, block.root).first->second == block.root) continue;
        return "safe: slashable blocks: two in slot " + to_string(block.slot);
    }
    return {};
}

std::string find_false_alarm(const Scenario& scenario, const Recording& recording) {
    Time healthy_until = Time::max();
    for (const Fault& fault : scenario.faults) {
        // A reorg comes with the block of its slot.
        healthy_until = std::min(healthy_until, fault.kind == FaultKind::kReorg ? start_of(slot_at(fault.start)) : fault.start);
    }
    for (const Action& action : scenario.actions) healthy_until = std::min(healthy_until, action.start);
    for (const Recording::Health& health : recording.health) {
        if (health.time >= healthy_until || (health.problems.empty() && !health.status_warns)) continue;
        return "honest: unhealthy without a fault: " + scenario.name(health.instance) + " at " + time_text(health.time) + ": " +
               health.problems;
    }
    for (const Recording::Notification& one : recording.notifications) {
        // A new protector database may refuse the rest of the epoch in which it is installed.
        if (one.time >= start_of(2 * scenario.epoch_slots()) && one.time < healthy_until && one.alarming)
            return "honest: notification without a fault: " + one.text;
    }
    return {};
}

}  // namespace holdfast::world
