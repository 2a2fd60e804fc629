// A client for execution nodes: JSON-RPC over HTTP (ethereum/execution-apis), and the parts of the contract ABI that it needs.
#pragma once

#include <json/value.h>

#include <cstdint>
#include <functional>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "shared/base/result.hpp"
#include "shared/base/task.hpp"
#include "shared/base/time.hpp"
#include "shared/base/types.hpp"
#include "shared/net/http_client.hpp"
#include "stakewise/common/log_range.hpp"
#include "stakewise/common/network.hpp"
#include "stakewise/common/node_pool.hpp"

namespace holdfast::stakewise {

using Octets = std::vector<std::uint8_t>;

// Decodes the `bytes` or `string` parameter at `position` (from 0) of a call result or event. kMalformed if it is missing.
[[nodiscard]] Result<std::span<const std::uint8_t>> dynamic_bytes(std::span<const std::uint8_t> data, std::size_t position);
// Like dynamic_bytes(), for a uint64[] parameter.
[[nodiscard]] Result<std::vector<std::uint64_t>> dynamic_numbers(std::span<const std::uint8_t> data, std::size_t position);
// Decodes a 32-byte ABI word. kMalformed unless it holds a 64-bit number.
[[nodiscard]] Result<std::uint64_t> word_number(std::span<const std::uint8_t> word);

struct ChainEvent {
    Address contract;
    Root topic;  // the event signature's hash
    std::uint64_t block{0};
    Octets data;
};

struct EventQuery {
    std::vector<Address> contracts;
    std::vector<Root> topics;  // matches any of these
    std::uint64_t from{0};
    std::uint64_t to{0};
    std::optional<Root> subject{};  // the event's first indexed parameter
};

// The events of the blocks `from` to `to`, in the order of the chain.
struct EventPage {
    std::uint64_t from{0};
    std::uint64_t to{0};
    std::vector<ChainEvent> events;
};

enum class ScanOrder { kOldestFirst, kNewestFirst };

// One node. A rate-limited request is retried for a few seconds; after that the node gets no requests for a growing pause, or
// as long as its Retry-After demands. Errors name the node, without the secrets of its URL.
class ExecutionNode {
public:
    // `client` and `clock` must outlive the object.
    ExecutionNode(net::HttpClient& client, Clock& clock, std::string url);

    [[nodiscard]] const std::string& name() const { return name_; }
    [[nodiscard]] bool is_rate_limited() const { return clock_.steady() < paused_until_; }

    // Implements NodePool::Probe.
    Task<Result<NodeHead>> probe(const Network& network, Duration timeout);
    // 0 if the chain has finalized nothing yet.
    Task<Result<std::uint64_t>> finalized();
    // As much of the query's range as the node serves in one response, taken from its oldest or its newest end. kRefused if the
    // node refuses even a single block, as one with pruned logs does.
    Task<Result<EventPage>> events(EventQuery query, ScanOrder order);
    // Calls a function without parameters, given by its selector, at the end of `block`.
    Task<Result<Octets>> call(Address contract, std::uint32_t function, std::uint64_t block);

private:
    net::HttpClient& client_;
    Clock& clock_;
    std::string url_;
    std::string name_;
    LogRange range_;
    Duration backoff_{};
    SteadyTime paused_until_{};

    // kRefused: the node responded with an error other than a rate limit.
    Task<Result<Json::Value>> request(const char* method, Json::Value parameters, Duration timeout);
    [[nodiscard]] Error failed(std::string_view method, Error error) const;
};

// Redundant nodes, of which only synced ones of the right chain are used (node_pool.hpp).
class ExecutionNodes {
public:
    using Work = std::function<Task<Result<void>>(ExecutionNode& node, std::uint64_t head)>;

    // `client`, `clock` and `network` must outlive the object. `on_failure` is called for each node that fails.
    ExecutionNodes(net::HttpClient& client, Clock& clock, const Network& network, const std::vector<std::string>& urls,
                   std::function<void()> on_failure = {});
    ExecutionNodes(const ExecutionNodes&) = delete;
    ExecutionNodes& operator=(const ExecutionNodes&) = delete;

    // See NodePool::run(). Related requests must go to one node: another may return no logs for blocks that it lacks.
    Task<Result<void>> run(Work work);
    Task<std::vector<NodeCheck>> check_all() { return pool_.check_all(); }
    [[nodiscard]] bool is_rate_limited() const;

private:
    std::vector<ExecutionNode> nodes_;
    NodePool pool_;
};

}  // namespace holdfast::stakewise
