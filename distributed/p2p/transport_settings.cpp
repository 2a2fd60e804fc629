// Reads the transport's settings from a node's folder.
#include <algorithm>

#include "distributed/lock/enr.hpp"
#include "distributed/p2p/http_transport.hpp"
#include "distributed/p2p/listen_file.hpp"
#include "shared/base/file.hpp"
#include "shared/net/certificates.hpp"

namespace holdfast::distributed {
namespace {

constexpr std::size_t kPemBytesMax = 64U << 10U;
constexpr std::size_t kNodesFileBytesMax = 4U << 20U;  // the same limit as in load_nodes()

// Checks that node.pem holds the certificate that nodes.toml lists for this node.
Result<void> check_own_certificate(const ClusterNode& own, const std::string& file) {
    HOLDFAST_TRY(const std::string pem, read_file(file, kPemBytesMax));
    const auto shown = net::look_at_certificate(pem);
    if (!shown) return with_context(file, shown.error());
    HOLDFAST_TRY(const auto known, net::look_at_certificate(own.certificate));
    if (shown.value().fingerprint == known.fingerprint) return success();
    return failure(ErrorCode::kRefused, file + " does not match this node's certificate in " + kNodesFile + ": send the new " +
                                            kIdentityFile + " to all nodes");
}

// Windows editors may save text as UTF-16. Our parser accepts that, but OpenSSL reads the certificates from the raw file.
Result<void> check_readable_by_tls(const std::string& file) {
    HOLDFAST_TRY(const std::string raw, read_file(file, kNodesFileBytesMax));
    if (raw.contains("-----BEGIN CERTIFICATE-----")) return success();
    return failure(ErrorCode::kInvalidArgument,
                   file + ": the certificates cannot be loaded in this encoding: save it as UTF-8");
}

}  // namespace

Result<TransportSettings> read_transport_settings(const NodeFolder& folder) {
    const std::string file = (folder.path / kNodesFile).string();
    auto loaded = load_nodes(file);
    Problems problems;
    if (auto* errors = std::get_if<Problems>(&loaded)) {
        problems = std::move(*errors);
    } else {
        for (const std::string& problem : check_nodes(std::get<0>(loaded), folder.lock))
            problems.push_back(std::string(file).append(": ").append(problem));
    }
    if (!problems.empty()) {
        std::string all;
        for (const std::string& problem : problems) all.append(all.empty() ? "" : "\n").append(problem);
        return failure(ErrorCode::kRefused, all);
    }
    TransportSettings settings;
    settings.cluster = cluster_id(folder.lock);
    settings.me = folder.node;
    settings.threshold = folder.lock.definition.threshold;
    settings.configuration = {static_cast<std::uint32_t>(folder.lock.validators.size()), short_hash(folder.lock.lock_hash)};
    settings.nodes = std::move(std::get<0>(loaded));
    for (const ClusterOperator& each : folder.lock.definition.operators) {
        HOLDFAST_TRY(settings.keys.emplace_back(), key_of_record(each.enr));
    }
    HOLDFAST_TRY(settings.enr_key, read_enr_key(folder.path));
    const ClusterNode& own = settings.nodes[folder.node];
    HOLDFAST_TRY(settings.listen, listen_addresses(folder.path, own));
    if (!own.tls()) return settings;
    HOLDFAST_TRY(check_readable_by_tls(file));
    const std::string link_file = (folder.path / kLinkFile).string();
    HOLDFAST_TRY(check_own_certificate(own, link_file));
    settings.tls = {file, link_file, link_file};
    return settings;
}

void check_transport_files(const ClusterLock& lock, std::size_t node, const std::filesystem::path& folder,
                           const Report& report) {
    const std::string file = (folder / kNodesFile).string();
    std::error_code error;
    if (!std::filesystem::exists(file, error)) return;
    const auto loaded = load_nodes(file);
    if (const auto* errors = std::get_if<Problems>(&loaded)) {
        for (const std::string& problem : *errors) report({file, problem});
        return;
    }
    const std::vector<ClusterNode>& nodes = std::get<0>(loaded);
    const Problems problems = check_nodes(nodes, lock);
    for (const std::string& problem : problems) report({file, problem});
    if (!problems.empty()) return;
    const auto readable = nodes[node].tls() ? check_readable_by_tls(file) : success();
    report({file + ": URLs and certificates of all nodes", readable ? "" : readable.error().message});
    if (const auto listen = listen_addresses(folder, nodes[node]); !listen) report({kListenFile, listen.error().message});
    if (!nodes[node].tls()) return;
    const std::string link_file = (folder / kLinkFile).string();
    const auto own = check_own_certificate(nodes[node], link_file);
    report({link_file, own ? "" : own.error().message});
}

}  // namespace holdfast::distributed
