// What committees have to do, and what there is of their votes, as values: SSZ or JSON, as the
// answer says. Pure. Everything is checked against its type, and against what was asked for: kMalformed with what is wrong.
// kUnavailable where the node says that it is optimistic.
#pragma once

#include <string_view>
#include <vector>

#include "shared/base/result.hpp"
#include "shared/beacon/messages/committees_types.hpp"
#include "shared/ethereum/type_table.hpp"
#include "shared/net/http.hpp"

namespace holdfast::beacon {

// Of these attestation data and this committee only. The fork is what the node says: an aggregate of Gloas has Electra's bytes
// and another root.
[[nodiscard]] Result<Aggregate> decode_aggregate(const net::HttpResponse& response, CommitteeIndex committee,
                                                 const Root& data_root, const ethereum::TypeTable& types);

// Only of `indices`, each at most once, with at least one position.
[[nodiscard]] Result<std::vector<SyncDuty>> decode_sync_duties(std::string_view body,
                                                               const std::vector<ValidatorIndex>& indices);
[[nodiscard]] Result<SyncContribution> decode_contribution(const net::HttpResponse& response, Slot slot,
                                                           std::uint64_t subcommittee, const Root& block,
                                                           const ethereum::TypeTable& types);

// Only of `indices`, each at most once.
[[nodiscard]] Result<PtcDuties> decode_ptc_duties(std::string_view body, Epoch epoch,
                                                  const std::vector<ValidatorIndex>& indices);
// kNotFound where the node has seen no block of the slot (204).
[[nodiscard]] Result<ethereum::PayloadAttestationData> decode_payload_attestation_data(const net::HttpResponse& response,
                                                                                       Slot slot);
// Only answers to `shares`, each at most once; in any order.
[[nodiscard]] Result<std::vector<Selection>> decode_selections(std::string_view body, const std::vector<Selection>& shares);

}  // namespace holdfast::beacon
