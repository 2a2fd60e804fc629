#include "cli/distributed/node_requests.hpp"

#include <utility>

#include "cli/request_loop.hpp"
#include "shared/base/task_group.hpp"
#include "shared/protection/admin/admin_client.hpp"

namespace holdfast::cli {

using distributed::NodesView;
using distributed::TransportSettings;

namespace {

constexpr Duration kStatusTimeout = distributed::kConnectTimeout + std::chrono::seconds{1};

net::HttpClientOptions peer_http_options(const TransportSettings& settings) {
    net::HttpClientOptions options;
    options.tls = settings.tls;
    options.connect_timeout = distributed::kHandshakeStepTimeout;
    return options;
}

Result<NodesView> view_in(const Result<net::HttpResponse>& response, const TransportSettings& settings, std::size_t node) {
    if (!response) return response.error();
    if (!response.value().ok())
        return failure(ErrorCode::kUnavailable, "the request returned status " + std::to_string(response.value().status));
    auto view = distributed::parse_nodes_view(response.value().body);
    if (!view) return with_context("malformed response", view.error());
    if (view.value().cluster != settings.cluster || view.value().nodes.size() != settings.nodes.size())
        return failure(ErrorCode::kRefused, "the node at its URL belongs to another cluster");
    if (view.value().me != node)
        return failure(ErrorCode::kRefused, "its URL leads to " + distributed::name_of_node(view.value().me));
    return view;
}

Task<void> request_view(RequestLoop& loop, const TransportSettings& settings, std::size_t node, std::string url,
                        NodeResponse& into) {
    net::HttpRequest request;
    request.url = url + distributed::kNodesPath;
    const Result<net::HttpResponse> response =
        co_await loop.http->send(std::move(request), loop.clock().steady() + kStatusTimeout);
    Result<NodesView> view = view_in(response, settings, node);
    if (into.view && view && view.value().nodes[node].validators != into.view->nodes[node].validators) into.locks_differ = true;
    if (into.view && (!view || view.value().signers() <= into.view->signers())) co_return;
    if (view) {
        into.view = std::move(view).value();
    } else {
        into.error = view.error().message;
    }
}

// Behind NAT a node's own URL may not work from its own machine.
std::string local_url(const TransportSettings& settings) {
    net::Endpoint local = settings.listen.front();
    if (local.address == "0.0.0.0" || local.address == "::") local.address = "127.0.0.1";
    return (settings.nodes[settings.me].tls() ? "https://" : "http://") + local.text();
}

}  // namespace

NodeResponses request_views(const TransportSettings& settings) {
    RequestLoop loop{peer_http_options(settings)};
    TaskGroup tasks{loop.executor()};
    NodeResponses all(settings.nodes.size());
    for (const distributed::ClusterNode& node : settings.nodes) {
        for (const std::string& url : node.urls)
            tasks.spawn("status request", request_view(loop, settings, node.index, url, all[node.index]));
    }
    NodeResponse local;
    tasks.spawn("local status request", request_view(loop, settings, settings.me, local_url(settings), local));
    loop.finish(tasks);
    if (!all[settings.me].view) all[settings.me].view = std::move(local.view);
    return all;
}

const distributed::NodeView* report_of(const NodeResponses& all, std::size_t node) {
    if (all[node].view) return &all[node].view->nodes[node];
    for (const NodeResponse& peer : all) {
        if (peer.view && peer.view->nodes[node].heard) return &peer.view->nodes[node];
    }
    return nullptr;
}

Result<distributed::TestSignatures> request_test_signatures(const TransportSettings& settings) {
    RequestLoop loop{peer_http_options(settings)};
    std::vector<std::string> urls = settings.nodes[settings.me].urls;
    if (urls.size() == 1) urls.insert(urls.begin(), local_url(settings));
    std::string problems;
    for (const std::string& url : urls) {
        net::HttpRequest request;
        request.method = "POST";
        request.url = url + distributed::kTestPath;
        const SteadyTime deadline =
            loop.clock().steady() + kStatusTimeout + distributed::test_timeout(settings.configuration.validators);
        const Result<net::HttpResponse> response = run_task(loop, loop.http->send(std::move(request), deadline));
        if (response && response.value().ok()) return distributed::parse_test_signatures(response.value().body);
        const std::string problem = response ? protection::response_message(response.value()) : response.error().message;
        if (!problems.contains(problem)) problems.append(problems.empty() ? "" : "; ").append(problem);
    }
    return failure(ErrorCode::kUnavailable, "this node cannot collect the partial signatures: " + problems);
}

}  // namespace holdfast::cli
