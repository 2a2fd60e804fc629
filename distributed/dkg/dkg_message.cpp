#include "distributed/dkg/dkg_message.hpp"

#include "shared/ethereum/hash.hpp"
#include "shared/protection/octets.hpp"

namespace holdfast::distributed {
namespace {

using protection::append_bytes;
using protection::append_number;
using protection::OctetReader;

// Incremented by every incompatible change.
constexpr std::uint8_t kDkgMessageFormat = 1;
constexpr std::size_t kMessageIdsMax = std::size_t{2} * kCeremonyKindMax * 256;  // at most two per kind and author

std::span<const std::uint8_t> without_signature(std::string_view bytes) {
    return {reinterpret_cast<const std::uint8_t*>(bytes.data()), bytes.size() - NodeSignature::kSize};
}

void read_format(OctetReader& reader) {
    if (reader.number<std::uint8_t>() != kDkgMessageFormat) reader.fail("unsupported DKG message version");
}

CeremonyKind read_kind(OctetReader& reader) {
    const auto kind = reader.number<std::uint8_t>();
    if (kind == 0 || kind > kCeremonyKindMax) reader.fail("unknown DKG message kind");
    return static_cast<CeremonyKind>(kind);
}

std::string text_of(const std::uint8_t* from, std::size_t size) {
    return from == nullptr ? std::string{} : std::string{reinterpret_cast<const char*>(from), size};
}

}  // namespace

std::string write_dkg_message(const DkgMessage& message, std::span<const std::uint8_t, 32> secret) {
    std::string bytes;
    append_number(bytes, kDkgMessageFormat);
    append_bytes(bytes, message.plan);
    append_number(bytes, message.author);
    append_number(bytes, static_cast<std::uint8_t>(message.kind));
    bytes += message.body;
    const std::span<const std::uint8_t> all{reinterpret_cast<const std::uint8_t*>(bytes.data()), bytes.size()};
    append_bytes(bytes, sign_for_purpose(secret, SignaturePurpose::kCeremony, message.plan, all));
    return bytes;
}

Result<DkgMessage> read_dkg_message(std::string_view bytes) {
    OctetReader reader{bytes};
    if (bytes.size() > kDkgMessageBytesMax) reader.fail("the message is too long");
    read_format(reader);
    DkgMessage message;
    message.plan = reader.bytes<Root>();
    message.author = reader.number<std::uint16_t>();
    message.kind = read_kind(reader);
    if (reader.left() < NodeSignature::kSize) reader.fail("the message is truncated");
    const std::size_t size = reader.failed() ? 0 : reader.left() - NodeSignature::kSize;
    message.body = bytes.substr(bytes.size() - reader.left(), size);
    reader.take(size);
    message.signature = reader.bytes<NodeSignature>();
    HOLDFAST_TRY(reader.end());
    return message;
}

bool is_dkg_message_of(const ethereum::Secp256k1PublicKey& author, std::string_view bytes, const DkgMessage& message) {
    return verify_for_purpose(author, SignaturePurpose::kCeremony, message.plan, without_signature(bytes), message.signature);
}

DkgMessageId id_of(std::string_view bytes, const DkgMessage& message) {
    return {message.author, message.kind, ethereum::sha256(without_signature(bytes))};
}

std::string write_ceremony_packet(const CeremonyPacket& packet) {
    std::string bytes;
    append_number(bytes, kDkgMessageFormat);
    append_bytes(bytes, packet.plan);
    append_number(bytes, packet.from);
    append_number(bytes, static_cast<std::uint32_t>(packet.has.size()));
    for (const DkgMessageId& id : packet.has) {
        append_number(bytes, id.author);
        append_number(bytes, static_cast<std::uint8_t>(id.kind));
        append_bytes(bytes, id.content);
    }
    append_number(bytes, static_cast<std::uint32_t>(packet.messages.size()));
    for (const std::string& message : packet.messages) {
        append_number(bytes, static_cast<std::uint32_t>(message.size()));
        bytes += message;
    }
    return bytes;
}

Result<CeremonyPacket> read_ceremony_packet(std::string_view bytes) {
    OctetReader reader{bytes};
    read_format(reader);
    CeremonyPacket packet;
    packet.plan = reader.bytes<Root>();
    packet.from = reader.number<std::uint16_t>();
    const std::size_t ids = reader.count(2 + 1 + Root::kSize, kMessageIdsMax);
    for (std::size_t i = 0; i < ids && !reader.failed(); ++i) {
        DkgMessageId& id = packet.has.emplace_back();
        id.author = reader.number<std::uint16_t>();
        id.kind = read_kind(reader);
        id.content = reader.bytes<Root>();
    }
    const std::size_t messages = reader.count(sizeof(std::uint32_t), kMessageIdsMax);
    for (std::size_t i = 0; i < messages && !reader.failed(); ++i) {
        const std::size_t size = reader.number<std::uint32_t>();
        packet.messages.push_back(text_of(reader.take(size), size));
    }
    HOLDFAST_TRY(reader.end());
    return packet;
}

}  // namespace holdfast::distributed
