// Virtual time: a queue of events. Events of one instant run in the order in which they were added. Timers that expire
// together follow them, in an order that the seed determines.
#pragma once

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <memory>
#include <queue>
#include <random>
#include <vector>

namespace holdfast::world {

using Time = std::chrono::nanoseconds;  // since the origin of the System

class Scheduler {
public:
    using EventId = std::uint64_t;

    // Decides whether and when its events run: it calls take(), or later repeat().
    class Owner {
    public:
        virtual ~Owner() = default;
        virtual void on_due(EventId id) = 0;
    };

    Scheduler(Time start, std::uint64_t seed) : now_{start}, random_{seed} {}

    [[nodiscard]] Time now() const { return now_; }
    // A time in the past means now. Without an owner, `action` belongs to no process.
    EventId at(Time when, std::function<void()> action, std::shared_ptr<Owner> owner = nullptr);
    // The same for a program's timer.
    EventId timer_at(Time when, std::function<void()> action, std::shared_ptr<Owner> owner);
    // An event that has run is ignored.
    void cancel(EventId id) { take(id); }
    // Removes the event. Empty if it has run or was cancelled.
    std::function<void()> take(EventId id);
    // Makes an event that was not taken due again. Overdue events run in their original order.
    void repeat(EventId id);

    // Not from within an event.
    void run_until(Time end);
    // Also stops after the event that makes `done` true, and then returns true.
    bool run_until(Time end, const std::function<bool()>& done);

private:
    // An id is an index into events_ and, above it, a serial number.
    static constexpr unsigned kIndexBits = 24;
    struct Event {
        EventId id{0};  // 0: free
        std::function<void()> action;
        std::shared_ptr<Owner> owner;
        Time when{};
        std::uint64_t rank{0};  // among the events of its instant
    };
    struct Due {
        Time::rep when{0};
        std::uint64_t rank{0};
        EventId id{0};
        bool operator<(const Due& other) const {
            if (when != other.when) return when > other.when;
            return rank != other.rank ? rank > other.rank : id > other.id;
        }
    };

    Time now_;
    std::vector<Event> events_;
    std::vector<std::size_t> free_;
    std::priority_queue<Due> queue_;  // the earliest on top
    std::uint64_t serial_{0};
    std::mt19937_64 random_;

    EventId add(Event event);
    [[nodiscard]] Event* find(EventId id);
};

}  // namespace holdfast::world
