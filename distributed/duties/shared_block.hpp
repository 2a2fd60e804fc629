// A block as DV peers exchange it. They decide on its light form, which has the same root but only the payload header:
// kilobytes instead of megabytes. The contents follow separately.
#pragma once

#include "distributed/qbft/consensus.hpp"
#include "shared/beacon/messages/blocks_types.hpp"
#include "shared/duties/proposal/block_choice.hpp"
#include "shared/ethereum/block_types.hpp"
#include "shared/ethereum/type_table.hpp"

namespace holdfast::distributed {

struct SharedBlock {
    beacon::ProducedBlock block;
    bool by_builder{false};  // a blinded block may also be the light form of a locally built one
};

[[nodiscard]] SharedBlock light_form(const beacon::ProducedBlock& block, const ethereum::BlockTypes& types);
[[nodiscard]] Octets encode_shared(const SharedBlock& block);
// `fork` and `types` are those of the block's slot. Fails with kMalformed.
[[nodiscard]] Result<SharedBlock> decode_shared(const Octets& bytes, ethereum::ForkName fork,
                                                const ethereum::BlockTypes& types);
// Accepts the contents of the block with this root. From Gloas on their payload must also match the block's bid.
[[nodiscard]] Consensus::ContentsCheck contents_of(const Root& block, ethereum::ForkName fork, ethereum::TypeTablePtr types);
// Why this block must not be signed, whatever the peers decide; empty if it may. Before Gloas the recipient of a builder's
// payment is not visible in the block.
[[nodiscard]] std::string why_refused(const SharedBlock& block, duties::BlockExpectation expected);
// Validates the light form of a peer's block. The first round refuses a parent older than `our_parent`, that of our own block.
// Every round refuses a payload status that the payload timeliness committee contradicts, if our block has the other one.
// `contents`: the full block from the leader, if it has arrived; from Gloas on it shows the fee recipient.
[[nodiscard]] Validation validate_shared(const SharedBlock& block, const duties::BlockExpectation& expected,
                                         std::uint64_t round, const std::optional<duties::BlockParent>& our_parent,
                                         const beacon::ProducedBlock* contents = nullptr);

}  // namespace holdfast::distributed
