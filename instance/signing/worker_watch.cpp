#include "instance/signing/worker_watch.hpp"

#include <algorithm>
#include <utility>

namespace holdfast::instance {

namespace {

constexpr Duration kEmptyJobAfter = std::chrono::seconds{1};
// With short slots, a single key derivation on a slow machine could otherwise exceed the limit.
constexpr Duration kWorkerStallMin = std::chrono::seconds{5};
// A longer gap between two samples means that the whole process was frozen, so the workers had no chance to run.
constexpr Duration kWorkerSampleGapMax = std::chrono::milliseconds{1250};

}  // namespace

validator::HealthCheck WorkerWatch::sample(Duration slot) {
    const SteadyTime now = clock_.steady();
    const Duration step = std::min(now - std::exchange(sampled_, now), kWorkerSampleGapMax);
    const std::uint64_t completed = workers_.completed();
    // A pool without threads runs each job in place.
    const bool progressed = std::exchange(completed_, completed) != completed || workers_.threads() == 0;
    const Duration before = std::exchange(without_progress_, progressed ? Duration{} : without_progress_ + step);
    if (before < kEmptyJobAfter && without_progress_ >= kEmptyJobAfter) workers_.start([] {}, 0);
    if (without_progress_ < std::max(slot, kWorkerStallMin)) return {health::Check::kWorkers, true, "jobs are being completed"};
    return {health::Check::kWorkers, false, "no worker thread has completed a job for a slot or longer"};
}

}  // namespace holdfast::instance
