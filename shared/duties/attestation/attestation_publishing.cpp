#include "shared/duties/attestation/attestation_publishing.hpp"

#include <algorithm>
#include <unordered_set>
#include <utility>

#include "shared/base/counted.hpp"
#include "shared/base/log.hpp"
#include "shared/beacon/attesting_encode.hpp"
#include "shared/duties/duty_log.hpp"
#include "shared/ethereum/signing_root.hpp"

namespace holdfast::duties {

using beacon::AttesterDuty;
using beacon::BeaconNode;
using ethereum::SingleAttestation;

namespace {

// The validator has attested to a later target since. That can happen while the last epoch's attestations, which the previous
// process has published, are published again; it is no missed duty.
bool is_superseded(const protection::Denial& denial, const ethereum::AttestationData& data) {
    const auto* record = std::get_if<protection::AttestationMark>(&denial.record);
    return denial.kind == protection::Denial::Kind::kRefused && record != nullptr && record->target > data.target.epoch;
}

// The source that the validator needs, if the refusal is a lockout.
std::optional<Epoch> needed_source(const protection::Denial& denial, const ethereum::AttestationData& data) {
    const auto* record = std::get_if<protection::AttestationMark>(&denial.record);
    const bool surrounds = record != nullptr && data.source.epoch < record->source && data.target.epoch > record->target;
    return surrounds ? std::optional{record->source} : std::nullopt;
}

// Another active-active instance attests for the validator in this epoch.
bool is_left_to_peer(const protection::Denial& denial, const ethereum::AttestationData& data) {
    const auto* record = std::get_if<protection::AttestationMark>(&denial.record);
    return denial.preceded && record != nullptr && record->target == data.target.epoch && !record->signing_root.is_zero();
}

void report_refusal(SlotReport& report, const protection::Denial& denial, const ethereum::AttestationData& data,
                    ValidatorIndex index) {
    const ValidatorNames validator{index};
    if (denial.kind == protection::Denial::Kind::kFenced) return report.miss(MissedReason::kFenced, validator, denial.reason);
    if (denial.suspended) return report.miss(MissedReason::kSuspended, validator, denial.reason);
    if (denial.bounded) return report.miss(MissedReason::kBelowFloor, validator, denial.reason);
    const std::optional<Epoch> needed = needed_source(denial, data);
    if (!needed) return report.miss(MissedReason::kRefused, validator, denial.reason);
    report.miss(MissedReason::kLockedOut, validator, explain_lockout(*needed, data.source.epoch));
}

}  // namespace

AttestationPublisher::Offered::Offered(std::shared_ptr<beacon::Broadcast> of, const ethereum::AttestationData& with,
                                       std::vector<AttesterDuty> all, SteadyTime until)
    : offer{std::move(of)}, data{with}, useful_until{until} {
    for (std::size_t i = 0; i < all.size(); ++i) duties.emplace(i, all[i]);
}

AttestationPublisher::Work AttestationPublisher::make_work(const SlotReport& report, Pending pending, SteadyTime end) const {
    Work work;
    work.slot = report.slot;
    work.pending = std::move(pending);
    work.slot_start = parts_.slots.start_of(report.slot);
    work.end = end;
    if (!report.vote) return work;
    work.data = report.vote->data;
    work.domain = parts_.domain_at(ethereum::kDomainBeaconAttester, work.data.target.epoch);
    return work;
}

bool AttestationPublisher::has_attested(ValidatorIndex validator, Epoch target) const {
    const auto done = attested_.find(validator);
    return done != attested_.end() && done->second >= target;
}

bool AttestationPublisher::may_go_on(Slot slot, bool before_opening) const {
    return parts_.may_perform(slot) || (before_opening && !parts_.gate.closed() && !parts_.approver.fenced_by());
}

Task<void> AttestationPublisher::perform_vote(SlotReport& report, Work& work) {
    const bool go_on = may_go_on(work);
    if (go_on && report.gave_up) {
        report.miss(report.gave_up->reason, names_of_duties(work.pending), report.gave_up->detail);
        work.pending.clear();
        co_return;
    }
    if (go_on && !work.pending.empty()) {
        const Counted performing{performing_};
        co_await approve_and_publish(report, work);
    }
}

std::optional<std::string> AttestationPublisher::disputed(const Work& work) const {
    return disputes_.obstacle_for(work.data.target);
}

Task<void> AttestationPublisher::approve_and_publish(SlotReport& report, Work& work) {
    for (;;) {
        // The current slot's attestation waits for the dispute to end: it may be a brief one.
        const bool blocked = disputed(work).has_value();
        if (blocked && (report.caught_up || report.adopted)) break;
        if (!blocked) co_await attempt(report, work);
        if (work.pending.empty() || work.postponed || !may_go_on(work)) co_return;
        // The protectors may have refused because of a dispute that is news to us, or it may be over.
        disputes_.refresh();
        // No quorum yet: the same question again is harmless, and a protector may come back.
        if (parts_.clock.steady() + options_.quorum_retry >= work.end) break;
        co_await sleep_for(parts_.clock, options_.quorum_retry);
        if (!may_go_on(work)) co_return;
    }
    const std::optional<std::string> dispute = disputed(work);
    if (dispute) disputes_.on_refusal(work.data.target);
    report.miss(dispute ? MissedReason::kDisputedCheckpoints : MissedReason::kNoQuorum, names_of_duties(work.pending),
                dispute.value_or(work.no_quorum));
    work.pending.clear();
}

Task<void> AttestationPublisher::attempt(SlotReport& report, Work& work) {
    const Slot live_slot = co_await live_chain_.waiver_for(work.data);
    std::optional<HeldSource> held;
    if (options_.source_guard != nullptr) held = co_await options_.source_guard->review(work.data, work.end);
    if (!may_go_on(work) || disputed(work)) co_return;
    if (held && held->lacks_quorum) {
        work.no_quorum = held->why;
        co_return;
    }
    if (held) {
        work.postponed = held->retry && !report.adopted;
        if (work.postponed) co_return;
        report.miss(MissedReason::kChainSplit, names_of_duties(work.pending), held->why);
        work.pending.clear();
        co_return;
    }
    std::vector<PublicKey> keys;
    keys.reserve(work.pending.size());
    for (const auto& [key, duty] : work.pending) keys.push_back(key);
    const Duration timeout = std::max<Duration>(parts_.nodes.spec().slot_duration() / 6, options_.quorum_timeout_min);
    const SteadyTime deadline = std::min(work.end, parts_.clock.steady() + timeout);
    // Nothing is signed before the quorum's yes; the message's part of the work is done meanwhile.
    parts_.door.prepare(ethereum::attestation_signing_root(work.data, work.domain), keys.size());
    protection::Decision decision =
        co_await parts_.approver.approve_attestation(work.data, work.domain, std::move(keys), deadline, live_slot);
    for (const protection::Denial& denial : decision.denials) {
        if (denial.kind == protection::Denial::Kind::kNoQuorum) {
            work.no_quorum = denial.reason;
        } else if (const auto refused = work.pending.extract(denial.key)) {
            if ((report.adopted && is_superseded(denial, work.data)) || is_left_to_peer(denial, work.data)) {
                --report.due;
            } else {
                report_refusal(report, denial, work.data, refused.mapped().validator_index);
            }
        }
    }
    if (decision.approvals.empty() || !may_go_on(work)) co_return;
    if (!report.approved) report.approved = parts_.clock.now() - work.slot_start;
    std::vector<PublicKey> approved;
    for (signing::Approval& approval : decision.approvals) {
        approval.show({work.data, work.domain});
        approved.insert(approved.end(), approval.names().begin(), approval.names().end());
    }
    ParallelSigning::Sign sign_place = [this, approvals = std::move(decision.approvals), slot = work.slot,
                                        before_opening = work.before_opening](std::vector<PublicKey> of_place) {
        return sign(approvals, std::move(of_place), slot, before_opening);
    };
    ParallelSigning places{parts_.executor, parts_.clock, parts_.door, std::move(approved), std::move(sign_place)};
    for (;;) {
        const std::optional<SignedBatch> part = co_await places.next();
        if (!part) co_return;
        std::vector<SingleAttestation> attestations = take_signed(report, work, *part);
        if (!attestations.empty()) co_await publish(report, work, std::move(attestations));
    }
}

// Those of `keys` that are approved.
Task<SignedBatch> AttestationPublisher::sign(std::vector<signing::Approval> approvals, std::vector<PublicKey> keys, Slot slot,
                                             bool before_opening) {
    const std::unordered_set<PublicKey> wanted{keys.begin(), keys.end()};
    SignedBatch part;
    for (signing::Approval& approval : approvals) {
        approval.narrow([&wanted](const PublicKey& key) { return wanted.contains(key); });
        if (approval.keys().empty()) continue;
        if (!may_go_on(slot, before_opening)) break;
        part.keys.insert(part.keys.end(), approval.names().begin(), approval.names().end());
        const Result<std::vector<signing::SignedKey>> result = co_await parts_.door.sign_approved(std::move(approval));
        if (result) {
            part.made.insert(part.made.end(), result.value().begin(), result.value().end());
        } else {
            part.why_not = result.error().message;
        }
    }
    co_return part;
}

std::vector<SingleAttestation> AttestationPublisher::take_signed(SlotReport& report, Work& work, const SignedBatch& part) {
    std::unordered_map<PublicKey, AttesterDuty> ours;
    for (const PublicKey& key : part.keys) {
        const auto node = work.pending.extract(key);
        if (node) ours.emplace(key, node.mapped());
    }
    std::vector<SingleAttestation> attestations;
    work.signed_now.clear();
    for (const signing::SignedKey& made : part.made) {
        const auto found = ours.find(made.key);
        if (found == ours.end()) continue;
        const AttesterDuty& duty = found->second;
        leave_out(duty.validator_index, work.data.target.epoch);
        work.signed_now.push_back(duty);
        attestations.push_back({duty.committee_index, duty.validator_index, work.data, made.signature});
        ours.erase(found);
    }
    report.miss(MissedReason::kSigningFailed, names_of_duties(ours),
                part.why_not.empty() ? "the signer returned no signature for the key" : part.why_not);
    return attestations;
}

Task<void> AttestationPublisher::publish(SlotReport& report, Work& work, std::vector<SingleAttestation> attestations) {
    const ethereum::ChainSpec spec = parts_.nodes.spec();
    const ethereum::ForkName fork = spec.fork_at(work.data.target.epoch).name;
    const Root& block = work.data.beacon_block_root;
    late_delivery_.published(report.slot, block, who_announced_(block), attestations, fork,
                             parts_.clock.steady() + options_.publish_timeout);
    // A block may include a vote until the end of the epoch after it (EIP-7045).
    const SteadyTime useful_until = parts_.clock.steady_at(parts_.slots.start_of(spec.first_slot(work.data.target.epoch + 2)));
    const Duration slot = spec.slot_duration();
    const beacon::BroadcastOptions how{attestations.size(), useful_until, options_.publish_timeout, slot / 48, 4 * slot};
    Offered offered{
        parts_.nodes.offer(
            beacon::posting(&beacon::BeaconNode::publish_attestations, beacon::encode_attestations(attestations), fork), how),
        work.data, std::move(work.signed_now), useful_until};
    // Whoever waits for this (a handover, the gate, keys that need another question to the quorum) waits for no second post.
    co_await offered.offer->responded(work.before_opening ? work.end : std::max(work.end, parts_.clock.steady() + slot / 6));
    co_await book_taken(report, offered, parts_.clock.steady());
    if (!offered.duties.empty()) work.offered.push_back(std::move(offered));
}

// What nodes have not taken by `until` goes on beside, and is reported once more.
Task<void> AttestationPublisher::settle(SlotReport& report, Work& work, SteadyTime until) {
    for (Offered& offered : work.offered) {
        co_await book_taken(report, offered, std::min(until, offered.useful_until));
        if (offered.duties.empty()) continue;
        if (parts_.clock.steady() >= offered.useful_until) {
            report.miss(MissedReason::kPublishFailed, names_of_duties(offered.duties), offered.why);
            continue;
        }
        report.waiting += offered.duties.size();
        report.waiting_for = offered.why;
        SlotReport later = report;
        offering_.spawn("retry of unaccepted attestations", offer_on(std::move(later), std::move(offered)));
    }
    work.offered.clear();
}

// Waits until nodes have taken the votes, or `until`; those that they have leave `offered`.
Task<void> AttestationPublisher::book_taken(SlotReport& report, Offered& offered, SteadyTime until) {
    const Result<beacon::Refusals> left = co_await offered.offer->accepted(until);
    if (!left) {
        offered.why = left.error().message;
        co_return;
    }
    std::vector<AttesterDuty> taken;
    std::map<std::size_t, AttesterDuty> rest;
    for (auto& [index, duty] : offered.duties) {
        const auto refused = std::ranges::find(left.value(), index, &beacon::Refusal::index);
        if (refused == left.value().end()) {
            taken.push_back(duty);
        } else {
            offered.why = refused->why;
            rest.emplace(index, duty);
        }
    }
    offered.duties = std::move(rest);
    if (taken.empty()) co_return;
    report.attested += taken.size();
    for (const AttesterDuty& duty : taken) report.published.add(duty.validator_index);
    if (!report.posted)
        report.posted =
            parts_.clock.now() - (parts_.clock.steady() - *offered.offer->first()) - parts_.slots.start_of(report.slot);
    if (on_published_) on_published_(offered.data, taken);
}

// The slot is over, and its votes are still of use: reported once more when nodes have taken them, or can't any more.
Task<void> AttestationPublisher::offer_on(SlotReport report, Offered offered) {
    report.due = offered.duties.size();
    report.attested = 0;
    report.published = {};
    report.waiting = 0;
    report.missed.clear();
    report.posted.reset();
    report.caught_up = true;
    co_await book_taken(report, offered, offered.useful_until);
    report.miss(MissedReason::kPublishFailed, names_of_duties(offered.duties), offered.why);
    finish(report);
}

Task<void> AttestationPublisher::stop() {
    offering_.cancel();
    co_await offering_.join();
    co_await late_delivery_.stop();
}

void AttestationPublisher::leave_out(ValidatorIndex validator, Epoch target) {
    Epoch& last = attested_.try_emplace(validator, target).first->second;
    last = std::max(last, target);
}

AttestationPublisher::Pending AttestationPublisher::pending_at(Slot slot) const {
    Pending pending;
    const Epoch target = parts_.nodes.spec().epoch_of(slot);
    for (const AttesterDuty& duty : book_.at(slot)) {
        if (!has_attested(duty.validator_index, target)) pending.emplace(duty.key, duty);
    }
    return pending;
}

void AttestationPublisher::finish(const SlotReport& report) {
    if (report.due == 0) return;
    if (report.only_decided) {
        log_debug("{}", describe(report));
    } else {
        log_attestations(report, describe(report), report.published, report.waiting > 0);
    }
    if (observer_) observer_(report);
}

}  // namespace holdfast::duties
