// Which block: the rules of one proposal as a plain state machine. Blocks come in as nodes give them; those that must not be
// signed are refused with a sentence; the rest are weighed. Pure.
// In this order: the right fee recipient and a known parent; the newest parent; the parent's payload status that the payload
// timeliness committee attested to, else that of most blocks, else full; nothing else wrong with it; the current fee recipient
// before a previous one; the builder wanted always or never; the most valuable (the builder's payment weighed with the boost
// factor); the payload came with it; the node's place in the configuration.
#pragma once

#include <cstddef>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "shared/beacon/messages/blocks_types.hpp"
#include "shared/duties/proposal/block_parent.hpp"
#include "shared/signing/key_settings.hpp"

namespace holdfast::duties {

using signing::kBuilderAlways;

struct BlockExpectation {
    Slot slot;
    ethereum::ForkName fork{};
    ValidatorIndex proposer;
    std::optional<Signature> randao_reveal;  // nothing: not looked at
    std::optional<Address> fee_recipient{};  // nothing: not looked at
    std::uint64_t builder_boost_factor{100};
    bool use_builder{false};
    std::function<std::optional<Slot>(const Root& block)> known_head{};  // its slot, if a node has announced it as its head
    // Whether the validator had this address recently, or was given it since the proposal began. May be empty.
    std::function<bool(const Address&)> is_recent_fee_recipient{};
    // From Gloas on. A listed builder has its own terms; other bids have `min_bid` (Gwei) and `builder_boost_factor`.
    std::uint64_t min_bid{0};
    std::vector<beacon::BuilderEntry> builders{};
    std::shared_ptr<ParentEvidence> parents{std::make_shared<ParentEvidence>()};  // grows during the proposal
    bool strict_fee_recipient{false};  // a block with the fault kForeignPayee is never signed

    [[nodiscard]] bool may_pay(const Address& address) const {
        return !fee_recipient || address == fee_recipient || (is_recent_fee_recipient && is_recent_fee_recipient(address));
    }
};

// From best to worst: kWrong is never signed, the others if there is nothing better.
enum class BlockFault { kNone, kUnwantedBuilder, kNoPayload, kUnknownParent, kForeignPayee, kWrong };
struct BlockVerdict {
    BlockFault fault{BlockFault::kNone};
    std::string detail{};  // one sentence
};
// Slot, proposer, RANDAO, fork, parent; who is paid. Up to Fulu a builder's (blinded) block pays the builder: what it pays the
// proposer is in its value. From Gloas on a builder's bid says whom it pays, and a payload of the node's own comes with the
// block, as its bid promises it.
[[nodiscard]] BlockVerdict judge_block(const beacon::ProducedBlock& block, const BlockExpectation& expected);

// From Gloas on: the payload that came with the block must be the one that its bid promises. Empty if it is.
[[nodiscard]] std::string wrong_in_envelope(const beacon::ProducedBlock& block);
// The same for a block and an envelope that came separately.
[[nodiscard]] std::string wrong_in_envelope(const ethereum::schema::Part& message, const ethereum::schema::Part& envelope);

// A builder made the payload, or promises it.
[[nodiscard]] bool is_from_builder(const beacon::ProducedBlock& block);
// Whom it pays; nothing if the block does not say, as a builder's block up to Fulu.
[[nodiscard]] std::optional<Address> fee_recipient_of(const beacon::ProducedBlock& block);
// What the proposer earns, with a builder's payment as it is.
[[nodiscard]] beacon::Wei value_of(const beacon::ProducedBlock& block);
// What the fee recipient gets; 0 if the node has not said.
[[nodiscard]] beacon::Wei execution_value_of(const beacon::ProducedBlock& block);

class BlockChoice {
public:
    explicit BlockChoice(BlockExpectation expected) : expected_{std::move(expected)} {}

    // What to think of the node's answer; it is kept if it is usable.
    BlockVerdict on_block(std::size_t node, beacon::ProducedBlock block);
    void on_failure(std::size_t node, const Error& error);
    [[nodiscard]] bool any_usable() const { return !usable_.empty(); }
    // Whether one of these pays nobody whom it shouldn't.
    [[nodiscard]] bool any_pays_right() const;
    [[nodiscard]] bool any_from_builder() const;
    // Whether a block has no fault, and its parent is either shared by another block, or is the newest head with the payload
    // status that fork choice is likely to keep.
    [[nodiscard]] bool any_sound(Slot newest_head) const;
    struct Best {
        std::size_t node{0};
        beacon::ProducedBlock block;
        BlockVerdict verdict;  // kNone, or why it is only second choice
    };
    // Takes it out; nothing if no block is usable.
    [[nodiscard]] std::optional<Best> take_best();
    // A sentence per node that gave none, or none to be used.
    [[nodiscard]] std::string why_not() const;

private:
    BlockExpectation expected_;
    std::vector<Best> usable_;
    std::map<std::size_t, std::string> why_not_;

    [[nodiscard]] std::ptrdiff_t blocks_on(const BlockParent& parent) const;
    void note(std::size_t node, const std::string& why);
};

}  // namespace holdfast::duties
