// Finds out from beacon nodes which keys have a deposit: validators, and deposits in the queue. Only synced, non-optimistic
// nodes of the right chain are used (node_pool.hpp); without one, every call fails with kUnavailable.
#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "shared/base/result.hpp"
#include "shared/base/task.hpp"
#include "shared/base/time.hpp"
#include "shared/base/types.hpp"
#include "shared/base/worker_pool.hpp"
#include "shared/net/http_client.hpp"
#include "stakewise/common/network.hpp"
#include "stakewise/common/node_pool.hpp"

namespace holdfast::beacon {
struct PendingDeposit;
}

namespace holdfast::stakewise {

enum class KeyState {
    kUnused,
    kPending,    // its deposit is in the queue, and a reorg may still remove it
    kValidator,  // final: the chain applies only finalized deposits
};
// Unused keys are left out.
using KeyStates = std::map<PublicKey, KeyState>;
[[nodiscard]] KeyState state_of(const KeyStates& states, const PublicKey& key);

// Why a validator could not use more stake. It would be locked until a withdrawal, and could share in a slashing's penalty.
enum class StakeObstacle : std::uint8_t { kSlashed, kExit, kNotCompounding, kFull };
using StakeObstacles = std::map<PublicKey, StakeObstacle>;
// Follows the key in a sentence.
[[nodiscard]] std::string_view describe(StakeObstacle obstacle);

struct BeaconAddress {
    net::HttpClient* client{nullptr};  // never null
    std::string url;
    net::Headers headers{};
};
[[nodiscard]] std::vector<BeaconAddress> beacon_addresses(net::HttpClient& client, const std::vector<std::string>& urls);
// Allows responses as large as a long deposit queue.
[[nodiscard]] net::HttpClientOptions beacon_client_options();

class DepositLookup {
public:
    // The clients, `clock`, `workers` and `network` must outlive the object. `on_failure` is called for each node that fails.
    DepositLookup(const std::vector<BeaconAddress>& nodes, Clock& clock, WorkerPool& workers, const Network& network,
                  std::function<void()> on_failure = {});
    DepositLookup(const DepositLookup&) = delete;
    DepositLookup& operator=(const DepositLookup&) = delete;
    ~DepositLookup();

    Task<Result<KeyStates>> find(std::set<PublicKey> keys);
    // Those of `keys` that withdraw to `vault`. If a key is not yet a validator, all of its pending deposits must name the
    // vault.
    Task<Result<std::set<PublicKey>>> owned_by(Address vault, std::set<PublicKey> keys);
    // Those of `keys` that could not use more stake. Keys without a deposit are left out.
    Task<Result<StakeObstacles>> find_obstacles(std::set<PublicKey> keys);
    // The index that the next new key will get. The first call verifies the signature of every queued first deposit.
    Task<Result<ValidatorIndex>> next_index();

    // Keeps problem() current, until cancelled: checks the nodes once a slot. At the start and after a failure it looks up
    // `keys` instead, and passes the result to `on_found`, which may be empty.
    Task<void> watch(std::set<PublicKey> keys, std::function<void(const KeyStates&)> on_found);
    // Why the last call failed; empty if it succeeded.
    [[nodiscard]] const std::string& problem() const { return problem_; }
    Task<std::vector<NodeCheck>> check_all() { return pool_.check_all(); }

private:
    struct Node;
    using Queue = std::shared_ptr<const std::vector<beacon::PendingDeposit>>;

    Clock& clock_;
    WorkerPool& workers_;
    const Network& network_;
    std::vector<std::unique_ptr<Node>> nodes_;
    NodePool pool_;
    std::string problem_{"the beacon nodes have not been checked yet"};
    Queue queue_;
    std::optional<Root> queue_head_;   // the head at which `queue_` was fetched
    std::map<Root, bool> signatures_;  // whether a queued deposit's signature is valid, by digest of the deposit

    Task<Result<NodeHead>> probe(std::size_t node, Duration timeout);
    Task<Result<void>> run(NodePool::Work work);
    Task<Result<Queue>> fetch_queue(Node& node);
    Task<Result<void>> find_on(Node& node, const std::set<PublicKey>& keys, KeyStates& states);
    Task<Result<void>> owned_on(Node& node, Address vault, const std::set<PublicKey>& keys, std::set<PublicKey>& owned);
    Task<Result<void>> obstacles_on(Node& node, const std::set<PublicKey>& keys, StakeObstacles& obstacles);
    Task<std::size_t> count_new_validators(Queue queue, std::set<PublicKey> candidates);
    Task<Result<void>> next_index_on(Node& node, ValidatorIndex& next);
};

}  // namespace holdfast::stakewise
