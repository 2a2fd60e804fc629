#include "tests/world/installation/service.hpp"

#include <csignal>
#include <utility>

namespace holdfast::world {

Service::Service(World& world, Machine& machine, std::function<Arguments()> command)
    : world_{world}, machine_{machine}, command_{std::move(command)} {}

void Service::start(Arguments once) {
    if (!once.empty()) once_ = std::move(once);
    exited_by_itself_ = false;
    enabled_ = true;
    refused_ = false;
    update();
}

void Service::stop() {
    enabled_ = false;
    update();
}

void Service::kill() {
    enabled_ = false;
    end();
}

void Service::set_condition(Condition condition) {
    if (std::exchange(condition_, condition) == condition) return;
    watchdog_fired_ = false;
    if (condition == Condition::kStopped || condition == Condition::kKilled) refused_ = exited_by_itself_ = false;
    update();
}

void Service::update() {
    if (condition_ == Condition::kKilled) return end();
    const bool wanted = enabled_ && condition_ != Condition::kStopped;
    const bool frozen = condition_ == Condition::kFrozen || (condition_ == Condition::kHung && !watchdog_fired_);
    if (!alive() && wanted && may_start_ && !refused_ && !frozen && within_start_limit()) launch();
    if (!alive()) return;
    if (std::exchange(frozen_, frozen) != frozen) {
        process_->set_frozen(frozen);
        on_event(frozen ? Event::kFrozen : Event::kThawed);
        frozen_at_ = world_.now();
        if (frozen && unit_.watchdog > Time{}) world_.scheduler().at(frozen_at_ + unit_.watchdog, [this] { on_watchdog(); });
    }
    if (!wanted && !stopping_) request_stop();
}

void Service::on_watchdog() {
    if (condition_ != Condition::kHung || !frozen_ || world_.now() < frozen_at_ + unit_.watchdog) return;
    watchdog_fired_ = true;
    end();
}

bool Service::within_start_limit() {
    if (!exited_by_itself_ || world_.now() >= interval_start_ + unit_.start_limit_interval) {
        interval_start_ = world_.now();
        starts_ = 0;
    }
    refused_ = ++starts_ > unit_.start_limit_burst;
    if (refused_) world_.trace(machine_.name, "the unit has reached its start limit");
    return !refused_;
}

void Service::launch() {
    ProcessOptions options{machine_.name, command_()};
    unit_ = parse_unit(packaged_unit_text(options.arguments.front()));
    options.arguments.insert(options.arguments.end(), once_.begin(), once_.end());
    options.on_output = options.on_error = [this](std::string_view text) { on_output(text); };
    options.on_exit = [this](int code) { on_exit(code); };
    options.find_program = shipped_main;
    const MainFunction main_function = shipped_main(options.arguments.front());
    process_ = &world_.system.start(machine_, std::move(options), main_function);
    may_start_ = stopping_ = frozen_ = false;
    on_event(std::exchange(exited_by_itself_, false) ? Event::kRestarted : Event::kStarted);
}

void Service::request_stop() {
    stopping_ = true;
    on_event(Event::kStopRequested);
    process_->signal(SIGTERM);
    world_.scheduler().at(world_.now() + unit_.stop_timeout, [process = process_] { process->kill(); });
}

void Service::end() {
    if (!alive()) return;
    process_->kill();
    on_event(Event::kKilled);
}

void Service::on_output(std::string_view text) {
    // The units of the protectors clear the option when the program reports that it is ready.
    if (!once_.empty() && text.contains("listening on")) once_.clear();
    while (text.ends_with('\n')) text.remove_suffix(1);
    world_.trace(machine_.name, text);
    on_log(text);
}

void Service::on_exit(int code) {
    world_.trace(machine_.name, "exited with code " + std::to_string(code));
    const bool requested = std::exchange(stopping_, false);
    if (requested) on_event(Event::kStopped);
    exited_by_itself_ = !requested && code != -SIGKILL;
    refused_ = exited_by_itself_ && !unit_.restarts_after(code);
    const Duration delay = exited_by_itself_ || watchdog_fired_ ? unit_.restart_delay : Duration{};
    world_.scheduler().at(world_.now() + delay, [this] {
        may_start_ = true;
        update();
    });
}

}  // namespace holdfast::world
