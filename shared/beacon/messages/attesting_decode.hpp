// Decodes attester duties and attestation data. Pure. kMalformed names the invalid field. kUnavailable means that the response
// is optimistic: the execution client has not verified the head.
#pragma once

#include <string_view>
#include <vector>

#include "shared/base/result.hpp"
#include "shared/beacon/messages/attesting_types.hpp"

namespace holdfast::beacon {

// Each duty must be for one of `indices`, appear at most once, and have a position inside its committee.
[[nodiscard]] Result<AttesterDuties> decode_attester_duties(std::string_view body, Epoch epoch,
                                                            const std::vector<ValidatorIndex>& indices);
[[nodiscard]] Result<ethereum::AttestationData> decode_attestation_data(std::string_view body);
[[nodiscard]] Result<ethereum::AttestationData> decode_attestation_data_ssz(std::string_view body);

}  // namespace holdfast::beacon
