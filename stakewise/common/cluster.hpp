// A vault's validators as listed in their cluster lock. This is public data, used by both the relayer and the sidecars.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "distributed/cryptography/threshold.hpp"
#include "shared/base/result.hpp"
#include "shared/base/types.hpp"
#include "stakewise/common/network.hpp"

namespace holdfast::stakewise {

struct KnownValidator {
    PublicKey key;
    Address vault;                                 // the withdrawal address
    std::string cluster;                           // the cluster's name
    std::size_t threshold{0};                      // number of shares needed to sign
    std::vector<ethereum::PublicKeyShare> shares;  // one per node; Obol numbers them from 1
    std::string lock_file{};                       // empty for other sources
    std::optional<Address> fee_recipient{};        // from the lock and the overrides file beside it

    // Returns nullopt if no node has this index.
    [[nodiscard]] std::optional<PublicKey> share(std::uint64_t index) const;
};

// Reads the validators of these cluster-lock.json files, in order. Errors name the file. kInvalidArgument: the lock is for
// another chain, lists a validator twice, or has public shares that do not match a key. Errors of read_lock() are passed on.
[[nodiscard]] Result<std::vector<KnownValidator>> read_clusters(const std::vector<std::string>& files, const Network& network);

// The options that specify a vault's validators.
struct ClusterFiles {
    std::vector<std::string> locks;          // cluster-lock.json
    std::vector<std::string> ssv_keyshares;  // SSV keyshares files
    std::vector<std::string> public_keys;    // validator keys only; the nodes report their shares
    std::string vault;                       // not needed for locks, which contain it
    std::uint64_t threshold{0};              // for `public_keys`
};
// Reads all sources. Adds one problem, prefixed with the option's name, for each invalid or missing option.
[[nodiscard]] std::vector<KnownValidator> read_validators(const ClusterFiles& files, const Network& network,
                                                          std::vector<std::string>& problems);

}  // namespace holdfast::stakewise
