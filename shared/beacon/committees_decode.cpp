#include "shared/beacon/committees_decode.hpp"

#include <algorithm>
#include <bit>
#include <string>
#include <tuple>

#include "shared/beacon/http_link.hpp"
#include "shared/beacon/messages/large_json.hpp"
#include "shared/beacon/messages/response_decode.hpp"
#include "shared/ethereum/ssz.hpp"

namespace holdfast::beacon {
namespace {

using ethereum::ForkName;
using ethereum::schema::Part;

Result<SyncDuty> decode_sync_duty(const Json::Value& value) {
    constexpr std::size_t kCommitteeMax = 512;
    constexpr const char* kPositions = "validator_sync_committee_indices";
    SyncDuty duty;
    HOLDFAST_TRY(duty.key, bytes_field<PublicKey>(value, "pubkey"));
    HOLDFAST_TRY(duty.validator_index.value, number_field(value, "validator_index"));
    HOLDFAST_TRY(const Json::Value* list, array_field(value, kPositions, kCommitteeMax));
    if (list->empty()) return failure(ErrorCode::kMalformed, "field '" + std::string{kPositions} + "' is empty");
    for (const Json::Value& item : *list) {
        const auto position = parse_decimal(item.isString() ? item.asString() : "");
        if (!position || position.value() >= kCommitteeMax) {
            return failure(ErrorCode::kMalformed, "field '" + std::string{kPositions} + "' contains an invalid position");
        }
        duty.positions.push_back(position.value());
    }
    return duty;
}

std::size_t count_bits(const Part& bits) {
    std::size_t count = 0;
    for (const std::uint8_t byte : bits.bytes) count += static_cast<std::size_t>(std::popcount(byte));
    return count;
}

}  // namespace

Result<Aggregate> decode_aggregate(const net::HttpResponse& response, CommitteeIndex committee, const Root& data_root,
                                   const ethereum::TypeTable& types) {
    HOLDFAST_TRY(const ResponseReader reader, ResponseReader::read(response));
    Aggregate aggregate;
    HOLDFAST_TRY(aggregate.fork, reader.fork(types));
    HOLDFAST_TRY(aggregate.object, reader.object(types.of(aggregate.fork).attestation));
    const Part data = aggregate.object.find({"data"});
    if (hash_tree_root(*data.type, data.bytes) != data_root)
        return malformed("the aggregate is for different attestation data");
    const Part committees = aggregate.object.find({"committee_bits"});
    const std::uint64_t byte = committee.value / 8;
    const bool of_committee =
        byte < committees.bytes.size() && (unsigned{committees.bytes[byte]} >> (committee.value % 8) & 1U) != 0;
    if (!of_committee || count_bits(committees) != 1)
        return malformed("the aggregate does not cover exactly the requested committee");
    // The last bit that is set marks the end of the list.
    aggregate.votes = count_bits(aggregate.object.find({"aggregation_bits"})) - 1;
    return aggregate;
}

Result<std::vector<SyncDuty>> decode_sync_duties(std::string_view body, const std::vector<ValidatorIndex>& indices) {
    HOLDFAST_TRY(const Json::Value root, parse_json_object(body));
    HOLDFAST_TRY(refuse_optimistic(root));
    HOLDFAST_TRY(const Json::Value* data, array_field(root, "data", indices.size()));
    return decode_requested<SyncDuty>(*data, indices, decode_sync_duty,
                                      [](const SyncDuty& duty) { return duty.validator_index; });
}

Result<SyncContribution> decode_contribution(const net::HttpResponse& response, Slot slot, std::uint64_t subcommittee,
                                             const Root& block, const ethereum::TypeTable& types) {
    HOLDFAST_TRY(const ResponseReader reader, ResponseReader::read(response));
    SyncContribution contribution;
    HOLDFAST_TRY(contribution.object, reader.object(types.of(ForkName::kElectra).sync_contribution));
    HOLDFAST_TRY(expect_slot(contribution.object.find({"slot"}), slot));
    if (contribution.object.find({"subcommittee_index"}).as_uint() != subcommittee) {
        return malformed("the contribution is for a different subcommittee");
    }
    if (contribution.object.find({"beacon_block_root"}).as_bytes<Root>() != block) {
        return malformed("the contribution is for a different block");
    }
    contribution.votes = count_bits(contribution.object.find({"aggregation_bits"}));
    return contribution;
}

Result<PtcDuties> decode_ptc_duties(std::string_view body, Epoch epoch, const std::vector<ValidatorIndex>& indices) {
    return decode_duties<PtcDuties>(body, epoch, indices, decode_slot_duty<PtcDuty, LargeValue>);
}

Result<ethereum::PayloadAttestationData> decode_payload_attestation_data(const net::HttpResponse& response, Slot slot) {
    if (response.status == 204)
        return failure(ErrorCode::kNotFound, "the node has not seen a block for slot " + to_string(slot));
    ethereum::PayloadAttestationData data;
    if (is_ssz(response)) {
        const ethereum::ssz::Bytes bytes{response.body.begin(), response.body.end()};
        HOLDFAST_TRY(data, ethereum::ssz::deserialize<ethereum::PayloadAttestationData>(bytes));
    } else {
        HOLDFAST_TRY(const Json::Value root, parse_json_object(response.body));
        HOLDFAST_TRY(refuse_optimistic(root));
        HOLDFAST_TRY(const Json::Value* value, object_field(root, "data"));
        HOLDFAST_TRY(data.beacon_block_root, bytes_field<Root>(*value, "beacon_block_root"));
        HOLDFAST_TRY(data.slot, slot_field(*value, "slot"));
        HOLDFAST_TRY(data.payload_present, bool_field(*value, "payload_present"));
        HOLDFAST_TRY(data.blob_data_available, bool_field(*value, "blob_data_available"));
    }
    if (data.slot != slot)
        return malformed("the response is for slot " + to_string(data.slot) + " instead of " + to_string(slot));
    return data;
}

Result<std::vector<Selection>> decode_selections(std::string_view body, const std::vector<Selection>& shares) {
    HOLDFAST_TRY(const Json::Value root, parse_json_object(body));
    HOLDFAST_TRY(const Json::Value* data, array_field(root, "data", shares.size()));
    std::vector<Selection> selections;
    const auto identity_of = [](const Selection& one) { return std::tuple{one.validator_index, one.slot, one.subcommittee}; };
    for (const Json::Value& value : *data) {
        Selection selection;
        HOLDFAST_TRY(selection.validator_index.value, number_field(value, "validator_index"));
        HOLDFAST_TRY(selection.slot, slot_field(value, "slot"));
        if (shares.front().subcommittee) {
            HOLDFAST_TRY(selection.subcommittee, number_field(value, "subcommittee_index"));
        }
        HOLDFAST_TRY(selection.proof, bytes_field<Signature>(value, "selection_proof"));
        const bool requested = std::ranges::find(shares, identity_of(selection), identity_of) != shares.end();
        const bool again = std::ranges::find(selections, identity_of(selection), identity_of) != selections.end();
        if (!requested || again) {
            return malformed("the selection for validator " + to_string(selection.validator_index) +
                             (again ? " appears twice" : " was not requested"));
        }
        selections.push_back(selection);
    }
    return selections;
}

}  // namespace holdfast::beacon
