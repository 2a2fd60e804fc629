#include "shared/validator/clock/checked_clock.hpp"

#include <cmath>

namespace holdfast::validator {

namespace {

// Smaller differences come from gradual correction, or from reading the two clocks at different moments.
constexpr Duration kStep = std::chrono::milliseconds{100};

}  // namespace

CheckedClock::CheckedClock(Clock& machine, std::size_t nodes) : machine_{machine}, blocks_{nodes}, used_{machine_offset()} {}

WallOffset CheckedClock::machine_offset() const {
    return machine_.now().time_since_epoch() - machine_.steady().time_since_epoch();
}

WallTime CheckedClock::now() const {
    const WallOffset set = machine_offset();
    if (std::chrono::abs(set - used_) <= kStep || blocks_.accepts_step(set, used_)) used_ = set;
    return WallTime{machine_.steady().time_since_epoch() + used_};
}

std::string CheckedClock::on_block(std::size_t node, Slot slot, const ethereum::SlotClock& slots, SteadyTime at) {
    blocks_.announced(node, slot, slots, at);
    const std::string wrong = problem();
    if (reported_ == !wrong.empty()) return {};
    reported_ = !wrong.empty();
    return reported_ ? "Duties continue on the previous time: " + wrong : "The system clock is correct again";
}

std::string CheckedClock::problem() const {
    const Duration off = machine_.now() - now();
    if (std::chrono::abs(off) <= kStep) return {};
    const auto seconds = std::to_string(std::llround(std::abs(to_ms(off)) / 1000));
    return "the system clock was changed and is about " + seconds + " s " + (off > Duration::zero() ? "ahead" : "behind") +
           " according to block arrival times; correct it";
}

}  // namespace holdfast::validator
