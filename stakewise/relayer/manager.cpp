#include "stakewise/relayer/manager.hpp"

#include <algorithm>
#include <string_view>

#include "shared/ethereum/keccak.hpp"

namespace holdfast::relayer {

namespace {

constexpr std::string_view kDomainType = "EIP712Domain(string name,string version,uint256 chainId,address verifyingContract)";
constexpr std::string_view kType = "VaultValidators(bytes32 validatorsRegistryRoot,bytes validators)";

Root hash_of(std::string_view text) { return ethereum::keccak256(octets_of(text)); }

template <class Bytes>
void append(ValidatorBytes& list, const Bytes& bytes) {
    list.insert(list.end(), bytes.bytes.begin(), bytes.bytes.end());
}

void append_amount(ValidatorBytes& list, Gwei amount) {
    for (unsigned shift = 64; shift > 0; shift -= 8) list.push_back(static_cast<std::uint8_t>(amount.value >> (shift - 8)));
}

}  // namespace

void add_registration(ValidatorBytes& list, const PublicKey& key, const stakewise::Deposit& deposit,
                      const Signature& signature) {
    append(list, key);
    append(list, signature);
    append(list, stakewise::deposit_data_root(key, deposit, signature));
    if (deposit.type == stakewise::ValidatorType::kCompounding) append_amount(list, deposit.amount);
}

// A deposit to an existing validator needs no signature.
void add_funding(ValidatorBytes& list, const PublicKey& key, const Address& vault, Gwei amount) {
    add_registration(list, key, {vault, stakewise::ValidatorType::kCompounding, amount}, Signature{});
}

void add_withdrawal(ValidatorBytes& list, const PublicKey& key, Gwei amount) {
    append(list, key);
    append_amount(list, amount);
}

void add_consolidation(ValidatorBytes& list, const PublicKey& source, const PublicKey& target) {
    append(list, source);
    append(list, target);
}

bool is_ambiguous_batch(stakewise::ValidatorType type, std::size_t count) {
    constexpr std::size_t kOrdinaryBytes = 176;
    constexpr std::size_t kCompoundingBytes = 184;
    const std::size_t length = count * (type == stakewise::ValidatorType::kOrdinary ? kOrdinaryBytes : kCompoundingBytes);
    return count > 0 && length % kOrdinaryBytes == 0 && length % kCompoundingBytes == 0;
}

Root as_word(std::uint64_t number) {
    Root word;
    for (std::size_t i = 0; i < 8; ++i) word.bytes[31 - i] = static_cast<std::uint8_t>(number >> (8 * i));
    return word;
}

Root manager_digest(std::uint64_t chain_id, const Address& vault, const Root& root_or_nonce, const ValidatorBytes& list) {
    ValidatorBytes domain;
    append(domain, hash_of(kDomainType));
    append(domain, hash_of("VaultValidators"));
    append(domain, hash_of("1"));
    append(domain, as_word(chain_id));
    domain.insert(domain.end(), 12, 0);
    append(domain, vault);
    ValidatorBytes message;
    append(message, hash_of(kType));
    append(message, root_or_nonce);
    append(message, ethereum::keccak256(list));
    ValidatorBytes all{0x19, 0x01};
    append(all, ethereum::keccak256(domain));
    append(all, ethereum::keccak256(message));
    return ethereum::keccak256(all);
}

Manager::Manager(signing::Secret secret)
    : key_{1}, address_{ethereum::address_of(ethereum::secp256k1_public_key(secret.view()))} {
    key_.set(0, secret.view());
}

ethereum::Secp256k1Signature Manager::sign(const Root& digest) const {
    ethereum::Secp256k1Signature signature = ethereum::secp256k1_sign(key_.at(0), digest);
    signature.bytes.back() = static_cast<std::uint8_t>(signature.bytes.back() + 27);
    return signature;
}

}  // namespace holdfast::relayer
