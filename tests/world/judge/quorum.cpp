// The part of the property `safe` that concerns the quorum's own rules. The Spin models show why each is needed.
#include <bit>
#include <map>
#include <set>

#include "tests/world/judge/facts.hpp"

namespace holdfast::world {

namespace {

// During a change of members, the smaller requirement of the clusters applies.
template <class Requirement>
std::size_t least_of_clusters(const Facts& facts, Requirement requirement) {
    std::size_t least = requirement(facts.scenario.protectors, facts.scenario.quorum());
    for (const Act& act : facts.recording.acts) {
        if (act.kind != Act::Kind::kMembers) continue;
        // A file that was edited by hand is recorded without members.
        const auto members = static_cast<std::size_t>(std::popcount(act.targets));
        least = std::min(least, requirement(std::max(members, act.value), act.value));
    }
    return least;
}

std::string fencing(const Facts& facts) {
    if (facts.scenario.shared != 0) return {};
    const auto forgot = [&](Time from, Time to) { return facts.timeline.any_act({Act::Kind::kRecordsLost}, from, to); };
    std::map<std::size_t, Grant> highest;  // by protector
    auto grant = facts.recording.grants.begin();
    for (const Approval& approval : facts.recording.approvals) {
        for (; grant != facts.recording.grants.end() && grant->time < approval.asked; ++grant) {
            const Grant before = std::exchange(highest[grant->protector], *grant);
            const bool repeated = before.generation == grant->generation && before.instance == grant->instance;
            if (grant->generation > before.generation || repeated || forgot(before.time, grant->time)) continue;
            return "safe: generation granted twice: " + std::to_string(grant->generation) + " at " + time_text(grant->time);
        }
        const Grant& fence = highest[approval.protector];
        if (approval.generation >= fence.generation || fence.time >= approval.asked || forgot(fence.time, approval.asked))
            continue;
        return "safe: fenced request approved: generation " + std::to_string(approval.generation) + " at " +
               time_text(approval.asked);
    }
    return {};
}

std::string unapproved(const Facts& facts) {
    const std::size_t quorum = least_of_clusters(facts, [](std::size_t /*members*/, std::size_t needed) { return needed; });
    using Approvers = std::map<std::array<std::uint64_t, 3>, std::set<std::string>>;
    Approvers approvers;        // by instance, key and target
    Approvers block_approvers;  // by instance, key and slot
    for (const ReceivedApproval& approval : facts.recording.received_approvals) {
        if (approval.delay > kSlotTime) continue;
        for (const std::uint64_t key : approval.keys)
            (approval.block ? block_approvers : approvers)[{approval.instance, key, approval.target}].insert(
                approval.protector);
    }
    for (const Recording::Attestation& made : facts.recording.attestations) {
        if (made.instance == kForeignSigner || approvers[{made.instance, made.key, made.target}].size() >= quorum) continue;
        return "safe: signed without a timely quorum: " + describe(facts.scenario, made);
    }
    for (const Recording::Block& made : facts.recording.blocks) {
        if (made.instance == kForeignSigner || block_approvers[{made.instance, made.key, made.slot}].size() >= quorum) continue;
        return "safe: signed without a timely quorum: the block of slot " + std::to_string(made.slot);
    }
    return {};
}

// A peer that has rejoined counts again when its floor has passed.
bool is_usable(const Facts& facts, const RecordsRead& read, const Act& rejoin) {
    const bool peer_rejoins = std::ranges::any_of(facts.recording.acts, [&](const Act& act) {
        return act.kind == Act::Kind::kProtectorRejoin && act.hits(read.peer) && act.begin < read.time &&
               read.time < act.begin + start_of(kRejoinBlockFloorSlots);
    });
    return rejoin.hits(read.reader) && read.time >= rejoin.begin + start_of(kRejoinWaitSlots) && !peer_rejoins &&
           std::chrono::abs(read.clock_difference) < 2 * kSlotTime;
}

std::string hasty_rejoin(const Facts& facts) {
    using enum Act::Kind;
    const std::size_t needed =
        least_of_clusters(facts, [](std::size_t members, std::size_t quorum) { return members - quorum + 1; });
    for (const Act& rejoin : facts.recording.acts) {
        if (rejoin.kind != kProtectorRejoin) continue;
        const auto approval = std::ranges::find_if(facts.recording.approvals, [&](const Approval& one) {
            return rejoin.hits(one.protector) && one.asked > rejoin.begin;
        });
        if (approval == facts.recording.approvals.end()) continue;
        if (facts.timeline.any_act({kProtectorNew}, rejoin.begin, approval->asked)) continue;
        std::set<std::size_t> peers;
        for (const RecordsRead& read : facts.recording.records_reads) {
            if (read.time < approval->asked && is_usable(facts, read, rejoin)) peers.insert(read.peer);
        }
        if (peers.size() >= needed) continue;
        return "safe: hasty rejoin: p" + std::to_string(approval->protector + 1) + " approves at " +
               time_text(approval->asked) + " with the records of " + std::to_string(peers.size()) + " usable peers";
    }
    return {};
}

}  // namespace

std::string judge_quorum(const Facts& facts) {
    for (const auto check : {fencing, unapproved, hasty_rejoin}) {
        if (std::string violation = check(facts); !violation.empty()) return violation;
    }
    return {};
}

}  // namespace holdfast::world
