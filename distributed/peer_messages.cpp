#include "distributed/peer_messages.hpp"

#include <string>
#include <string_view>
#include <utility>

#include "distributed/lock/lock.hpp"
#include "shared/protection/octets.hpp"

namespace holdfast::distributed {

namespace {

using protection::append_bytes;
using protection::append_number;
using protection::OctetReader;

enum class Form : std::uint8_t { kConsensus, kValueRequest, kValue, kContents, kShares };

// A proposal is justified by round changes, which are justified by prepares.
constexpr int kJustificationDepthMax = 2;
constexpr std::size_t kQbftMessageBytesMin = 1 + 1 + 8 + 2 + 8 + 32 + 8 + 1 + 2;
constexpr std::size_t kSignedBytesMin = 8 + 32 + 1 + 4;
constexpr std::size_t kValueBytesMax = std::size_t{16} << 20U;

// --- writing ---

void append(std::string& to, const ConsensusId& id) {
    append_number(to, static_cast<std::uint8_t>(id.kind));
    append_number(to, id.slot.value);
}

void append_rest(std::string& to, const Octets& bytes) { to.append(reinterpret_cast<const char*>(bytes.data()), bytes.size()); }

void append_signed(std::string& to, const QbftMessage& qbft_message) {
    append_number(to, static_cast<std::uint8_t>(qbft_message.kind));
    append(to, qbft_message.instance);
    append_number(to, static_cast<std::uint16_t>(qbft_message.author));
    append_number(to, qbft_message.round);
    append_bytes(to, qbft_message.value);
    append_number(to, qbft_message.prepared_round);
}

void append(std::string& to, const QbftMessage& qbft_message) {
    append_signed(to, qbft_message);
    append_number(to, static_cast<std::uint8_t>(qbft_message.signature.size()));
    append_rest(to, qbft_message.signature);
    append_number(to, static_cast<std::uint16_t>(qbft_message.justification.size()));
    for (const QbftMessage& nested : qbft_message.justification) append(to, nested);
}

struct Writer {
    std::string& to;

