#include "distributed/duties/shared_block.hpp"

#include <algorithm>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "shared/duties/proposal/signed_block.hpp"
#include "shared/ethereum/assemble.hpp"
#include "shared/ethereum/ssz.hpp"
#include "shared/protection/octets.hpp"

namespace holdfast::distributed {

using beacon::ProducedBlock;
using duties::BlockExpectation;
using duties::BlockFault;
using duties::BlockVerdict;
using duties::header_of;
using duties::is_from_builder;
using duties::judge_block;
using duties::wrong_in_envelope;
using ethereum::BlockTypes;
using ethereum::ForkName;
using ethereum::schema::assemble_fields;
using ethereum::schema::Object;
using ethereum::schema::Part;
using ethereum::schema::TypePtr;
using ethereum::schema::View;

namespace {

constexpr std::uint8_t kBlinded = 1;
constexpr std::uint8_t kWithContents = 2;
constexpr std::uint8_t kByBuilder = 4;
constexpr std::uint8_t kAllFlags = 7;

Part field(const Part& of, std::string_view name) { return find(*of.type, of.bytes, {name}); }

// Copies a container, replacing one field.
Object with_field(const Part& from, const TypePtr& type, std::string_view changed, View value) {
    std::vector<View> fields;
    for (const auto& one : type->fields) fields.push_back(one.name == changed ? value : field(from, one.name).bytes);
    return assemble_fields(type, fields);
}

Object header_of_payload(const Part& payload, const TypePtr& type) {
    const auto root = [&payload](std::string_view name) {
        const Part part = field(payload, name);
        return hash_tree_root(*part.type, part.bytes);
    };
    const Root transactions = root("transactions");
    const Root withdrawals = root("withdrawals");
    std::vector<View> fields;
    for (const auto& one : type->fields) {
        if (one.name == "transactions_root") {
            fields.emplace_back(transactions.bytes);
        } else if (one.name == "withdrawals_root") {
            fields.emplace_back(withdrawals.bytes);
        } else {
            fields.push_back(field(payload, one.name).bytes);
        }
    }
    return assemble_fields(type, fields);
}

TypePtr type_of_block(std::uint8_t flags, const BlockTypes& types) {
    if ((flags & kWithContents) != 0) return (flags & kBlinded) != 0 ? nullptr : types.block_contents;
    return (flags & kBlinded) != 0 ? types.blinded_block : types.block;
}

// The fee recipient of a locally built payload. From Gloas on the specification does not require such a bid to name it.
std::optional<Address> recipient_in_light_form(const SharedBlock& block) {
    const Part message = block.block.block();
    if (block.block.fork < ForkName::kGloas) {
        if (!block.block.blinded || block.by_builder) return std::nullopt;
        return find(*message.type, message.bytes, {"body", "execution_payload_header", "fee_recipient"}).as_bytes<Address>();
    }
    const Part in_bid =
        find(*message.type, message.bytes, {"body", "signed_execution_payload_bid", "message", "fee_recipient"});
    const auto recipient = in_bid.as_bytes<Address>();
    return recipient.is_zero() ? std::nullopt : std::optional{recipient};
}

}  // namespace

SharedBlock light_form(const ProducedBlock& block, const BlockTypes& types) {
    SharedBlock light;
    light.by_builder = is_from_builder(block);
    light.block.fork = block.fork;
    light.block.builder_url = block.builder_url;
    const Part message = block.block();
    if (block.blinded || block.fork >= ForkName::kGloas) {
        light.block.blinded = block.blinded;
        light.block.object = {block.blinded ? types.blinded_block : types.block, {message.bytes.begin(), message.bytes.end()}};
        return light;
    }
    const TypePtr body_type = ethereum::schema::type_of(*types.blinded_block, "body");
    const Part body = field(message, "body");
    const Object header = header_of_payload(field(body, "execution_payload"), types.execution_payload_header);
    const Object light_body = with_field(body, body_type, "execution_payload_header", header.bytes);
    light.block.blinded = true;
    light.block.object = with_field(message, types.blinded_block, "body", light_body.bytes);
    return light;
}

Octets encode_shared(const SharedBlock& block) {
    std::string head;
    protection::append_number(
        head, static_cast<std::uint8_t>((block.block.blinded ? kBlinded : 0) | (block.block.with_contents ? kWithContents : 0) |
                                        (block.by_builder ? kByBuilder : 0)));
    protection::append_number(head, static_cast<std::uint16_t>(block.block.builder_url.size()));
    head += block.block.builder_url;
    Octets bytes{head.begin(), head.end()};
    // Invalid digits in a JSON blob leave no object, which the peers reject.
    const Result<beacon::RequestBody> whole = beacon::encode_with_blobs(block.block.object, block.block.blobs, false);
    if (!whole) return bytes;
    const auto append = [&bytes](std::string_view part) {
        const auto* begin = reinterpret_cast<const std::uint8_t*>(part.data());
        bytes.insert(bytes.end(), begin, begin + part.size());
    };
    append(whole.value().head);
    std::ranges::for_each(whole.value().tail.parts, append);
    return bytes;
}

Result<SharedBlock> decode_shared(const Octets& bytes, ForkName fork, const BlockTypes& types) {
    protection::OctetReader from{std::string_view{reinterpret_cast<const char*>(bytes.data()), bytes.size()}};
    const auto flags = from.number<std::uint8_t>();
    const std::size_t length = from.number<std::uint16_t>();
    const std::uint8_t* url = from.take(length);
    const TypePtr type = type_of_block(flags, types);
    if (flags > kAllFlags || type == nullptr) from.fail("invalid block flags");
    const std::size_t size = from.left();
    const std::uint8_t* object = from.take(size);
    HOLDFAST_TRY(from.end());
    SharedBlock shared;
    shared.by_builder = (flags & kByBuilder) != 0;
    shared.block.fork = fork;
    shared.block.blinded = (flags & kBlinded) != 0;
    shared.block.with_contents = (flags & kWithContents) != 0;
    shared.block.builder_url.assign(url, url + length);
    HOLDFAST_TRY(shared.block.object, Object::make(type, {object, object + size}));
    return shared;
}

Consensus::ContentsCheck contents_of(const Root& block, ForkName fork, ethereum::TypeTablePtr types) {
    return [block, fork, types = std::move(types)](const Octets& contents) {
        const Result<SharedBlock> whole = decode_shared(contents, fork, types->of(fork));
        if (!whole || ethereum::ssz::hash_tree_root(header_of(whole.value().block.block())) != block) return false;
        const ProducedBlock& produced = whole.value().block;
        return fork < ForkName::kGloas || !produced.with_contents || wrong_in_envelope(produced).empty();
    };
}

std::string why_refused(const SharedBlock& block, BlockExpectation expected) {
    const bool own_payload = block.block.blinded && !block.by_builder;
    if (own_payload) expected.use_builder = true;
    const BlockVerdict verdict = judge_block(block.block, expected);
    if (verdict.fault >= BlockFault::kForeignPayee) return verdict.detail;
    const std::optional<Address> recipient = recipient_in_light_form(block);
    if (!recipient || expected.may_pay(*recipient)) return {};
    return "it pays " + to_hex(*recipient) + " instead of " + to_hex(*expected.fee_recipient);
}

Validation validate_shared(const SharedBlock& block, const BlockExpectation& expected, std::uint64_t round,
                           const std::optional<duties::BlockParent>& our_parent, const ProducedBlock* contents) {
    if (!why_refused(block, expected).empty()) return Validation::kBad;
    if (contents != nullptr && !why_refused({*contents, block.by_builder}, expected).empty()) return Validation::kBad;
    // From Gloas on an unwanted bid is signed only for lack of a better block, which the next leader may have.
    if (round == 1 && block.block.fork >= ForkName::kGloas && is_from_builder(block.block) && !expected.use_builder) {
        return Validation::kBad;
    }
    const duties::BlockParent parent = duties::parent_of(block.block);
    const bool other_status = our_parent && our_parent->root == parent.root && *our_parent != parent;
    const int support = expected.parents->committee_support(parent);
    if (other_status && support < expected.parents->committee_support(*our_parent)) return Validation::kBad;
    const std::optional<Slot> theirs = expected.known_head ? expected.known_head(parent.root) : std::nullopt;
    if (our_parent && theirs) {
        // Later rounds accept a leader that lacks a late block. Fork choice would drop a block on a still older parent.
        const std::optional<Slot> ours = expected.known_head(our_parent->root);
        if (ours && *theirs + (round == 1 ? 0 : 1) < *ours) return Validation::kBad;
    }
    // Later rounds do not wait for the payload: it is checked before it is signed, and a block without it beats no block.
    const bool self_built = block.block.fork >= ForkName::kGloas && !is_from_builder(block.block);
    const bool recipient_unknown = self_built && contents == nullptr && !recipient_in_light_form(block);
    if (round == 1 && recipient_unknown && expected.fee_recipient) return Validation::kPending;
    if (expected.known_head && !theirs) return Validation::kIfPeersAccept;
    // Our own block may have a newer parent, and is about to arrive. Without the committee, the peers decide the status.
    return round == 1 && (!our_parent || (other_status && support <= 0)) ? Validation::kIfPeersAccept : Validation::kGood;
}

}  // namespace holdfast::distributed
