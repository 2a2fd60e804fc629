#include "distributed/lock/lock_hash.hpp"

#include <algorithm>
#include <iterator>
#include <utility>

#include "shared/ethereum/hash.hpp"
#include "shared/ethereum/ssz.hpp"

namespace holdfast::distributed {
namespace {

namespace ssz = ethereum::ssz;
using ethereum::merkleize;
using ethereum::mix_in_length;

enum class HashScope { kConfig, kFull };

Root text_root(std::string_view text, std::uint64_t bytes_max) {
    std::vector<Root> chunks = ssz::pack({reinterpret_cast<const std::uint8_t*>(text.data()), text.size()});
    return mix_in_length(merkleize(chunks, (bytes_max + 31) / 32), text.size());
}

template <class T, class RootOf>
Root list_root(const std::vector<T>& values, std::uint64_t count_max, RootOf root_of) {
    std::vector<Root> roots;
    roots.reserve(values.size());
    for (const T& value : values) roots.push_back(root_of(value));
    return mix_in_length(merkleize(roots, count_max), values.size());
}

// A single signature up to version 1.10, and a list in later versions.
Root signatures_root(const AccountSignatures& signatures, std::uint64_t version) {
    using One = ethereum::Secp256k1Signature;
    if (version < 11) return ssz::hash_tree_root(signatures.empty() ? One{} : signatures.front());
    return list_root(signatures, 32, [](const One& signature) { return ssz::hash_tree_root(signature); });
}

Root fields_root(std::vector<Root> fields) {
    const std::size_t count = fields.size();
    return count == 0 ? Root{} : merkleize(fields, count);
}

// Up to version 1.4, an absent value is left out of its container. From 1.5 on it counts as zero.
void add_account(std::vector<Root>& fields, const std::optional<Address>& address, std::uint64_t version) {
    if (address || version >= 5) fields.push_back(ssz::hash_tree_root(address.value_or(Address{})));
}

void add_signatures(std::vector<Root>& fields, const AccountSignatures& signatures, std::uint64_t version) {
    if (!signatures.empty() || version >= 5) fields.push_back(signatures_root(signatures, version));
}

Root operator_root(const ClusterOperator& value, std::uint64_t version, HashScope scope) {
    std::vector<Root> fields;
    add_account(fields, value.address, version);
    if (scope == HashScope::kFull) {
        fields.push_back(text_root(value.enr, 1024));
        add_signatures(fields, value.config_signature, version);
        add_signatures(fields, value.enr_signature, version);
    }
    return fields_root(std::move(fields));
}

Root creator_root(const ClusterCreator& creator, std::uint64_t version, HashScope scope) {
    std::vector<Root> fields;
    add_account(fields, creator.address, version);
    if (scope == HashScope::kFull) add_signatures(fields, creator.config_signature, version);
    return fields_root(std::move(fields));
}

Root addresses_root(const ValidatorAddresses& addresses) {
    return ethereum::hash_pair(ssz::hash_tree_root(addresses.fee_recipient), ssz::hash_tree_root(addresses.withdrawal));
}

std::string version_text(std::uint64_t version) { return "v1." + std::to_string(version) + ".0"; }

// Up to version 1.2, a text is hashed without its length, and an empty one is left out. Lists have no fixed capacity.
void add_plain_text(std::vector<Root>& fields, std::string_view text) {
    if (!text.empty())
        fields.push_back(fields_root(ssz::pack({reinterpret_cast<const std::uint8_t*>(text.data()), text.size()})));
}

Root plain_list_root(std::vector<Root> roots, std::size_t count) {
    return mix_in_length(count == 0 ? Root{} : merkleize(roots, count), count);
}

Root definition_root_up_to_1_2(const ClusterDefinition& definition, HashScope scope) {
    std::vector<Root> operators;
    for (std::size_t i = 0; i < definition.operators.size(); ++i) {
        std::vector<Root> fields;
        add_plain_text(scope == HashScope::kConfig ? operators : fields, definition.address_texts.at(2 + i));
        if (scope == HashScope::kConfig) continue;
        const ClusterOperator& value = definition.operators[i];
        add_plain_text(fields, value.enr);
        if (definition.version < 2) fields.emplace_back();  // a nonce of zero
        add_signatures(fields, value.config_signature, definition.version);
        add_signatures(fields, value.enr_signature, definition.version);
        operators.push_back(fields_root(std::move(fields)));
    }
    std::vector<Root> fields;
    for (const std::string& text : {definition.uuid, definition.name, version_text(definition.version)})
        add_plain_text(fields, text);
    fields.push_back(ssz::hash_tree_root(definition.num_validators));
    fields.push_back(ssz::hash_tree_root(definition.threshold));
    for (const std::string& text : {definition.address_texts.at(0), definition.address_texts.at(1), definition.dkg_algorithm,
                                    to_hex(definition.fork_version)}) {
        add_plain_text(fields, text);
    }
    fields.push_back(plain_list_root(std::move(operators), definition.operators.size()));
    if (definition.version > 0 || scope == HashScope::kConfig) add_plain_text(fields, definition.timestamp);
    return fields_root(std::move(fields));
}

Root validators_root_up_to_1_2(const std::vector<DistributedValidator>& validators) {
    std::vector<Root> roots;
    for (const DistributedValidator& validator : validators) {
        std::vector<Root> shares;
        shares.reserve(validator.public_shares.size());
        for (const PublicKey& share : validator.public_shares) shares.push_back(ssz::hash_tree_root(share));
        std::vector<Root> fields;
        add_plain_text(fields, to_hex(validator.key));
        fields.push_back(plain_list_root(std::move(shares), validator.public_shares.size()));
        roots.push_back(fields_root(std::move(fields)));
    }
    return plain_list_root(std::move(roots), validators.size());
}

Root definition_root(const ClusterDefinition& definition, HashScope scope) {
    const std::uint64_t version = definition.version;
    if (version <= 2) return definition_root_up_to_1_2(definition, scope);
    std::vector<Root> fields{
        text_root(definition.uuid, 64),
        text_root(definition.name, 256),
        text_root(version_text(version), 16),
        text_root(definition.timestamp, 32),
        ssz::hash_tree_root(definition.num_validators),
        ssz::hash_tree_root(definition.threshold),
    };
    for (std::size_t i = 0; version <= 4 && i < 2; ++i) {
        if (const auto address = parse_hex<Address>(definition.address_texts.at(i)))
            add_account(fields, address.value(), version);
    }
    fields.push_back(text_root(definition.dkg_algorithm, 32));
    fields.push_back(ssz::hash_tree_root(definition.fork_version));
    fields.push_back(list_root(definition.operators, kOperatorsMax,
                               [&](const ClusterOperator& value) { return operator_root(value, version, scope); }));
    if (version >= 4) fields.push_back(creator_root(definition.creator, version, scope));
    if (version >= 5) fields.push_back(list_root(definition.validators, kValidatorsMax, addresses_root));
    if (version >= 8) fields.push_back(ssz::hash_tree_root(ssz::List<Gwei, 256>{definition.deposit_amounts}));
    if (version >= 9) fields.push_back(text_root(definition.consensus_protocol, 256));
    if (version >= 10) {
        fields.push_back(ssz::hash_tree_root(definition.target_gas_limit));
        fields.push_back(ssz::hash_tree_root(definition.compounding));
    }
    if (scope == HashScope::kFull) fields.push_back(definition.config_hash);
    return fields_root(std::move(fields));
}

std::vector<Root> deposit_fields(const SignedDeposit& deposit) {
    const ethereum::DepositMessage& message = deposit.message;
    return {ssz::hash_tree_root(message.pubkey), message.withdrawal_credentials, ssz::hash_tree_root(message.amount),
            ssz::hash_tree_root(deposit.signature)};
}

Root validator_root(const DistributedValidator& validator, std::uint64_t version) {
    std::vector<Root> fields{
        ssz::hash_tree_root(validator.key),
        list_root(validator.public_shares, kOperatorsMax, [](const PublicKey& share) { return ssz::hash_tree_root(share); }),
    };
    const SignedDeposit single = validator.deposits.empty() ? SignedDeposit{} : validator.deposits.front();
    if (version == 6) std::ranges::copy(deposit_fields(single), std::back_inserter(fields));
    if (version == 7) fields.push_back(deposit_data_root(single));
    if (version >= 8) fields.push_back(list_root(validator.deposits, 256, deposit_data_root));
    if (version >= kVersionWithRegistrations) {
        const auto& [registration, signature] = validator.registration;
        fields.push_back(ethereum::hash_pair(ssz::hash_tree_root(registration), ssz::hash_tree_root(signature)));
    }
    return fields_root(std::move(fields));
}

}  // namespace

Root config_hash(const ClusterDefinition& definition) { return definition_root(definition, HashScope::kConfig); }

Root definition_hash(const ClusterDefinition& definition) { return definition_root(definition, HashScope::kFull); }

Root lock_hash(const ClusterLock& lock) {
    const std::uint64_t version = lock.definition.version;
    const auto root_of = [version](const DistributedValidator& validator) { return validator_root(validator, version); };
    const Root validators =
        version <= 2 ? validators_root_up_to_1_2(lock.validators) : list_root(lock.validators, kValidatorsMax, root_of);
    return ethereum::hash_pair(definition_hash(lock.definition), validators);
}

Root deposit_data_root(const SignedDeposit& deposit) { return fields_root(deposit_fields(deposit)); }

}  // namespace holdfast::distributed
