#include "shared/beacon/messages/proposers.hpp"

#include <unordered_set>

#include "shared/base/json_writer.hpp"
#include "shared/beacon/messages/response_decode.hpp"

namespace holdfast::beacon {

Result<ProposerDuties> decode_proposer_duties(std::string_view body, Epoch epoch, int version) {
    constexpr std::size_t kSlotsMax = 1024;
    HOLDFAST_TRY(const Json::Value root, parse_json_object(body));
    HOLDFAST_TRY(refuse_optimistic(root));
    HOLDFAST_TRY(const Json::Value* data, array_field(root, "data", kSlotsMax));
    ProposerDuties duties;
    duties.epoch = epoch;
    if (version >= 2) {
        HOLDFAST_TRY(duties.dependent_root, bytes_field<Root>(root, "dependent_root"));
    }
    std::unordered_set<Slot> seen;
    for (Json::ArrayIndex i = 0; i < data->size(); ++i) {
        Result<ProposerDuty> duty = decode_slot_duty<ProposerDuty>((*data)[i]);
        if (!duty) return at_element(i, std::move(duty).error());
        if (!seen.insert(duty.value().slot).second) {
            return at_element(i, failure(ErrorCode::kMalformed, "the slot already has a proposer"));
        }
        duties.duties.push_back(duty.value());
    }
    return duties;
}

std::string encode_preparations(const std::vector<ProposerPreparation>& preparations) {
    JsonWriter json;
    json.list(preparations, [&](const ProposerPreparation& preparation) {
        json.object([&] {
            json.member("validator_index", preparation.validator_index);
            json.member("fee_recipient", preparation.fee_recipient);
        });
    });
    return json.take();
}

std::string encode_registrations(const std::vector<SignedRegistration>& registrations) {
    JsonWriter json;
    json.list(registrations, [&](const SignedRegistration& registration) {
        json.object([&] {
            json.object("message", [&] {
                json.member("fee_recipient", registration.message.fee_recipient);
                json.decimal("gas_limit", registration.message.gas_limit);
                json.decimal("timestamp", registration.message.timestamp);
                json.member("pubkey", registration.message.pubkey);
            });
            json.member("signature", registration.signature);
        });
    });
    return json.take();
}

std::string encode_preferences(const std::vector<SignedPreferences>& preferences) {
    JsonWriter json;
    json.list(preferences, [&](const SignedPreferences& one) {
        json.object([&] {
            json.object("message", [&] {
                json.member("dependent_root", one.message.dependent_root);
                json.member("proposal_slot", one.message.proposal_slot);
                json.member("validator_index", one.message.validator_index);
                json.member("fee_recipient", one.message.fee_recipient);
                json.decimal("target_gas_limit", one.message.target_gas_limit);
            });
            json.member("signature", one.signature);
        });
    });
    return json.take();
}

}  // namespace holdfast::beacon
