#include "shared/protection/stops/dispute_messages.hpp"

#include "shared/protection/json_forms.hpp"

namespace holdfast::protection {
namespace {

Dispute::State read_dispute_state(JsonReader& reader) {
    const std::string word{reader.string()};
    for (const Dispute::State state : {Dispute::State::kOpen, Dispute::State::kDismissed, Dispute::State::kResolved}) {
        if (word == to_string(state)) return state;
    }
    reader.fail("state: expected open, dismissed or resolved");
    return Dispute::State::kOpen;
}

void write_dispute_state(JsonWriter& out, const Dispute::State& state) { out.value(to_string(state)); }

void dispute_claim_fields(json::Fields& fields, Dispute::Claim& claim) {
    fields.required("source", claim.source, kCheckpointJson);
    fields.required("target", claim.target, kCheckpointJson);
}
constexpr json::Object kDisputeClaimJson{dispute_claim_fields, {"a claim", json::Strictness::kClosed}};

void dispute_fields(json::Fields& fields, Dispute& dispute) {
    fields.required("witness", dispute.witness, kNameJson);
    fields.required("sequence", dispute.sequence);
    fields.required("state", dispute.state, json::Format<Dispute::State>{read_dispute_state, write_dispute_state});
    fields.required("claims", dispute.claims, json::List{kDisputeClaimJson, kDisputeClaimsMax, "too many claims in a dispute"});
    fields.omit_empty("agreed", dispute.agreed, kCheckpointJson);
}

void validate_dispute(JsonReader& reader, const Dispute& dispute) {
    if (dispute.witness.empty() || dispute.claims.size() < 2) reader.fail("a dispute needs a witness and at least two claims");
}

constexpr auto disputes_json(json::Strictness strictness) {
    return json::List{json::Object{dispute_fields, {"a dispute", strictness}, validate_dispute}, kDisputesMax,
                      "too many disputes"};
}

void disputes_request_fields(json::Fields& fields, DisputesRequest& request) {
    request_head_fields(fields, request.head);
    fields.required("disputes", request.disputes, disputes_json(json::Strictness::kClosed));
}
constexpr json::Object kDisputesRequestJson{disputes_request_fields, kRequestRules};

void disputes_response_fields(json::Fields& fields, DisputesResponse& answer) {
    fields.required("node", answer.node, kNameJson);
    fields.required("disputes", answer.disputes, disputes_json(json::Strictness::kExtensible));
}
constexpr json::Object kDisputesResponseJson{disputes_response_fields, kResponseRules};

}  // namespace

void write_disputes(JsonWriter& out, const std::vector<Dispute>& disputes) {
    out.begin("disputes");
    json::List{json::Object{dispute_fields}}.write(out, disputes);
}

std::string render(const DisputesRequest& request) { return kDisputesRequestJson.render(request); }
std::string render(const DisputesResponse& answer) { return kDisputesResponseJson.render(answer); }

Result<DisputesRequest> parse_disputes_request(std::string_view text) { return kDisputesRequestJson.parse(text); }
Result<DisputesResponse> parse_disputes_response(std::string_view text) { return kDisputesResponseJson.parse(text); }

}  // namespace holdfast::protection
