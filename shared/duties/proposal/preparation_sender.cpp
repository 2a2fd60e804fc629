#include "shared/duties/proposal/preparation_sender.hpp"

#include <algorithm>
#include <utility>

#include "shared/base/log.hpp"
#include "shared/base/tick.hpp"

namespace holdfast::duties {

namespace {

// A node that keeps refusing a kind of message is retried after 1, 2, 4 and then every 8 slots.
constexpr std::size_t kBackoffDoublingsMax = 3;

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
    for (std::size_t node = 0; node < recipients_.size(); ++node)
        tasks_.spawn("preparation messages for a beacon node", serve(node));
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
        tasks_.spawn("preparation messages for a beacon node", serve(recipients_.size() - 1));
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
Task<void> PreparationSender::serve(std::size_t node) {
    Recipient& recipient = recipients_[node];
    for (;;) {
        const NextSend next_send = next_for(node);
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

// Prefers the message with the fewest attempts, so that a refused one does not block the rest.
PreparationSender::NextSend PreparationSender::next_for(std::size_t node) const {
    const Recipient& recipient = recipients_[node];
    const SteadyTime now = parts_.clock.steady();
    const bool on_duty = parts_.may_perform(parts_.slots.slot_at(parts_.clock.now()));
    NextSend next_send{std::nullopt, next_aligned_tick(now, parts_.nodes.spec().slot_duration() / 3)};
    const beacon::NodeState state = parts_.nodes.states()[node];
    if (state.fitness == beacon::Fitness::kForeign || state.fitness == beacon::Fitness::kUnreachable) return next_send;
    std::size_t fewest = 0;
    for (const auto& [id, posted] : messages_) {
        const PreparationMessage& message = posted.message;
        if (next_send.id && next_send.id->kind != id.kind) break;
        if (message.until <= now || (message.on_duty && !on_duty) || !is_addressed_to(message, state)) continue;
        const auto delivery = recipient.deliveries.find(id.kind);
        const auto before = recipient.attempts.find(id);
        const Attempts attempts = before == recipient.attempts.end() ? Attempts{} : before->second;
        const bool closed = delivery != recipient.deliveries.end() && delivery->second.unsupported;
        if (closed || attempts.accepted || (message.attempts_max > 0 && attempts.count >= message.attempts_max)) continue;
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
    attempts.next = parts_.clock.steady() + parts_.nodes.spec().slot_duration();
    if (!result) {
        note_failure(node, message, result.error());
        return;
    }
    DeliveryState& delivery = recipients_[node].deliveries[id.kind];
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
    if (message.optional && error.code == ErrorCode::kNotFound) {
        delivery.unsupported = true;
        log_info("Stopped sending {} to a beacon node that lacks the endpoint: {}", to_string(message.kind), error.message);
        if (unsupported_by_all(message.kind)) log_warn("No beacon node supports {}", to_string(message.kind));
        return;
    }
    if (message.may_be_duplicate) return;
    ++failures_;
    ++delivery.failures;
    const SteadyTime now = parts_.clock.steady();
    if (delivery.failures > 1) {
        const std::size_t doublings = std::min(delivery.failures - 2, kBackoffDoublingsMax);
        delivery.next = now + parts_.nodes.spec().slot_duration() * (std::int64_t{1} << doublings);
    }
    if (!parts_.nodes.fit(node) || !delivery.complaint.on_failure(error.message, now)) return;
    log_warn("A beacon node did not accept the {}: {}", to_string(message.kind), error.message);
}

// True if this kind must be accepted by some node, but no usable node has the endpoint.
bool PreparationSender::unsupported_by_all(PreparationKind kind) const {
    if (!must_be_accepted(kind)) return false;
    for (std::size_t node = 0; node < recipients_.size(); ++node) {
        const auto delivery = recipients_[node].deliveries.find(kind);
        const bool unknown = delivery != recipients_[node].deliveries.end() && delivery->second.unsupported;
        if (parts_.nodes.fit(node) && !unknown) return false;
    }
    return parts_.nodes.fit_count() > 0;
}

std::vector<PreparationProblem> PreparationSender::problems() const {
    std::vector<PreparationProblem> all;
    if (unsupported_by_all(PreparationKind::kPreferences)) {
        all.push_back(
            {fault_of_rejected(PreparationKind::kPreferences),
             std::string{to_string(PreparationKind::kPreferences)} + " not accepted: no beacon node supports the endpoint"});
    }
    const std::vector<beacon::NodeState> states = parts_.nodes.states();
    for (std::size_t node = 0; node < recipients_.size(); ++node) {
        if (!parts_.nodes.fit(node)) continue;
        for (const auto& [kind, delivery] : recipients_[node].deliveries) {
            // Without a message of this kind there is no further request whose success would clear the problem.
            const auto is_pending = [&state = states[node], wanted = kind, now = parts_.clock.steady()](const auto& posted) {
                return posted.first.kind == wanted && posted.second.message.until > now &&
                       is_addressed_to(posted.second.message, state);
            };
            if (std::ranges::none_of(messages_, is_pending)) continue;
            const std::string& why = delivery.complaint.why();
            if (!why.empty()) all.push_back({fault_of_rejected(kind), std::string{to_string(kind)} + " not accepted: " + why});
        }
    }
    return all;
}

}  // namespace holdfast::duties
