// One protector's word stops, but never permits (invariant S2 in shared/validator/safety/README.md). Its halts count at once.
// Its lifts count only with the operator's signature, or if another protector has them too: protectors learn of lifts only from
// operators and instances, and from their peers by this same rule (tests/simulation/model/lifts.pml). Pure.
#pragma once

#include <cstddef>
#include <vector>

#include "shared/protection/stops/signed_lift.hpp"

namespace holdfast::protection {

// What may be merged into `known`. Each of `copies` holds the records of one protector. With a `quorum` of one, that protector
// needs no confirmation. The proofs of `signed_lifts` must have been verified.
[[nodiscard]] std::vector<HaltRecord> without_unconfirmed_lifts(const HaltRecords& known,
                                                                const std::vector<std::vector<HaltRecord>>& copies,
                                                                std::size_t quorum, WallTime now,
                                                                const std::vector<SignedLift>& signed_lifts = {});

}  // namespace holdfast::protection
