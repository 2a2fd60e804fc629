// The test of invariant S6 (docs/concepts/chain-splits.md): whether a chain lost stake after the common slot, judged by the
// sync committee bits of its blocks. Pure: the test names the next thing that it needs, and the caller reads it from a beacon
// node.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <span>
#include <variant>

#include "shared/base/types.hpp"

namespace holdfast::validator {

// What has been read of the chain that ends in slot `head`.
struct KnownChain {
    Slot head{};
    std::map<Slot, std::optional<Root>> roots{};  // nothing: the slot is empty
    std::map<Root, std::uint64_t> sync_bits{};    // see count_other_signers()
};

struct StakeTest {
    // Nothing if it was lost with a damaged file. The newest blocks are then compared with a full committee.
    std::optional<Slot> common_slot;
    bool with_first_blocks{false};  // those just after the common slot count too
    std::uint64_t seats{0};         // of the sync committee
};

struct StakeResult {
    enum class Kind : std::uint8_t { kUnreadable, kNoBlocks, kKept, kLost };
    Kind kind{Kind::kUnreadable};
    std::uint64_t lost_percent{0};  // with kLost

    [[nodiscard]] bool has_passed() const { return kind == Kind::kNoBlocks || kind == Kind::kKept; }
    friend bool operator==(const StakeResult&, const StakeResult&) = default;
};

// The result, or a slot whose root is needed, or a block whose bits are needed.
using StakeStep = std::variant<StakeResult, Slot, Root>;

// The set `bits` of the other validators' seats, scaled to the whole committee. Our own seats say nothing about the network:
// an instance on duty wastes them while its node is stuck.
[[nodiscard]] std::uint64_t count_other_signers(std::span<const std::uint8_t> bits, const std::set<std::uint64_t>& own_seats);

// Asks for no block that cannot change the result.
[[nodiscard]] StakeStep next_step(const StakeTest& test, const KnownChain& chain);

}  // namespace holdfast::validator
