#include "shared/duties/performing.hpp"

#include <algorithm>
#include <cmath>
#include <utility>

#include "shared/base/tick.hpp"
#include "shared/duties/duty_log.hpp"

namespace holdfast::duties {

namespace {

constexpr Duration kAskAgainMin = std::chrono::milliseconds{50};
// Nobody tells when a fence is lifted; the gate opens after it.
constexpr Duration kLookAtFence = std::chrono::seconds{1};

}  // namespace

Duration answer_wait(const DutyParts& parts) { return parts.nodes.fair_wait(); }

Duration ask_again(const DutyParts& parts) { return std::max<Duration>(kAskAgainMin, parts.nodes.spec().slot_duration() / 48); }

bool proofs_may_come(const DutyParts& parts, Slot slot, Duration due) {
    const Duration attempt = parts.nodes.spec().slot_duration() / 6;
    return parts.policy.signer_may_be_late && parts.clock.steady() < parts.start_of(slot) + due - attempt;
}

SteadyTime last_moment(const DutyParts& parts, Slot slot) {
    const Duration slot_duration = parts.nodes.spec().slot_duration();
    return parts.start_of(slot) + slot_duration - slot_duration / 12;
}

Duration since_start_of(const DutyParts& parts, Slot slot) { return parts.clock.now() - parts.slots.start_of(slot); }

Task<bool> wait_to_perform(const DutyParts& parts, DutyReport& report, SteadyTime end) {
    bool waited = false;
    while (!parts.may_perform(report.slot)) {
        waited = true;
        if (parts.clock.steady() >= end) co_return false;
        const SteadyTime look = parts.gate.open_for(report.slot) ? next_aligned_tick(parts.clock.steady(), kLookAtFence) : end;
        co_await parts.gate.wait_until(parts.clock, std::min(end, look));
    }
    report.taken_over = waited;
    co_return true;
}

Task<SignedAll> sign_with_all(signing::SigningDoor& door, signing::Message message, std::vector<PublicKey> keys,
                              signing::Urgency urgency) {
    SignedAll all;
    Result<std::vector<signing::SignedKey>> together = co_await door.sign(message, keys, urgency);
    if (together) {
        all.made = std::move(together).value();
        if (all.made.size() < keys.size()) all.why_not = "the signer omitted a key";
        co_return all;
    }
    all.why_not = together.error().message;
    // Who can't sign now can't sign for one key either.
    const bool away = is_unavailable(together.error().code) || together.error().code == ErrorCode::kTimeout;
    if (keys.size() < 2 || away) co_return all;
    for (const PublicKey& key : keys) {
        std::vector<PublicKey> one{key};
        Result<std::vector<signing::SignedKey>> alone = co_await door.sign(message, std::move(one), urgency);
        if (alone && !alone.value().empty()) {
            all.made.push_back(alone.value().front());
        } else if (!alone) {
            all.why_not = alone.error().message;
        }
    }
    if (all.made.size() == keys.size()) all.why_not.clear();
    co_return all;
}

Task<void> publish_list(const DutyParts& parts, DutyReport& report, beacon::Posting post, std::size_t count) {
    constexpr Duration kPostTimeout = std::chrono::seconds{10};
    const Duration slot = parts.nodes.spec().slot_duration();
    const SteadyTime end = std::max(parts.start_of(report.slot + 1), parts.clock.steady() + slot / 6);
    const beacon::BroadcastOptions how{count, end, kPostTimeout, ask_again(parts), slot / 12};
    const std::shared_ptr<beacon::Broadcast> offer = parts.nodes.offer(post, how);
    co_await offer->responded(end);
    // Whoever hands duty over waits for no second post.
    const auto goes_on = [&] { return !offer->over() && parts.clock.steady() < end && parts.gate.open_for(report.slot + 1); };
    while (goes_on()) {
        const Result<beacon::Refusals> so_far = co_await offer->accepted(std::min(end, parts.clock.steady() + slot / 24));
        static_cast<void>(so_far);
    }
    const Result<beacon::Refusals> left = co_await offer->accepted(parts.clock.steady());
    if (!left) {
        report.miss(MissedReason::kPublishFailed, count, left.error().message);
        co_return;
    }
    const std::size_t refused = left.value().size();
    if (refused > 0) report.miss(MissedReason::kPublishFailed, refused, left.value().front().why);
    report.done += count - refused;
    report.posted = parts.clock.now() - (parts.clock.steady() - *offer->first()) - parts.slots.start_of(report.slot);
}

void SideBySide::add(std::string name, Task<void> task) {
    ++state_->open;
    group_.spawn(std::move(name), run(state_, std::move(task)));
}

Task<void> SideBySide::join() {
    const auto state = state_;
    while (state->open > 0) co_await state->changed.wait();
}

Task<void> SideBySide::run(std::shared_ptr<State> state, Task<void> task) {
    co_await std::move(task);
    --state->open;
    state->changed.notify_all();
}

DutyReport begin_report(const DutyParts& parts, DutyKind kind, Slot slot, Duration deadline) {
    DutyReport report;
    report.kind = kind;
    report.slot = slot;
    report.epoch = parts.epoch_of(slot);
    report.deadline = deadline;
    report.started = since_start_of(parts, slot);
    return report;
}

std::optional<Obstacle> find_obstacle(const DutyParts& parts, const DutyReport& report, SteadyTime end) {
    const std::optional<ethereum::Fork> fork = parts.unknown_fork_at(report.slot);
    if (fork) return Obstacle{MissedReason::kUnknownFork, ethereum::why_unknown(*fork)};
    if (parts.clock.steady() < end) return std::nullopt;
    const Duration begun = report.started.value_or(Duration::zero());
    return Obstacle{MissedReason::kTooLate, "started " + std::to_string(std::llround(to_ms(begun))) + " ms into the slot"};
}

void leave_to_others(DutyReport& report, std::size_t count) {
    if (count > 0 && count == report.due) {
        report.only_decided = true;
    } else {
        report.due -= count;
    }
}

void leave_to_the_one_before(DutyReport& report) {
    const std::size_t count = report.missed_count();
    if (!report.taken_over || count == 0) return;
    report.what += (report.what.empty() ? "" : ", ") + std::to_string(count) + " left to the previous instance (" +
                   report.missed.begin()->second.detail + ")";
    report.missed.clear();
    leave_to_others(report, count);
}

void finish_report(const DutyReport& report, const DutyObserver& observer) {
    if (report.due == 0) return;
    log_report(report);
    if (observer) observer(report);
}

}  // namespace holdfast::duties
