// Estimates a peer's clock offset and round trip from the timestamps in its responses. Pure.
#pragma once

#include <algorithm>
#include <deque>
#include <optional>

#include "shared/base/time.hpp"

namespace holdfast::distributed {

class PeerClock {
public:
    // The fastest of this many samples counts, since it has the least asymmetric delay.
    static constexpr std::size_t kKept = 16;

    // The peer's clock read `theirs` between `asked` and `asked` + `round_trip` on ours.
    void add(WallTime asked, Duration round_trip, WallTime theirs) {
        if (samples_.size() == kKept) samples_.pop_front();
        samples_.push_back({round_trip, theirs - (asked + round_trip / 2)});
    }
    void forget() { samples_.clear(); }

    [[nodiscard]] std::optional<Duration> ahead() const {
        return samples_.empty() ? std::nullopt : std::optional{best().ahead};
    }
    [[nodiscard]] std::optional<Duration> round_trip() const {
        return samples_.empty() ? std::nullopt : std::optional{best().round_trip};
    }

private:
    struct Sample {
        Duration round_trip{};
        Duration ahead{};
    };
    std::deque<Sample> samples_;

    [[nodiscard]] const Sample& best() const { return *std::ranges::min_element(samples_, {}, &Sample::round_trip); }
};

}  // namespace holdfast::distributed
