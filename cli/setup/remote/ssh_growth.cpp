#include "cli/setup/remote/ssh_growth.hpp"

#include "cli/setup/advice.hpp"
#include "cli/setup/inputs/node_threshold.hpp"
#include "cli/setup/links/link_reports.hpp"
#include "cli/setup/machine/config_files.hpp"
#include "cli/setup/maintenance/machine_address.hpp"
#include "shared/base/file.hpp"

namespace holdfast::cli {

namespace fs = std::filesystem;

namespace {

// A machine that has joined cannot take new keys, and issuing them would shut it out.
Result<void> check_new_machines_are_empty(const Layout& layout, const Growth& growth, const GrowthPlan& plan,
                                          const std::vector<RemoteMachine>& machines) {
    const Result<GrowthPlan> stored = growth.stored_plan();
    const std::vector<std::string> before = stored ? stored.value().hosts.all() : std::vector<std::string>{};
    const std::vector<std::string> hosts = plan.hosts.all();
    for (std::size_t i = 1; i < hosts.size(); ++i) {
        const RemoteMachine& machine = machines[i - 1];
        const bool keeps_keys = i < before.size() && before[i] == hosts[i] && member_name(i) != plan.replaced;
        if (keeps_keys || !machine.reported("has-protector")) continue;
        return failure(
            ErrorCode::kRefused,
            "that machine is already installed as the " + machine.name() + ", so nothing was changed. Check the destination. " +
                (growth.has_changed_cluster() ? "To continue with it, run " + setup_command(layout, "grow --ssh") + ". " : "") +
                "To use it as a new machine, log in there, " + kEraseMachineAdvice);
    }
    return success();
}

std::string render_ssh_options(const SshOptions& options) {
    OptionValues values{{"ssh-to", {OptionValue::Form::kList, options.destinations}},
                        {"beacon-nodes", {OptionValue::Form::kList, options.beacon_nodes}}};
    std::erase_if(values, [](const auto& value) { return value.second.items.empty(); });
    if (options.threshold > 0) values.emplace(kThresholdOption, threshold_value(options.threshold));
    return "# `holdfast setup grow --ssh` has not finished.\n" + render_options(values);
}

}  // namespace

SshOptions with_stored_options(SshOptions given, const Layout& layout) {
    const Result<OptionValues> stored = read_options_file(ssh_growth_marker(layout).string());
    if (!stored) return given;
    if (given.destinations.empty()) given.destinations = option_list(stored.value(), "ssh-to");
    if (!given.beacon_nodes.empty()) return given;
    given.beacon_nodes = option_list(stored.value(), "beacon-nodes");
    if (given.threshold == 0) given.threshold = threshold_in(stored.value());
    return given;
}

Result<void> grow_over_ssh(const SetupTarget& target, const SshOptions& options, Growth& growth, const GrowthPlan& plan,
                           const std::function<Result<std::string>()>& pack, Duration limit) {
    const Layout layout = target.layout();
    HOLDFAST_TRY(protection::Cluster cluster, read_cluster_file(layout.cluster_file()));
    cluster.members.clear();
    // The checks use only the hosts, not the ports.
    for (const std::string& host : plan.hosts.all())
        cluster.members.push_back({member_name(cluster.members.size()), https_url(host, GrowthPlan{}.protector_port)});
    std::vector<SetupBundle> machines;
    for (std::size_t i = 1; i < cluster.members.size(); ++i) {
        HOLDFAST_TRY(SetupBundle machine, find_machine(cluster, member_name(i)));
        machines.push_back(std::move(machine));
    }
    SshDelivery delivery{options, layout, cluster};
    HOLDFAST_TRY(delivery.connect(machines, Prompter{!target.yes}));
    HOLDFAST_TRY(check_new_machines_are_empty(layout, growth, plan, delivery.machines()));
    const auto write_archives = [&]() -> Result<void> {
        const Result<std::string> packed = pack();
        // A refusal deletes the earlier archives too. With the marker, `setup grow` writes them again.
        if (packed || growth.has_begun()) {
            HOLDFAST_TRY(write_private_file(ssh_growth_marker(layout).string(), render_ssh_options(options)));
        }
        return packed ? success() : Result<void>{packed.error()};
    };
    HOLDFAST_TRY(delivery.load_archives(growth.bundles_folder(), write_archives));
    print_text("\n" + describe_fault_tolerance(cluster.members.size()) + "\n");

    // The second protector joins first, and then the others together.
    const auto waits_left = [&] {
        const Result<protection::Cluster> current = read_cluster_file(layout.cluster_file());
        return current && current.value().members.size() > 1 ? 1 : 2;
    };
    const auto is_between_restarts = [&] {
        std::error_code error;
        return !fs::exists(layout.file_of(kSecondInstance), error) && Services{layout, target.how()}.runs("protector");
    };
    const auto run = [&] { return growth.has_begun() ? growth.run(limit) : Result<void>{success()}; };
    HOLDFAST_TRY(
        delivery.install({"primary", run, waits_left, is_between_restarts, "run " + setup_command(layout, "grow --ssh")}));
    std::error_code ignored;
    fs::remove(ssh_growth_marker(layout), ignored);
    return success();
}

}  // namespace holdfast::cli
