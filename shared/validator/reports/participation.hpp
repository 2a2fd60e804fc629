// An epoch's attestation performance, for our validators and for all, computed from blocks.
#pragma once

#include <cstdint>

#include "shared/base/types.hpp"

namespace holdfast::validator {

// Attestations as the chain rewards them (consensus-specs, altair/beacon-chain.md, get_attestation_participation_flag_indices,
// and EIP-7045): source, target and head count separately, and only if timely.
struct AttestationCounts {
    std::uint64_t due{0};
    std::uint64_t included{0};
    std::uint64_t distance_sum{0};  // of the included ones, in slots; at least 1 each
    std::uint64_t source{0};
    std::uint64_t target{0};
    std::uint64_t head{0};

    void add(const AttestationCounts& other) {
        due += other.due;
        included += other.included;
        distance_sum += other.distance_sum;
        source += other.source;
        target += other.target;
        head += other.head;
    }
    friend bool operator==(const AttestationCounts&, const AttestationCounts&) = default;
};

struct EpochParticipation {
    Epoch epoch;
    AttestationCounts ours;
    AttestationCounts all;   // including ours
    std::uint64_t slots{0};  // slots counted; the others lack blocks or committee sizes
};

}  // namespace holdfast::validator
