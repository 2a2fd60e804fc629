#include "stakewise/instance/vault_options.hpp"

#include <filesystem>

#include "distributed/lock/lock.hpp"

namespace holdfast::stakewise {

std::string vault_lock(const instance::Settings& settings) {
    using distributed::kLockFile;
    if (!settings.stakewise_lock.empty()) return settings.stakewise_lock;
    if (!settings.cluster_node.empty()) return (std::filesystem::path{settings.cluster_node} / kLockFile).string();
    if (settings.keystores.empty()) return {};
    return (std::filesystem::path{settings.keystores} / ".." / kLockFile).lexically_normal().string();
}

void check_vault(const instance::Settings& settings, Problems& problems) {
    if (settings.stakewise_relayers.empty()) {
        if (!(settings.stakewise_lock + settings.stakewise_relayer_ca).empty())
            problems.emplace_back("stakewise-relayer: is required with stakewise-lock or stakewise-relayer-ca");
        return;
    }
    instance::check_urls("stakewise-relayer", settings.stakewise_relayers, problems);
    if (!settings.stakewise_relayer_ca.empty())
        instance::check_path("stakewise-relayer-ca", settings.stakewise_relayer_ca, false, problems);
    if (!settings.in_shares()) {
        problems.emplace_back(
            "stakewise-relayer: is only for a node with shares of a vault's keys; set dv-node-dir, or distributed if "
            "the node is behind Charon");
    } else if (!settings.clients_listen.empty()) {
        problems.emplace_back(
            "stakewise-relayer: third-party validator clients hold this node's keys; run holdfast-sidecar instead");
    } else if (const std::string lock = vault_lock(settings); lock.empty()) {
        problems.emplace_back("stakewise-lock: is required; set it to the DV cluster's cluster-lock.json");
    } else {
        instance::check_path("stakewise-lock", lock, false, problems);
    }
}

}  // namespace holdfast::stakewise
