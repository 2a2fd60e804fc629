#include <algorithm>
#include <functional>
#include <utility>

#include "distributed/lock/lock.hpp"
#include "shared/base/base64.hpp"
#include "shared/base/file.hpp"
#include "shared/base/json_reader.hpp"

namespace holdfast::distributed {
namespace {

constexpr std::size_t kDepositsMax = 256;
constexpr std::size_t kAccountSignaturesMax = 32;
constexpr std::uint64_t kVersionMax = 11;
constexpr std::uint64_t kRenderedVersionMin = 8;
constexpr std::string_view kVersionHead = "v1.";
constexpr std::string_view kVersionTail = ".0";

struct LockField {
    std::string_view name;
    std::function<void()> read;
    bool needed{true};
};

// Rejects duplicate and missing fields, and skips unknown ones.
void read_fields(JsonReader& reader, const std::vector<LockField>& fields) {
    std::vector<bool> seen(fields.size(), false);
    reader.object([&](std::string_view name) {
        const auto found = std::ranges::find(fields, name, &LockField::name);
        if (found == fields.end()) return reader.skip();
        const auto position = static_cast<std::size_t>(found - fields.begin());
        if (seen[position]) return reader.fail("duplicate field");
        seen[position] = true;
        found->read();
    });
    for (std::size_t i = 0; i < fields.size(); ++i) {
        if (fields[i].needed && !seen[i]) reader.fail(std::string{fields[i].name} + " is missing");
    }
}

// null stands for an empty list.
template <class T, class Read>
void read_list(JsonReader& reader, std::vector<T>& list, std::size_t count_max, Read read) {
    if (reader.null()) return;
    reader.array([&] {
        if (list.size() == count_max) return reader.fail("more than " + std::to_string(count_max) + " entries");
        list.push_back(read());
    });
}

// The lock's hashes limit the length of each string.
std::string read_text(JsonReader& reader, std::size_t bytes_max) {
    std::string text = reader.string();
    if (text.size() > bytes_max) reader.fail("more than " + std::to_string(bytes_max) + " bytes");
    return text;
}

// Versions 1.0 and 1.1 write most bytes in base64.
template <class Bytes>
Bytes read_bytes(JsonReader& reader, std::uint64_t version) {
    if (version > 1) return reader.bytes<Bytes>();
    Bytes bytes;
    if (reader.null() || from_base64(reader.string(), bytes.bytes)) return bytes;
    reader.fail("expected " + std::to_string(Bytes::kSize) + " bytes in base64");
    return {};
}

// An empty string gives nothing.
template <class Bytes>
std::optional<Bytes> parse_optional(JsonReader& reader, std::string_view text, const char* what) {
    if (text.empty()) return std::nullopt;
    const auto bytes = parse_hex<Bytes>(text);
    if (bytes) return bytes.value();
    reader.fail(std::string{"expected "} + what + " (0x and " + std::to_string(2 * Bytes::kSize) +
                " hexadecimal digits) or an empty string");
    return std::nullopt;
}

std::optional<Address> parse_account(JsonReader& reader, std::string_view text) {
    return parse_optional<Address>(reader, text, "an address");
}

AccountSignatures read_account_signatures(JsonReader& reader) {
    if (reader.null()) return {};
    std::string_view text = reader.plain_string();
    if (text.starts_with("0x")) text.remove_prefix(2);
    constexpr std::size_t kDigits = 2 * ethereum::Secp256k1Signature::kSize;
    AccountSignatures signatures;
    for (; text.size() >= kDigits && signatures.size() < kAccountSignaturesMax; text.remove_prefix(kDigits)) {
        const auto signature = parse_hex<ethereum::Secp256k1Signature>(text.substr(0, kDigits));
        if (!signature) break;
        signatures.push_back(signature.value());
    }
    if (!text.empty()) reader.fail("expected a signature (0x and 130 hexadecimal digits) or an empty string");
    return signatures;
}

std::uint64_t read_version(JsonReader& reader) {
    const std::string_view text = reader.plain_string();
    if (text.starts_with(kVersionHead) && text.ends_with(kVersionTail) &&
        text.size() > kVersionHead.size() + kVersionTail.size()) {
        const std::size_t size = text.size() - kVersionHead.size() - kVersionTail.size();
        const auto minor = parse_decimal(text.substr(kVersionHead.size(), size));
        if (minor && minor.value() <= kVersionMax) return minor.value();
    }
    reader.fail("unsupported version: expected v1.0.0 to v1.11.0");
    return kVersionMax;
}

// The version decides how the other fields are read, and follows some of them. Errors are left to the full pass.
std::uint64_t find_version(std::string_view json) {
    JsonReader reader{json, JsonReader::Form::kLenient};
    std::uint64_t version = kVersionMax;
    const auto definition = [&] { read_fields(reader, {{"version", [&] { version = read_version(reader); }}}); };
    read_fields(reader, {{"cluster_definition", definition}});
    return version;
}

ClusterOperator read_operator(JsonReader& reader, std::string& address_text) {
    ClusterOperator result;
    read_fields(reader, {{"address", [&] { result.address = parse_account(reader, address_text = reader.plain_string()); }},
                         {"enr", [&] { result.enr = read_text(reader, 1024); }},
                         {"config_signature", [&] { result.config_signature = read_account_signatures(reader); }},
                         {"enr_signature", [&] { result.enr_signature = read_account_signatures(reader); }}});
    return result;
}

ClusterCreator read_creator(JsonReader& reader) {
    ClusterCreator creator;
    read_fields(reader, {{"address", [&] { creator.address = parse_account(reader, reader.plain_string()); }},
                         {"config_signature", [&] { creator.config_signature = read_account_signatures(reader); }}});
    return creator;
}

ValidatorAddresses read_addresses(JsonReader& reader) {
    ValidatorAddresses addresses;
    read_fields(reader, {{"fee_recipient_address", [&] { addresses.fee_recipient = reader.bytes<Address>(); }},
                         {"withdrawal_address", [&] { addresses.withdrawal = reader.bytes<Address>(); }}});
    return addresses;
}

bool has_several(const AccountSignatures& signatures) { return signatures.size() > 1; }

// Fields of later versions are not hashed, so no signature covers them.
void drop_later_fields(JsonReader& reader, ClusterDefinition& definition) {
    const bool several = has_several(definition.creator.config_signature) ||
                         std::ranges::any_of(definition.operators, [](const ClusterOperator& value) {
                             return has_several(value.config_signature) || has_several(value.enr_signature);
                         });
    if (definition.version < 11 && several) reader.fail("several signatures of one account require version v1.11.0");
    if (definition.version < 4) definition.creator = {};
    if (definition.version < 8) definition.deposit_amounts.clear();
    if (definition.version < 9) definition.consensus_protocol.clear();
    if (definition.version < 10) definition.target_gas_limit = 0;
    if (definition.version < 10) definition.compounding = false;
}

ClusterDefinition read_definition(JsonReader& reader, std::uint64_t version) {
    ClusterDefinition result;
    // Up to 1.4, all validators have the same addresses.
    const bool has_common_addresses = version < 5;
    ValidatorAddresses common;
    std::vector<std::string> texts(2);
    const auto common_address = [&](std::string& text) {
        return parse_account(reader, text = reader.plain_string()).value_or(Address{});
    };
    const auto operators = [&] {
        read_list(reader, result.operators, kOperatorsMax, [&] { return read_operator(reader, texts.emplace_back()); });
    };
    const auto validators = [&] {
        read_list(reader, result.validators, kValidatorsMax, [&] { return read_addresses(reader); });
    };
    const auto amounts = [&] {
        read_list(reader, result.deposit_amounts, kDepositsMax, [&] { return Gwei{reader.decimal()}; });
    };
    read_fields(reader, {{"name", [&] { result.name = read_text(reader, 256); }, false},
                         {"creator", [&] { result.creator = read_creator(reader); }, version >= 4},
                         {"operators", operators},
                         {"uuid", [&] { result.uuid = read_text(reader, 64); }},
                         {"version", [&] { result.version = read_version(reader); }},
                         {"timestamp", [&] { result.timestamp = read_text(reader, 32); }, false},
                         {"num_validators", [&] { result.num_validators = reader.count(); }},
                         {"threshold", [&] { result.threshold = reader.count(); }},
                         {"validators", validators, !has_common_addresses},
                         {"fee_recipient_address", [&] { common.fee_recipient = common_address(texts[0]); }, false},
                         {"withdrawal_address", [&] { common.withdrawal = common_address(texts[1]); }, false},
                         {"dkg_algorithm", [&] { result.dkg_algorithm = read_text(reader, 32); }},
                         {"fork_version", [&] { result.fork_version = reader.bytes<ForkVersion>(); }},
                         {"deposit_amounts", amounts, false},
                         {"consensus_protocol", [&] { result.consensus_protocol = read_text(reader, 256); }, false},
                         {"target_gas_limit", [&] { result.target_gas_limit = reader.count(); }, false},
                         {"compounding", [&] { result.compounding = reader.boolean(); }, false},
                         {"config_hash", [&] { result.config_hash = read_bytes<Root>(reader, version); }},
                         {"definition_hash", [&] { result.definition_hash = read_bytes<Root>(reader, version); }}});
    drop_later_fields(reader, result);
    if (has_common_addresses) {
        result.validators.assign(std::min<std::uint64_t>(result.num_validators, kValidatorsMax), common);
        result.address_texts = std::move(texts);
    }
    return result;
}

SignedRegistration read_registration(JsonReader& reader) {
    SignedRegistration result;
    ethereum::ValidatorRegistration& message = result.message;
    const auto read_message = [&] {
        read_fields(reader, {{"fee_recipient", [&] { message.fee_recipient = reader.bytes<Address>(); }},
                             {"gas_limit", [&] { message.gas_limit = reader.count(); }},
                             {"timestamp", [&] { message.timestamp = reader.count(); }},
                             {"pubkey", [&] { message.pubkey = reader.bytes<PublicKey>(); }}});
    };
    read_fields(reader, {{"message", read_message}, {"signature", [&] { result.signature = reader.bytes<Signature>(); }}});
    return result;
}

// Versions 1.6 and 1.7 write empty strings for a validator without a deposit.
SignedDeposit read_deposit(JsonReader& reader, std::uint64_t version) {
    SignedDeposit result;
    ethereum::DepositMessage& message = result.message;
    const auto bytes = [&]<class Bytes>(Bytes& to) {
        to = version >= 8 ? reader.bytes<Bytes>()
                          : parse_optional<Bytes>(reader, reader.plain_string(), "bytes").value_or(Bytes{});
    };
    read_fields(reader, {{"pubkey", [&] { bytes(message.pubkey); }},
                         {"withdrawal_credentials", [&] { bytes(message.withdrawal_credentials); }},
                         {"amount", [&] { message.amount = Gwei{reader.decimal()}; }},
                         {"signature", [&] { bytes(result.signature); }}});
    return result;
}

DistributedValidator read_validator(JsonReader& reader, std::uint64_t version) {
    DistributedValidator result;
    const auto shares = [&] {
        read_list(reader, result.public_shares, kOperatorsMax, [&] { return read_bytes<PublicKey>(reader, version); });
    };
    const auto deposits = [&] {
        read_list(reader, result.deposits, kDepositsMax, [&] { return read_deposit(reader, version); });
    };
    const auto single_deposit = [&] {
        if (const SignedDeposit deposit = read_deposit(reader, version); deposit != SignedDeposit{})
            result.deposits = {deposit};
    };
    std::vector<LockField> fields{{"distributed_public_key", [&] { result.key = reader.bytes<PublicKey>(); }},
                                  {"public_shares", shares}};
    if (version >= kVersionWithRegistrations)
        fields.push_back({"builder_registration", [&] { result.registration = read_registration(reader); }});
    if (version >= 8) fields.push_back({"partial_deposit_data", deposits, false});
    if (version == 6 || version == 7) fields.push_back({"deposit_data", single_deposit, false});
    read_fields(reader, fields);
    return result;
}

// Nodes take the fee recipient and the gas limit from the registration.
void add_unsigned_registrations(ClusterLock& lock) {
    const std::vector<ValidatorAddresses>& addresses = lock.definition.validators;
    for (std::size_t i = 0; i < std::min(lock.validators.size(), addresses.size()); ++i) {
        lock.validators[i].registration.message = {addresses[i].fee_recipient, kDefaultGasLimit, 0, lock.validators[i].key};
    }
}

}  // namespace

Result<ClusterLock> parse_lock(std::string_view json) {
    const std::uint64_t version = find_version(json);
    JsonReader reader{json, JsonReader::Form::kLenient};
    ClusterLock lock;
    const auto validators = [&] {
        read_list(reader, lock.validators, kValidatorsMax, [&] { return read_validator(reader, version); });
    };
    const auto node_signatures = [&] {
        read_list(reader, lock.node_signatures, kOperatorsMax, [&] { return reader.bytes<ethereum::Secp256k1Signature>(); });
    };
    read_fields(reader, {{"cluster_definition", [&] { lock.definition = read_definition(reader, version); }},
                         {"distributed_validators", validators},
                         {"signature_aggregate", [&] { lock.signature_aggregate = read_bytes<Signature>(reader, version); }},
                         {"lock_hash", [&] { lock.lock_hash = read_bytes<Root>(reader, version); }},
                         {"node_signatures", node_signatures, version >= kVersionWithRegistrations}});
    reader.end();
    HOLDFAST_TRY(reader.result());
    if (version < kVersionWithRegistrations) add_unsigned_registrations(lock);
    if (version < kRenderedVersionMin) lock.source = json;
    return lock;
}

Result<ClusterLock> read_lock(const std::string& path) {
    HOLDFAST_TRY(const std::string json, read_text_file(path, kLockBytesMax));
    auto lock = parse_lock(json);
    if (!lock) return with_context(path, std::move(lock).error());
    return lock;
}

}  // namespace holdfast::distributed
