#include "instance/program/run.hpp"

#include <cstdio>
#include <string>
#include <variant>

#include "instance/config/options.hpp"
#include "shared/base/event_loop.hpp"
#include "shared/base/log.hpp"
#include "shared/base/log_format.hpp"
#include "shared/base/program.hpp"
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

int run(const Settings& settings, const RoleMaker& make_role) {
    init_logging(settings.log_level);
    EventLoop loop;
    Clock& clock{loop.clock()};
    Program program{loop.executor(), clock, settings, make_role(settings)};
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

int run_main(int argc, char** argv, Part part, RoleMaker make_role) {
    prepare_process();
    Settings settings{part};
    const OptionSet::Outcome outcome = make_options(settings).parse({argv + 1, argv + argc});
    if (const auto* problems = std::get_if<Problems>(&outcome)) return complain(settings, *problems);
    if (const auto* answer = std::get_if<OptionSet::Answer>(&outcome)) {
        return std::fputs(answer->text.c_str(), stdout) < 0 ? kExitFailed : kExitDone;
    }
    return run(settings, make_role);
}

}  // namespace holdfast::instance
