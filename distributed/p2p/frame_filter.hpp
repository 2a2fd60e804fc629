// Accepts only frames of this cluster that are authentic, recent, new, and from one process per node. Pure.
//
// A node may be a pair. Its standby sends generation 0 and is ignored while the process on duty is heard. Two processes that
// stay on duty are an operator's mistake and are reported: the higher generation is accepted, and with equal generations
// neither is. After a restart the new process is accepted at once.
#pragma once

#include <bitset>
#include <cstdint>
#include <functional>
#include <optional>
#include <set>
#include <vector>

#include "distributed/p2p/frame.hpp"
#include "shared/base/time.hpp"

namespace holdfast::distributed {

// The frame numbers received from one process: the highest, and a window below it.
class SeenNumbers {
public:
    static constexpr std::uint64_t kKept = 4096;

    // False for a number that was added or is below the window.
    [[nodiscard]] bool is_new(std::uint64_t number) const;
    // Requires is_new(number).
    void add(std::uint64_t number);

private:
    std::uint64_t highest_{0};
    std::bitset<kKept> seen_;
};

class FrameFilter {
public:
    enum class Verdict : std::uint8_t {
        kNew,         // accepted
        kKnown,       // a duplicate, by another route
        kOutranked,   // another process is on duty for its author
        kLate,        // much older than its author's newest frame
        kForeign,     // of another cluster, or not from a peer
        kWrongClock,  // the clocks differ by more than any duty lasts
        kForged,      // invalid signature
        kDoubled      // two processes use its author's identity
    };
    static constexpr std::size_t kVerdicts = 8;

    // Replay protection: how much older than its author's newest frame a frame may be.
    static constexpr Duration kLate = std::chrono::seconds{10};
    static constexpr Duration kClockOffsetMax = std::chrono::minutes{5};
    // A process that is not heard for this long no longer competes.
    static constexpr Duration kProcessTimeout = std::chrono::seconds{2};
    // How long frames of a stopped or replaced process may still arrive beside its successor's.
    static constexpr Duration kOverlapMax = std::chrono::seconds{2};
    // Processes remembered per node.
    static constexpr std::size_t kProcessesMax = 4;

    FrameFilter(const Root& cluster, std::size_t nodes, std::size_t me) : cluster_{cluster}, me_{me}, authors_(nodes) {}

    // `is_signed` is expensive, so it is called last and only if needed.
    Verdict take(const Frame& frame, WallTime wall, SteadyTime now, const std::function<bool()>& is_signed);
    // The nodes whose identity two processes use now.
    [[nodiscard]] std::set<std::uint16_t> doubled(SteadyTime now) const;

private:
    struct Process {
        std::uint64_t boot{0};
        std::uint64_t generation{0};  // of its newest frame
        std::uint64_t last_number{0};
        SteadyTime since{};  // when it was first heard, or went on duty
        SteadyTime last{};
        SeenNumbers numbers{};
        [[nodiscard]] bool is_present(SteadyTime now) const { return now - last < kProcessTimeout; }
    };
    struct Author {
        std::vector<Process> processes;
        WallTime newest{};       // by its own clock
        SteadyTime newest_at{};  // when that frame arrived
    };

    Root cluster_;
    std::size_t me_;
    std::vector<Author> authors_;

    // Whether both have been on duty at the same time.
    [[nodiscard]] static bool overlap_on_duty(const Process& one, const Process& other);
    static Process& process_of(Author& author, std::uint64_t boot, SteadyTime now);
};

}  // namespace holdfast::distributed
