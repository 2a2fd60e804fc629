#include "distributed/lock/operator_signatures.hpp"

#include <algorithm>
#include <string_view>
#include <utility>
#include <vector>

#include "distributed/lock/networks.hpp"
#include "shared/ethereum/address.hpp"
#include "shared/ethereum/keccak.hpp"

namespace holdfast::distributed {
namespace {

Root hash_text(std::string_view text) {
    return ethereum::keccak256({reinterpret_cast<const std::uint8_t*>(text.data()), text.size()});
}

Root number_word(std::uint64_t number) {
    Root word;
    for (std::size_t i = 0; i < 8; ++i) word.bytes[31 - i] = static_cast<std::uint8_t>(number >> (8 * i));
    return word;
}

// EIP-712 hashStruct: `words` are the type hash and one 32-byte word per field.
Root hash_words(const std::vector<Root>& words) {
    std::vector<std::uint8_t> bytes;
    for (const Root& word : words) bytes.insert(bytes.end(), word.bytes.begin(), word.bytes.end());
    return ethereum::keccak256(bytes);
}

std::string_view type_text(OperatorStatement statement) {
    switch (statement) {
        case OperatorStatement::kOperatorToConfig: return "OperatorConfigHash(string operator_config_hash)";
        case OperatorStatement::kCreatorToConfig: return "CreatorConfigHash(string creator_config_hash)";
        case OperatorStatement::kOperatorToConfigOfVersion3: return "ConfigHash(string config_hash)";
        case OperatorStatement::kOperatorToRecord: return "ENR(string enr)";
    }
    return "";
}

struct Signed {
    std::string field;
    std::optional<Address> account;
    const AccountSignatures& signatures;
    OperatorStatement statement;
    std::string value;
};

// Empty if the account's key made the signature.
std::string why_unverified(const Signed& given, const ForkVersion& fork_version) {
    const std::string account = ethereum::checksummed(given.account.value_or(Address{}));
    const auto network = find_network(fork_version);
    if (!network) return "the signature of " + account + " depends on the chain id, which is unknown for this network";
    const Root digest = statement_digest(given.statement, given.value, network->chain_id);
    if (given.signatures.size() == 1) {
        const auto key = ethereum::secp256k1_recover(digest, given.signatures.front());
        if (key && ethereum::address_of(key.value()) == given.account) return "";
    }
    return "it is valid only if " + account + " is a contract, such as a Safe, whose isValidSignature accepts it for " +
           to_hex(digest);
}

bool is_unsigned(const ClusterOperator& value) {
    return !value.address && value.config_signature.empty() && value.enr_signature.empty();
}
bool is_unsigned(const ClusterCreator& creator) { return !creator.address && creator.config_signature.empty(); }

}  // namespace

Root statement_digest(OperatorStatement statement, const std::string& value, std::uint64_t chain_id) {
    const Root domain = hash_words({hash_text("EIP712Domain(string name,string version,uint256 chainId)"), hash_text("Obol"),
                                    hash_text("1"), number_word(chain_id)});
    const Root message = hash_words({hash_text(type_text(statement)), hash_text(value)});
    std::vector<std::uint8_t> bytes{0x19, 0x01};
    bytes.insert(bytes.end(), domain.bytes.begin(), domain.bytes.end());
    bytes.insert(bytes.end(), message.bytes.begin(), message.bytes.end());
    return ethereum::keccak256(bytes);
}

Result<std::vector<UnverifiedSignature>> check_operator_signatures(const ClusterDefinition& definition) {
    std::vector<UnverifiedSignature> unverified;
    if (definition.version < 3) return unverified;  // accounts did not sign yet
    const auto unsigned_operators =
        std::ranges::count_if(definition.operators, [](const ClusterOperator& value) { return is_unsigned(value); });
    const bool one_person = unsigned_operators == std::ssize(definition.operators);
    if (one_person && is_unsigned(definition.creator)) return unverified;
    if (unsigned_operators > 0 && !one_person) return failure(ErrorCode::kRefused, "only some of the operators have signed");
    const std::string config = to_hex(definition.config_hash);
    const OperatorStatement to_config =
        definition.version == 3 ? OperatorStatement::kOperatorToConfigOfVersion3 : OperatorStatement::kOperatorToConfig;
    std::vector<Signed> all;
    for (std::size_t i = 0; !one_person && i < definition.operators.size(); ++i) {
        const ClusterOperator& value = definition.operators[i];
        const std::string who = "operators[" + std::to_string(i) + "].";
        all.push_back({who + "config_signature", value.address, value.config_signature, to_config, config});
        all.push_back(
            {who + "enr_signature", value.address, value.enr_signature, OperatorStatement::kOperatorToRecord, value.enr});
    }
    const ClusterCreator& creator = definition.creator;
    if (definition.version >= 4) {
        all.push_back({"creator.config_signature", creator.address, creator.config_signature,
                       OperatorStatement::kCreatorToConfig, config});
    }
    for (const Signed& each : all) {
        if (each.signatures.empty()) return failure(ErrorCode::kRefused, each.field + " is missing");
        if (!each.account) return failure(ErrorCode::kRefused, each.field + " belongs to no address");
        std::string reason = why_unverified(each, definition.fork_version);
        if (!reason.empty()) unverified.push_back({each.field, std::move(reason)});
    }
    return unverified;
}

}  // namespace holdfast::distributed
