// Limits what one sender may deliver, so that a faulty peer cannot keep this node from its duties. Pure.
#pragma once

#include <cstddef>

#include "shared/base/time.hpp"

namespace holdfast::distributed {

// A slot with blocks and the partial signatures of 10,000 validators is far below the limit.
class RateLimiter {
public:
    static constexpr Duration kWindow = std::chrono::seconds{10};
    static constexpr std::size_t kFramesMax = 20'000;  // a second of checking signatures
    static constexpr std::size_t kBytesMax = std::size_t{256} << 20U;

    // False if they exceed the limit; they are then not counted.
    bool take(std::size_t frames, std::size_t bytes, SteadyTime now) {
        if (now - began_ >= kWindow) *this = RateLimiter{now};
        if (frames > kFramesMax - frames_ || bytes > kBytesMax - bytes_) return false;
        frames_ += frames;
        bytes_ += bytes;
        return true;
    }

    RateLimiter() = default;

private:
    explicit RateLimiter(SteadyTime began) : began_{began} {}

    SteadyTime began_{};
    std::size_t frames_{0};
    std::size_t bytes_{0};
};

}  // namespace holdfast::distributed
