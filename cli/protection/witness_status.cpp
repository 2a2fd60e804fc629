#include "cli/protection/witness_status.hpp"

#include <algorithm>
#include <filesystem>
#include <variant>

#include "cli/pair/instance_options.hpp"
#include "cli/protection/availability.hpp"
#include "cli/protection/signing_instances.hpp"
#include "cli/unfinished_setup.hpp"
#include "healthcheck/page/machines.hpp"
#include "healthcheck/restart_advice.hpp"
#include "shared/base/output.hpp"
#include "shared/base/program.hpp"

namespace holdfast::cli {

namespace {

bool has_only_a_protector(const std::filesystem::path& cluster_file) {
    const auto has = [&cluster_file](const char* file) {
        std::error_code error;
        return std::filesystem::exists(cluster_file.parent_path() / file, error);
    };
    return has("protector.toml") && !has("primary.toml") && !has("secondary.toml") && !InstanceOptions{}.addresses();
}

// Why a restart would lose duties, or empty.
std::string witness_restart_cost(const Connection& connection, const std::vector<ProtectorProbe>& members,
                                 const HeardInstances& heard) {
    const protection::Cluster& cluster = connection.cluster;
    if (cluster.quorum == cluster.members.size()) return "every protector is needed: nothing is signed while one is stopped";
    // A witness authenticates as its protector, whose own state does not matter.
    std::vector<ProtectorProbe> others = members;
    std::erase_if(others, [&](const ProtectorProbe& seen) { return seen.member == connection.person; });
    for (const ProtectorProbe& seen : others) {
        if (!seen.status.votes())
            return "protector " + healthcheck::MachineNames{cluster}.label(seen.member) + " is not available";
    }
    const auto holds = [](const protection::Heard& one) { return is_running(one) && !one.beat.split.hold.empty(); };
    if (std::ranges::any_of(heard, [&](const auto& reply) { return std::ranges::any_of(reply.value, holds); }))
        return "an instance holds in a chain split";
    const std::string refusal = describe_missing(others, {});
    return refusal.empty() ? describe_unreached(cluster, others, heard) : refusal;
}

}  // namespace

std::optional<int> run_witness_status(const Words& words) {
    Connection connection;
    connection.wait = {};
    connection.reads_only_status = true;
    bool verbose = false;
    OptionSet set{"holdfast status", "", ""};
    connection.declare_identity(set, Identity::Need::kCluster);
    set.toggle({.name = "verbose", .help = "has no effect on a witness", .in_file = false}, verbose);
    if (!std::holds_alternative<OptionSet::Taken>(set.parse(words)) || !has_only_a_protector(connection.cluster_file))
        return std::nullopt;

    const std::vector<ProtectorProbe> members = probe_protectors(connection);
    const HeardInstances heard = fetch_heard_instances(connection);
    const std::string on_duty = instance_on_duty(heard);
    const std::string cost = witness_restart_cost(connection, members, heard);
    print_text("This machine runs only a protector. For the validators, run holdfast status on an instance's machine.\n");
    const Layout layout = layout_of_settings(std::filesystem::path{connection.cluster_file}.parent_path());
    if (const std::string advice = how_to_finish_installation(layout); !advice.empty())
        print_line("Action:    this machine's installation is unfinished. Unless it is still running, " + advice);
    print_format("On duty:   %s\n\n", on_duty.empty() ? "NOT CONFIRMED: no instance is known to be on duty" : on_duty.c_str());
    print_format("restart: %s%s\n", cost.empty() ? healthcheck::kRestartSafe : healthcheck::kRestartUnsafe,
                 cost.empty() ? "the other protectors are available to every running instance" : cost.c_str());
    return on_duty.empty() ? kExitFailed : kExitDone;
}

}  // namespace holdfast::cli
