#include "distributed/p2p/frame.hpp"

#include <algorithm>

#include "shared/base/assert.hpp"
#include "shared/ethereum/hash.hpp"
#include "shared/protection/octets.hpp"

namespace holdfast::distributed {
namespace {

using protection::append_bytes;
using protection::append_number;
using protection::OctetReader;

constexpr std::size_t kNodesMax = 256;
// Per request: the rate limit for ten seconds (rate_limiter.hpp).
constexpr std::size_t kPacketsMax = 20'000;
constexpr std::size_t kVersionBytesMax = 64;
constexpr std::size_t kHeadSize = 1 + Root::kSize + 2 + 2 + 1 + 8 + 8 + 8 + 8 + 4;
// Domain separators: never change them. Each makes the signed bytes longer than two hashes, so they are never an SSZ tree node
// such as the lock's hash, which the ENR key also signs.
constexpr std::string_view kFrameDomain = "holdfast letter, signed with the key of a node's record: ";
constexpr std::string_view kSignatureDomain = "sealed by a node of a holdfast cluster: ";

Root digest_of(std::string_view without_signature) {
    std::string marked{kFrameDomain};
    append_bytes(marked, ethereum::sha256(octets_of(without_signature)));
    return ethereum::sha256(octets_of(marked));
}

Root purpose_digest(SignaturePurpose purpose, const Root& cluster, std::span<const std::uint8_t> bytes) {
    std::string marked{kSignatureDomain};
    append_number(marked, static_cast<std::uint8_t>(purpose));
    append_bytes(marked, cluster);
    append_bytes(marked, ethereum::sha256(bytes));
    return ethereum::sha256(octets_of(marked));
}

NodeSignature sign_digest(std::span<const std::uint8_t, 32> secret, const Root& digest) {
    const ethereum::Secp256k1Signature recoverable = ethereum::secp256k1_sign(secret, digest);
    NodeSignature signature;
    std::copy_n(recoverable.bytes.begin(), NodeSignature::kSize, signature.bytes.begin());
    return signature;
}

std::string write_head_and_body(const Frame& frame) {
    HOLDFAST_ASSERT(frame.body.size() <= longest_body(Lane::kBulk));
    std::string bytes;
    bytes.reserve(kHeadSize + frame.body.size() + NodeSignature::kSize);
    append_number(bytes, kFrameFormat);
    append_bytes(bytes, frame.cluster);
    append_number(bytes, frame.author);
    append_number(bytes, frame.to);
    append_number(bytes, static_cast<std::uint8_t>(frame.kind));
    append_number(bytes, frame.boot);
    append_number(bytes, frame.generation);
    append_number(bytes, frame.number);
    append_number(bytes, static_cast<std::uint64_t>(frame.sent.time_since_epoch().count()));
    append_number(bytes, static_cast<std::uint32_t>(frame.body.size()));
    bytes += frame.body;
    return bytes;
}

std::string_view text_of(const std::uint8_t* from, std::size_t size) {
    return from == nullptr ? std::string_view{} : std::string_view{reinterpret_cast<const char*>(from), size};
}

// Node indices in ascending order, so that each set has one encoding.
template <class Nodes>
void append_nodes(std::string& to, const Nodes& nodes) {
    append_number(to, static_cast<std::uint16_t>(nodes.size()));
    for (const std::uint16_t node : nodes) append_number(to, node);
}

std::vector<std::uint16_t> read_nodes(OctetReader& reader) {
    const std::size_t count = reader.number<std::uint16_t>();
    if (count > kNodesMax) reader.fail("more than " + std::to_string(kNodesMax) + " nodes");
    std::vector<std::uint16_t> nodes;
    for (std::size_t i = 0; i < count && !reader.failed(); ++i) {
        const auto node = reader.number<std::uint16_t>();
        if (!nodes.empty() && node <= nodes.back()) reader.fail("node indices are not ascending");
        nodes.push_back(node);
    }
    return nodes;
}

constexpr std::uint8_t kExtensionMarker = 0xff;
enum class Extension : std::uint8_t { kNodeStatus = 1, kPollRequest = 2, kRegistrations = 3 };
constexpr unsigned kJoiningFlag = 1U;
constexpr unsigned kDutiesFailingFlag = 2U;
// Obstacle::kChain. 0.2.0 ignores an unknown flag, but skips a leader with an unknown obstacle.
constexpr unsigned kChainFlag = 4U;

std::string begin_extension(Extension type) {
    std::string bytes;
    append_number(bytes, kExtensionMarker);
    append_number(bytes, static_cast<std::uint8_t>(type));
    return bytes;
}

void expect_extension(OctetReader& reader, Extension type) {
    if (reader.number<std::uint8_t>() != kExtensionMarker) reader.fail("not an extension");
    if (reader.number<std::uint8_t>() != static_cast<std::uint8_t>(type)) reader.fail("unexpected extension type");
}

Result<void> end_extension(OctetReader& reader) {
    reader.take(reader.left());
    return reader.end();
}

}  // namespace

std::string write_frame(const Frame& frame, std::span<const std::uint8_t, 32> secret) {
    std::string bytes = write_head_and_body(frame);
    append_bytes(bytes, sign_digest(secret, digest_of(bytes)));
    return bytes;
}

std::string write_frame(const Frame& frame) {
    std::string bytes = write_head_and_body(frame);
    append_bytes(bytes, frame.signature);
    return bytes;
}

Result<Frame> read_frame(std::string_view bytes) {
    OctetReader reader{bytes};
    if (reader.number<std::uint8_t>() != kFrameFormat) reader.fail("unsupported frame format");
    Frame frame;
    frame.cluster = reader.bytes<Root>();
    frame.author = reader.number<std::uint16_t>();
    frame.to = reader.number<std::uint16_t>();
    const auto kind = reader.number<std::uint8_t>();
    if (kind > static_cast<std::uint8_t>(FrameKind::kBulk)) reader.fail("unknown frame kind");
    frame.kind = static_cast<FrameKind>(kind);
    frame.boot = reader.number<std::uint64_t>();
    frame.generation = reader.number<std::uint64_t>();
    frame.number = reader.number<std::uint64_t>();
    frame.sent = WallTime{Duration{static_cast<std::int64_t>(reader.number<std::uint64_t>())}};
    const std::size_t size = reader.number<std::uint32_t>();
    const std::size_t size_max = longest_body(frame.kind == FrameKind::kBulk ? Lane::kBulk : Lane::kPriority);
    if (size > size_max) reader.fail("a body of more than " + std::to_string(size_max) + " bytes");
    frame.body = text_of(reader.take(size), size);
    frame.signature = reader.bytes<NodeSignature>();
    HOLDFAST_TRY(reader.end());
    return frame;
}

bool is_signed_by(const ethereum::Secp256k1PublicKey& author, std::string_view bytes, const Frame& frame) {
    const Root digest = digest_of(bytes.substr(0, bytes.size() - NodeSignature::kSize));
    return ethereum::secp256k1_verify(author, digest, frame.signature.bytes);
}

void append_packet(std::string& to, std::span<const std::uint16_t> pass_on, std::string_view frame) {
    append_nodes(to, pass_on);
    append_number(to, static_cast<std::uint32_t>(frame.size()));
    to += frame;
}

Result<std::vector<Packet>> read_packets(std::string_view bytes) {
    OctetReader reader{bytes};
    std::vector<Packet> packets;
    while (!reader.failed() && reader.left() > 0) {
        Packet packet;
        packet.pass_on = read_nodes(reader);
        const std::size_t size = reader.number<std::uint32_t>();
        packet.frame = text_of(reader.take(size), size);
        if (packets.size() == kPacketsMax) reader.fail("more than " + std::to_string(kPacketsMax) + " frames in one request");
        packets.push_back(std::move(packet));
    }
    HOLDFAST_TRY(reader.end());
    return packets;
}

std::string write_heartbeat(const Heartbeat& heartbeat) {
    HOLDFAST_ASSERT(heartbeat.version.size() <= kVersionBytesMax);
    std::string bytes;
    append_number(bytes, static_cast<std::uint8_t>(heartbeat.version.size()));
    bytes += heartbeat.version;
    append_nodes(bytes, heartbeat.reaches);
    append_nodes(bytes, heartbeat.doubled);
    append_number(bytes, heartbeat.quorum);
    return bytes;
}

Result<Heartbeat> read_heartbeat(std::string_view bytes) {
    OctetReader reader{bytes};
    Heartbeat heartbeat;
    const std::size_t size = reader.number<std::uint8_t>();
    if (size > kVersionBytesMax) reader.fail("a version of more than " + std::to_string(kVersionBytesMax) + " bytes");
    heartbeat.version = text_of(reader.take(size), size);
    // The version is printed in terminals.
    const auto is_plain = [](char c) { return c >= ' ' && c <= '~'; };
    if (!std::ranges::all_of(heartbeat.version, is_plain)) reader.fail("a version with unprintable characters");
    for (std::set<std::uint16_t>* nodes : {&heartbeat.reaches, &heartbeat.doubled}) {
        const std::vector<std::uint16_t> read = read_nodes(reader);
        nodes->insert(read.begin(), read.end());
    }
    heartbeat.quorum = reader.number<std::uint16_t>();
    HOLDFAST_TRY(reader.end());
    return heartbeat;
}

std::uint64_t short_hash(const Root& hash) {
    std::uint64_t number = 0;
    for (std::size_t i = 0; i < sizeof number; ++i) number = number << 8U | hash.bytes[i];
    return number;
}

std::string write_node_status(const NodeStatus& status) {
    std::string bytes = begin_extension(Extension::kNodeStatus);
    Readiness readiness = status.readiness;
    readiness.remove(Obstacle::kChain);
    append_number(bytes, readiness.obstacles);
    const unsigned flags = (readiness.joining ? kJoiningFlag : 0U) | (readiness.duties_failing ? kDutiesFailingFlag : 0U) |
                           (status.readiness.has(Obstacle::kChain) ? kChainFlag : 0U);
    append_number(bytes, static_cast<std::uint8_t>(flags));
    append_nodes(bytes, status.hears);
    append_nodes(bytes, status.signers);
    append_number(bytes, status.configuration.validators);
    append_number(bytes, status.configuration.lock);
    append_number(bytes, status.configuration.fee_recipients);
    if (!status.registrations) return bytes;
    append_number(bytes, *status.registrations);
    append_number(bytes, status.configuration.builders);
    return bytes;
}

Result<NodeStatus> read_node_status(std::string_view bytes) {
    OctetReader reader{bytes};
    expect_extension(reader, Extension::kNodeStatus);
    NodeStatus status;
    const Readiness sent{reader.number<std::uint16_t>()};
    for (const ObstacleText& each : kObstacles) {
        if (sent.has(each.obstacle)) status.readiness.add(each.obstacle);
    }
    if (status.readiness != sent) status.readiness.add(Obstacle::kOther);
    const unsigned flags = reader.number<std::uint8_t>();
    status.readiness.joining = (flags & kJoiningFlag) != 0;
    status.readiness.duties_failing = (flags & kDutiesFailingFlag) != 0;
    if ((flags & kChainFlag) != 0) status.readiness.add(Obstacle::kChain);
    for (std::set<std::uint16_t>* nodes : {&status.hears, &status.signers}) {
        const std::vector<std::uint16_t> read = read_nodes(reader);
        nodes->insert(read.begin(), read.end());
    }
    if (reader.left() >= sizeof(std::uint32_t) + 2 * sizeof(std::uint64_t)) {
        status.configuration = {reader.number<std::uint32_t>(), reader.number<std::uint64_t>(), reader.number<std::uint64_t>()};
        if (reader.left() >= sizeof(std::uint64_t)) status.registrations = reader.number<std::uint64_t>();
        if (reader.left() >= sizeof(std::uint64_t)) status.configuration.builders = reader.number<std::uint64_t>();
    }
    HOLDFAST_TRY(end_extension(reader));
    return status;
}

std::string write_poll_request(const PollRequest& request) {
    std::string bytes = begin_extension(Extension::kPollRequest);
    append_number(bytes, static_cast<std::uint8_t>(request.lane));
    append_number(bytes, request.acknowledged);
    return bytes;
}

Result<PollRequest> read_poll_request(std::string_view bytes) {
    OctetReader reader{bytes};
    expect_extension(reader, Extension::kPollRequest);
    const auto lane = reader.number<std::uint8_t>();
    if (lane > static_cast<std::uint8_t>(Lane::kBulk)) reader.fail("unknown lane");
    const PollRequest request{static_cast<Lane>(lane), reader.number<std::uint64_t>()};
    HOLDFAST_TRY(end_extension(reader));
    return request;
}

std::string write_registrations_page(std::string_view page) {
    std::string bytes = begin_extension(Extension::kRegistrations);
    append_number(bytes, static_cast<std::uint32_t>(page.size()));
    bytes += page;
    return bytes;
}

Result<std::string_view> read_registrations_page(std::string_view bytes) {
    OctetReader reader{bytes};
    expect_extension(reader, Extension::kRegistrations);
    const std::size_t size = reader.number<std::uint32_t>();
    const std::string_view page = text_of(reader.take(size), size);
    HOLDFAST_TRY(end_extension(reader));
    return page;
}

NodeSignature sign_for_purpose(std::span<const std::uint8_t, 32> secret, SignaturePurpose purpose, const Root& cluster,
                               std::span<const std::uint8_t> bytes) {
    return sign_digest(secret, purpose_digest(purpose, cluster, bytes));
}

bool verify_for_purpose(const ethereum::Secp256k1PublicKey& key, SignaturePurpose purpose, const Root& cluster,
                        std::span<const std::uint8_t> bytes, const NodeSignature& signature) {
    return ethereum::secp256k1_verify(key, purpose_digest(purpose, cluster, bytes), signature.bytes);
}

}  // namespace holdfast::distributed
