#include "distributed/lock/lock.hpp"

#include "shared/base/json_writer.hpp"
#include "shared/ethereum/address.hpp"

namespace holdfast::distributed {
namespace {

std::string account_text(const std::optional<Address>& address) { return address ? ethereum::checksummed(*address) : ""; }

std::string signatures_text(const AccountSignatures& signatures) {
    std::string all = signatures.empty() ? "" : "0x";
    for (const auto& signature : signatures) all += to_hex(signature).substr(2);
    return all;
}

void write_operator(JsonWriter& json, const ClusterOperator& value) {
    json.member("address", account_text(value.address));
    json.member("enr", value.enr);
    json.member("config_signature", signatures_text(value.config_signature));
    json.member("enr_signature", signatures_text(value.enr_signature));
}

void write_definition(JsonWriter& json, const ClusterDefinition& definition) {
    json.member("name", definition.name);
    json.object("creator", [&] {
        json.member("address", account_text(definition.creator.address));
        json.member("config_signature", signatures_text(definition.creator.config_signature));
    });
    json.list("operators", definition.operators,
              [&](const ClusterOperator& value) { json.object([&] { write_operator(json, value); }); });
    json.member("uuid", definition.uuid);
    json.member("version", "v1." + std::to_string(definition.version) + ".0");
    json.member("timestamp", definition.timestamp);
    json.count("num_validators", definition.num_validators);
    json.count("threshold", definition.threshold);
    json.list("validators", definition.validators, [&](const ValidatorAddresses& value) {
        json.object([&] {
            json.member("fee_recipient_address", ethereum::checksummed(value.fee_recipient));
            json.member("withdrawal_address", ethereum::checksummed(value.withdrawal));
        });
    });
    json.member("dkg_algorithm", definition.dkg_algorithm);
    json.member("fork_version", definition.fork_version);
    json.list("deposit_amounts", definition.deposit_amounts, [&](Gwei amount) { json.value(amount); });
    if (definition.version >= 9) json.member("consensus_protocol", definition.consensus_protocol);
    if (definition.version >= 10) {
        json.count("target_gas_limit", definition.target_gas_limit);
        json.member("compounding", definition.compounding);
    }
    json.member("config_hash", definition.config_hash);
    json.member("definition_hash", definition.definition_hash);
}

void write_registration(JsonWriter& json, const SignedRegistration& registration) {
    const ethereum::ValidatorRegistration& message = registration.message;
    json.object("message", [&] {
        json.member("fee_recipient", message.fee_recipient);
        json.count("gas_limit", message.gas_limit);
        json.count("timestamp", message.timestamp);
        json.member("pubkey", message.pubkey);
    });
    json.member("signature", registration.signature);
}

void write_validator(JsonWriter& json, const DistributedValidator& validator) {
    json.member("distributed_public_key", validator.key);
    json.list("public_shares", validator.public_shares, [&](const PublicKey& share) { json.value(share); });
    json.object("builder_registration", [&] { write_registration(json, validator.registration); });
    json.list("partial_deposit_data", validator.deposits, [&](const SignedDeposit& deposit) {
        json.object([&] {
            json.member("pubkey", deposit.message.pubkey);
            json.member("withdrawal_credentials", deposit.message.withdrawal_credentials);
            json.member("amount", deposit.message.amount);
            json.member("signature", deposit.signature);
        });
    });
}

}  // namespace

std::vector<ethereum::PublicKeyShare> DistributedValidator::indexed_shares() const {
    std::vector<ethereum::PublicKeyShare> shares;
    shares.reserve(public_shares.size());
    for (const PublicKey& share : public_shares) shares.push_back({shares.size() + 1, share});
    return shares;
}

Root cluster_id(const ClusterLock& lock) {
    const auto inherited = parse_hex<Root>(lock.definition.uuid);
    return inherited ? inherited.value() : lock.lock_hash;
}

std::unordered_map<PublicKey, ShareOwner> share_owners(const ClusterLock& lock) {
    std::unordered_map<PublicKey, ShareOwner> owners;
    for (std::size_t validator = 0; validator < lock.validators.size(); ++validator) {
        const auto& shares = lock.validators[validator].public_shares;
        for (std::size_t node = 0; node < shares.size(); ++node) owners.insert({shares[node], {validator, node}});
    }
    return owners;
}

std::string render_lock(const ClusterLock& lock) {
    if (!lock.source.empty()) return lock.source;
    JsonWriter json{JsonWriter::Layout::kLines};
    json.object([&] {
        json.object("cluster_definition", [&] { write_definition(json, lock.definition); });
        json.list("distributed_validators", lock.validators,
                  [&](const DistributedValidator& validator) { json.object([&] { write_validator(json, validator); }); });
        json.member("signature_aggregate", lock.signature_aggregate);
        json.member("lock_hash", lock.lock_hash);
        json.list("node_signatures", lock.node_signatures, [&](const auto& signature) { json.value(signature); });
    });
    return json.take_line();
}

}  // namespace holdfast::distributed
