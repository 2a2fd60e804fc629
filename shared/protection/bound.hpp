// Missing history is a record (invariant S1 in shared/validator/safety/README.md). No message beyond latest_approvable() is
// ever approved, or signed by a correct client. So when records may have been lost, or a key comes from elsewhere, the Bound of
// that moment covers every unknown message: none of them can be repeated or surrounded. Pure.
//
// A protector keeps two bounds for all keys. Its loss bound stands for records that are known to be gone. Its restart bound
// stands for a database that is probably intact, so its source is waived for an instance that follows a live chain.
#pragma once

#include "shared/base/time.hpp"
#include "shared/protection/cluster.hpp"
#include "shared/protection/verdict.hpp"

namespace holdfast::protection {

// The one definition of "too far ahead": anything beyond the next slot and its epoch.
[[nodiscard]] ChainTime latest_approvable(const ChainIdentity& chain, WallTime when);

// The bound for a doubt that arises at `when`. There is none in a chain's first two epochs.
[[nodiscard]] Bound bound_at(const ChainIdentity& chain, WallTime when);

// `record` with its own bound and `also` turned into an attestation and a block, for readers that know no bounds: EIP-3076
// files and older protectors.
[[nodiscard]] ValidatorRecord with_bound_as_record(ValidatorRecord record, const Bound& also = {});
// The same with those of a protector's bounds that count for the key. A restart bound always limits blocks.
[[nodiscard]] ValidatorRecord with_bounds_as_record(ValidatorRecord record, const Bound& loss, const Bound& restart);

}  // namespace holdfast::protection
