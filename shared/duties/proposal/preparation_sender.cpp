#include "shared/duties/proposal/preparation_sender.hpp"

#include <algorithm>
#include <utility>

#include "shared/base/log.hpp"
#include "shared/base/tick.hpp"

namespace holdfast::duties {

namespace {

constexpr std::size_t kBackoffDoublingsMax = 3;
constexpr std::int64_t kPreferenceAttemptsPerSlot = 6;

// Until one message is repeated. Proposer preferences may expire within the slot, but a rejection is unlikely to end that soon.
Duration retry_interval(PreparationKind kind, const Error& error, Duration slot) {
    const bool is_urgent = kind == PreparationKind::kPreferences && error.code != ErrorCode::kRefused;
    return is_urgent ? slot / kPreferenceAttemptsPerSlot : slot;
}

// Until a node that keeps refusing a kind of message gets any of them again: 1, 2, 4 and then 8 slots. That could outlast a
// message for a single proposal.
Duration backoff_of(PreparationKind kind, std::size_t failures, Duration slot) {
    if (failures < 2 || kind == PreparationKind::kPreferences) return {};
    if (kind == PreparationKind::kBuilderPreferences) return slot / 2;
    return slot * (std::int64_t{1} << std::min(failures - 2, kBackoffDoublingsMax));
}

// Proposer preferences take effect only if at least one node publishes them.
bool must_be_accepted(PreparationKind kind) { return kind == PreparationKind::kPreferences; }

bool is_addressed_to(const PreparationMessage& message, const beacon::NodeState& node) {
    return message.is_for == nullptr || message.is_for(node.version);
}

PreparationFault fault_of_rejected(PreparationKind kind) {
    switch (kind) {
        case PreparationKind::kFeeRecipients:
        case PreparationKind::kPreferences: return PreparationFault::kFeeRecipientRejected;
        case PreparationKind::kRegistrations:
        case PreparationKind::kBuilderPreferences: return PreparationFault::kBuilderRejected;
        case PreparationKind::kSubscriptions: break;
    }
    return PreparationFault::kOtherRejected;
}

}  // namespace

std::string_view to_string(PreparationKind kind) {
    switch (kind) {
        case PreparationKind::kFeeRecipients: return "fee recipients";
        case PreparationKind::kPreferences: return "proposer preferences";
        case PreparationKind::kSubscriptions: return "committee subscriptions";
        case PreparationKind::kRegistrations: return "builder registrations";
        case PreparationKind::kBuilderPreferences: return "builder preferences";
    }
    return "preparation messages";
}

PreparationSender::PreparationSender(const DutyParts& parts, Duration call_timeout)
    : parts_{parts}, call_timeout_{call_timeout}, recipients_(parts.nodes.size()), tasks_{parts.executor} {}

void PreparationSender::start() {
    for (std::size_t node = 0; node < recipients_.size(); ++node) start_serving(node);
}

void PreparationSender::start_serving(std::size_t node) {
    tasks_.spawn("preparation messages for a beacon node", serve(node, Queue::kOthers));
    tasks_.spawn("proposer preferences for a beacon node", serve(node, Queue::kPreferences));
}

Task<void> PreparationSender::stop() {
    tasks_.cancel();
    co_await tasks_.join();
}

void PreparationSender::post(PreparationMessage message) {
    drop_expired();
    const Id id{message.kind, ++last_number_};
    messages_.emplace(id, Posted{std::move(message)});
    for (const Recipient& recipient : recipients_) recipient.changed->notify_all();
}

void PreparationSender::withdraw(PreparationKind kind) {
    std::erase_if(messages_, [kind](const auto& posted) { return posted.first.kind == kind; });
    drop_expired();
}

void PreparationSender::drop_expired() {
    const SteadyTime now = parts_.clock.steady();
    std::erase_if(messages_, [now](const auto& posted) { return posted.second.message.until <= now; });
    for (Recipient& recipient : recipients_) {
        std::erase_if(recipient.attempts, [this](const auto& attempts) { return !messages_.contains(attempts.first); });
    }
}

void PreparationSender::on_return(std::size_t node) {
    while (recipients_.size() <= node) {
        recipients_.push_back(Recipient{});
        start_serving(recipients_.size() - 1);
    }
    Recipient& recipient = recipients_[node];
    ++recipient.connection;
    recipient.attempts.clear();
    for (auto& [kind, delivery] : recipient.deliveries) {
        delivery.unsupported = false;
        delivery.failures = 0;
        delivery.next = {};
    }
    recipient.changed->notify_all();
}

// Sends one message at a time, so that a slow node can still serve other requests.
Task<void> PreparationSender::serve(std::size_t node, Queue queue) {
    Recipient& recipient = recipients_[node];
    for (;;) {
        const NextSend next_send = next_for(node, queue);
        if (!next_send.id) {
            co_await recipient.changed->wait_until(parts_.clock, next_send.wake_at);
            continue;
        }
        const PreparationMessage message = messages_.at(*next_send.id).message;
        const std::uint64_t connection = recipient.connection;
        const SteadyTime deadline = std::min(message.until, parts_.clock.steady() + call_timeout_);
        const Result<void> result = co_await message.send(parts_.nodes.node(node), deadline);
        if (recipient.connection == connection) note(node, *next_send.id, message, result);
        co_await sleep_for(parts_.clock, parts_.nodes.spec().slot_duration() / 60);
    }
}

// Whether the node still has to accept this message, and this instance may send it now.
bool PreparationSender::is_pending(std::size_t node, const beacon::NodeState& state, Id id) const {
    const PreparationMessage& message = messages_.at(id).message;
    const auto attempts = recipients_[node].attempts.find(id);
    if (attempts != recipients_[node].attempts.end() && attempts->second.accepted) return false;
    return message.until > parts_.clock.steady() && is_addressed_to(message, state) &&
           (!message.on_duty || parts_.may_perform(parts_.slots.slot_at(parts_.clock.now())));
}

// Without such a message there is no further request whose success would end a problem.
bool PreparationSender::has_pending(std::size_t node, PreparationKind kind) const {
    const beacon::NodeState state = parts_.nodes.states()[node];
    return std::ranges::any_of(
        messages_, [&](const auto& posted) { return posted.first.kind == kind && is_pending(node, state, posted.first); });
}

// Prefers the message with the fewest attempts, so that a refused one does not block the rest.
PreparationSender::NextSend PreparationSender::next_for(std::size_t node, Queue queue) const {
    const Recipient& recipient = recipients_[node];
    const SteadyTime now = parts_.clock.steady();
    NextSend next_send{std::nullopt, next_aligned_tick(now, parts_.nodes.spec().slot_duration() / 3)};
    const beacon::NodeState state = parts_.nodes.states()[node];
    if (state.fitness == beacon::Fitness::kForeign || state.fitness == beacon::Fitness::kUnreachable) return next_send;
    std::size_t fewest = 0;
    for (const auto& [id, posted] : messages_) {
        if (next_send.id && next_send.id->kind != id.kind) break;
        if ((id.kind == PreparationKind::kPreferences) != (queue == Queue::kPreferences) || !is_pending(node, state, id))
            continue;
        const auto delivery = recipient.deliveries.find(id.kind);
        const auto before = recipient.attempts.find(id);
        const Attempts attempts = before == recipient.attempts.end() ? Attempts{} : before->second;
        const SteadyTime due =
            delivery == recipient.deliveries.end() ? attempts.next : std::max(attempts.next, delivery->second.next);
        if (due > now) {
            next_send.wake_at = std::min(next_send.wake_at, due);
        } else if (!next_send.id || attempts.count < fewest) {
            next_send.id = id;
            fewest = attempts.count;
        }
    }
    return next_send;
}

void PreparationSender::note(std::size_t node, Id id, const PreparationMessage& message, const Result<void>& result) {
    Attempts& attempts = recipients_[node].attempts[id];
    ++attempts.count;
    attempts.accepted = result.has_value();
    if (!result) {
        attempts.next = parts_.clock.steady() + retry_interval(id.kind, result.error(), parts_.nodes.spec().slot_duration());
        note_failure(node, message, result.error());
        return;
    }
    DeliveryState& delivery = recipients_[node].deliveries[id.kind];
    delivery.unsupported = false;
    delivery.failures = 0;
    delivery.next = {};
    const auto is_rejected = [&id](const auto& other) { return other.first.kind == id.kind && !other.second.accepted; };
    const bool recovered = std::ranges::none_of(recipients_[node].attempts, is_rejected) && delivery.complaint.on_success();
    if (recovered) log_info("Beacon node {} accepts the {} again", parts_.nodes.node(node).url(), to_string(id.kind));
    const auto posted = messages_.find(id);
    if (posted == messages_.end() || std::exchange(posted->second.accepted, true)) return;
    if (message.on_accepted) message.on_accepted();
}

void PreparationSender::note_failure(std::size_t node, const PreparationMessage& message, const Error& error) {
    DeliveryState& delivery = recipients_[node].deliveries[message.kind];
    const SteadyTime now = parts_.clock.steady();
    const bool was_unsupported = std::exchange(delivery.unsupported, message.optional && error.code == ErrorCode::kNotFound);
    if (message.may_be_duplicate && error.code == ErrorCode::kRefused) return;
    delivery.next = now + backoff_of(message.kind, ++delivery.failures, parts_.nodes.spec().slot_duration());
    // It is still repeated: a proxy gives the same response while its node restarts.
    if (delivery.unsupported) {
        if (was_unsupported) return;
        log_info("A beacon node lacks the endpoint for {}: {}", to_string(message.kind), error.message);
        if (unsupported_by_all(message.kind)) log_warn("No beacon node supports {}", to_string(message.kind));
        return;
    }
    ++failures_;
    if (!parts_.nodes.fit(node) || !delivery.complaint.on_failure(error.message, now)) return;
    log_warn("A beacon node did not accept the {}: {}", to_string(message.kind), error.message);
}

// True if this kind must be accepted by some node, but no usable node has the endpoint.
bool PreparationSender::unsupported_by_all(PreparationKind kind) const {
    if (!must_be_accepted(kind)) return false;
    bool is_needed = false;
    for (std::size_t node = 0; node < recipients_.size(); ++node) {
        if (!parts_.nodes.fit(node)) continue;
        const auto delivery = recipients_[node].deliveries.find(kind);
        if (delivery == recipients_[node].deliveries.end() || !delivery->second.unsupported) return false;
        is_needed = is_needed || has_pending(node, kind);
    }
    return is_needed;
}

std::vector<PreparationProblem> PreparationSender::problems() const {
    std::vector<PreparationProblem> all;
    if (unsupported_by_all(PreparationKind::kPreferences)) {
        all.push_back(
            {fault_of_rejected(PreparationKind::kPreferences),
             std::string{to_string(PreparationKind::kPreferences)} + " not accepted: no beacon node supports the endpoint"});
    }
    for (std::size_t node = 0; node < recipients_.size(); ++node) {
        if (!parts_.nodes.fit(node)) continue;
        for (const auto& [kind, delivery] : recipients_[node].deliveries) {
            const std::string& why = delivery.complaint.why();
            if (why.empty() || delivery.unsupported || !has_pending(node, kind)) continue;
            all.push_back({fault_of_rejected(kind), std::string{to_string(kind)} + " not accepted: " + why});
        }
    }
    return all;
}

}  // namespace holdfast::duties
