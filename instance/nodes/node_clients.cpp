#include "instance/nodes/node_clients.hpp"

#include <utility>

#include "instance/nodes/measured.hpp"
#include "shared/beacon/http_beacon_node.hpp"

namespace holdfast::instance {

net::HttpClient& NodeClients::client_with(const net::TlsFiles& tls) {
    std::unique_ptr<net::HttpClient>& client = clients_[{tls.ca_file, tls.certificate_file, tls.key_file}];
    if (!client) {
        net::HttpClientOptions options;
        options.tls = tls;
        client = std::make_unique<MeasuredHttpClient>(net::make_http_client(executor_, clock_, std::move(options)), clock_,
                                                      metrics_);
    }
    return *client;
}

std::vector<std::unique_ptr<beacon::BeaconNode>> NodeClients::make_nodes(const Settings& settings, WorkerPool& workers) {
    std::vector<std::unique_ptr<beacon::BeaconNode>> nodes;
    for (std::size_t i = 0; i < settings.beacon_nodes.size(); ++i) {
        const NodeAccess& access = settings.node_access[i];
        beacon::HttpBeaconNodeOptions options;
        options.headers = access.headers;
        options.shown = access.shown;
        options.workers = &workers;
        nodes.push_back(beacon::make_http_beacon_node(client_with(access.tls), clock_, settings.beacon_nodes[i], options));
    }
    return nodes;
}

std::vector<NodeEndpoint> NodeClients::node_endpoints(const Settings& settings) {
    std::vector<NodeEndpoint> nodes;
    for (std::size_t i = 0; i < settings.beacon_nodes.size(); ++i) {
        const NodeAccess& access = settings.node_access[i];
        nodes.push_back({&client_with(access.tls), settings.beacon_nodes[i], access.headers});
    }
    return nodes;
}

}  // namespace holdfast::instance
