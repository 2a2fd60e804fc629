#include "cli/setup/check/fault_tolerance.hpp"

#include <algorithm>
#include <map>
#include <set>

#include "shared/net/browser_guard.hpp"
#include "shared/net/url.hpp"

namespace holdfast::cli {

namespace {

// A beacon node or remote signer. As a failure, one without an address is the whole machine.
struct Server {
    std::string host;
    std::string address{};
};

bool is_loopback(const std::string& host) { return net::is_loopback_host(host) || host == "::1"; }

// Instances on loopback addresses share one host, as in a trial.
Server server_at(const std::string& url, const DeployedInstance& instance) {
    std::string host = net::host_of(url);
    if (is_loopback(host)) host = is_loopback(instance.host) ? "127.0.0.1" : instance.host;
    const std::string shown = host.find(':') == std::string::npos ? host : "[" + host + "]";
    return {host, shown + ":" + std::to_string(net::port_of(url))};
}

bool survives(const Deployment& deployment, const Server& failed) {
    const auto is_up = [&failed](const std::string& host) { return !failed.address.empty() || host != failed.host; };
    const auto can_sign = [&](const DeployedInstance& instance) {
        const auto responds = [&](const std::string& url) {
            const Server server = server_at(url, instance);
            return is_up(server.host) && server.address != failed.address;
        };
        const std::uint64_t needed = instance.threshold > 0 ? instance.threshold : instance.beacon_nodes.size() / 2 + 1;
        return is_up(instance.host) &&
               static_cast<std::uint64_t>(std::ranges::count_if(instance.beacon_nodes, responds)) >= needed &&
               (instance.remote_signers.empty() || std::ranges::any_of(instance.remote_signers, responds));
    };
    return static_cast<std::size_t>(std::ranges::count_if(deployment.protector_hosts, is_up)) >= deployment.quorum &&
           std::ranges::any_of(deployment.instances, can_sign);
}

}  // namespace

std::vector<std::string> single_points_of_failure(const Deployment& deployment) {
    std::set<std::string> machines{deployment.protector_hosts.begin(), deployment.protector_hosts.end()};
    std::map<std::string, Server> servers;  // by name
    for (const DeployedInstance& instance : deployment.instances) {
        machines.insert(instance.host);
        for (const std::string& url : instance.beacon_nodes)
            servers.emplace("the beacon node " + server_at(url, instance).address, server_at(url, instance));
        for (const std::string& url : instance.remote_signers)
            servers.emplace("the remote signer " + server_at(url, instance).address, server_at(url, instance));
    }
    const bool one_machine = machines.size() == 1;
    std::set<std::string> fatal_hosts;
    std::vector<std::string> failures;
    const auto try_machine = [&](const std::string& host) {
        if (survives(deployment, {host}) || !fatal_hosts.insert(host).second) return;
        failures.push_back(one_machine && machines.contains(host) ? "this machine" : "the machine " + host);
    };
    for (const std::string& host : machines) try_machine(host);
    std::set<std::string> named_hosts;
    for (const auto& [name, server] : servers) {
        if ((fatal_hosts.contains(server.host) && !one_machine) || survives(deployment, server)) continue;
        failures.push_back(name);
        named_hosts.insert(server.host);
    }
    // Several servers can share another machine.
    for (const auto& [name, server] : servers) {
        if (!named_hosts.contains(server.host) && !is_loopback(server.host)) try_machine(server.host);
    }
    return failures;
}

std::string describe_single_failures(const Deployment& deployment) {
    std::string list;
    for (const std::string& failure : single_points_of_failure(deployment)) list += (list.empty() ? "" : ", ") + failure;
    return list.empty() ? "no single failure of a machine, beacon node or remote signer stops the duties"
                        : "duties stop if one of these fails: " + list;
}

}  // namespace holdfast::cli
