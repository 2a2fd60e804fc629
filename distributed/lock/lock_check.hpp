// Validation of a cluster lock: every hash, signature and share. A lock that fails any check must not be used.
#pragma once

#include <functional>
#include <string>

#include "distributed/lock/lock.hpp"
#include "shared/base/result.hpp"

namespace holdfast::distributed {

// The result of one check.
struct Finding {
    std::string what;          // "cluster_definition.config_hash"
    std::string problem;       // empty if the check passed
    std::string unverified{};  // why it can be neither confirmed nor refuted offline; it then counts as passed
    [[nodiscard]] bool passed() const { return problem.empty(); }
};
// Returns whether to continue with the next check.
using Report = std::function<bool(const Finding&)>;

// The threshold that tolerates floor((n - 1) / 3) Byzantine nodes of n: ceil(2n / 3).
[[nodiscard]] constexpr std::uint64_t safe_threshold(std::uint64_t nodes) { return (2 * nodes + 2) / 3; }

// Blocks for a few milliseconds per validator.
void check_lock(const ClusterLock& lock, const Report& report);
// kRefused with the first problem, as "field: problem".
[[nodiscard]] Result<void> verify_lock(const ClusterLock& lock);
// Reports zero addresses, which burn the stake or the fees. Not part of verify_lock(): the nodes of such a cluster must still
// be able to sign, exit and reshare.
void check_addresses(const ClusterLock& lock, const Report& report);

}  // namespace holdfast::distributed
