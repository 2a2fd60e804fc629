// `holdfast protection wait`.
#include <algorithm>
#include <utility>

#include "cli/ask.hpp"
#include "cli/protection/availability.hpp"
#include "cli/protection/protection_commands.hpp"
#include "shared/base/output.hpp"
#include "shared/base/program.hpp"

namespace holdfast::cli {

namespace {

constexpr const char* kWaitProgram = "holdfast protection wait";

}  // namespace

int run_protection_wait(const Words& words) {
    Connection connection;
    connection.wait = std::chrono::minutes{30};
    connection.reads_only_status = true;
    OptionSet set{kWaitProgram, "wait until all protectors, or the named ones, are available",
                  "Without names, it also waits until the standby of a pair is ready.\n\n"
                  "Example:\n  systemctl restart holdfast-protector@p1 && holdfast protection wait\n"
                  "\nExit codes: 0 they are available, 1 timed out, 2 usage error.\n"};
    connection.declare(set);
    Words names;
    const Form form{.program = kWaitProgram, .operands = "MEMBER...", .operands_max = 1000};
    if (const auto code = read_words(set, form, words, names)) return *code;
    for (const std::string& name : names) {
        if (connection.cluster.member(name) == nullptr)
            return complain(kWaitProgram, {"'" + name + "' is not a protector of this cluster"});
    }
    const WallTime end = wall_now() + std::exchange(connection.wait, Duration{});
    std::string last_printed;
    while (true) {
        const std::vector<ProtectorProbe> members = probe_protectors(connection);
        std::string missing = describe_missing(members, names);
        // During a membership change, the instances learn of a new protector only later.
        const bool changing =
            std::ranges::any_of(members, [](const auto& seen) { return seen.answer && !seen.answer->change.empty(); });
        const char* summary = "not all protectors are available: ";
        if (missing.empty() && names.empty() && !changing) {
            const HeardInstances heard = fetch_heard_instances(connection);
            missing = describe_unreached(connection.cluster, members, heard);
            if (missing.empty()) {
                summary = "all protectors are available, but ";
                missing = describe_absent_standby(connection, heard);
            }
        }
        if (missing.empty()) break;
        if (missing != last_printed) print_error_format("%s\n", missing.c_str());
        if (wall_now() >= end) return fail(kWaitProgram, summary + missing);
        last_printed = std::move(missing);
        pause_for(std::chrono::seconds{1});
    }
    print_format("%s\n", names.empty() ? "All protectors are available." : "The named protectors are available.");
    if (names.empty()) print_error_text("Before you stop an instance's machine, check `holdfast status` there.\n");
    return kExitDone;
}

}  // namespace holdfast::cli
