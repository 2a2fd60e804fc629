#include "distributed/qbft/qbft_instance.hpp"

#include <algorithm>
#include <utility>

#include "distributed/rules.hpp"

namespace holdfast::distributed {

namespace {

bool needs_justification(const QbftMessage& message) {
    return (message.kind == QbftType::kProposal && message.round > 1) || message.kind == QbftType::kDecided ||
           (message.kind == QbftType::kRoundChange && message.prepared_round > 0);
}

// Messages are stored and forwarded, and peers cannot decode more than two levels of justifications. Padding below the top
// level is removed and not held against the sender: an honest node of release 46d078f forwards it.
void remove_padding(QbftMessage& message) {
    if (!needs_justification(message)) message.justification.clear();
    for (QbftMessage& nested : message.justification) remove_padding(nested);
}

// Whether to follow the authors of `messages`: to prepare a value that this node cannot validate, or to leave a round. One of
// them must be honest. An honest node may be on a fork, though, so for a head or parent they are followed only if the remaining
// nodes cannot form a quorum. With 3 or 6 nodes that takes one more.
bool follows_peers(const QbftSettings& settings, const std::vector<QbftMessage>& messages, std::set<std::size_t> suspects) {
    if (messages.size() <= settings.faulty) return false;
    if (settings.instance.kind != ConsensusKind::kAttestation && settings.instance.kind != ConsensusKind::kBlock) return true;
    std::set<std::size_t> taken = std::move(suspects);
    for (const QbftMessage& message : messages) taken.insert(message.author);
    return taken.size() + settings.quorum > settings.nodes;
}

}  // namespace

bool has_unexpected_justification(const QbftMessage& message) {
    return !needs_justification(message) && !message.justification.empty();
}

// --- validity ---

bool QbftInstance::is_leader(std::size_t node, std::uint64_t round) const {
    return node == leader_of(settings_.instance, round, settings_.nodes);
}

bool QbftInstance::is_of(const QbftMessage& message, QbftType kind) const {
    const bool here = message.instance == settings_.instance || !in_force(Rule::kOfThisInstance);
    return message.kind == kind && here && message.author < settings_.nodes && message.round > 0 &&
           (!in_force(Rule::kSignatureIsVerified) || settings_.is_authentic(message));
}

// `value` may be null for any value. Signatures are expensive, so they are verified last.
bool QbftInstance::is_quorum(const std::vector<QbftMessage>& messages, QbftType kind, std::uint64_t round,
                             const Root* value) const {
    if (messages.size() < settings_.quorum || messages.size() > settings_.nodes) return false;
    std::set<std::size_t> authors;
    for (const QbftMessage& message : messages) {
        if (message.round != round || (value != nullptr && message.value != *value)) return false;
        if (!authors.insert(message.author).second && in_force(Rule::kDistinctAuthors)) return false;
    }
    return std::ranges::all_of(messages, [this, kind](const QbftMessage& message) { return is_of(message, kind); });
}

const QbftMessage* QbftInstance::highest_prepared(const std::vector<QbftMessage>& changes) {
    const auto highest = std::ranges::max_element(changes, {}, &QbftMessage::prepared_round);
    return highest == changes.end() || highest->prepared_round == 0 ? nullptr : &*highest;
}

bool QbftInstance::is_justified_proposal(const QbftMessage& message) const {
    if (!is_leader(message.author, message.round)) return false;
    if (message.round == 1 || !in_force(Rule::kProposalNeedsChanges)) return true;
    if (!is_quorum(message.justification, QbftType::kRoundChange, message.round, nullptr)) return false;
    if (!std::ranges::all_of(message.justification, [this](const QbftMessage& change) { return is_justified(change); }))
        return false;
    const QbftMessage* prepared = highest_prepared(message.justification);
    return prepared == nullptr || prepared->value == message.value;
}

bool QbftInstance::is_justified(const QbftMessage& message) const {
    switch (message.kind) {
        case QbftType::kProposal: return is_justified_proposal(message);
        case QbftType::kPrepare:
        case QbftType::kCommit: return true;
        case QbftType::kRoundChange:
            return message.prepared_round == 0 ||
                   (message.prepared_round < message.round &&
                    is_quorum(message.justification, QbftType::kPrepare, message.prepared_round, &message.value));
        case QbftType::kDecided: return is_quorum(message.justification, QbftType::kCommit, message.round, &message.value);
    }
    return false;
}

std::vector<QbftMessage> QbftInstance::agreeing(const OfAuthors& messages, const Root& value) const {
    std::vector<QbftMessage> same;
    for (const auto& [author, message] : messages) {
        if (message.value == value) same.push_back(message);
    }
    return same;
}

// --- inputs ---

QbftActions QbftInstance::on_candidate(const Root& value, SteadyTime now) {
    QbftActions actions;
    if (candidate_ || decided_) return actions;
    candidate_ = value;
    if (!round_ends_) round_ends_ = now + settings_.first_round;
    propose(now, actions);
    return actions;
}

QbftActions QbftInstance::on_message(QbftMessage message, SteadyTime now) {
    QbftActions actions;
    if (message.author == settings_.me || has_unexpected_justification(message)) return actions;
    remove_padding(message);
    if (decided_) {
        // Send the decision to a peer that is still changing rounds.
        if (message.kind != QbftType::kRoundChange || !settings_.participates || !in_force(Rule::kDecisionIsShared))
            return actions;
        if (!is_of(message, message.kind)) return actions;
        QbftMessage response{QbftType::kDecided, settings_.instance, settings_.me, decision_justification_.front().round,
                             *decided_};
        response.signature = settings_.sign(response);
        response.justification = decision_justification_;
        actions.emplace_back(SendQbftMessage{std::move(response), message.author});
        return actions;
    }
    const auto is_in = [&message](const std::map<std::uint64_t, OfAuthors>& by_round) {
        const auto round = by_round.find(message.round);
        return round != by_round.end() && round->second.contains(message.author);
    };
    const auto is_old = [&] {
        const auto change = changes_.find(message.author);
        switch (message.kind) {
            case QbftType::kProposal: return message.round < round_ || (message.round == round_ && proposal_.has_value());
            case QbftType::kPrepare: return message.round < round_ || is_in(prepares_);
            case QbftType::kCommit: return is_in(commits_);
            case QbftType::kRoundChange: return change != changes_.end() && change->second.round >= message.round;
            case QbftType::kDecided: return false;
        }
        return false;
    };
    // Verify signatures last, and only for messages that can change the state.
    if (!is_old() && is_of(message, message.kind) && is_justified(message)) take(message, now, actions);
    return actions;
}

QbftActions QbftInstance::on_checked(const CheckValue& checked, Validation validation, SteadyTime now) {
    QbftActions actions;
    if (decided_ || checked.round != round_ || proposal_ != checked.value || prepared_) return actions;
    if (!in_force(Rule::kValueIsChecked)) validation = Validation::kGood;
    // Once every node has led a round, only the timer ends one: a split cluster would otherwise change rounds without pause.
    const bool change_at_once = validation == Validation::kBad && round_ <= settings_.nodes;
    if (change_at_once) {
        // The peers may stay in this round until it times out, so the next round's timer starts only then.
        const SteadyTime end = round_ends_.value_or(now + settings_.first_round);
        change_to(round_ + 1, now, actions, in_force(Rule::kRoundBeginsTogether) ? end : now);
        return actions;
    }
    waits_for_others_ = validation == Validation::kIfPeersAccept;
    if (validation == Validation::kGood || waits_for_others_) prepare(now, actions);
    return actions;
}

QbftActions QbftInstance::on_suspects(std::set<std::size_t> suspects, SteadyTime now) {
    QbftActions actions;
    suspects_ = std::move(suspects);
    if (!decided_) skip_suspects(now, actions);
    return actions;
}

QbftActions QbftInstance::on_time(SteadyTime now) {
    QbftActions actions;
    if (decided_ || !round_ends_ || now < *round_ends_ || !in_force(Rule::kRoundEnds)) return actions;
    change_to(round_ + 1, now, actions);
    return actions;
}

// --- transitions ---

// Sends the message to all peers and processes it locally.
void QbftInstance::broadcast(QbftMessage message, SteadyTime now, QbftActions& actions) {
    if (!settings_.participates && in_force(Rule::kSilentAfterRestart)) return;
    message.instance = settings_.instance;
    message.author = settings_.me;
    message.signature = settings_.sign(message);
    actions.emplace_back(SendQbftMessage{message, {}});
    take(message, now, actions);
}

void QbftInstance::take(const QbftMessage& message, SteadyTime now, QbftActions& actions) {
    switch (message.kind) {
        case QbftType::kProposal: return take_proposal(message, now, actions);
        case QbftType::kPrepare: return take_prepare(message, now, actions);
        case QbftType::kCommit: return take_commit(message, actions);
        case QbftType::kRoundChange: return take_change(message, now, actions);
        case QbftType::kDecided: return decide(message.value, message.justification, actions);
    }
}

void QbftInstance::take_proposal(const QbftMessage& message, SteadyTime now, QbftActions& actions) {
    if (message.round < round_) return;
    // The justification proves that a quorum has changed to that round.
    if (message.round > round_) enter(message.round, now);
    if (proposal_) return;  // if the leader equivocates, its first proposal counts
    proposal_ = message.value;
    if (round_ends_) *round_ends_ += settings_.extension;
    // A leader also validates a peer's prepared value that it had to propose again.
    if (candidate_ == message.value) {
        prepare(now, actions);
    } else {
        actions.emplace_back(CheckValue{message.round, message.value});
    }
    // The peers' prepares may have arrived before the proposal.
    commit(now, actions);
}

// Sends at most one PREPARE per round.
void QbftInstance::prepare(SteadyTime now, QbftActions& actions) {
    if (prepared_ || !proposal_) return;
    if (waits_for_others_ && !follows_peers(settings_, agreeing(prepares_[round_], *proposal_), suspects_)) return;
    prepared_ = true;
    broadcast({.kind = QbftType::kPrepare, .round = round_, .value = *proposal_}, now, actions);
}

void QbftInstance::take_prepare(const QbftMessage& message, SteadyTime now, QbftActions& actions) {
    if (message.round < round_ || message.round > round_ + kRoundsAhead) return;
    if (!prepares_[message.round].emplace(message.author, message).second || message.round != round_) return;
    if (waits_for_others_) prepare(now, actions);
    commit(now, actions);
}

// Sends at most one COMMIT per round, for the value that a quorum has prepared.
void QbftInstance::commit(SteadyTime now, QbftActions& actions) {
    const std::size_t enough = in_force(Rule::kQuorumPrepares) ? settings_.quorum : 1;
    for (const auto& [author, message] : prepares_[round_]) {
        std::vector<QbftMessage> same = agreeing(prepares_[round_], message.value);
        if (committed_ || same.size() < enough) continue;
        committed_ = true;
        const Root value = message.value;
        best_change_ = QbftMessage{.kind = QbftType::kRoundChange, .value = value, .prepared_round = round_};
        best_change_->justification = std::move(same);
        return broadcast({.kind = QbftType::kCommit, .round = round_, .value = value}, now, actions);
    }
}

void QbftInstance::take_commit(const QbftMessage& message, QbftActions& actions) {
    if (decided_ || message.round > round_ + kRoundsAhead) return;
    if (!commits_[message.round].emplace(message.author, message).second) return;
    std::vector<QbftMessage> same = agreeing(commits_[message.round], message.value);
    const std::size_t enough = in_force(Rule::kQuorumCommits) ? settings_.quorum : settings_.faulty + 1;
    if (same.size() >= enough) decide(message.value, std::move(same), actions);
}

void QbftInstance::decide(const Root& value, std::vector<QbftMessage> justification, QbftActions& actions) {
    if (decided_) return;
    decided_ = value;
    decision_justification_ = std::move(justification);
    actions.emplace_back(Agreed{value});
}

void QbftInstance::take_change(const QbftMessage& message, SteadyTime now, QbftActions& actions) {
    const auto [known, is_new] = changes_.try_emplace(message.author, message);
    if (!is_new && known->second.round >= message.round) return;
    known->second = message;
    std::vector<QbftMessage> ahead;
    for (const auto& [author, change] : changes_) {
        if (change.round > round_) ahead.push_back({.author = author, .round = change.round});
    }
    // Without a candidate, no timer and no suspicion would end this node's round.
    const bool follows = candidate_ ? follows_peers(settings_, ahead, suspects_) : ahead.size() > settings_.faulty;
    if (follows && in_force(Rule::kFollowsHigherRound)) {
        // The highest round that at least one honest node has reached.
        std::ranges::sort(ahead, std::greater{}, &QbftMessage::round);
        return change_to(ahead[settings_.faulty].round, now, actions);
    }
    // Restart the timer when a quorum has reached this round, which synchronizes the nodes' timers.
    const auto here = [this](const auto& change) { return change.second.round == round_; };
    if (!quorum_in_round_ && std::ranges::count_if(changes_, here) >= static_cast<std::ptrdiff_t>(settings_.quorum)) {
        quorum_in_round_ = true;
        if (in_force(Rule::kRoundBeginsTogether)) begin_round(now);
    }
    propose(now, actions);
}

void QbftInstance::propose(SteadyTime now, QbftActions& actions) {
    if (proposed_ || decided_ || !is_leader(settings_.me, round_)) return;
    QbftMessage proposal{.kind = QbftType::kProposal, .round = round_};
    std::optional<Root> value = candidate_;
    if (round_ > 1) {
        for (const auto& [author, change] : changes_) {
            if (change.round == round_) proposal.justification.push_back(change);
        }
        if (proposal.justification.size() < settings_.quorum) return;
        if (const QbftMessage* prepared = highest_prepared(proposal.justification)) value = prepared->value;
    }
    if (!value) return;
    proposed_ = true;
    proposal.value = *value;
    broadcast(std::move(proposal), now, actions);
}

void QbftInstance::enter(std::uint64_t round, SteadyTime begins) {
    round_ = round;
    proposal_.reset();
    waits_for_others_ = proposed_ = prepared_ = committed_ = quorum_in_round_ = false;
    prepares_.erase(prepares_.begin(), prepares_.lower_bound(round));
    begin_round(begins);
}

void QbftInstance::begin_round(SteadyTime begins) {
    Duration length = settings_.first_round;
    for (std::uint64_t i = 1; i < std::min<std::uint64_t>(round_, 16); ++i) length += length / 2;
    round_ends_ = begins + length;
}

void QbftInstance::change_to(std::uint64_t round, SteadyTime now, QbftActions& actions, SteadyTime begins) {
    enter(round, std::max(now, begins));
    QbftMessage change = best_change_.value_or(QbftMessage{.kind = QbftType::kRoundChange});
    change.round = round;
    broadcast(std::move(change), now, actions);
    if (!decided_ && round_ == round) skip_suspects(now, actions);
}

// If all peers are suspected, it is this node that is cut off.
void QbftInstance::skip_suspects(SteadyTime now, QbftActions& actions) {
    const bool leader_suspected = suspects_.contains(leader_of(settings_.instance, round_, settings_.nodes));
    if (leader_suspected && suspects_.size() + 1 < settings_.nodes && in_force(Rule::kSuspectIsSkipped))
        change_to(round_ + 1, now, actions);
}

}  // namespace holdfast::distributed
