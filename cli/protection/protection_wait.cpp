// `holdfast protection wait`.
#include <algorithm>
#include <cstdio>
#include <set>
#include <utility>

#include "cli/ask.hpp"
#include "cli/protection/protection_commands.hpp"
#include "cli/protector_probe.hpp"
#include "shared/base/program.hpp"
#include "shared/base/time_text.hpp"

namespace holdfast::cli {

namespace {

constexpr const char* kWaitProgram = "holdfast protection wait";

// For example "p3 is not available before 20:01:31"; empty if all of `names` are available.
std::string describe_missing(const std::vector<ProtectorProbe>& members, const Words& names) {
    const WallTime now = wall_now();
    const auto refuses = [](const ProtectorProbe& seen) { return seen.answer && !seen.answer->refusal.empty(); };
    std::string text;
    for (const ProtectorProbe& seen : members) {
        const bool wanted = names.empty() || std::ranges::find(names, seen.member) != names.end();
        // No restart can make it worse for a key that all protectors refuse.
        if (wanted && seen.status.votes() && refuses(seen) && !std::ranges::all_of(members, refuses))
            text += (text.empty() ? "" : "; ") + seen.member + ": " + seen.answer->refusal;
        if (!wanted || seen.status.votes()) continue;
        text += (text.empty() ? "" : "; ") + seen.member;
        const auto from = std::max(seen.status.attests_from, seen.status.proposes_from);
        if (from) {
            text += " is not available before " + clock_text(*from, now);
        } else {
            text += ": " + (seen.answer ? seen.answer->state + ": " + seen.answer->detail : seen.problem);
        }
    }
    return text;
}

// A protector that this machine reaches is still no spare for an instance that is cut off from it.
std::string describe_unreached(const Connection& connection, const std::vector<ProtectorProbe>& members) {
    const auto replies =
        ask_all(connection.cluster, connection.tls, protection::heard_instances_call(), {.timeout = std::chrono::seconds{3}});
    std::set<std::string> all;
    for (const auto& reply : replies) all.insert(reply.value.begin(), reply.value.end());
    // It learns from the instances' next preview whether it would refuse a key.
    for (const ProtectorProbe& seen : members) {
        const bool is_new =
            seen.answer && std::chrono::seconds{seen.answer->uptime_seconds} < 2 * connection.cluster.chain.slot_duration;
        if (is_new && !all.empty()) return seen.member + " has only just started";
    }
    for (const auto& reply : replies) {
        // 0.2.0 and earlier refuse the request.
        if (!reply.ok) continue;
        for (const std::string& instance : all) {
            if (!reply.value.contains(instance)) return reply.member + " gets no heartbeats from the instance " + instance;
        }
    }
    return {};
}

}  // namespace

int run_protection_wait(const Words& words) {
    Connection connection;
    connection.wait = std::chrono::minutes{30};
    connection.reads_only_status = true;
    OptionSet set{kWaitProgram, "wait until all protectors, or the named ones, are available",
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
        if (missing.empty() && names.empty() && !changing) missing = describe_unreached(connection, members);
        if (missing.empty()) break;
        if (missing != last_printed) std::fprintf(stderr, "%s\n", missing.c_str());
        if (wall_now() >= end) return fail(kWaitProgram, "not all protectors are available: " + missing);
        last_printed = std::move(missing);
        pause_for(std::chrono::seconds{1});
    }
    std::printf("%s\n", names.empty() ? "All protectors are available." : "The named protectors are available.");
    if (names.empty()) std::fputs("Before you stop an instance's machine, check `holdfast status` there.\n", stderr);
    return kExitDone;
}

}  // namespace holdfast::cli
