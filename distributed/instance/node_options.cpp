#include "distributed/instance/node_options.hpp"

#include <filesystem>

#include "distributed/lock/node_folder.hpp"
#include "instance/config/options.hpp"
#include "shared/net/endpoint.hpp"

namespace holdfast::distributed {

namespace {

// By default, the shares are in the node's folder.
void choose_keystores(instance::Settings& settings) {
    if (settings.cluster_node.empty() || !settings.clients_listen.empty()) return;
    if (!settings.keystores.empty() || !settings.remote_signers.empty()) return;
    settings.keystores = (std::filesystem::path{settings.cluster_node} / kKeystoreFolder).string();
}

void check_cluster_node(const instance::Settings& settings, Problems& problems) {
    if (settings.cluster_node.empty()) return;
    instance::check_path("dv-node-dir", settings.cluster_node, true, problems);
    if (settings.distributed) {
        problems.emplace_back(
            "dv-node-dir: conflicts with distributed, which is for a node behind Charon; set only one of them");
    }
}

void check_clients(const instance::Settings& settings, Problems& problems) {
    if (settings.clients_listen.empty()) return;
    const auto where = net::parse_endpoint(settings.clients_listen);
    if (!where) {
        problems.push_back("clients-listen: " + where.error().message);
    } else if (!where.value().is_loopback()) {
        problems.emplace_back(
            "clients-listen: must be a loopback address, such as 127.0.0.1:3600, because any client that connects can "
            "sign for this node");
    }
    if (settings.cluster_node.empty())
        problems.emplace_back("clients-listen: is only for a DV node; set dv-node-dir to the node's directory");
    if (!settings.keystores.empty() || !settings.remote_signers.empty())
        problems.emplace_back("clients-listen: the validator clients hold the keys; remove keystores and remote-signer");
}

}  // namespace

void complete_node_settings(instance::Settings& settings, Problems& problems) {
    choose_keystores(settings);
    instance::complete_settings(settings, problems);
    check_cluster_node(settings, problems);
    check_clients(settings, problems);
}

}  // namespace holdfast::distributed
