#include "cli/setup/maintenance/machine_address.hpp"

#include <algorithm>

#include "cli/cluster/cluster_commands.hpp"
#include "cli/setup/first_duty.hpp"
#include "cli/setup/machine/config_files.hpp"
#include "cli/setup/machine/machine_files.hpp"
#include "cli/setup/machine/machine_lock.hpp"
#include "cli/setup/one_machine.hpp"
#include "cli/setup/protector_cluster_view.hpp"
#include "cli/setup/setup_commands.hpp"
#include "shared/base/file.hpp"
#include "shared/base/program.hpp"
#include "shared/net/url.hpp"

namespace holdfast::cli {

namespace {

constexpr const char* kAddressProgram = "holdfast setup address";

// Nothing changes before a quorum with the new machine is available. The protector restarts last, and only when the others
// are a quorum without it.
Result<void> change_address(const SetupTarget& target, const std::string& name, const std::string& host, Duration limit) {
    const Layout layout = target.layout();
    HOLDFAST_TRY(const auto lock, MachineLock::take(layout));
    const std::string own = value_in(layout.file_of("protector"), "node-id");
    HOLDFAST_TRY(ProtectorClusterView view, ProtectorClusterView::open(layout, layout.cluster_file(), own));
    HOLDFAST_TRY(const SetupBundle machine, find_machine(view.cluster(), name));
    if (machine.plan.protector == own)
        return failure(ErrorCode::kRefused, "this is the " + name + "; run this on the other machines");
    HOLDFAST_TRY(const protection::Cluster cluster, with_address(view.cluster(), machine, host));
    view.use_addresses_of(cluster);
    Services services{layout, target.how()};
    // An interrupted run may have stopped it.
    HOLDFAST_TRY(services.start("protector"));
    HOLDFAST_TRY(view.wait_until_available(cluster.quorum, limit, machine.plan.protector));
    HOLDFAST_TRY(store_address(layout, cluster, machine));
    for (const char* part : {"primary", "secondary"}) {
        if (std::error_code error; !std::filesystem::exists(layout.file_of(part), error)) continue;
        HOLDFAST_TRY(restart_instance(layout, services, part, limit));
    }
    print_text("The address is stored. This machine's protector restarts with it when all protectors are available.\n");
    HOLDFAST_TRY(view.wait_until_available(cluster.members.size(), limit));
    if (services.starting() == StartMethod::kPrint) {
        print_text("Restart the protector: " + services.restart_instruction("protector") + "\n");
        return success();
    }
    HOLDFAST_TRY(services.restart("protector"));
    return view.wait_until_available(cluster.members.size(), limit);
}

}  // namespace

Result<SetupBundle> find_machine(const protection::Cluster& cluster, const std::string& name) {
    std::string names;
    for (std::size_t i = 0; i < cluster.members.size(); ++i) {
        SetupBundle bundle{net::host_of(cluster.members[i].url), {.protector = cluster.members[i].name, .rejoin = true}};
        if (bundle.plan.protector == member_name(0)) bundle.plan.instance = kFirstInstance;
        if (bundle.plan.protector == member_name(1)) bundle.plan.instance = kSecondInstance;
        bundle.is_witness = i == 2 && cluster.members.size() == 3;
        if (name == bundle.name() || name == bundle.plan.protector) return bundle;
        names += (names.empty() ? "" : ", ") + bundle.name();
    }
    return failure(ErrorCode::kInvalidArgument, "'" + name + "' is not a machine of this pair; expected one of " + names);
}

Result<protection::Cluster> with_address(protection::Cluster cluster, const SetupBundle& machine, const std::string& host) {
    Problems invalid;
    check_host(host, invalid);
    if (!invalid.empty() || host.starts_with('-') || std::ranges::count(host, ':') == 1)
        return failure(ErrorCode::kInvalidArgument,
                       "'" + host + "' is not an IP address or a host name; give it without a port");
    for (protection::ClusterMember& member : cluster.members) {
        if (member.name == machine.plan.protector) {
            member.url = https_url(host, net::port_of(member.url));
        } else if (net::host_of(member.url) == host) {
            return failure(ErrorCode::kInvalidArgument,
                           host + " is the address of " + member.name + "; each role needs its own machine");
        }
    }
    return cluster;
}

Result<void> store_address(const Layout& layout, const protection::Cluster& cluster, const SetupBundle& machine) {
    HOLDFAST_TRY(rewrite_file(layout.cluster_file().string(), protection::render_cluster(cluster)));
    const ClusterFolder folder{layout.cluster_folder()};
    if (const auto stored = folder.cluster(); stored && stored.value().id() == cluster.id()) {
        HOLDFAST_TRY(folder.write_cluster(cluster));
    }
    const std::string primary = value_in(layout.file_of(kSecondInstance), "primary");
    if (machine.plan.instance != kFirstInstance || primary.empty()) return success();
    const std::string host = net::host_of(cluster.member(machine.plan.protector)->url);
    return set_value_in(layout.file_of(kSecondInstance), "primary", toml_text(https_url(host, net::port_of(primary))));
}

Result<void> restart_instance(const Layout& layout, Services& services, const std::string& part, Duration limit) {
    if (services.starting() == StartMethod::kPrint) {
        print_text("Restart the " + part + " now: " + services.restart_instruction(part) + "\n");
        return success();
    }
    print_text("Restarting the " + part + " with the new address\n");
    HOLDFAST_TRY(services.restart(part));
    return wait_until_ready({layout.socket_of(part).string(), limit, [&] { return services.runs(part); },
                             [&] { return services.describe_exit(part); }});
}

int run_setup_address(const Words& words) {
    SetupTarget target;
    Duration wait{std::chrono::hours{1}};
    OptionSet set{kAddressProgram, "tell this machine the address of a replaced machine, and restart its programs",
                  "Example:\n  sudo holdfast setup address witness 10.0.1.4\n"
                  "\n`holdfast setup replace --address` prints where and in which order to run it.\n"};
    target.declare_for_change(set);
    set.duration({.name = "wait", .help = "how long to wait for the protectors"}, wait, Duration{}, std::chrono::hours{24});
    Words operands;
    const Form form{.program = kAddressProgram, .operands = "MACHINE HOST", .operands_min = 2, .operands_max = 2};
    if (const auto code = read_words(set, form, words, operands)) return *code;
    const Result<void> changed = change_address(target, operands[0], operands[1], wait);
    if (!changed) return fail(kAddressProgram, changed.error().message);
    print_result(true);
    return kExitDone;
}

}  // namespace holdfast::cli
