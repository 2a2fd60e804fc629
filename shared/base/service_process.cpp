#include "shared/base/service_process.hpp"

#include <cstdlib>
#include <thread>

#include "shared/base/environment.hpp"
#include "shared/base/file_stamps.hpp"
#include "shared/base/log.hpp"
#include "shared/base/log_queue.hpp"

namespace holdfast {

void begin_service() {
    if (current_environment().threads(1) == 0) return;
    start_log_queue();
    poll_file_stamps();
}

void pause_before_restart() { std::this_thread::sleep_for(std::chrono::seconds{1}); }

void limit_exit_time(Duration limit, int code) {
    if (process_log_queue() == nullptr) return;
    std::thread{[limit, code] {
        std::this_thread::sleep_for(limit);
        log_warn("Exiting with work unfinished after {} s; check the disk", limit / std::chrono::seconds{1});
        flush_log();
        std::_Exit(code);
    }}.detach();
}

}  // namespace holdfast
