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
    const std::string shown = !host.contains(':') ? host : "[" + host + "]";
    return {host, shown + ":" + std::to_string(net::port_of(url))};
}

std::uint64_t nodes_needed(const DeployedInstance& instance) {
    return instance.threshold > 0 ? instance.threshold : instance.beacon_nodes.size() / 2 + 1;
}

// Whether one beacon node can lead an instance to an invalid branch without a hold.
bool one_node_decides(const Deployment& deployment) {
    std::map<std::string, std::size_t> followers;  // by node
    for (const DeployedInstance& instance : deployment.instances) {
        if (nodes_needed(instance) > 1) continue;
        if (!instance.may_hold) return true;
        for (const std::string& url : instance.beacon_nodes) ++followers[server_at(url, instance).address];
    }
    return std::ranges::any_of(followers, [&](const auto& node) { return node.second >= deployment.instances.size(); });
}

bool survives(const Deployment& deployment, const Server& failed) {
    const auto is_up = [&failed](const std::string& host) { return !failed.address.empty() || host != failed.host; };
    const auto can_sign = [&](const DeployedInstance& instance) {
        const auto responds = [&](const std::string& url) {
            const Server server = server_at(url, instance);
            return is_up(server.host) && server.address != failed.address;
        };
        return is_up(instance.host) &&
               static_cast<std::uint64_t>(std::ranges::count_if(instance.beacon_nodes, responds)) >= nodes_needed(instance) &&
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

std::string describe_client_bugs(const Deployment& deployment) {
    const auto outvotes_one = [](const DeployedInstance& instance) {
        return nodes_needed(instance) > 1 && nodes_needed(instance) < instance.beacon_nodes.size();
    };
    if (std::ranges::all_of(deployment.instances, outvotes_one)) {
        return "a beacon node on an invalid branch is outvoted; three nodes of different consensus and execution clients "
               "need no decision";
    }
    const std::string effect =
        one_node_decides(deployment)
            ? "the validators follow a beacon node that accepts an invalid block"
            : "if the beacon nodes run different clients and the chain splits between them, attestations stop until you decide";
    return effect + "; three nodes of different consensus and execution clients, with a threshold of 2, need no decision";
}

}  // namespace holdfast::cli
