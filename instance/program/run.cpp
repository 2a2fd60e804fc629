#include "instance/program/run.hpp"

#include <cstdio>
#include <string>
#include <variant>

#include "instance/config/options.hpp"
#include "instance/program/dv_node_launch.hpp"
#include "instance/program/program.hpp"
#include "shared/base/event_loop.hpp"
#include "shared/base/log.hpp"
#include "shared/base/log_format.hpp"
#include "shared/base/program.hpp"
#include "shared/base/service_process.hpp"
#include "shared/base/task_group.hpp"

namespace holdfast::instance {
namespace {

Task<void> run_program(Program& program, StopSignal& stop, ReloadSignal& reload, int& code) {
    code = co_await program.run();
    stop.cancel();
    reload.cancel();
}

Task<void> stop_on_signal(StopSignal& signal, Program& program) {
    for (;;) {
        co_await signal.wait();
        program.request_stop();
    }
}

Task<void> reload_on_signal(ReloadSignal& signal, Program& program) {
    for (;;) {
        co_await signal.wait();
        program.reload();
    }
}

int run(const Settings& settings, const RoleMaker& make_role, const ExtensionMaker& make_extension) {
    init_logging(settings.log_level);
    if (!settings.check) begin_service();
    EventLoop loop;
    Clock& clock{loop.clock()};
    Program program{loop.executor(), clock, settings, make_role(settings), make_extension};
    StopSignal stop{loop.executor()};
    ReloadSignal reload{loop.executor()};
    int code = kExitFailed;
    TaskGroup group{loop.executor()};
    group.spawn("stop", stop_on_signal(stop, program));
    group.spawn("reload", reload_on_signal(reload, program));
    group.spawn("program", run_program(program, stop, reload, code));
    loop.run();
    return code;
}

int complain(const Settings& settings, const Problems& problems) {
    const std::string part{to_string(settings.part)};
    report_errors("holdfast-" + part, problems);
    return kExitUsage;
}

}  // namespace

int run_main(int argc, char** argv, Part part, const RoleMaker& make_role) {
    prepare_process();
    const std::vector<std::string> arguments{argv + 1, argv + argc};
    Settings settings{part};
    OptionSet options = declare_options(settings);
    // The files of a DV node are left to its own program, because a pipe can be read only once.
    options.check_with([&settings](Problems& problems) {
        if (!settings.has_dv_options()) complete_settings(settings, problems);
    });
    const OptionSet::Outcome outcome = options.parse(arguments);
    // That program would not see the mistakes in a configuration that came through a pipe.
    const bool is_final = std::holds_alternative<Problems>(outcome) && has_config_pipe(settings);
    if (settings.has_dv_options() && !is_final) {
        OptionValues given = settings.given_options;
        for (const OptionInfo& option : options.options()) {
            if (!option.in_file) given.erase(option.name);
        }
        const Result<int> code = become_dv_node(settings, arguments, given);
        if (code) return code.value();
        complain(settings, {code.error().message});
        return kExitFailed;  // it may be only a moment in an upgrade, so a service manager should try again
    }
    return run_instance(settings, outcome, make_role, [](Context&, KeyRuntime&) { return std::make_unique<Extension>(); });
}

int run_instance(const Settings& settings, const OptionSet::Outcome& outcome, const RoleMaker& make_role,
                 const ExtensionMaker& make_extension) {
    if (const auto* problems = std::get_if<Problems>(&outcome)) return complain(settings, *problems);
    if (const auto* answer = std::get_if<OptionSet::Answer>(&outcome)) {
        return std::fputs(answer->text.c_str(), stdout) < 0 ? kExitFailed : kExitDone;
    }
    return run(settings, make_role, make_extension);
}

}  // namespace holdfast::instance
