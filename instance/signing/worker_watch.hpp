// Notices that the threads which sign have stopped making progress. A long queue is no fault while jobs are being completed.
// I/O thread only.
#pragma once

#include <cstdint>

#include "shared/base/time.hpp"
#include "shared/base/worker_pool.hpp"
#include "shared/validator/health.hpp"

namespace holdfast::instance {

class WorkerWatch {
public:
    // Both must outlive the object.
    WorkerWatch(const Clock& clock, WorkerPool& workers) : clock_{clock}, workers_{workers}, sampled_{clock.steady()} {}

    // The check `workers`. Call it about once a second, or more often. It gives an idle pool an empty job, so a standby notices
    // the fault and its end too.
    [[nodiscard]] validator::HealthCheck sample(Duration slot);

private:
    const Clock& clock_;
    WorkerPool& workers_;
    SteadyTime sampled_;
    std::uint64_t completed_{0};
    Duration without_progress_{};
};

}  // namespace holdfast::instance
