// Flags for the parts that a validator's record contains. They are used in the octet-stream encoding of all records and in the
// protector's on-disk journal, so they must never change.
#pragma once

#include <cstdint>
#include <string>

#include "shared/protection/octets.hpp"
#include "shared/protection/verdict.hpp"

namespace holdfast::protection {

enum RecordPart : std::uint8_t {
    kHasAttestation = 1,
    kHasData = 2,
    kHasBlock = 4,
    kIsHalted = 8,
    kIsEnrolled = 16,
    kHasBound = 32,
    kHasCompleteAt = 64
};
inline constexpr unsigned kRecordPartsEnd = 128;

// kHasData is set only together with kHasAttestation.
[[nodiscard]] inline std::uint8_t parts_of(const ValidatorRecord& record) {
    return static_cast<std::uint8_t>(
        (record.attestation ? kHasAttestation : 0) | (record.attestation && record.data ? kHasData : 0) |
        (record.block ? kHasBlock : 0) | (record.halted ? kIsHalted : 0) | (record.enrolled ? kIsEnrolled : 0) |
        (record.bound.is_set() ? kHasBound : 0) | (record.complete_at != Slot{} ? kHasCompleteAt : 0));
}

inline void append_bound(std::string& to, const Bound& bound) {
    append_number(to, bound.target.value);
    append_number(to, bound.slot.value);
}

[[nodiscard]] inline Bound read_bound(OctetReader& from) {
    const Epoch target{from.number<std::uint64_t>()};
    return {target, Slot{from.number<std::uint64_t>()}};
}

}  // namespace holdfast::protection
