// A shipped program under a service manager that obeys its packaged systemd unit.
#pragma once

#include <cstdint>
#include <functional>
#include <string>
#include <vector>

#include "tests/world/installation/unit.hpp"
#include "tests/world/world.hpp"

namespace holdfast::world {

using Arguments = std::vector<std::string>;

class Service {
public:
    // What a fault does to the process, whatever the operator wants. kHung is kFrozen while the watchdog runs.
    enum class Condition : std::uint8_t { kNormal, kHung, kFrozen, kStopped, kKilled };
    enum class Event : std::uint8_t { kStarted, kRestarted, kStopRequested, kStopped, kKilled, kFrozen, kThawed };

    // `command` is called at every start, and begins with the name of a shipped program. The service is not started yet.
    Service(World& world, Machine& machine, std::function<Arguments()> command);
    Service(const Service&) = delete;
    Service& operator=(const Service&) = delete;

    // Not called when the program exits by itself: that is the product's doing. kRestarted replaces the next kStarted.
    std::function<void(Event)> on_event{[](Event) {}};

    std::function<void(std::string_view)> on_log{[](std::string_view) {}};

    // As `systemctl start`. `once` is added to the command until a start succeeds.
    void start(Arguments once = {});
    // As `systemctl stop`, but returns at once.
    void stop();
    // Likewise, with SIGKILL.
    void kill();
    void set_condition(Condition condition);

    [[nodiscard]] Machine& machine() const { return machine_; }
    [[nodiscard]] bool alive() const { return process_ != nullptr && process_->alive(); }
    // Alive, and neither frozen nor shutting down.
    [[nodiscard]] bool running() const { return alive() && !frozen_ && !stopping_; }
    // The latest one; null before the first start.
    [[nodiscard]] Process* process() const { return process_; }

private:
    World& world_;
    Machine& machine_;
    std::function<Arguments()> command_;
    Unit unit_;
    Time interval_start_{};  // of the start limit
    std::size_t starts_{0};  // in that interval
    Arguments once_;
    Process* process_{nullptr};
    Condition condition_{Condition::kNormal};
    bool enabled_{false};
    bool may_start_{true};  // false until the last process has released its files, and during the restart delay
    bool refused_{false};   // its exit code or the start limit prevents an automatic restart
    bool exited_by_itself_{false};
    bool stopping_{false};
    bool frozen_{false};
    Time frozen_at_{};
    bool watchdog_fired_{false};  // during this condition; the next process does not hang

    void update();
    [[nodiscard]] bool within_start_limit();
    void launch();
    void on_watchdog();
    void request_stop();
    void end();
    void on_output(std::string_view text);
    void on_exit(int code);
};

}  // namespace holdfast::world
