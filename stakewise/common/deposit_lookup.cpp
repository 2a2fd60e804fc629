#include "stakewise/common/deposit_lookup.hpp"

#include <algorithm>
#include <utility>

#include "shared/base/log.hpp"
#include "shared/base/log_throttle.hpp"
#include "shared/beacon/http_beacon_node.hpp"
#include "shared/beacon/registry_client.hpp"
#include "shared/ethereum/bls.hpp"
#include "shared/ethereum/hash.hpp"
#include "shared/ethereum/networks.hpp"
#include "shared/ethereum/ssz.hpp"
#include "shared/net/url.hpp"
#include "stakewise/common/signing.hpp"

namespace holdfast::stakewise {

namespace {

constexpr Duration kLookupTimeout = std::chrono::seconds{30};
constexpr Duration kWatchRetry = std::chrono::seconds{3};
constexpr std::size_t kQueueBytesMax = 256U << 20U;
constexpr std::uint64_t kValidatorCountMax = std::uint64_t{1} << 32U;
constexpr std::uint64_t kIndicesPerRequest = 64;

std::vector<std::string> beacon_names(const std::vector<BeaconAddress>& nodes) {
    std::vector<std::string> names;
    names.reserve(nodes.size());
    for (const BeaconAddress& node : nodes) names.push_back(net::redact(node.url));
    return names;
}

bool withdraws_to(const Root& credentials, const Address& vault) {
    return credentials == withdrawal_credentials({vault, ValidatorType::kOrdinary, {}}) ||
           credentials == withdrawal_credentials({vault, ValidatorType::kCompounding, {}});
}

bool is_compounding(const Root& credentials) {
    constexpr std::uint8_t kCompoundingPrefix = 2;
    return credentials.bytes[0] == kCompoundingPrefix;
}

std::optional<StakeObstacle> obstacle_of(const beacon::Validator& validator) {
    if (validator.status.ends_with("_slashed")) return StakeObstacle::kSlashed;
    if (validator.exits) return StakeObstacle::kExit;
    if (!is_compounding(validator.withdrawal_credentials.value_or(Root{}))) return StakeObstacle::kNotCompounding;
    if (validator.balance >= kDepositMax) return StakeObstacle::kFull;
    return std::nullopt;
}

Root digest_of(const beacon::PendingDeposit& deposit) {
    const ethereum::DepositMessage message{deposit.key, deposit.withdrawal_credentials, deposit.amount};
    return ethereum::hash_pair(ethereum::ssz::hash_tree_root(message), ethereum::sha256(deposit.signature.bytes));
}

Task<Result<void>> nothing_to_fetch(std::size_t /*node*/, std::uint64_t /*head*/) { co_return success(); }

// Indices have no gaps, so this searches for the last one, with many candidates per request.
Task<Result<std::uint64_t>> count_validators(beacon::RegistryClient& registry, SteadyTime deadline) {
    std::uint64_t count = 0;  // a lower bound
    std::uint64_t bound = kValidatorCountMax;
    while (count < bound) {
        const std::uint64_t step = (bound - count + kIndicesPerRequest - 1) / kIndicesPerRequest;
        std::vector<ValidatorIndex> candidates;
        for (std::uint64_t index = count; index < bound; index += step) candidates.emplace_back(index);
        const Result<std::vector<ValidatorIndex>> found = co_await registry.existing(std::move(candidates), deadline);
        if (!found) co_return found.error();
        if (found.value().empty()) break;
        const std::uint64_t last = std::ranges::max(found.value()).value;
        count = last + 1;
        bound = std::min(bound, last + step);
    }
    co_return count;
}

}  // namespace

KeyState state_of(const KeyStates& states, const PublicKey& key) {
    const auto found = states.find(key);
    return found == states.end() ? KeyState::kUnused : found->second;
}

std::string_view describe(StakeObstacle obstacle) {
    switch (obstacle) {
        case StakeObstacle::kSlashed: return "is slashed";
        case StakeObstacle::kExit: return "is exiting or has exited";
        case StakeObstacle::kNotCompounding: return "has no compounding (0x02) credentials";
        case StakeObstacle::kFull: break;
    }
    return "already has 2,048 ETH";
}

std::vector<BeaconAddress> beacon_addresses(net::HttpClient& client, const std::vector<std::string>& urls) {
    std::vector<BeaconAddress> nodes;
    nodes.reserve(urls.size());
    for (const std::string& url : urls) nodes.push_back({&client, url});
    return nodes;
}

net::HttpClientOptions beacon_client_options() {
    net::HttpClientOptions options;
    options.response_bytes_max = kQueueBytesMax;
    return options;
}

struct DepositLookup::Node {
    Node(const BeaconAddress& address, Clock& clock, WorkerPool& workers)
        : api{beacon::make_http_beacon_node(*address.client, clock, address.url, {.headers = address.headers})},
          registry{*address.client, {address.url, address.headers}, workers} {}

