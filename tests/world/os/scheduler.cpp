#include "tests/world/os/scheduler.hpp"

#include <algorithm>
#include <utility>

namespace holdfast::world {

Scheduler::EventId Scheduler::at(Time when, std::function<void()> action, std::shared_ptr<Owner> owner) {
    return add({0, std::move(action), std::move(owner), std::max(when, now_)});
}

Scheduler::EventId Scheduler::timer_at(Time when, std::function<void()> action, std::shared_ptr<Owner> owner) {
    if (when <= now_) return at(when, std::move(action), std::move(owner));
    return add({0, std::move(action), std::move(owner), when, random_() | 1U});
}

Scheduler::EventId Scheduler::add(Event event) {
    if (free_.empty()) {
        free_.push_back(events_.size());
        events_.emplace_back();
    }
    const std::size_t index = free_.back();
    free_.pop_back();
    const EventId id = ++serial_ << kIndexBits | index;
    event.id = id;
    queue_.push({event.when.count(), event.rank, id});
    events_[index] = std::move(event);
    return id;
}

void Scheduler::repeat(EventId id) {
    if (const Event* event = find(id)) queue_.push({event->when.count(), event->rank, id});
}

Scheduler::Event* Scheduler::find(EventId id) {
    const std::size_t index = id & ((std::uint64_t{1} << kIndexBits) - 1);
    return id != 0 && index < events_.size() && events_[index].id == id ? &events_[index] : nullptr;
}

std::function<void()> Scheduler::take(EventId id) {
    Event* event = find(id);
    if (event == nullptr) return nullptr;
    free_.push_back(static_cast<std::size_t>(event - events_.data()));
    return std::exchange(*event, {}).action;
}

void Scheduler::run_until(Time end) { run_until(end, {}); }

bool Scheduler::run_until(Time end, const std::function<bool()>& done) {
    if (done && done()) return true;
    while (!queue_.empty() && queue_.top().when <= end.count()) {
        const auto [when, rank, id] = queue_.top();
        queue_.pop();
        const Event* event = find(id);
        if (event == nullptr) continue;
        now_ = std::max(now_, Time{when});
        if (const std::shared_ptr<Owner> owner = event->owner) {
            owner->on_due(id);
        } else {
            take(id)();
        }
        if (done && done()) return true;
    }
    now_ = std::max(now_, end);
    return false;
}

}  // namespace holdfast::world
