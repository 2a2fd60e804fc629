// Encodes attestations and committee subscriptions as JSON.
#pragma once

#include <string>
#include <vector>

#include "shared/beacon/messages/attesting_types.hpp"

namespace holdfast::beacon {

[[nodiscard]] std::string encode_attestations(const std::vector<ethereum::SingleAttestation>& attestations);
[[nodiscard]] std::string encode_subscriptions(const std::vector<CommitteeSubscription>& subscriptions);

}  // namespace holdfast::beacon
