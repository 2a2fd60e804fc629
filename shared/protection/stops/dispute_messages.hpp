// POST /v1/disputes. JSON only. A protector's disputes file has the same format as its response.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "shared/base/json_writer.hpp"
#include "shared/protection/messages.hpp"
#include "shared/protection/stops/disputes.hpp"

namespace holdfast::protection {

struct DisputesRequest {
    RequestHead head;               // the generation is ignored
    std::vector<Dispute> disputes;  // to be merged; may be empty
};

struct DisputesResponse {
    std::string node;
    std::vector<Dispute> disputes;  // all, after the merge
};

// Writes the field "disputes" into the object that is open in `out`.
void write_disputes(JsonWriter& out, const std::vector<Dispute>& disputes);
[[nodiscard]] std::string render(const DisputesRequest& request);
[[nodiscard]] std::string render(const DisputesResponse& answer);
[[nodiscard]] Result<DisputesRequest> parse_disputes_request(std::string_view text);
[[nodiscard]] Result<DisputesResponse> parse_disputes_response(std::string_view text);

}  // namespace holdfast::protection
