#include "distributed/operations/operation_files.hpp"

#include <utility>

#include "shared/base/json_tree.hpp"
#include "shared/base/json_writer.hpp"
#include "shared/ethereum/signing_root.hpp"

namespace holdfast::distributed {
namespace {

using ethereum::ValidatorRegistration;

constexpr const char* kExitsFormat = "holdfast-partial-exits-1";
constexpr const char* kDepositsFormat = "holdfast-partial-deposits-1";
constexpr const char* kRegistrationsFormat = "holdfast-partial-registrations-1";

template <class Bytes>
Result<Bytes> hex_field(const Json::Value& object, const char* name) {
    HOLDFAST_TRY(const std::string text, required_text(object, name));
    Result<Bytes> bytes = parse_hex<Bytes>(text);
    if (bytes) return bytes;
    return failure(ErrorCode::kMalformed,
                   std::string{name} + ": expected 0x and " + std::to_string(2 * Bytes::kSize) + " hexadecimal digits");
}

Result<ExitMessage> parse_exit_message(const Json::Value& object) {
    ExitMessage message;
    HOLDFAST_TRY(message.exit.epoch.value, required_number(object, "epoch"));
    HOLDFAST_TRY(message.exit.validator_index.value, required_number(object, "validator_index"));
    HOLDFAST_TRY(message.pubkey, hex_field<PublicKey>(object, "pubkey"));
    HOLDFAST_TRY(message.domain, hex_field<Domain>(object, "domain"));
    if (ethereum::type_of(message.domain) != ethereum::kDomainVoluntaryExit) {
        return failure(ErrorCode::kMalformed, "domain: not a domain of voluntary exits");
    }
    return message;
}

Result<ValidatorRegistration> parse_registration_message(const Json::Value& object) {
    ValidatorRegistration message;
    HOLDFAST_TRY(message.fee_recipient, hex_field<Address>(object, "fee_recipient"));
    HOLDFAST_TRY(message.gas_limit, required_number(object, "gas_limit"));
    HOLDFAST_TRY(message.timestamp, required_number(object, "timestamp"));
    HOLDFAST_TRY(message.pubkey, hex_field<PublicKey>(object, "pubkey"));
    return message;
}

Result<ethereum::DepositMessage> parse_deposit_message(const Json::Value& object) {
    ethereum::DepositMessage message;
    HOLDFAST_TRY(message.pubkey, hex_field<PublicKey>(object, "pubkey"));
    HOLDFAST_TRY(message.withdrawal_credentials, hex_field<Root>(object, "withdrawal_credentials"));
    HOLDFAST_TRY(message.amount.value, required_number(object, "amount"));
    return message;
}

void write_message(JsonWriter& json, const ethereum::DepositMessage& message) {
    json.member("pubkey", message.pubkey);
    json.member("withdrawal_credentials", message.withdrawal_credentials);
    json.member("amount", message.amount);
}

void write_message(JsonWriter& json, const ExitMessage& message) {
    json.member("epoch", message.exit.epoch);
    json.member("validator_index", message.exit.validator_index);
    json.member("pubkey", message.pubkey);
    json.member("domain", message.domain);
}

void write_message(JsonWriter& json, const ValidatorRegistration& message) {
    json.member("fee_recipient", message.fee_recipient);
    json.decimal("gas_limit", message.gas_limit);
    json.decimal("timestamp", message.timestamp);
    json.member("pubkey", message.pubkey);
}

template <class Signed>
void write_signed(JsonWriter& json, const Signed& one) {
    json.object("message", [&] { write_message(json, one.message); });
    json.member("signature", one.signature);
}

template <class Message>
Result<SignedMessage<Message>> parse_signed(const Json::Value& object, Result<Message> (*parse)(const Json::Value&)) {
    const Result<Message> message = parse(part(object, "message"));
    if (!message) return with_context("message", message.error());
    HOLDFAST_TRY(const Signature signature, hex_field<Signature>(object, "signature"));
    return SignedMessage<Message>{message.value(), signature};
}

// A secret may be passed by mistake, so the error does not quote the text.
Result<Json::Value> parse_document(std::string_view json) {
    Result<Json::Value> root = parse_json(json);
    if (root) return root;
    return failure(ErrorCode::kMalformed, "not valid JSON; the file may be incomplete");
}

template <class Message>
Result<PartialFile<Message>> parse_partial_file(std::string_view json, const std::string& format,
                                                Result<Message> (*parse)(const Json::Value&)) {
    HOLDFAST_TRY(const Json::Value root, parse_document(json));
    if (text_in(root, "format") != format) return failure(ErrorCode::kMalformed, "format: expected \"" + format + "\"");
    PartialFile<Message> file;
    HOLDFAST_TRY(file.lock_hash, hex_field<Root>(root, "lock_hash"));
    HOLDFAST_TRY(file.node, required_number(root, "node"));
    const Json::Value& parts = part(root, "partial_signatures");
    if (!parts.isArray() || parts.empty() || parts.size() > kValidatorsMax) {
        return failure(ErrorCode::kMalformed,
                       "partial_signatures: expected a list of 1 to " + std::to_string(kValidatorsMax) + " entries");
    }
    for (const Json::Value& entry : parts) {
        const auto one = parse_signed(entry, parse);
        if (!one) return with_context("partial_signatures[" + std::to_string(file.parts.size()) + "]", one.error());
        file.parts.push_back(one.value());
    }
    return file;
}

template <class Message>
std::string render_partial_file(const PartialFile<Message>& file, const char* format) {
    JsonWriter json{JsonWriter::Layout::kLines};
    json.object([&] {
        json.member("format", format);
        json.member("lock_hash", file.lock_hash);
        json.decimal("node", file.node);
        json.list("partial_signatures", file.parts, [&](const auto& one) { json.object([&] { write_signed(json, one); }); });
    });
    return json.take_line();
}

}  // namespace

Result<PartialExits> parse_partial_exits(std::string_view json) {
    return parse_partial_file(json, kExitsFormat, parse_exit_message);
}

std::string render_partial_exits(const PartialExits& file) { return render_partial_file(file, kExitsFormat); }

Result<PartialDeposits> parse_partial_deposits(std::string_view json) {
    return parse_partial_file(json, kDepositsFormat, parse_deposit_message);
}

std::string render_partial_deposits(const PartialDeposits& file) { return render_partial_file(file, kDepositsFormat); }

Result<PartialRegistrations> parse_partial_registrations(std::string_view json) {
    return parse_partial_file(json, kRegistrationsFormat, parse_registration_message);
}

std::string render_partial_registrations(const PartialRegistrations& file) {
    return render_partial_file(file, kRegistrationsFormat);
}

Result<std::vector<SignedRegistration>> parse_overrides(std::string_view json) {
    HOLDFAST_TRY(const Json::Value root, parse_document(json));
    if (!root.isArray() || root.size() > kValidatorsMax) {
        return failure(ErrorCode::kMalformed,
                       "expected a list of at most " + std::to_string(kValidatorsMax) + " signed builder registrations");
    }
    std::vector<SignedRegistration> all;
    for (const Json::Value& entry : root) {
        const std::string place = "entry " + std::to_string(all.size());
        const std::string version = text_in(entry, "version");
        if (!version.empty() && version != "v1" && version != "V1") {
            return failure(ErrorCode::kMalformed, place + ": version: expected \"v1\"");
        }
        // Go matches field names in any case.
        const Json::Value& body = part(entry, "v1").isNull() ? part(entry, "V1") : part(entry, "v1");
        const auto one = parse_signed(body, parse_registration_message);
        if (!one) return with_context(place + ": v1", one.error());
        all.push_back({one.value().message, one.value().signature});
    }
    return all;
}

std::string render_overrides(const std::vector<SignedRegistration>& registrations) {
    JsonWriter json{JsonWriter::Layout::kLines};
    json.list(registrations, [&](const SignedRegistration& one) {
        json.object([&] {
            json.member("version", "v1");
            json.object("v1", [&] { write_signed(json, one); });
        });
    });
    return json.take_line();
}

}  // namespace holdfast::distributed
