// The threshold signature that ends `holdfast distributed test`. The message is the selection proof for the genesis slot. It
// cannot be slashed or used for anything, and every signer supports it. Pure.
#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <string>
#include <string_view>
#include <vector>

#include "distributed/lock/lock_check.hpp"
#include "shared/base/random.hpp"
#include "shared/base/result.hpp"
#include "shared/base/time.hpp"
#include "shared/signing/message.hpp"

namespace holdfast::distributed {

// `domain`: that of selection proofs in epoch 0.
[[nodiscard]] signing::Message test_message(const Domain& domain);
// How long a node waits for the partial signatures of all nodes.
[[nodiscard]] Duration test_timeout(std::size_t validators);

// The response to POST /v1/test. Nothing in it is verified.
struct TestSignatures {
    Domain domain;
    std::vector<std::map<std::uint32_t, Signature>> nodes;  // by node, then by position in the lock
    friend bool operator==(const TestSignatures&, const TestSignatures&) = default;
};
[[nodiscard]] std::string render_test_signatures(const TestSignatures& signatures);
[[nodiscard]] Result<TestSignatures> parse_test_signatures(std::string_view json);

// Reports whether each node signed with all its shares, then whether these combine to every validator's signature. `lock` is
// verified. `random` must be cryptographically secure.
void check_test_signatures(const ClusterLock& lock, const TestSignatures& signatures, Random& random, const Report& report);

}  // namespace holdfast::distributed
