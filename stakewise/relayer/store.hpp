// The relayer's persistent state: requests, partial signatures, deposited validators, scan progress and the oracle
// configuration. One SQLite file that only its owner can read, because a threshold of partial exit signatures exits the
// validator. All calls block and come from one thread; a write is durable when it returns.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "shared/storage/sqlite.hpp"
#include "stakewise/relayer/registry.hpp"

namespace holdfast::relayer {

struct StoredRequest {
    PublicKey key;
    ValidatorRequest requested;
};
// A verified partial signature of an exit or a deposit.
struct StoredShare {
    PublicKey key;
    std::optional<ValidatorIndex> exit;  // the exit's validator index; unset for a deposit
    stakewise::Deposit deposit;
    ethereum::SignatureShare share;
    WallTime when;
};
struct StoredSet {
    PublicKey key;
    std::vector<ethereum::PublicKeyShare> shares;
};
// The progress and results of the log scans.
struct StoredChain {
    std::uint64_t scanned{0};  // the scan is complete up to and including this block; 0: not begun
    std::vector<PublicKey> deposited;
    std::string oracles_cid;
    std::uint64_t oracles_block{0};
    std::string oracles;  // the configuration as it was fetched
    // The newest announced configuration, fetched or not. Empty in databases of earlier releases.
    std::string announced_cid{};
    std::uint64_t announced_block{0};
    std::uint64_t search_next{0};  // where the backward search for a configuration continues; 0: not begun
};

class Store {
public:
    // Creates `folder` (0700) and the database if they are missing. kInvalidArgument: the database is for another network or
    // from
    // a newer version. kIo and kMalformed include SQLite's message.
    static Result<Store> open(const std::string& folder, std::string_view network);

    // Shares older than `since` are deleted first.
    [[nodiscard]] Result<std::vector<StoredShare>> read_shares(WallTime since);
    [[nodiscard]] Result<std::vector<StoredRequest>> read_requests();
    [[nodiscard]] Result<StoredChain> read_chain();

    // The public shares that the nodes reported for validators without a cluster lock.
    [[nodiscard]] Result<std::vector<StoredSet>> read_sets();
    [[nodiscard]] Result<void> save_set(const StoredSet& set);

    [[nodiscard]] Result<void> save_requests(const std::vector<StoredRequest>& requests);
    [[nodiscard]] Result<void> save_shares(const std::vector<StoredShare>& shares);
    // Adds to the deposited keys, and deletes their requests and partial signatures.
    [[nodiscard]] Result<void> save_chain(const StoredChain& chain);

private:
    explicit Store(storage::DatabaseHandle handle) : handle_{std::move(handle)} {}
    storage::DatabaseHandle handle_;

    [[nodiscard]] Result<void> prepare(std::string_view network);
    [[nodiscard]] Result<std::string> meta(const char* name);
    [[nodiscard]] Result<std::uint64_t> number(const char* name);  // 0 if there is none
    [[nodiscard]] Result<void> set_meta(const char* name, std::string_view value);
    template <class Write>
    [[nodiscard]] Result<void> in_transaction(Write write);
};

}  // namespace holdfast::relayer
