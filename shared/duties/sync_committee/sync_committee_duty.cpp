#include "shared/duties/sync_committee/sync_committee_duty.hpp"

#include <algorithm>
#include <utility>

#include "shared/base/tick.hpp"
#include "shared/beacon/committees_encode.hpp"
#include "shared/duties/agreement/agreement.hpp"
#include "shared/duties/performing.hpp"
#include "shared/duties/retrying_request.hpp"
#include "shared/ethereum/signing_root.hpp"

namespace holdfast::duties {

using beacon::BeaconNode;
using beacon::SyncDuty;
using ethereum::SyncCommitteeMessage;

namespace {

// While heads are asked for: between two looks at what events have told meanwhile.
constexpr Duration kLook = std::chrono::milliseconds{50};

// So long messages wait for the slot's attestations: 250 ms of a slot of 12 s. They are needed when aggregation begins.
Duration attestations_wait(const DutyParts& parts) { return parts.nodes.spec().slot_duration() / 48; }

}  // namespace

SyncCommitteeDuty::SyncCommitteeDuty(DutyParts parts, const SyncMembers& members, SyncOptions options, DutyObserver observer)
    : parts_{std::move(parts)},
      members_{members},
      options_{std::move(options)},
      observer_{std::move(observer)},
      tasks_{parts_.executor},
      contributions_{parts_, members_, tasks_,
                     [this](Slot slot) {
                         const auto found = blocks_.find(slot);
                         return found == blocks_.end() ? std::nullopt : std::optional<Root>{found->second};
                     },
                     observer_} {}

void SyncCommitteeDuty::on_event(const beacon::NodeEventAt& at) {
    const auto* head = std::get_if<beacon::HeadEvent>(&at.event);
    if (head == nullptr || head->execution_optimistic || !members_.exist()) return;
    // Also events of the next slot, for a clock that is a little late.
    const Slot now = parts_.slots.slot_at(parts_.clock.now());
    if (head->slot < now || head->slot > now + 1) return;
    heads_of(head->slot)->announced(at.node, head->block);
    head_changed_.notify_all();
}

const std::shared_ptr<HeadMajority>& SyncCommitteeDuty::heads_of(Slot slot) {
    std::shared_ptr<HeadMajority>& heads = heads_[slot];
    if (!heads) heads = std::make_shared<HeadMajority>(parts_.nodes.size(), parts_.nodes.threshold());
    return heads;
}

std::vector<bool> SyncCommitteeDuty::fit() const {
    std::vector<bool> result(parts_.nodes.size());
    for (std::size_t i = 0; i < result.size(); ++i) result[i] = parts_.nodes.fit(i) && !parts_.nodes.outvoted(i);
    return result;
}

Task<void> SyncCommitteeDuty::perform(Slot slot) {
    if (!members_.exist()) co_return;
    heads_.erase(heads_.begin(), heads_.lower_bound(slot));
    blocks_.erase(blocks_.begin(), blocks_.lower_bound(slot));
    // Just after a start, the slot's other duties may be known before the committee is.
    const SteadyTime end = last_moment(parts_, slot);
    while (!members_.known(parts_.epoch_of(slot + 1))) {
        if (parts_.clock.steady() >= end) co_return;
        co_await sleep_for(parts_.clock, kLook);
    }
    SideBySide both{tasks_};
    both.add("sync committee messages", send_messages(slot));
    both.add("sync committee contributions", contribute(slot));
    co_await both.join();
}

// Whoever stands by signs nothing ahead.
Task<void> SyncCommitteeDuty::contribute(Slot slot) {
    while (!parts_.gate.closed()) {
        co_await contributions_.prepare(slot);
        if (contributions_.complete(slot) || !proofs_may_come(parts_, slot, parts_.nodes.spec().contribution_due(slot))) break;
        co_await sleep_for(parts_.clock, ask_again(parts_));
    }
    co_await contributions_.perform(slot);
    if (!parts_.gate.closed()) co_await contributions_.prepare(slot + 1);
}

Task<void> SyncCommitteeDuty::send_messages(Slot slot) {
    DutyReport report = begin_report(parts_, DutyKind::kSyncMessage, slot, parts_.nodes.spec().sync_message_due(slot));
    const SteadyTime end = last_moment(parts_, slot);
    const std::optional<Obstacle> obstacle = find_obstacle(parts_, report, end);
    std::optional<Root> block;
    std::string why_not;
    if (!obstacle) {
        Task<std::optional<Root>> candidate = decide(slot, end);
        const Result<Root> head = co_await parts_.agreement->sync_head(slot, end, std::move(candidate));
        if (head) {
            block = head.value();
        } else {
            why_not = head.error().message;
        }
    }
    std::vector<SyncDuty> members = without_held_back(parts_, members_at(slot));
    report.due = members.size();
    for (const SyncDuty& member : members) report.validators.add(member.validator_index);
    if (members.empty()) co_return;
    if (block) {
        blocks_.insert_or_assign(slot, *block);
        heads_of(slot)->set_fit(fit());  // decide() may not have run
        report.decided = since_start_of(parts_, slot);
        report.what = "block " + to_short_hex(*block) + ", head of " + std::to_string(heads_of(slot)->count(*block)) + " of " +
                      std::to_string(parts_.nodes.fit_count()) + " nodes";
    }
    const bool may = co_await wait_to_perform(parts_, report, end);
    if (!may) {
        leave_to_others(report, report.due);
    } else if (obstacle) {
        report.miss(obstacle->reason, report.due, obstacle->detail);
    } else if (!block) {
        report.miss(MissedReason::kNoHead, report.due, parts_.nodes.fit_count() == 0 ? "no beacon node is synced" : why_not);
    } else {
        const Counted performing{performing_};
        co_await send(report, *block, std::move(members), end);
    }
    leave_to_the_one_before(report);
    finish_report(report, observer_);
}

Task<void> SyncCommitteeDuty::send(DutyReport& report, Root block, std::vector<SyncDuty> members, SteadyTime end) {
    if (options_.attestations_first) {
        const SteadyTime until = std::min(end, parts_.clock.steady() + attestations_wait(parts_));
        co_await options_.attestations_first(report.slot, until);
    }
    if (parts_.may_perform(report.slot)) {
        co_await sign_and_publish(report, block, std::move(members));
    } else {
        leave_to_others(report, report.due);
    }
}

Task<std::optional<Root>> SyncCommitteeDuty::decide(Slot slot, SteadyTime end) {
    const std::shared_ptr<HeadMajority> heads = heads_of(slot);
    const ethereum::ChainSpec spec = parts_.nodes.spec();
    const SteadyTime due = parts_.start_of(slot) + spec.sync_message_due(slot);
    const SteadyTime own_block_due = parts_.start_of(slot) + (spec.sync_message_due(slot) + spec.contribution_due(slot)) / 2;
    const auto waits = [&](SteadyTime now) {
        return now < due || (now < own_block_due && options_.own_block && options_.own_block(slot));
    };
    // Which nodes are fit may change without an event.
    for (SteadyTime now = parts_.clock.steady(); waits(now); now = parts_.clock.steady()) {
        heads->set_fit(fit());
        const std::optional<Root> block = heads->announced_by_enough();
        if (block) co_return block;
        const SteadyTime look = next_aligned_tick(now, parts_.nodes.spec().slot_duration() / 12);
        co_await head_changed_.wait_until(parts_.clock, std::min(now < due ? due : own_block_due, look));
    }
    if (!due_at(slot)) co_return std::nullopt;
    co_return co_await ask_heads(heads, end);
}

// All fit nodes, each again and again, until one of them has answered. A head event that comes meanwhile counts.
Task<std::optional<Root>> SyncCommitteeDuty::ask_heads(std::shared_ptr<HeadMajority> heads, SteadyTime end) {
    RetryingRequest<Root>::Send question = [this, end](std::size_t node) {
        return parts_.nodes.node(node).block_root("head", end);
    };
    RetryingRequest<Root> asking{parts_, ask_again(parts_), std::move(question)};
    SteadyTime until = end;
    while (!asking.over() && parts_.clock.steady() < until) {
        const std::optional<beacon::NodeAnswer<Root>> answer =
            co_await asking.next(std::min(until, parts_.clock.steady() + kLook));
        if (answer && answer->result && !parts_.nodes.outvoted(answer->node)) {
            heads->told(answer->node, answer->result.value());
            until = std::min(until, parts_.clock.steady() + answer_wait(parts_));
            asking.settle();
        } else if (answer) {
            heads->failed(answer->node);
        }
        heads->set_fit(fit());
        const std::optional<Root> block = heads->certain();
        if (block) co_return block;
    }
    co_return heads->most();
}

// The same message for all: signed in one go.
Task<void> SyncCommitteeDuty::sign_and_publish(DutyReport& report, Root block, std::vector<SyncDuty> members) {
    signing::Message message;
    message.kind = signing::MessageKind::kSyncCommitteeMessage;
    message.object_root = block;
    message.domain = parts_.domain_at(ethereum::kDomainSyncCommittee, report.epoch);
    message.slot = report.slot;
    std::vector<PublicKey> keys;
    std::unordered_map<PublicKey, ValidatorIndex> indices;
    for (const SyncDuty& member : members) {
        keys.push_back(member.key);
        indices.emplace(member.key, member.validator_index);
    }
    const SignedAll all =
        co_await sign_with_all(parts_.door, std::move(message), std::move(keys), signing::Urgency::kAttestation);
    std::vector<SyncCommitteeMessage> messages;
    for (const signing::SignedKey& made : all.made) {
        messages.push_back({report.slot, block, indices[made.key], made.signature});
    }
    report.miss(MissedReason::kSigningFailed, members.size() - messages.size(), all.why_not);
    const std::size_t count = messages.size();
    if (count == 0) co_return;
    beacon::Posting post = beacon::posting(&BeaconNode::publish_sync_messages, beacon::encode_sync_messages(messages));
    co_await publish_list(parts_, report, std::move(post), count);
}

Task<void> SyncCommitteeDuty::stop() {
    tasks_.cancel();
    co_await tasks_.join();
}

}  // namespace holdfast::duties
