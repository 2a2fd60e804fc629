#include "cli/protection/availability.hpp"

#include <algorithm>
#include <filesystem>
#include <set>

#include "cli/pair/local_instance.hpp"
#include "cli/setup/machine/config_files.hpp"
#include "shared/base/time_text.hpp"

namespace holdfast::cli {

namespace {

std::set<std::string> running_instances(const std::vector<protection::Heard>& list) {
    std::set<std::string> names;
    for (const protection::Heard& heard : list) {
        if (is_running(heard)) names.insert(heard.beat.instance);
    }
    return names;
}

}  // namespace

HeardInstances fetch_heard_instances(const Connection& connection) {
    return ask_all(connection.cluster, connection.tls, protection::heard_instances_call(),
                   {.timeout = std::chrono::seconds{3}});
}

bool is_running(const protection::Heard& heard) { return heard.age < std::chrono::seconds{3} && !heard.closed; }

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

std::string describe_unreached(const protection::Cluster& cluster, const std::vector<ProtectorProbe>& members,
                               const HeardInstances& replies) {
    std::set<std::string> all;
    for (const auto& reply : replies) all.merge(running_instances(reply.value));
    // It learns from the instances' next preview whether it would refuse a key.
    for (const ProtectorProbe& seen : members) {
        const bool is_new = seen.answer && std::chrono::seconds{seen.answer->uptime_seconds} < 2 * cluster.chain.slot_duration;
        if (is_new && !all.empty()) return seen.member + " has only just started";
    }
    for (const auto& reply : replies) {
        if (!reply.ok) continue;
        for (const std::string& instance : all) {
            if (!running_instances(reply.value).contains(instance))
                return reply.member + " gets no heartbeats from the instance " + instance;
        }
    }
    return {};
}

std::string describe_absent_standby(const Connection& connection, const HeardInstances& replies) {
    std::set<std::string> known;
    std::set<std::string> ready;
    for (const auto& reply : replies) {
        for (const protection::Heard& heard : reply.value) {
            known.insert(heard.beat.instance);
            if (is_running(heard) && heard.beat.well) ready.insert(heard.beat.instance);
        }
    }
    if (ready.size() != 1) return {};
    const std::string standby = ready.contains("primary") ? "secondary" : "primary";
    // Until they restart, the protectors remember a removed secondary. Afterwards, they do not know of a stopped one.
    const Result<LocalInstance> local = LocalInstance::find(std::filesystem::path{connection.cluster_file}.parent_path());
    const std::string expected = local ? option_text(local.value().options, "expect-secondary") : "";
    const bool in_pair = known.contains(standby) || ready.contains("secondary") || expected == "yes";
    if (!in_pair || expected == "no") return {};
    return "the " + standby + " is stopped or not ready; to wait only for protectors, name them";
}

}  // namespace holdfast::cli
