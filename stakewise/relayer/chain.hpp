// The relayer's view of the chain: which of its keys have a deposit, the oracle configuration, and the deposit contract's
// root, which a registration is signed for.
//
// Deposits come from two sources: execution logs, scanned forward from the block that was finalized at the first start, and the
// beacon state, which also covers all earlier blocks. A key may be offered only after both update() and check_keys().
#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "shared/base/notifier.hpp"
#include "shared/base/worker_pool.hpp"
#include "shared/net/http_client.hpp"
#include "stakewise/common/deposit_lookup.hpp"
#include "stakewise/common/execution.hpp"
#include "stakewise/common/network.hpp"
#include "stakewise/relayer/registry.hpp"
#include "stakewise/relayer/store.hpp"

namespace holdfast::relayer {

// Parses an oracle configuration. kMalformed if it is invalid.
[[nodiscard]] Result<Oracles> read_oracles(std::string_view json, std::string cid, std::uint64_t block);

struct ChainDependencies {
    const stakewise::Network& network;
    net::HttpClient& client;
    Clock& clock;
    WorkerPool& workers;
    std::vector<std::string> execution_nodes;
    std::vector<std::string> beacon_nodes;
    std::vector<std::string> gateways;
    std::optional<stakewise::OraclesCheckpoint> checkpoint{};  // replaces the network's
    std::vector<PublicKey> keys{};
    // Stores the state. Its `deposited` lists only the keys that are new since the last call.
    std::function<Task<Result<void>>(StoredChain)> save{};
    // A request to "execution", "beacon" or "gateway" failed.
    std::function<void(std::string_view what)> on_failure{};
};

class Chain {
public:
    // `stored` is from an earlier run. The dependencies must outlive the object.
    Chain(ChainDependencies deps, const StoredChain& stored);

    struct Head {
        std::uint64_t block{0};
        Root registry_root;  // the deposit contract's root, which changes with every deposit
    };
    // Scans the logs up to the head. Calls run one at a time. A long scan fails after a few seconds with is_catching_up(), and
    // the next call continues it, as it does after any other failure.
    Task<Result<Head>> update();
    [[nodiscard]] bool is_catching_up() const { return catching_up_; }
    // How long to wait before the next update(). Grows while updates fail without progress.
    [[nodiscard]] Duration update_pause() const;
    // Why the last update() failed; empty if it succeeded.
    [[nodiscard]] const std::string& problem() const { return problem_; }
    [[nodiscard]] std::uint64_t block() const { return block_; }

    // Looks up every key without a final deposit in the beacon state.
    Task<Result<void>> check_keys();
    // Until cancelled: checks the keys once, and keeps beacon().problem() current. `on_change`: deposited() may have changed.
    Task<void> watch_beacon(std::function<void()> on_change);
    [[nodiscard]] const std::set<PublicKey>& deposited() const { return deposited_; }

    // Fetches the newest announced oracle configuration unless it is in use. If no gateway has it, the old one stays and
    // oracles_problem() gives the reason.
    Task<void> renew_oracles();
    // Null until a configuration is loaded.
    [[nodiscard]] const std::shared_ptr<const Oracles>& oracles() const { return oracles_; }
    [[nodiscard]] const std::string& oracles_problem() const { return oracles_problem_; }
    // A newer configuration is announced, and fetching it has not been tried yet.
    [[nodiscard]] bool oracles_pending() const {
        return oracles_problem_.empty() && announced_cid_ != (oracles_ ? oracles_->cid : "");
    }
    // When the configuration in use was last known to be the newest; zero if not since the start.
    [[nodiscard]] WallTime oracles_confirmed() const { return oracles_confirmed_; }

    // The index of the chain's next new validator, for first-generation operators. Cached for a slot.
    Task<Result<ValidatorIndex>> next_index();
    // Both read the vault at the current head.
    // Both return kNotFound for an address that is not a vault.
    Task<Result<Address>> manager_of(Address vault);
    Task<Result<Address>> escrow_of(Address vault);
    Task<Result<std::uint64_t>> nonce_of(Address vault);

    [[nodiscard]] stakewise::ExecutionNodes& execution() { return execution_; }
    [[nodiscard]] stakewise::DepositLookup& beacon() { return beacon_; }
    [[nodiscard]] const stakewise::DepositLookup& beacon() const { return beacon_; }

private:
    struct Update;

    ChainDependencies deps_;
    stakewise::ExecutionNodes execution_;
    stakewise::DepositLookup beacon_;

    std::set<PublicKey> ours_;
    std::set<PublicKey> final_;      // deposits that no reorg removes
    std::set<PublicKey> unsaved_;    // final deposits that are not stored yet
    std::set<PublicKey> recent_;     // in the logs of unfinalized blocks
    std::set<PublicKey> queued_;     // in the beacon state's deposit queue
    std::set<PublicKey> deposited_;  // the union of these sets
    std::uint64_t scanned_{0};       // the forward scan is complete up to this finalized block
    std::uint64_t search_next_{0};   // where the backward search for a configuration continues; 0: not begun
    bool dirty_{false};              // the state differs from the stored one

    std::optional<std::uint64_t> verified_deposit_count_;  // the logs were complete when the contract had this many

    // A configuration, and a block at which it was in force.
    struct Announcement {
        std::string cid;
        std::uint64_t block{0};
    };
    Announcement final_announcement_;
    Announcement recent_announcement_;  // in an unfinalized block: a reorg may remove it
    std::string announced_cid_;         // the newer of the two
    std::uint64_t announced_block_{0};
    std::string oracles_text_;
    std::shared_ptr<const Oracles> oracles_;
    std::string oracles_problem_;
    WallTime oracles_confirmed_;

    std::string problem_;
    std::uint64_t block_{0};
    unsigned failures_{0};  // updates that failed since the last progress
    bool catching_up_{false};
    bool updating_{false};
    Notifier updated_;
    std::optional<ValidatorIndex> next_index_;
    SteadyTime next_index_at_;

    Task<Result<void>> update_from(stakewise::ExecutionNode& node, std::uint64_t head, Update& update);
    [[nodiscard]] const stakewise::OraclesCheckpoint* checkpoint_at(std::uint64_t head) const;
    void skip_old_blocks(std::uint64_t head, std::uint64_t finalized);
    Task<Result<void>> scan_finalized(stakewise::ExecutionNode& node, std::uint64_t finalized, Update& update);
    Task<Result<void>> scan_recent(stakewise::ExecutionNode& node, std::uint64_t head);
    Task<Result<void>> search_oracles(stakewise::ExecutionNode& node, std::uint64_t head, Update& update);
    // Returns which of our keys got a deposit.
    std::set<PublicKey> apply(const std::vector<stakewise::ChainEvent>& events, Announcement& newest) const;
    void apply(const stakewise::KeyStates& states);
    void announce(const std::string& cid, std::uint64_t block);
    void select_announcement();
    void add_final(const PublicKey& key);
    void merge_deposits();
    [[nodiscard]] std::set<PublicKey> keys_without_final_deposit() const;
    Task<Result<void>> save();
    Task<void> save_progress(Update& update);
    Task<Result<std::string>> fetch(std::string gateway, std::string cid);
    Task<Result<stakewise::Octets>> call_at_head(Address contract, std::uint32_t function);
    Task<Result<Address>> address_from(Address vault, std::uint32_t selector);
    void on_failure(std::string_view what) const {
        if (deps_.on_failure) deps_.on_failure(what);
    }
};

}  // namespace holdfast::relayer
