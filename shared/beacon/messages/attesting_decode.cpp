#include "shared/beacon/messages/attesting_decode.hpp"

#include "shared/beacon/messages/large_json.hpp"
#include "shared/beacon/messages/response_decode.hpp"
#include "shared/ethereum/containers.hpp"
#include "shared/ethereum/ssz.hpp"

namespace holdfast::beacon {
namespace {

Result<ethereum::Checkpoint> checkpoint_field(const Json::Value& object, const char* name) {
    HOLDFAST_TRY(const Json::Value* value, object_field(object, name));
    ethereum::Checkpoint checkpoint;
    HOLDFAST_TRY(checkpoint.epoch.value, number_field(*value, "epoch"));
    HOLDFAST_TRY(checkpoint.root, bytes_field<Root>(*value, "root"));
    return checkpoint;
}

Result<AttesterDuty> decode_duty(const LargeValue& value) {
    HOLDFAST_TRY(AttesterDuty duty, decode_slot_duty<AttesterDuty>(value));
    HOLDFAST_TRY(duty.committee_index.value, number_field(value, "committee_index"));
    HOLDFAST_TRY(duty.committee_length, number_field(value, "committee_length"));
    HOLDFAST_TRY(duty.committees_at_slot, number_field(value, "committees_at_slot"));
    HOLDFAST_TRY(duty.validator_committee_index, number_field(value, "validator_committee_index"));
    if (duty.committee_index.value >= duty.committees_at_slot) {
        return failure(ErrorCode::kMalformed, "field 'committee_index' is not below 'committees_at_slot'");
    }
    if (duty.validator_committee_index >= duty.committee_length) {
        return failure(ErrorCode::kMalformed, "field 'validator_committee_index' is not below 'committee_length'");
    }
    return duty;
}

}  // namespace

Result<AttesterDuties> decode_attester_duties(std::string_view body, Epoch epoch, const std::vector<ValidatorIndex>& indices) {
    return decode_duties<AttesterDuties>(body, epoch, indices, decode_duty);
}

Result<ethereum::AttestationData> decode_attestation_data(std::string_view body) {
    HOLDFAST_TRY(const Json::Value root, parse_json_object(body));
    HOLDFAST_TRY(const Json::Value* value, object_field(root, "data"));
    ethereum::AttestationData data;
    HOLDFAST_TRY(data.slot, slot_field(*value, "slot"));
    HOLDFAST_TRY(data.index.value, number_field(*value, "index"));
    HOLDFAST_TRY(data.beacon_block_root, bytes_field<Root>(*value, "beacon_block_root"));
    HOLDFAST_TRY(data.source, checkpoint_field(*value, "source"));
    HOLDFAST_TRY(data.target, checkpoint_field(*value, "target"));
    return data;
}

Result<ethereum::AttestationData> decode_attestation_data_ssz(std::string_view body) {
    const std::vector<std::uint8_t> copy{body.begin(), body.end()};
    return ethereum::ssz::deserialize<ethereum::AttestationData>(copy);
}

}  // namespace holdfast::beacon
