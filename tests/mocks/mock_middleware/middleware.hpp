// A mock of Charon's validator API (ObolNetwork/charon, core/validatorapi) for all nodes of a DV cluster in one process.
// Validators appear with their share keys, all nodes get the same response, and a message signed by enough nodes is forwarded
// to the beacon node with the aggregated signature. There is no consensus: the beacon node's first response is used for all.
#pragma once

#include <json/value.h>

#include <map>
#include <string>
#include <unordered_map>
#include <vector>

#include "distributed/lock/lock.hpp"
#include "shared/base/task_group.hpp"
#include "shared/net/http_client.hpp"
#include "shared/net/http_server.hpp"
#include "tests/mocks/mock_middleware/shares.hpp"

namespace holdfast::testing {

struct MiddlewareOptions {
    std::string beacon_node;  // URL without a trailing slash
    WallTime genesis;
    Duration slot{};
};

class Middleware {
public:
    Middleware(const distributed::ClusterLock& lock, MiddlewareOptions options, Executor executor, Clock& clock,
               net::HttpClient& client);

    [[nodiscard]] std::size_t nodes() const { return shares_of_.size(); }
    Task<net::Reply> answer(std::size_t node, net::ServerRequest request);

private:
    using Names = std::unordered_map<std::string, std::string>;

    MiddlewareOptions options_;
    Clock& clock_;
    net::HttpClient& client_;
    TaskGroup tasks_;
    Shares shares_;
    std::vector<Names> shares_of_;  // per node: validator key to share key
    Names validator_keys_;          // share key to validator key
    std::map<std::string, net::HttpResponse> agreed_;

    Task<net::HttpResponse> forward(net::HttpRequest request);
    Task<net::HttpResponse> proxy(std::size_t node, net::HttpRequest request);
    Task<net::HttpResponse> agree(std::string instance, net::HttpRequest request);
    Task<net::HttpResponse> attestation_data(net::ServerRequest request);
    Task<net::HttpResponse> propose(std::size_t node, net::ServerRequest request);
    Task<net::HttpResponse> combine_selections(std::size_t node, net::ServerRequest request);
    Task<net::HttpResponse> take_list(std::size_t node, net::ServerRequest request);
    Task<net::HttpResponse> take_block(std::size_t node, net::ServerRequest request);
    Task<void> follow_events(net::StreamWriter& writer, std::string url);
    bool add(std::size_t node, const std::string& path, Json::Value& signed_object);
};

}  // namespace holdfast::testing
