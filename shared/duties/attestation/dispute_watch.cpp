#include "shared/duties/attestation/dispute_watch.hpp"

#include <algorithm>

#include "shared/base/log.hpp"
#include "shared/base/tick.hpp"
#include "shared/signing/safety_rule.hpp"

namespace holdfast::duties {

using protection::Dispute;

namespace {

constexpr std::uint64_t kLiveBranchEpochs = 2;

// Such a node vouches for no branch.
bool is_gone(const beacon::NodeState& node) {
    using beacon::Fitness;
    return node.fitness != Fitness::kFit && node.fitness != Fitness::kBehind && node.fitness != Fitness::kFailing;
}

}  // namespace

std::string explain_open_dispute(const Dispute& dispute) {
    if (dispute.agreed) {
        return describe(dispute) + ". Its remaining beacon nodes have target " + to_string(dispute.agreed->epoch) + "/" +
               to_hex(dispute.agreed->root) +
               ". No instance attests until a threshold of some instance's nodes confirms that. Repair the nodes, or override "
               "with `" +
               dismiss_command(dispute) + "`";
    }
    return describe(dispute) + ". No instance attests until the beacon nodes of " + dispute.witness +
           " agree again. Repair or remove the node on the invalid chain, or override with `" + dismiss_command(dispute) + "`";
}

Task<void> DisputeWatch::keep_in_sync() {
    std::optional<Epoch> reminded;
    for (;;) {
        refresh_wanted_ = false;
        co_await exchange();
        const Epoch epoch = parts_.epoch_of(parts_.slots.slot_at(parts_.clock.now()));
        const Dispute* blocking = disputes_.blocking(epoch);
        if (blocking != nullptr && blocking->epoch() < epoch && std::exchange(reminded, epoch) != epoch) {
            log_error("Still not attesting: {}", explain_open_dispute(*blocking));
        }
        // Late in the slot, when nothing is urgent; more often while a dispute holds up duties.
        const Duration slot = parts_.nodes.spec().slot_duration();
        const SteadyTime now = parts_.clock.steady();
        SteadyTime next = parts_.start_of(parts_.slots.slot_at(parts_.clock.now())) + slot * 3 / 4;
        if (next <= now) next += slot;
        next = std::min(at_slot_tick(next, slot), blocking != nullptr ? next_aligned_tick(now, slot / 12) : now + slot);
        if (!refresh_wanted_) co_await refresh_.wait_until(parts_.clock, next);
    }
}

Task<void> DisputeWatch::exchange() {
    const std::optional<std::uint64_t> sent = own() != nullptr ? std::optional{own()->sequence} : std::nullopt;
    std::vector<Dispute> known = disputes_.all();
    const SteadyTime deadline = parts_.clock.steady() + parts_.nodes.spec().slot_duration() / 2;
    const protection::DisputeExchange result = co_await quorum_.exchange_disputes(std::move(known), deadline);
    if (result.recorded) recorded_sequence_ = sent;
    merge(result.disputes);
}

void DisputeWatch::merge(const std::vector<Dispute>& disputes) {
    for (const Dispute& dispute : disputes_.merge(disputes)) {
        if (dispute.state == Dispute::State::kResolved) confirmed_.reset();
        if (dispute.open()) {
            log_error("Not attesting: {}", explain_open_dispute(dispute));
        } else {
            log_info("The checkpoint dispute of instance {} from epoch {} is {}", dispute.witness, dispute.epoch().value,
                     to_string(dispute.state));
        }
        // Some protectors may not have it yet.
        refresh();
    }
}

void DisputeWatch::refresh() {
    refresh_wanted_ = true;
    refresh_.notify_all();
}

void DisputeWatch::on_disagreement(std::vector<NodeData> answers) {
    if (awaits_agreement()) return;
    to_examine_ = std::move(answers);
    disagreement_.notify_all();
}

void DisputeWatch::on_agreement(const ethereum::Checkpoint& target) {
    ++agreements_;
    to_examine_.clear();
    to_review_.reset();
    absences_.clear();
    std::vector<Dispute> resolved;
    for (const Dispute& dispute : disputes_.all()) {
        const bool ends = &dispute == own() ? awaits_agreement() : dispute.open() && dispute.agreed == target;
        if (!ends || !in_force(SafetyRule::kAgreementEndsDispute)) continue;
        resolved.push_back(dispute);
        resolved.back().state = Dispute::State::kResolved;
        resolved.back().agreed = target;
    }
    merge(resolved);
    confirmed_ = target;
}

void DisputeWatch::on_no_agreement(std::vector<NodeData> responses) {
    if (own() == nullptr || !own()->open()) return;
    to_review_ = std::move(responses);
    disagreement_.notify_all();
}

void DisputeWatch::on_refusal(const ethereum::Checkpoint& target) {
    if (!obstacle(target.epoch)) refused_.emplace(target, parts_.clock.steady() + parts_.nodes.spec().slot_duration());
}

Task<void> DisputeWatch::examine_disagreements() {
    for (;;) {
        while (to_examine_.empty() && !to_review_) co_await disagreement_.wait();
        if (to_review_) {
            std::vector<NodeData> responses = std::move(*to_review_);
            to_review_.reset();
            co_await review(std::move(responses));
        }
        std::vector<NodeData> answers = std::exchange(to_examine_, {});
        std::erase_if(answers, [this](const NodeData& answer) { return !has_live_head(answer.node); });
        const std::uint64_t agreements = agreements_;
        const bool conflict = co_await conflicting(answers);
        if (conflict && agreements == agreements_ && !awaits_agreement() && in_force(SafetyRule::kDisagreementOpensDispute)) {
            open(answers);
        }
    }
}

// Different checkpoints for the same head are a conflict too, not lag.
Task<bool> DisputeWatch::conflicting(std::vector<NodeData> answers) {
    for (std::size_t i = 0; i < answers.size(); ++i) {
        for (std::size_t j = 0; j < i; ++j) {
            if (answers[i].data.beacon_block_root == answers[j].data.beacon_block_root) co_return true;
            const std::optional<bool> conflict = co_await parts_.nodes.branches_conflict(answers[i].node, answers[j].node);
            if (conflict.value_or(false)) co_return true;
        }
    }
    co_return false;
}

bool DisputeWatch::has_live_head(std::size_t node) const {
    const Slot head = parts_.nodes.states()[node].head_slot;
    const Slot live_until = head + kLiveBranchEpochs * parts_.nodes.spec().slots_per_epoch();
    return live_until >= parts_.slots.slot_at(parts_.clock.now()) || !in_force(SafetyRule::kDisputeNeedsLiveBranch);
}

// Publishes or withdraws the target of our only live branch.
Task<void> DisputeWatch::review(std::vector<NodeData> responses) {
    const std::optional<ethereum::Checkpoint> remaining = co_await remaining_target(std::move(responses));
    if (own() == nullptr || !own()->open() || own()->agreed == remaining) co_return;
    Dispute next = *own();
    ++next.sequence;
    next.agreed = remaining;
    merge({next});
}

// Empty while a rival branch may be live.
Task<std::optional<ethereum::Checkpoint>> DisputeWatch::remaining_target(std::vector<NodeData> responses) {
    std::erase_if(responses, [this](const NodeData& response) { return !has_live_head(response.node); });
    if (responses.empty()) co_return std::nullopt;
    const NodeData first = responses.front();
    const std::vector<beacon::NodeState> nodes = parts_.nodes.states();
    const bool may_return = note_absences(nodes);
    const auto differs = [&first](const NodeData& other) {
        return other.data.source != first.data.source || other.data.target != first.data.target;
    };
    if (may_return || std::ranges::any_of(responses, differs)) co_return std::nullopt;
    // A node that is behind or refuses duties still follows its branch.
    for (const beacon::NodeState& node : nodes) {
        const bool responded = std::ranges::find(responses, node.index, &NodeData::node) != responses.end();
        if (responded || is_gone(node) || !has_live_head(node.index)) continue;
        const std::optional<bool> conflict = co_await parts_.nodes.branches_conflict(node.index, first.node);
        if (conflict.value_or(true)) co_return std::nullopt;
    }
    co_return first.data.target;
}

// Whether a node has been gone for less than half an epoch: it may be the valid branch's only node, and be restarting.
bool DisputeWatch::note_absences(const std::vector<beacon::NodeState>& nodes) {
    absences_.resize(nodes.size());
    for (const beacon::NodeState& node : nodes) absences_[node.index] = is_gone(node) ? absences_[node.index] + 1 : 0;
    const std::uint64_t limit = parts_.nodes.spec().slots_per_epoch() / 2;
    return std::ranges::any_of(absences_, [limit](std::uint64_t slots) { return slots > 0 && slots < limit; });
}

void DisputeWatch::open(const std::vector<NodeData>& answers) {
    absences_.clear();
    Dispute dispute;
    dispute.witness = quorum_.instance();
    // The slot exceeds the sequence of any dispute from an earlier run, even one that we have not received yet.
    dispute.sequence = std::max(answers.front().data.slot.value, own() != nullptr ? own()->sequence + 1 : 0);
    for (const NodeData& answer : answers) {
        log_warn("Slot {}: beacon node {} reports target {}", answer.data.slot.value, parts_.nodes.node(answer.node).url(),
                 to_hex(answer.data.target.root));
        if (dispute.claims.size() < protection::kDisputeClaimsMax)
            dispute.claims.push_back({answer.data.source, answer.data.target});
    }
    merge({dispute});
}

std::optional<std::string> DisputeWatch::obstacle(Epoch target) const {
    const Dispute* dispute = disputes_.blocking(target);
    if (dispute == nullptr) return std::nullopt;
    return "reported by instance " + dispute->witness + " in epoch " + to_string(dispute->epoch());
}

std::optional<std::string> DisputeWatch::obstacle_for(const ethereum::Checkpoint& target) const {
    const Dispute* dispute = confirmed_ == target ? nullptr : disputes_.resolved_against(target);
    if (dispute == nullptr) return obstacle(target.epoch);
    return "the beacon nodes of instance " + dispute->witness + " have since agreed on another target";
}

bool DisputeWatch::needs_confirmation() const {
    return awaits_agreement() ||
           std::ranges::any_of(disputes_.all(), [this](const Dispute& dispute) { return dispute.open() || !confirmed_; });
}

std::optional<ethereum::Checkpoint> DisputeWatch::recently_refused() const {
    return refused_ && parts_.clock.steady() < refused_->second ? std::optional{refused_->first} : std::nullopt;
}

bool DisputeWatch::awaits_agreement() const { return own() != nullptr && own()->state != Dispute::State::kResolved; }

bool DisputeWatch::unrecorded() const { return own() != nullptr && own()->open() && recorded_sequence_ != own()->sequence; }

}  // namespace holdfast::duties
