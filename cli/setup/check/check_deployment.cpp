#include "cli/setup/check/check_deployment.hpp"

#include <algorithm>
#include <optional>
#include <variant>

#include "cli/pair/local_instance.hpp"
#include "cli/setup/check/fault_tolerance.hpp"
#include "cli/setup/inputs/node_threshold.hpp"
#include "cli/setup/machine/config_files.hpp"
#include "cli/setup/protector_cluster_view.hpp"
#include "cli/setup/setup_bundle.hpp"
#include "cli/unfinished_setup.hpp"
#include "shared/base/json_tree.hpp"
#include "shared/net/url.hpp"
#include "shared/protection/admin/own_files.hpp"
#include "shared/protection/growth_file.hpp"

namespace holdfast::cli {

namespace {

struct FoundDeployment {
    Deployment deployment;
    bool other_unknown{false};  // a second instance is expected, and does not respond
    std::optional<InstanceAddress> other{};
    bool distributed{false};
    bool other_not_installed{false};  // the growth has not finished

    [[nodiscard]] std::string text() const {
        if (!other_unknown || other_not_installed) return describe_single_failures(deployment);
        return "the other instance does not respond; without it, " + describe_single_failures(deployment) +
               ", or a beacon node that this instance needs";
    }
    // Empty if it depends on beacon nodes that are not known here.
    [[nodiscard]] std::string client_bugs() const {
        return other_unknown || distributed ? "" : describe_client_bugs(deployment);
    }
};

std::vector<std::string> urls_in(const Json::Value& list) {
    std::vector<std::string> urls;
    for (const Json::Value& one : items(list)) urls.push_back(net::origin(text_in(one, "url")));
    return urls;
}

// The primary does not know the secondary's address. Setup puts it on a protector's machine, with the same control port.
std::vector<std::string> addresses_of_other(const OptionValues& options, const protection::Cluster& cluster,
                                            const std::string& own_host) {
    if (options.contains("primary")) return {net::origin(option_text(options, "primary"))};
    std::vector<std::string> urls;
    const std::string control = option_text(options, "control-listen");
    if (control.empty() || !cluster.tls()) return urls;
    for (const protection::ClusterMember& member : cluster.members) {
        const std::string host = net::host_of(member.url);
        if (host != own_host) urls.push_back(https_url(host, net::port_of("https://" + control)));
    }
    return urls;
}

Result<FoundDeployment> find_deployment(const Layout& layout, const std::string& part) {
    HOLDFAST_TRY(const OptionValues options, read_instance_options(layout.file_of(part)));
    const auto option = [&options](const char* name) { return option_text(options, name); };
    HOLDFAST_TRY(const protection::Cluster cluster, read_cluster_file(option("cluster")));
    FoundDeployment found{{{}, cluster.quorum}};
    found.distributed = options.contains("dv-node-dir") || options.contains("cluster-node") || option("distributed") == "true";
    for (const protection::ClusterMember& member : cluster.members)
        found.deployment.protector_hosts.push_back(net::host_of(member.url));
    const protection::ClusterMember* own = cluster.member(value_in(layout.file_of("protector"), "node-id"));
    const std::string host = own == nullptr ? "of this instance" : net::host_of(own->url);
    found.deployment.instances.push_back({host, option_list(options, "beacon-nodes"), threshold_in(options),
                                          option_list(options, "remote-signer"), option("chain-split-hold") != "off"});
    if (part == "primary" && (option("expect-secondary") == "no" || !options.contains("control-listen"))) return found;
    const std::string name = options.contains("instance") ? option("instance") : part;
    net::TlsFiles tls;
    if (cluster.tls())
        tls = protection::own_files(option("cluster"), name, {option("ca"), option("certificate"), option("key")});
    for (const std::string& url : addresses_of_other(options, cluster, host)) {
        const Result<InstanceStatus> status = fetch_status({url, url, {}, tls});
        if (!status || status.value().health.role == part) continue;
        const Json::Value& nodes = holdfast::part(status.value().all, "beacon_nodes");
        const std::vector<std::string> urls = urls_in(holdfast::part(nodes, "nodes"));
        if (urls.empty()) continue;  // it is starting
        found.deployment.instances.push_back({net::host_of(url), urls, number_in(nodes, "threshold"),
                                              urls_in(holdfast::part(status.value().all, "remote_signers"))});
        found.other = {url, url, {}, tls};
        return found;
    }
    found.other_unknown = true;
    std::error_code error;
    const bool grows = std::filesystem::exists(layout.settings() / protection::kLastClusterFile, error) ||
                       std::filesystem::exists(ssh_growth_marker(layout), error);
    found.other_not_installed = part == "primary" && grows;
    return found;
}

// If the other instance's whole machine is down, the quorum has lost a protector too.
Result<FoundDeployment> find_running_deployment(const Layout& layout, const std::string& part) {
    HOLDFAST_TRY(FoundDeployment found, find_deployment(layout, part));
    if (!found.other_unknown || found.other_not_installed) return found;
    const auto view = ProtectorClusterView::open(layout, value_in(layout.file_of(part), "cluster"),
                                                 value_in(layout.file_of("protector"), "node-id"));
    if (!view) return found;
    std::vector<std::string> hosts;
    for (const ProtectorProbe& probe : view.value().query()) {
        const protection::ClusterMember* member = view.value().cluster().member(probe.member);
        if (member != nullptr && probe.responds()) hosts.push_back(net::host_of(member->url));
    }
    if (hosts.size() >= found.deployment.quorum) found.deployment.protector_hosts = std::move(hosts);
    return found;
}

}  // namespace

std::string describe_deployment(const Layout& layout, const std::string& part) {
    const Result<FoundDeployment> found = find_running_deployment(layout, part);
    if (!found) return {};
    const std::string bugs = found.value().client_bugs();
    return "Fault tolerance: " + found.value().text() + ".\n" + (bugs.empty() ? "" : "Client bugs: " + bugs + ".\n");
}

Result<std::optional<InstanceAddress>> find_other_instance(const Layout& layout, const std::string& part) {
    HOLDFAST_TRY(FoundDeployment found, find_deployment(layout, part));
    if (found.other_unknown) return failure(ErrorCode::kUnavailable, "it does not respond, or is starting");
    return std::move(found.other);
}

void check_deployment(const Layout& layout, const std::string& part, Findings& findings) {
    const Result<FoundDeployment> found = find_running_deployment(layout, part);
    if (!found) return;  // the instance's own check reports its files
    const DeployedInstance& own = found.value().deployment.instances.front();
    if (own.beacon_nodes.size() == 2 && own.threshold == 0) {
        std::error_code error;
        const char* command = std::filesystem::exists(layout.file_of("run"), error) ? "as an option of `holdfast run`, "
                                                                                    : "with `holdfast set`, ";
        findings.fail("the " + part + " has " + kTwoNodesProblem, std::string{command} + kTwoNodesChoice);
    }
    if (const std::string bugs = found.value().client_bugs(); !bugs.empty()) findings.note("client bugs: " + bugs);
    if (!single_points_of_failure(found.value().deployment).empty()) return findings.note(found.value().text());
    const Result<InstanceStatus> status = local_status(layout, part);
    const Json::Value verdict = status ? holdfast::part(status.value().all, "verdict") : Json::Value{};
    if (bool_in(verdict, "failover_ready")) return findings.pass(found.value().text());
    findings.note("a single failure may stop the duties now; failover: " +
                  (verdict.isObject() ? text_in(verdict, "failover_text") : "not known"));
}

}  // namespace holdfast::cli