    std::unique_ptr<beacon::BeaconNode> api;
    beacon::RegistryClient registry;
};

DepositLookup::DepositLookup(const std::vector<BeaconAddress>& nodes, Clock& clock, WorkerPool& workers, const Network& network,
                             std::function<void()> on_failure)
    : clock_{clock},
      workers_{workers},
      network_{network},
      pool_{{clock, "beacon", beacon_names(nodes), network.slot_duration,
             [this](std::size_t node, Duration timeout) { return probe(node, timeout); }, std::move(on_failure)}} {
    for (const BeaconAddress& address : nodes) nodes_.push_back(std::make_unique<Node>(address, clock, workers));
}

DepositLookup::~DepositLookup() = default;

Task<Result<NodeHead>> DepositLookup::probe(std::size_t node, Duration timeout) {
    beacon::BeaconNode& api = *nodes_[node]->api;
    const Result<ethereum::Genesis> genesis = co_await api.genesis(clock_.steady() + timeout);
    if (!genesis) co_return genesis.error();
    if (genesis.value().validators_root != network_.genesis_validators_root) {
        const ethereum::PublicNetwork* other = ethereum::find_public_network(genesis.value().validators_root);
        const std::string name{other == nullptr ? "another chain" : other->name};
        co_return failure(ErrorCode::kInvalidArgument,
                          api.url() + ": is on " + name + ", not on " + std::string{network_.name});
    }
    const Result<beacon::SyncStatus> response = co_await api.syncing(clock_.steady() + timeout);
    if (!response) co_return response.error();
    const beacon::SyncStatus& status = response.value();
    if (status.is_syncing) co_return failure(ErrorCode::kUnavailable, api.url() + ": is syncing");
    if (status.is_optimistic) co_return failure(ErrorCode::kUnavailable, api.url() + ": its head is optimistic");
    if (status.el_offline) co_return failure(ErrorCode::kUnavailable, api.url() + ": its execution node is offline");
    const auto slots_max = static_cast<std::uint64_t>((WallTime::max() - network_.genesis_time) / network_.slot_duration);
    const auto slot = static_cast<std::int64_t>(std::min(status.head_slot.value, slots_max));
    co_return NodeHead{status.head_slot.value, network_.genesis_time + slot * network_.slot_duration};
}

Task<Result<void>> DepositLookup::run(NodePool::Work work) {
    const Result<void> done = co_await pool_.run(std::move(work));
    problem_ = done ? "" : done.error().message;
    co_return done;
}

// The queue is large, and callers may ask every second, so it is fetched once per head block.
Task<Result<DepositLookup::Queue>> DepositLookup::fetch_queue(Node& node) {
    std::string block_id = "head";
    const Result<Root> head = co_await node.api->block_root(std::move(block_id), clock_.steady() + kLookupTimeout);
    if (head && queue_head_ == head.value()) co_return queue_;
    Result<std::vector<beacon::PendingDeposit>> queue =
        co_await node.registry.pending_deposits(clock_.steady() + kLookupTimeout);
    if (!queue) co_return queue.error();
    queue_ = std::make_shared<const std::vector<beacon::PendingDeposit>>(std::move(queue).value());
    queue_head_.reset();
    if (head) queue_head_ = head.value();
    co_return queue_;
}

// The queue is read first: a deposit that is applied between the two requests then appears in both, and not in neither.
Task<Result<void>> DepositLookup::find_on(Node& node, const std::set<PublicKey>& keys, KeyStates& states) {
    const Result<Queue> queue = co_await fetch_queue(node);
    if (!queue) co_return queue.error();
    std::vector<PublicKey> list{keys.begin(), keys.end()};
    const auto validators = co_await node.api->validators(std::move(list), clock_.steady() + kLookupTimeout);
    if (!validators) co_return validators.error();
    for (const beacon::KeyCredentials& deposit : *queue.value()) {
        if (keys.contains(deposit.key)) states[deposit.key] = KeyState::kPending;
    }
    for (const beacon::Validator& validator : validators.value()) states[validator.key] = KeyState::kValidator;
    co_return success();
}

Task<Result<KeyStates>> DepositLookup::find(std::set<PublicKey> keys) {
    KeyStates states;
    NodePool::Work work = [&](std::size_t node, std::uint64_t /*head*/) { return find_on(*nodes_[node], keys, states); };
    const Result<void> done = co_await run(std::move(work));
    if (!done) co_return done.error();
    co_return states;
}

Task<Result<void>> DepositLookup::owned_on(Node& node, Address vault, const std::set<PublicKey>& keys,
                                           std::set<PublicKey>& owned) {
    const Result<Queue> queue = co_await fetch_queue(node);
    if (!queue) co_return queue.error();
    std::vector<PublicKey> list{keys.begin(), keys.end()};
    const auto validators = co_await node.registry.credentials(std::move(list), clock_.steady() + kLookupTimeout);
    if (!validators) co_return validators.error();
    std::map<PublicKey, bool> verdicts;
    for (const beacon::KeyCredentials& deposit : *queue.value()) {
        if (!keys.contains(deposit.key)) continue;
        bool& verdict = verdicts.try_emplace(deposit.key, true).first->second;
        verdict = verdict && withdraws_to(deposit.withdrawal_credentials, vault);
    }
    // The credentials in a top-up have no effect.
    for (const beacon::KeyCredentials& one : validators.value())
        verdicts[one.key] = withdraws_to(one.withdrawal_credentials, vault);
    for (const auto& one : verdicts) {
        if (one.second) owned.insert(one.first);
    }
    co_return success();
}

Task<Result<std::set<PublicKey>>> DepositLookup::owned_by(Address vault, std::set<PublicKey> keys) {
    std::set<PublicKey> owned;
    NodePool::Work work = [&](std::size_t node, std::uint64_t /*head*/) { return owned_on(*nodes_[node], vault, keys, owned); };
    const Result<void> done = co_await run(std::move(work));
    if (!done) co_return done.error();
    co_return owned;
}

Task<Result<void>> DepositLookup::obstacles_on(Node& node, const std::set<PublicKey>& keys, StakeObstacles& obstacles) {
    const Result<Queue> queue = co_await fetch_queue(node);
    if (!queue) co_return queue.error();
    std::vector<PublicKey> list{keys.begin(), keys.end()};
    const auto validators = co_await node.api->validators(std::move(list), clock_.steady() + kLookupTimeout);
    if (!validators) co_return validators.error();
    // A key's first deposit determines its credentials.
    std::set<PublicKey> undecided = keys;
    for (const beacon::Validator& validator : validators.value()) {
        undecided.erase(validator.key);
        if (const std::optional<StakeObstacle> obstacle = obstacle_of(validator)) obstacles.emplace(validator.key, *obstacle);
    }
    for (const beacon::KeyCredentials& deposit : *queue.value()) {
        if (undecided.erase(deposit.key) > 0 && !is_compounding(deposit.withdrawal_credentials))
            obstacles.emplace(deposit.key, StakeObstacle::kNotCompounding);
    }
    co_return success();
}

Task<Result<StakeObstacles>> DepositLookup::find_obstacles(std::set<PublicKey> keys) {
    StakeObstacles obstacles;
    NodePool::Work work = [&](std::size_t node, std::uint64_t /*head*/) {
        return obstacles_on(*nodes_[node], keys, obstacles);
    };
    const Result<void> done = co_await run(std::move(work));
    if (!done) co_return done.error();
    co_return obstacles;
}

// A deposit creates a validator only if its signature is valid (consensus-specs, apply_pending_deposit).
Task<std::size_t> DepositLookup::count_new_validators(Queue queue, std::set<PublicKey> candidates) {
    std::map<Root, bool> current;
    std::size_t count = 0;
    for (const beacon::PendingDeposit& deposit : *queue) {
        if (!candidates.contains(deposit.key)) continue;
        const Root digest = digest_of(deposit);
        if (!signatures_.contains(digest)) {
            const Root root = deposit_signing_root(network_, {deposit.key, deposit.withdrawal_credentials, deposit.amount});
            auto verify = [deposit, root] { return ethereum::bls_verify(deposit.key, root, deposit.signature); };
            const bool verified = co_await workers_.run(std::move(verify));
            signatures_[digest] = verified;
        }
        const bool valid = current[digest] = signatures_[digest];
        if (valid) count += candidates.erase(deposit.key);
    }
    signatures_ = std::move(current);
    co_return count;
}

Task<Result<void>> DepositLookup::next_index_on(Node& node, ValidatorIndex& next) {
    const Result<Queue> queue = co_await fetch_queue(node);
    if (!queue) co_return queue.error();
    std::set<PublicKey> queued;
    for (const beacon::KeyCredentials& deposit : *queue.value()) queued.insert(deposit.key);
    std::vector<PublicKey> list{queued.begin(), queued.end()};
    const auto topped_up = co_await node.api->validators(std::move(list), clock_.steady() + kLookupTimeout);
    if (!topped_up) co_return topped_up.error();
    const Result<std::uint64_t> count = co_await count_validators(node.registry, clock_.steady() + kLookupTimeout);
    if (!count) co_return count.error();
    for (const beacon::Validator& validator : topped_up.value()) queued.erase(validator.key);
    const std::size_t added = co_await count_new_validators(queue.value(), std::move(queued));
    next = ValidatorIndex{count.value() + added};
    co_return success();
}

Task<Result<ValidatorIndex>> DepositLookup::next_index() {
    ValidatorIndex next;
    NodePool::Work work = [&](std::size_t node, std::uint64_t /*head*/) { return next_index_on(*nodes_[node], next); };
    const Result<void> done = co_await run(std::move(work));
    if (!done) co_return done.error();
    co_return next;
}

Task<void> DepositLookup::watch(std::set<PublicKey> keys, std::function<void(const KeyStates&)> on_found) {
    LogThrottle complaint;
    bool looked_up = false;
    for (;;) {
        if (looked_up && problem_.empty()) {
            NodePool::Work probe_only = nothing_to_fetch;
            const Result<void> probed = co_await run(std::move(probe_only));
            looked_up = probed.has_value();
        } else {
            std::set<PublicKey> wanted = keys;
            const Result<KeyStates> states = co_await find(std::move(wanted));
            looked_up = states.has_value();
            if (states && on_found) on_found(states.value());
        }
        if (!problem_.empty() && complaint.on_failure(problem_, clock_.steady())) log_warn("{}", problem_);
        if (problem_.empty() && complaint.on_success()) log_info("A beacon node is usable again");
        const Duration pause = problem_.empty() ? network_.slot_duration : kWatchRetry;
        co_await sleep_for(clock_, pause);
    }
}

}  // namespace holdfast::stakewise
