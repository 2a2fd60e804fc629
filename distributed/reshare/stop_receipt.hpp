// A stop receipt: a node's signed statement that its shares have stopped permanently, with their highest watermarks. It
// contains no secrets. The format is an EIP-3076 file keyed by the public shares, with one more field:
//   "stopped": {"cluster": the lock hash, "node": "2", "signature": by the node's ENR private key}
// If the node has overrides of the lock's builder registrations, "stopped" also has "registrations", in the format of the
// overrides file. The node's signature omits them, so that releases up to 0.3.0 can verify it. Pure.
#pragma once

#include <cstddef>
#include <cstdint>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "distributed/lock/lock.hpp"
#include "shared/base/result.hpp"
#include "shared/base/types.hpp"
#include "shared/protection/verdict.hpp"

namespace holdfast::distributed {

struct StopReceipt {
    std::size_t node{0};  // index into ClusterDefinition::operators
    // One per validator, in the order of ClusterLock::validators. Signing roots are omitted, so that the new shares cannot
    // repeat even an identical message.
    std::vector<protection::ValidatorRecord> watermarks;
    // Signed by their validators. read_stop_receipt() does not verify them; Registrations::merge() does.
    std::vector<SignedRegistration> registrations{};
};

// `secret`: the node's ENR private key. `chain`: the genesis validators root.
[[nodiscard]] std::string write_stop_receipt(const StopReceipt& stopped, const ClusterLock& lock, const Root& chain,
                                             std::span<const std::uint8_t, 32> secret);
// kMalformed: not a receipt. kRefused: another cluster or chain, an invalid signature, or a missing share.
[[nodiscard]] Result<StopReceipt> read_stop_receipt(std::string_view json, const ClusterLock& lock, const Root& chain);
// The lock hash in the receipt, unverified.
[[nodiscard]] Result<Root> cluster_of_receipt(std::string_view json);

}  // namespace holdfast::distributed
