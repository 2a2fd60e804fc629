#include "healthcheck/page/machines.hpp"

#include <set>

#include "shared/net/url.hpp"

namespace holdfast::healthcheck {

namespace {

bool has_layout_of_setup(const protection::Cluster& cluster, std::string_view primary_host) {
    std::set<std::string> hosts;
    for (const protection::ClusterMember& member : cluster.members) {
        const std::string host = net::host_of(member.url);
        // A host that is named after its protector is a container of its own.
        if (host == member.name || host.contains("protector")) return false;
        if (!hosts.insert(host).second || member.name != "p" + std::to_string(hosts.size())) return false;
    }
    if (hosts.size() < 2 || hosts.size() > 4) return false;
    const bool unknown = primary_host.find_first_not_of("0.:[]") == std::string_view::npos;
    return unknown || primary_host == net::host_of(cluster.members.front().url);
}

}  // namespace

std::string machine_of_role(std::string_view role) { return "the " + std::string{role} + "'s machine"; }

MachineNames::MachineNames(const protection::Cluster& cluster, std::string_view primary_host) {
    for (const protection::ClusterMember& member : cluster.members) {
        const std::string host = net::host_of(member.url);
        if (host != "127.0.0.1" && host != "localhost") machines_[member.name] = host;
    }
    if (!has_layout_of_setup(cluster, primary_host)) return;
    machines_["p1"] = machine_of_role("primary");
    machines_["p2"] = machine_of_role("secondary");
    if (cluster.members.size() == 3) machines_["p3"] = "the witness";
}

std::string MachineNames::machine_of(const std::string& protector) const {
    const auto found = machines_.find(protector);
    return found == machines_.end() ? "" : found->second;
}

std::string MachineNames::label(const std::string& protector) const {
    const std::string machine = machine_of(protector);
    return machine.empty() || machine == protector ? protector : protector + " on " + machine;
}

}  // namespace holdfast::healthcheck
