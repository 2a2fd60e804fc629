// What members of committees and aggregators send, as JSON.
#pragma once

#include <string>
#include <vector>

#include "shared/beacon/messages/committees_types.hpp"

namespace holdfast::beacon {

// A list of objects, each of its own type: signed_aggregate_and_proof, or signed_contribution_and_proof, of the fork's types.
[[nodiscard]] std::string encode_objects(const std::vector<ethereum::schema::Object>& objects);
[[nodiscard]] std::string encode_sync_messages(const std::vector<ethereum::SyncCommitteeMessage>& messages);
[[nodiscard]] std::string encode_sync_subscriptions(const std::vector<SyncSubscription>& subscriptions);
[[nodiscard]] std::string encode_payload_attestations(const std::vector<ethereum::PayloadAttestationMessage>& messages);
[[nodiscard]] std::string encode_selections(const std::vector<Selection>& selections);

}  // namespace holdfast::beacon
