#include "cli/node_chain.hpp"

#include "cli/request_loop.hpp"
#include "shared/beacon/http_beacon_node.hpp"
#include "shared/net/url.hpp"

namespace holdfast::cli {

namespace {

constexpr Duration kChainRequestTimeout = std::chrono::seconds{5};

}  // namespace

Task<Result<NodeChain>> request_chain(beacon::BeaconNode& node, SteadyTime deadline) {
    const Result<ethereum::Genesis> genesis = co_await node.genesis(deadline);
    if (!genesis) co_return genesis.error();
    const Result<ethereum::ChainSpec> spec = co_await node.spec(deadline);
    if (!spec) co_return spec.error();
    const protection::ChainIdentity identity{genesis.value().time, genesis.value().validators_root,
                                             spec.value().slot_duration(), spec.value().slots_per_epoch()};
    NodeChain chain{identity, genesis.value().fork_version};
    for (const ethereum::Fork& fork : spec.value().forks()) {
        if (fork.name == ethereum::ForkName::kGloas) chain.gloas_epoch = fork.epoch;
    }
    co_return chain;
}

bool is_node_url(std::string_view chain) { return net::Url{chain}.is_http_or_https(); }

Result<NodeChain> fetch_node_chain(const std::string& url) {
    HOLDFAST_TRY(net::check_url(url));
    RequestLoop loop;
    const auto node = beacon::make_http_beacon_node(*loop.http, loop.clock(), url);
    return run_task(loop, request_chain(*node, loop.clock().steady() + kChainRequestTimeout));
}

}  // namespace holdfast::cli
