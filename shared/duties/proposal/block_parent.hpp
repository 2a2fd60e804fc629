// From Gloas on a block extends its parent with the parent's payload (full) or without it (empty). Fork choice drops a block
// that skips a payload which the payload timeliness committee saw in time, and few can import one that extends a payload which
// the committee did not see. Specification: consensus-specs, gloas/fork-choice.md, should_extend_payload. Pure.
#pragma once

#include <map>
#include <optional>
#include <set>
#include <utility>

#include "shared/beacon/messages/blocks_types.hpp"

namespace holdfast::duties {

struct BlockParent {
    Root root;
    Root payload{};  // from Gloas on: the hash of the execution block that the block's payload extends
    friend bool operator==(const BlockParent&, const BlockParent&) = default;
};
[[nodiscard]] BlockParent parent_of(const beacon::ProducedBlock& block);

// What this instance's own beacon nodes show about possible parents of one proposal.
class ParentEvidence {
public:
    void add_head(const beacon::ChainBlock& head);
    // A block includes the committee's attestations for its parent, whichever status it builds on.
    void add_attestations(const beacon::ProducedBlock& block);

    // Nothing if the parent block is unknown.
    [[nodiscard]] std::optional<bool> is_full(const BlockParent& parent) const;
    // 1 if a majority of the committee attested to this payload status, -1 if to the other one, otherwise 0.
    [[nodiscard]] int committee_support(const BlockParent& parent) const;

private:
    std::map<Root, Root> payload_hashes_;         // by beacon block
    std::set<std::pair<Root, bool>> majorities_;  // a beacon block, and whether its payload was timely
};

}  // namespace holdfast::duties
