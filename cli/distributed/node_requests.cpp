#include "cli/distributed/node_requests.hpp"

#include <memory>
#include <utility>

#include "shared/base/event_loop.hpp"
#include "shared/base/task_group.hpp"
#include "shared/protection/admin_client.hpp"

namespace holdfast::cli {

using distributed::NodesView;
using distributed::TransportSettings;

namespace {

constexpr Duration kStatusTimeout = distributed::kConnectTimeout + std::chrono::seconds{1};

std::shared_ptr<net::HttpClient> make_node_client(EventLoop& loop, const TransportSettings& settings) {
    net::HttpClientOptions options;
    options.tls = settings.tls;
    options.connect_timeout = distributed::kHandshakeStepTimeout;
    return net::make_http_client(loop.executor(), loop.clock(), std::move(options));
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

Task<void> request_view(std::shared_ptr<net::HttpClient> http, Clock& clock, const TransportSettings& settings,
                        std::size_t node, std::string url, NodeResponse& into) {
    net::HttpRequest request;
    request.url = url + distributed::kNodesPath;
    const Result<net::HttpResponse> response = co_await http->send(std::move(request), clock.steady() + kStatusTimeout);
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

Task<void> request_test(net::HttpClient& http, Clock& clock, const TransportSettings& settings,
                        Result<distributed::TestSignatures>& result) {
    std::vector<std::string> urls = settings.nodes[settings.me].urls;
    if (urls.size() == 1) urls.insert(urls.begin(), local_url(settings));
    std::string problems;
    for (const std::string& url : urls) {
        net::HttpRequest request;
        request.method = "POST";
        request.url = url + distributed::kTestPath;
        const SteadyTime deadline =
            clock.steady() + kStatusTimeout + distributed::test_timeout(settings.configuration.validators);
        const Result<net::HttpResponse> response = co_await http.send(std::move(request), deadline);
        if (response && response.value().ok()) {
            result = distributed::parse_test_signatures(response.value().body);
            co_return;
        }
        std::string problem = response ? protection::response_message(response.value()) : response.error().message;
        if (response && response.value().status == 404) problem = "its release does not support this test";
        if (problems.find(problem) == std::string::npos) problems.append(problems.empty() ? "" : "; ").append(problem);
    }
    result = failure(ErrorCode::kUnavailable, "this node cannot collect the partial signatures: " + problems);
}

}  // namespace

NodeResponses request_views(const TransportSettings& settings) {
    EventLoop loop;
    Clock& clock{loop.clock()};
    const std::shared_ptr<net::HttpClient> http = make_node_client(loop, settings);
    TaskGroup tasks{loop.executor()};
    NodeResponses all(settings.nodes.size());
    for (const distributed::ClusterNode& node : settings.nodes) {
        for (const std::string& url : node.urls)
            tasks.spawn("status request", request_view(http, clock, settings, node.index, url, all[node.index]));
    }
    NodeResponse local;
    tasks.spawn("local status request", request_view(http, clock, settings, settings.me, local_url(settings), local));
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
    EventLoop loop;
    const std::shared_ptr<net::HttpClient> http = make_node_client(loop, settings);
    Result<distributed::TestSignatures> result = failure(ErrorCode::kInternal, "the request did not finish");
    TaskGroup tasks{loop.executor()};
    tasks.spawn("test request", request_test(*http, loop.clock(), settings, result));
    loop.finish(tasks);
    return result;
}

}  // namespace holdfast::cli
