// The HTTP clients for the configured beacon nodes.
#pragma once

#include <map>
#include <memory>
#include <string>
#include <tuple>
#include <vector>

#include "instance/config/settings.hpp"
#include "instance/nodes/node_endpoint.hpp"
#include "shared/beacon/beacon_node.hpp"
#include "shared/net/http_client.hpp"

namespace holdfast {
class Metrics;
class WorkerPool;
}  // namespace holdfast

namespace holdfast::instance {

// Beacon nodes with the same TLS files share one client. All requests are counted in the metrics.
class NodeClients {
public:
    // `clock` and `metrics` must outlive the object.
    NodeClients(Executor executor, Clock& clock, Metrics& metrics)
        : executor_{std::move(executor)}, clock_{clock}, metrics_{metrics} {}

    // Creates all configured beacon nodes. This object and `workers` must outlive them.
    [[nodiscard]] std::vector<std::unique_ptr<beacon::BeaconNode>> make_nodes(const Settings& settings, WorkerPool& workers);
    // The same nodes, for requests that are forwarded unchanged.
    [[nodiscard]] std::vector<NodeEndpoint> node_endpoints(const Settings& settings);

private:
    using Key = std::tuple<std::string, std::string, std::string>;

    Executor executor_;
    Clock& clock_;
    Metrics& metrics_;
    std::map<Key, std::unique_ptr<net::HttpClient>> clients_;

    [[nodiscard]] net::HttpClient& client_with(const net::TlsFiles& tls);
};

}  // namespace holdfast::instance
