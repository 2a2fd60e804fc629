// Pseudo-random choices that are the same on every platform.
#pragma once

#include <cstdint>
#include <initializer_list>

#include "tests/world/scenario.hpp"

namespace holdfast::world {

// The resolution of a scenario's text form.
inline constexpr Time kTick = kSlotTime / 1000;

// Draw at most once in an expression whose order of evaluation is unspecified, such as a function's arguments.
class Draws {
public:
    explicit Draws(std::uint64_t seed) : seed_{seed} {}

    std::uint64_t between(std::uint64_t low, std::uint64_t high) { return low + mix(seed_, ++count_) % (high - low + 1); }
    bool chance(std::uint64_t percent) { return between(0, 99) < percent; }
    // 1 or 0, for a setting.
    std::uint64_t flag(std::uint64_t percent) { return chance(percent) ? 1 : 0; }
    template <class T>
    T pick(std::initializer_list<T> choices) {
        return choices.begin()[between(0, choices.size() - 1)];
    }
    std::uint64_t one_of(std::initializer_list<std::uint64_t> choices) { return pick(choices); }
    Time slots(std::uint64_t low, std::uint64_t high) {
        return kTick * static_cast<std::int64_t>(between(low * 1000, high * 1000));
    }

private:
    std::uint64_t seed_;
    std::uint64_t count_{0};
};

}  // namespace holdfast::world
