// The breakdown of a decision's latency. Slow decisions are logged, with the disk's share separate from this program's.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "shared/base/time.hpp"

namespace holdfast::protector {

struct DecisionTimes {
    Duration waited{};       // queued for the writer thread
    std::string_view chore;  // maintenance that the writer did meanwhile; empty if none
    Duration disk{};         // writing to disk
    Duration returned{};     // returning to the I/O thread

    [[nodiscard]] Duration all() const { return waited + disk + returned; }
};

// Pure. Not thread-safe.
class SlowDecisions {
public:
    static constexpr Duration kSlow = std::chrono::milliseconds{50};
    // Limits the log rate when the disk is always slow.
    static constexpr Duration kLogInterval = std::chrono::seconds{10};

    // Returns a message if the decision should be logged.
    [[nodiscard]] std::optional<std::string> note(const DecisionTimes& times, SteadyTime now);

private:
    std::optional<SteadyTime> last_logged_;
    std::uint64_t suppressed_{0};
};

}  // namespace holdfast::protector
