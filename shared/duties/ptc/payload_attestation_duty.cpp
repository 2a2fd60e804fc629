#include "shared/duties/ptc/payload_attestation_duty.hpp"

#include <algorithm>
#include <utility>

#include "shared/beacon/committees_encode.hpp"
#include "shared/duties/performing.hpp"
#include "shared/duties/ptc/payload_majority.hpp"
#include "shared/duties/retrying_request.hpp"
#include "shared/ethereum/signing_root.hpp"
#include "shared/ethereum/ssz.hpp"

namespace holdfast::duties {

using beacon::BeaconNode;
using beacon::PtcDuty;
using ethereum::PayloadAttestationData;
using ethereum::PayloadAttestationMessage;

namespace {

constexpr std::size_t kSlotsRemembered = 8;

}  // namespace

PayloadAttestationDuty::PayloadAttestationDuty(DutyParts parts, const PayloadDutiesService& duties, DutyObserver observer)
    : parts_{std::move(parts)}, duties_{duties}, observer_{std::move(observer)} {}

void PayloadAttestationDuty::on_event(const beacon::NodeEventAt& at) {
    const Slot now = parts_.slots.slot_at(parts_.clock.now());
    const auto* payload = std::get_if<beacon::PayloadAvailableEvent>(&at.event);
    if (payload != nullptr && payload->slot <= now + 1) {
        available_[payload->slot][at.node] = payload->block;
        available_.erase(available_.begin(), available_.lower_bound(now));
        announced_.notify_all();
    }
    const auto* head = std::get_if<beacon::HeadEvent>(&at.event);
    if (head == nullptr || head->slot > now + 1) return;
    with_block_.insert(head->slot);
    while (with_block_.size() > kSlotsRemembered) with_block_.erase(with_block_.begin());
}

Task<void> PayloadAttestationDuty::perform(Slot slot) {
    if (parts_.fork_of(slot) < ethereum::ForkName::kGloas) co_return;
    const Duration due = parts_.nodes.spec().payload_attestation_due(slot);
    Outcome outcome;
    if (parts_.policy.early_payload_attestation) outcome = co_await decide_early(slot, parts_.start_of(slot) + due);
    if (!outcome.data) co_await sleep_until(parts_.clock, parts_.slots.start_of(slot) + due);
    std::vector<PtcDuty> members = without_held_back(parts_, duties_.members_at(slot));
    if (members.empty()) co_return;
    DutyReport report = begin_report(parts_, DutyKind::kPayloadAttestation, slot, due);
    report.due = members.size();
    for (const PtcDuty& member : members) report.validators.add(member.validator_index);
    const SteadyTime end = last_moment(parts_, slot);
    const std::optional<Obstacle> obstacle = find_obstacle(parts_, report, end);
    std::vector<std::size_t> all_nodes;
    if (!obstacle && !outcome.data) outcome = co_await decide(slot, end, std::move(all_nodes));
    if (!obstacle) outcome = co_await parts_.agreement->payload_status(slot, end, std::move(outcome));
    if (outcome.no_block) co_return;
    if (outcome.data) report.decided = since_start_of(parts_, slot);
    report.what = outcome.detail;
    const bool may = co_await wait_to_perform(parts_, report, end);
    if (!may) {
        leave_to_others(report, report.due);
    } else if (obstacle) {
        report.miss(obstacle->reason, report.due, obstacle->detail);
    } else if (!outcome.data) {
        report.miss(MissedReason::kNoPayloadStatus, report.due, outcome.detail);
    } else {
        const Counted performing{performing_};
        co_await sign_and_publish(report, *outcome.data, std::move(members));
    }
    leave_to_the_one_before(report);
    finish_report(report, observer_);
}

std::vector<std::size_t> PayloadAttestationDuty::nodes_with_payload(Slot slot) const {
    const auto announced = available_.find(slot);
    if (announced == available_.end()) return {};
    std::map<Root, std::vector<std::size_t>> by_block;
    for (const auto& [node, block] : announced->second) {
        if (parts_.nodes.fit(node)) by_block[block].push_back(node);
    }
    const std::size_t needed = std::min(parts_.nodes.threshold(), parts_.nodes.fit_count());
    for (const auto& [block, nodes] : by_block) {
        if (nodes.size() >= needed) return nodes;
    }
    return {};
}

// A positive answer is final, while a negative one can change until the deadline. Only nodes that announced the payload are
// asked: Prysm rejects the request with 503 until its answer is final.
Task<PayloadAttestationDuty::Outcome> PayloadAttestationDuty::decide_early(Slot slot, SteadyTime deadline) {
    Outcome none;
    while (nodes_with_payload(slot).empty()) {
        const bool news = co_await announced_.wait_until(parts_.clock, deadline);
        if (!news) co_return none;
    }
    if (duties_.members_at(slot).empty() || parts_.clock.steady() >= deadline) co_return none;
    std::vector<std::size_t> nodes = nodes_with_payload(slot);
    const Root block = available_.at(slot).at(nodes.front());
    Outcome outcome = co_await decide(slot, deadline, std::move(nodes));
    const PayloadAttestationData present{block, slot, true, true};
    if (outcome.data != present) co_return none;
    co_return outcome;
}

// Until one node has an answer, and a moment longer for the others. There is no block if every node says so and none has
// announced one.
Task<PayloadAttestationDuty::Outcome> PayloadAttestationDuty::decide(Slot slot, SteadyTime end, std::vector<std::size_t> only) {
    RetryingRequest<PayloadAttestationData>::Send question = [this, slot, end](std::size_t node) {
        return parts_.nodes.node(node).payload_attestation_data(slot, end);
    };
    RetryingRequest<PayloadAttestationData> asking{parts_, ask_again(parts_), std::move(question), std::move(only)};
    PayloadMajority majority;
    Outcome outcome;
    outcome.detail = "no beacon node is synced";
    bool seen_none = false;
    SteadyTime until = end;
    while (!outcome.data && !outcome.no_block && !asking.over() && parts_.clock.steady() < until) {
        const std::optional<beacon::NodeAnswer<PayloadAttestationData>> answer = co_await asking.next(until);
        if (!answer) continue;
        if (!answer->result) {
            seen_none = seen_none || answer->result.error().code == ErrorCode::kNotFound;
            outcome.detail = answer->result.error().message;
        } else if (answer->result.value().slot != slot) {
            outcome.detail = "beacon node " + std::to_string(answer->node + 1) + " returned data for another slot";
        } else {
            if (!majority.most()) until = std::min(end, parts_.clock.steady() + answer_wait(parts_));
            asking.settle();
            majority.said(answer->result.value());
        }
        outcome.data = majority.certain(asking.open());
        outcome.no_block = asking.unresponsive() == 0 && !majority.most() && seen_none && !with_block_.contains(slot);
    }
    if (!outcome.data) outcome.data = majority.most();
    outcome.no_block = !outcome.data && seen_none && !with_block_.contains(slot);
    if (outcome.data) {
        outcome.detail = "block " + to_short_hex(outcome.data->beacon_block_root) + " with" +
                         (outcome.data->payload_present ? "" : "out") + " payload, according to " +
                         std::to_string(majority.count(*outcome.data)) + " of " + std::to_string(asking.asked()) + " nodes";
    }
    co_return outcome;
}

// The same message for all: signed in one go.
Task<void> PayloadAttestationDuty::sign_and_publish(DutyReport& report, PayloadAttestationData data,
                                                    std::vector<PtcDuty> members) {
    signing::Message message;
    message.kind = signing::MessageKind::kPayloadAttestation;
    message.object_root = ethereum::ssz::hash_tree_root(data);
    message.domain = parts_.domain_at(ethereum::kDomainPtcAttester, report.epoch);
    message.object = ethereum::ssz::serialize(data);
    message.slot = report.slot;
    std::vector<PublicKey> keys;
    std::unordered_map<PublicKey, ValidatorIndex> indices;
    for (const PtcDuty& member : members) {
        keys.push_back(member.key);
        indices.emplace(member.key, member.validator_index);
    }
    const SignedAll all =
        co_await sign_with_all(parts_.door, std::move(message), std::move(keys), signing::Urgency::kAttestation);
    std::vector<PayloadAttestationMessage> messages;
    for (const signing::SignedKey& made : all.made) messages.push_back({indices[made.key], data, made.signature});
    report.miss(MissedReason::kSigningFailed, members.size() - messages.size(), all.why_not);
    const std::size_t count = messages.size();
    if (count == 0) co_return;
    beacon::Posting post = beacon::posting(&BeaconNode::publish_payload_attestations,
                                           beacon::encode_payload_attestations(messages), parts_.fork_of(report.slot));
    co_await publish_list(parts_, report, std::move(post), count);
}

Task<void> PayloadAttestationDuty::stop() { co_return; }

}  // namespace holdfast::duties
