#include "instance/process/process_metrics.hpp"

#include <sys/resource.h>
#include <unistd.h>

#include <fstream>

#include "shared/base/log_queue.hpp"
#include "shared/base/program.hpp"
#include "shared/base/running_tasks.hpp"
#include "shared/base/tick.hpp"

namespace holdfast::instance {

namespace {

const std::vector<double> kLagSeconds{0.0001, 0.0005, 0.001, 0.002, 0.005, 0.01, 0.02, 0.05, 0.1, 0.2, 0.5, 1, 2};
constexpr Duration kLook = std::chrono::milliseconds{500};

double cpu_seconds() {
    rusage usage{};
    ::getrusage(RUSAGE_SELF, &usage);
    const auto seconds = [](const timeval& time) {
        return static_cast<double>(time.tv_sec) + static_cast<double>(time.tv_usec) / 1e6;
    };
    return seconds(usage.ru_utime) + seconds(usage.ru_stime);
}

double resident_bytes() {
    std::ifstream file{"/proc/self/statm"};
    std::uint64_t all = 0;
    std::uint64_t resident = 0;
    file >> all >> resident;
    return static_cast<double>(resident) * static_cast<double>(::sysconf(_SC_PAGESIZE));
}

}  // namespace

ProcessMetrics::ProcessMetrics(Metrics& metrics, WallTime started)
    : cpu_{metrics.counter("process_cpu_seconds_total", "CPU time used by the process in seconds")},
      dropped_lines_{metrics.counter("holdfast_log_lines_dropped_total",
                                     "Log lines that were dropped because the log could not be written")},
      memory_{metrics.gauge("process_resident_memory_bytes", "Resident memory of the process in bytes")},
      tasks_{metrics.gauge("event_loop_tasks", "Number of tasks that have started and not yet finished")},
      lag_{metrics.histogram("event_loop_lag_seconds", "Delay of scheduled work on the I/O thread in seconds", kLagSeconds)} {
    // The dashboards of Vero join their figures with this one.
    metrics
        .gauge("vero_info", "Always 1; provided for compatibility with Vero dashboards",
               {{"commit", "holdfast"}, {"version", std::string{version()}}})
        .set(1);
    metrics.gauge("holdfast_info", "Always 1; the label gives the Holdfast version", {{"version", std::string{version()}}})
        .set(1);
    metrics.gauge("process_start_time_seconds", "Unix time at which the process started")
        .set(to_ms(started.time_since_epoch()) / 1000);
}

Task<void> ProcessMetrics::watch_loop(Clock& clock) {
    for (;;) {
        const SteadyTime due = next_aligned_tick(clock.steady(), kLook);
        co_await sleep_until(clock, due);
        lag_.observe(to_ms(clock.steady() - due) / 1000);
    }
}

void ProcessMetrics::read() {
    cpu_.add(cpu_seconds() - cpu_.value());
    dropped_lines_.add(static_cast<double>(dropped_log_lines()) - dropped_lines_.value());
    memory_.set(resident_bytes());
    tasks_.set(static_cast<double>(running_tasks()));
}

}  // namespace holdfast::instance