    void begin(Form form) const { append_number(to, static_cast<std::uint8_t>(form)); }
    void operator()(const ConsensusMessage& message) const {
        begin(Form::kConsensus);
        append(to, message.qbft_message);
        append_rest(to, message.value);
    }
    void operator()(const ValueRequest& message) const {
        begin(Form::kValueRequest);
        append(to, message.instance);
        append_bytes(to, message.value);
    }
    void operator()(const ValueMessage& message) const {
        begin(Form::kValue);
        append(to, message.instance);
        append_rest(to, message.value);
    }
    void operator()(const ContentsMessage& message) const {
        begin(Form::kContents);
        append(to, message.instance);
        append_bytes(to, message.value);
        append_rest(to, message.contents);
    }
    void operator()(const PartialSignatures& message) const {
        begin(Form::kShares);
        append_number(to, static_cast<std::uint8_t>(message.is_request));
        append_number(to, static_cast<std::uint32_t>(message.all.size()));
        for (const PartialSignatures::Signed& one : message.all) {
            append_number(to, one.message.slot.value);
            append_bytes(to, one.message.root);
            append_number(to, static_cast<std::uint8_t>(one.message.once ? 1 + static_cast<int>(*one.message.once) : 0));
            append_number(to, static_cast<std::uint32_t>(one.shares.size()));
            for (const PartialSignatures::Share& share : one.shares) {
                append_number(to, share.validator);
                append_bytes(to, share.signature);
            }
        }
    }
};

Octets as_octets(const std::string& bytes) { return {bytes.begin(), bytes.end()}; }

// --- reading ---

template <class Enum>
Enum read_enum(OctetReader& from, Enum last) {
    const auto value = from.number<std::uint8_t>();
    if (value > static_cast<std::uint8_t>(last)) from.fail("unknown kind");
    return from.failed() ? Enum{} : static_cast<Enum>(value);
}

bool read_flag(OctetReader& from) {
    const auto value = from.number<std::uint8_t>();
    if (value > 1) from.fail("invalid boolean");
    return value == 1;
}

ConsensusId read_instance(OctetReader& from) {
    const ConsensusKind kind = read_enum(from, ConsensusKind::kLateAttestation);
    return {kind, Slot{from.number<std::uint64_t>()}};
}

Octets read_octets(OctetReader& from, std::size_t size) {
    const std::uint8_t* bytes = from.take(size);
    return bytes == nullptr ? Octets{} : Octets{bytes, bytes + size};
}

Octets read_rest(OctetReader& from) {
    if (from.left() > kValueBytesMax) from.fail("the value is too long");
    return from.failed() ? Octets{} : read_octets(from, from.left());
}

QbftMessage read_qbft_message(OctetReader& from, int depth) {
    QbftMessage qbft_message;
    qbft_message.kind = read_enum(from, QbftType::kDecided);
    qbft_message.instance = read_instance(from);
    qbft_message.author = from.number<std::uint16_t>();
    qbft_message.round = from.number<std::uint64_t>();
    qbft_message.value = from.bytes<Root>();
    qbft_message.prepared_round = from.number<std::uint64_t>();
    qbft_message.signature = read_octets(from, from.number<std::uint8_t>());
    const std::size_t justification = from.number<std::uint16_t>();
    if (justification > 0 && depth == 0) from.fail("justifications are nested too deeply");
    if (justification > kOperatorsMax || justification > from.left() / kQbftMessageBytesMin)
        from.fail("too many messages in a justification");
    for (std::size_t i = 0; i < justification && !from.failed(); ++i)
        qbft_message.justification.push_back(read_qbft_message(from, depth - 1));
    return qbft_message;
}

PartialSignatures::Signed read_signed(OctetReader& from, std::size_t shares_max) {
    PartialSignatures::Signed one;
    one.message.slot = Slot{from.number<std::uint64_t>()};
    one.message.root = from.bytes<Root>();
    const auto once = from.number<std::uint8_t>();
    if (once > 1 + static_cast<int>(ConsensusKind::kLateAttestation)) from.fail("unknown kind");
    if (once > 0) one.message.once = static_cast<ConsensusKind>(once - 1);
    const std::size_t count = from.count(sizeof(std::uint32_t) + Signature::kSize, shares_max);
    one.shares.reserve(count);
    for (std::size_t i = 0; i < count; ++i) {
        const auto validator = from.number<std::uint32_t>();
        one.shares.push_back({validator, from.bytes<Signature>()});
    }
    return one;
}

PartialSignatures read_shares(OctetReader& from) {
    PartialSignatures message;
    message.is_request = read_flag(from);
    const std::size_t count = from.count(kSignedBytesMin, kSharesPerMessage);
    std::size_t shares = 0;
    for (std::size_t i = 0; i < count && !from.failed(); ++i) {
        message.all.push_back(read_signed(from, kSharesPerMessage - shares));
        shares += message.all.back().shares.size();
    }
    return message;
}

PeerMessage read_message(OctetReader& from) {
    switch (read_enum(from, Form::kShares)) {
        case Form::kConsensus: {
            QbftMessage qbft_message = read_qbft_message(from, kJustificationDepthMax);
            return ConsensusMessage{std::move(qbft_message), read_rest(from)};
        }
        case Form::kValueRequest: {
            const ConsensusId instance = read_instance(from);
            return ValueRequest{instance, from.bytes<Root>()};
        }
        case Form::kValue: {
            const ConsensusId instance = read_instance(from);
            return ValueMessage{instance, read_rest(from)};
        }
        case Form::kContents: {
            const ConsensusId instance = read_instance(from);
            const Root value = from.bytes<Root>();
            return ContentsMessage{instance, value, read_rest(from)};
        }
        case Form::kShares: return read_shares(from);
    }
    return {};
}

}  // namespace

Octets encode(const PeerMessage& message) {
    std::string bytes;
    std::visit(Writer{bytes}, message);
    return as_octets(bytes);
}

Result<PeerMessage> decode(std::span<const std::uint8_t> body) {
    OctetReader from{std::string_view{reinterpret_cast<const char*>(body.data()), body.size()}};
    PeerMessage message = read_message(from);
    HOLDFAST_TRY(from.end());
    return message;
}

Octets signed_part(const QbftMessage& qbft_message) {
    std::string bytes;
    append_signed(bytes, qbft_message);
    return as_octets(bytes);
}

}  // namespace holdfast::distributed
