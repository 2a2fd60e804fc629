#include "distributed/reshare/stop_receipt.hpp"

#include <optional>
#include <unordered_map>
#include <utility>

#include "distributed/lock/enr.hpp"
#include "distributed/operations/operation_files.hpp"
#include "distributed/p2p/frame.hpp"
#include "shared/base/json_reader.hpp"
#include "shared/base/json_writer.hpp"
#include "shared/protection/interchange.hpp"
#include "shared/protection/octets.hpp"

namespace holdfast::distributed {
namespace {

using protection::append_number;
using protection::MemberRecords;
using protection::ValidatorRecord;

constexpr std::string_view kReceiptField = "stopped";

// The canonical form that is signed together with the lock hash, independent of the file's layout.
std::string signed_bytes(const StopReceipt& stopped, const Root& chain) {
    std::string bytes;
    protection::append_bytes(bytes, chain);
    append_number(bytes, static_cast<std::uint64_t>(stopped.node));
    for (const ValidatorRecord& watermark : stopped.watermarks) {
        append_number(bytes, std::uint8_t{watermark.attestation.has_value()});
        append_number(bytes, watermark.attestation ? watermark.attestation->source.value : 0);
        append_number(bytes, watermark.attestation ? watermark.attestation->target.value : 0);
        append_number(bytes, std::uint8_t{watermark.block.has_value()});
        append_number(bytes, watermark.block ? watermark.block->slot.value : 0);
    }
    return bytes;
}

ValidatorRecord without_roots(const ValidatorRecord& record) {
    ValidatorRecord watermark;
    watermark.attestation = record.attestation;
    watermark.block = record.block;
    if (watermark.attestation) watermark.attestation->signing_root = Root{};
    if (watermark.block) watermark.block->signing_root = Root{};
    return watermark;
}

struct Sender {
    std::optional<Root> cluster;
    std::optional<std::uint64_t> node;
    std::optional<NodeSignature> signature;
    std::string_view registrations{"[]"};
};

Result<Sender> read_sender(std::string_view json) {
    JsonReader reader{json, JsonReader::Form::kLenient};
    Sender sender;
    reader.object([&](std::string_view name) {
        if (name != kReceiptField) return reader.skip();
        reader.object([&](std::string_view inner) {
            if (inner == "cluster") {
                sender.cluster = reader.bytes<Root>();
            } else if (inner == "node") {
                sender.node = reader.decimal();
            } else if (inner == "signature") {
                sender.signature = reader.bytes<NodeSignature>();
            } else if (inner == "registrations") {
                const std::size_t begin = reader.at();
                reader.skip();
                sender.registrations = json.substr(begin, reader.at() - begin);
            } else {
                reader.skip();
            }
        });
    });
    reader.end();
    HOLDFAST_TRY(reader.result());
    if (sender.cluster && sender.node && sender.signature) return sender;
    return failure(ErrorCode::kMalformed, "not a stop receipt: `holdfast distributed stop` writes one");
}

}  // namespace

std::string write_stop_receipt(const StopReceipt& stopped, const ClusterLock& lock, const Root& chain,
                               std::span<const std::uint8_t, 32> secret) {
    StopReceipt plain{stopped.node, {}};
    std::vector<MemberRecords::Entry> entries;
    for (std::size_t i = 0; i < lock.validators.size(); ++i) {
        plain.watermarks.push_back(without_roots(stopped.watermarks.at(i)));
        entries.push_back({lock.validators[i].public_shares.at(stopped.node), plain.watermarks.back()});
    }
    const std::string bytes = signed_bytes(plain, chain);
    const NodeSignature signature = sign_for_purpose(secret, SignaturePurpose::kStopped, lock.lock_hash, octets_of(bytes));
    JsonWriter json;
    json.object([&] {
        json.object(kReceiptField, [&] {
            json.member("cluster", lock.lock_hash);
            json.decimal("node", stopped.node);
            json.member("signature", signature);
            if (!stopped.registrations.empty()) {
                json.splice("registrations", render_overrides(stopped.registrations));
            }
        });
    });
    // The fields of the EIP-3076 file follow.
    std::string text = json.take();
    text.back() = ',';
    return text + protection::render_interchange(entries, chain).substr(1) + "\n";
}

Result<StopReceipt> read_stop_receipt(std::string_view json, const ClusterLock& lock, const Root& chain) {
    HOLDFAST_TRY(const Sender sender, read_sender(json));
    if (*sender.cluster != lock.lock_hash) {
        return failure(ErrorCode::kRefused, "the receipt belongs to another cluster: its lock hash is " +
                                                to_hex(*sender.cluster) + ", not " + to_hex(lock.lock_hash));
    }
    if (*sender.node >= lock.definition.operators.size())
        return failure(ErrorCode::kRefused, "the cluster has no node " + std::to_string(*sender.node));
    HOLDFAST_TRY(std::vector<MemberRecords::Entry> entries, protection::parse_interchange(json, chain));
    std::unordered_map<PublicKey, ValidatorRecord> records;
    for (MemberRecords::Entry& entry : entries) records.emplace(entry.key, std::move(entry.record));
    auto registrations = parse_overrides(sender.registrations);
    if (!registrations) return with_context("stopped.registrations", registrations.error());
    StopReceipt stopped{static_cast<std::size_t>(*sender.node), {}, std::move(registrations).value()};
    for (const DistributedValidator& validator : lock.validators) {
        const PublicKey& share = validator.public_shares.at(stopped.node);
        const auto found = records.find(share);
        if (found == records.end()) return failure(ErrorCode::kRefused, "the receipt lacks the share " + to_hex(share));
        stopped.watermarks.push_back(without_roots(found->second));
    }
    HOLDFAST_TRY(const ethereum::Secp256k1PublicKey author, key_of_record(lock.definition.operators[stopped.node].enr));
    const std::string bytes = signed_bytes(stopped, chain);
    if (verify_for_purpose(author, SignaturePurpose::kStopped, lock.lock_hash, octets_of(bytes), *sender.signature))
        return stopped;
    return failure(ErrorCode::kRefused,
                   "invalid signature of node " + std::to_string(stopped.node) + ": the receipt was modified");
}

Result<Root> cluster_of_receipt(std::string_view json) {
    HOLDFAST_TRY(const Sender sender, read_sender(json));
    return *sender.cluster;
}

}  // namespace holdfast::distributed
