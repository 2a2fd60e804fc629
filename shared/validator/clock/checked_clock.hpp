// The system clock, checked against the chain. If the clock is stepped, by any amount and for any duration, and block arrival
// times contradict the new time but not the old, the old time continues to be used.
#pragma once

#include <string>

#include "shared/validator/clock/block_times.hpp"

namespace holdfast::validator {

class CheckedClock final : public Clock {
public:
    // `nodes`: as for BlockTimes. `machine` must outlive the object.
    CheckedClock(Clock& machine, std::size_t nodes);
    void set_nodes(std::size_t nodes) { blocks_.set_nodes(nodes); }

    [[nodiscard]] WallTime now() const override;
    [[nodiscard]] SteadyTime steady() const override { return machine_.steady(); }
    AlarmId call_at(SteadyTime when, std::function<void()> action) override {
        return machine_.call_at(when, std::move(action));
    }
    void cancel(AlarmId id) override { machine_.cancel(id); }

    // Records that a usable node has announced the block of `slot`. Returns a log line if the system clock has just become
    // wrong or correct again; otherwise empty.
    std::string on_block(std::size_t node, Slot slot, const ethereum::SlotClock& slots, SteadyTime at);
    // Describes the system clock's error while it is being ignored; otherwise empty.
    [[nodiscard]] std::string problem() const;

private:
    Clock& machine_;
    BlockTimes blocks_;
    mutable WallOffset used_;
    bool reported_{false};

    [[nodiscard]] WallOffset machine_offset() const;
};

}  // namespace holdfast::validator
