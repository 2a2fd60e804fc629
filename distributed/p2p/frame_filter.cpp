#include "distributed/p2p/frame_filter.hpp"

#include <algorithm>

namespace holdfast::distributed {

bool SeenNumbers::is_new(std::uint64_t number) const {
    if (number > highest_) return true;
    return highest_ - number < kKept && !seen_[number % kKept];
}

void SeenNumbers::add(std::uint64_t number) {
    if (number > highest_) {
        if (number - highest_ >= kKept) {
            seen_.reset();
        } else {
            for (std::uint64_t between = highest_ + 1; between < number; ++between) seen_.reset(between % kKept);
        }
        highest_ = number;
    }
    seen_.set(number % kKept);
}

bool FrameFilter::overlap_on_duty(const Process& one, const Process& other) {
    if (one.generation == 0 || other.generation == 0) return false;
    return std::min(one.last, other.last) - std::max(one.since, other.since) > kOverlapMax;
}

// Evicts the process that was heard longest ago.
FrameFilter::Process& FrameFilter::process_of(Author& author, std::uint64_t boot, SteadyTime now) {
    const auto found = std::ranges::find(author.processes, boot, &Process::boot);
    if (found != author.processes.end()) return *found;
    if (author.processes.size() == kProcessesMax)
        author.processes.erase(std::ranges::min_element(author.processes, {}, &Process::last));
    return author.processes.emplace_back(Process{.boot = boot, .since = now, .last = now});
}

FrameFilter::Verdict FrameFilter::take(const Frame& frame, WallTime wall, SteadyTime now,
                                       const std::function<bool()>& is_signed) {
    if (frame.cluster != cluster_ || frame.author >= authors_.size() || frame.author == me_ ||
        (frame.to != Frame::kToAll && frame.to >= authors_.size())) {
        return Verdict::kForeign;
    }
    if (frame.sent < wall - kClockOffsetMax || frame.sent > wall + kClockOffsetMax) return Verdict::kWrongClock;
    Author& author = authors_[frame.author];
    // After a clock is set back, its frames are rejected for at most kLate.
    if (now - author.newest_at < kLate && frame.sent + kLate < author.newest) return Verdict::kLate;
    const auto known = std::ranges::find(author.processes, frame.boot, &Process::boot);
    if (known != author.processes.end() && !known->numbers.is_new(frame.number)) return Verdict::kKnown;
    if (!is_signed()) return Verdict::kForged;

    Process& process = process_of(author, frame.boot, now);
    process.numbers.add(frame.number);
    process.last = now;
    if (frame.number > process.last_number) {
        process.last_number = frame.number;
        if (process.generation == 0) process.since = now;
        process.generation = frame.generation;
    }
    if (frame.sent > author.newest || now - author.newest_at >= kLate) {
        author.newest = frame.sent;
        author.newest_at = now;
    }
    Verdict verdict = Verdict::kNew;
    for (const Process& other : author.processes) {
        if (&other == &process || !other.is_present(now)) continue;
        if (other.generation > process.generation) return Verdict::kOutranked;
        if (other.generation == process.generation && overlap_on_duty(process, other)) verdict = Verdict::kDoubled;
    }
    return verdict;
}

std::set<std::uint16_t> FrameFilter::doubled(SteadyTime now) const {
    std::set<std::uint16_t> nodes;
    for (std::size_t node = 0; node < authors_.size(); ++node) {
        const auto& processes = authors_[node].processes;
        for (const Process& one : processes) {
            for (const Process& other : processes) {
                if (&one < &other && one.is_present(now) && other.is_present(now) && overlap_on_duty(one, other))
                    nodes.insert(static_cast<std::uint16_t>(node));
            }
        }
    }
    return nodes;
}

}  // namespace holdfast::distributed
