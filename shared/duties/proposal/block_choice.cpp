#include "shared/duties/proposal/block_choice.hpp"

#include <algorithm>
#include <tuple>
#include <utility>

#include "shared/net/url.hpp"

namespace holdfast::duties {

using beacon::ProducedBlock;
using beacon::Wei;
using ethereum::ForkName;
using ethereum::schema::Part;

namespace {

constexpr std::uint64_t kSelfBuilt = ~std::uint64_t{0};  // BUILDER_INDEX_SELF_BUILD
constexpr std::uint64_t kWeiPerGwei = 1'000'000'000;
constexpr Wei kWeiMax = ~Wei{0};

Part field(const Part& container, std::initializer_list<std::string_view> path) {
    return ethereum::schema::find(*container.type, container.bytes, path);
}
bool is_gloas(const ProducedBlock& block) { return block.fork >= ForkName::kGloas; }
Part bid_of(const ProducedBlock& block) { return field(block.block(), {"body", "signed_execution_payload_bid", "message"}); }
Part envelope_of(const ProducedBlock& block) { return block.object.find({"execution_payload_envelope"}); }

Wei add(Wei a, Wei b) { return b > kWeiMax - a ? kWeiMax : a + b; }
Wei percent(Wei value, std::uint64_t factor) {
    if (factor != 0 && value / 100 > kWeiMax / factor) return kWeiMax;
    return add(value / 100 * factor, value % 100 * factor / 100);
}

// What a builder pays; 0 if the node made the payload. From Gloas on the bid says what is certain, and the node counts what the
// builder promises beside it, as far as the operator trusts that.
Wei builder_payment(const ProducedBlock& block) {
    if (!is_from_builder(block)) return 0;
    if (!is_gloas(block)) return block.payload_value;
    return std::max(block.payload_value, Wei{field(bid_of(block), {"value"}).as_uint()} * kWeiPerGwei);
}
Wei without_builder(const ProducedBlock& block) {
    return is_from_builder(block) ? block.consensus_value : add(block.consensus_value, block.payload_value);
}

std::string differs(const char* what, const std::string& is, const std::string& expected) {
    return std::string{what} + " is " + is + ", expected " + expected;
}

// What would be wrong with a block whoever is paid and whatever it stands on; empty if nothing.
std::string wrong_in_block(const ProducedBlock& block, const BlockExpectation& expected) {
    if (block.fork != expected.fork) {
        return differs("the fork", std::string{to_string(block.fork)}, std::string{to_string(expected.fork)});
    }
    const Part message = block.block();
    const Slot slot{field(message, {"slot"}).as_uint()};
    if (slot != expected.slot) return differs("the slot", to_string(slot), to_string(expected.slot));
    const ValidatorIndex proposer{field(message, {"proposer_index"}).as_uint()};
    if (proposer != expected.proposer) return differs("the proposer", to_string(proposer), to_string(expected.proposer));
    const Signature randao = field(message, {"body", "randao_reveal"}).as_bytes<Signature>();
    if (expected.randao_reveal.value_or(randao) != randao) {
        return "the RANDAO reveal is not ours";
    }
    if (block.blinded && !expected.use_builder) return "it is a builder block, but builders are disabled";
    return {};
}

// Empty if the contents have a blob and its proofs for each commitment. From Fulu on, each cell of a blob has a proof.
std::string wrong_in_blobs(const ProducedBlock& block) {
    constexpr std::size_t kCommitmentBytes = 48;
    constexpr std::size_t kCellsPerBlob = 128;  // CELLS_PER_EXT_BLOB
    const Part holder = is_gloas(block) ? bid_of(block) : field(block.block(), {"body"});
    const std::size_t commitments = field(holder, {"blob_kzg_commitments"}).bytes.size() / kCommitmentBytes;
    const beacon::BlobCounts counts = beacon::count_blobs(block.object, block.blobs);
    const std::size_t proofs = commitments * (block.fork >= ForkName::kFulu ? kCellsPerBlob : 1);
    if (counts.blobs != commitments)
        return differs("the number of blobs", std::to_string(counts.blobs), std::to_string(commitments));
    if (counts.proofs != proofs)
        return differs("the number of KZG proofs", std::to_string(counts.proofs), std::to_string(proofs));
    return {};
}

// Who is paid, where the block says so.
std::optional<Address> payee(const ProducedBlock& block) {
    if (is_gloas(block)) {
        if (is_from_builder(block)) return field(bid_of(block), {"fee_recipient"}).as_bytes<Address>();
        if (!block.with_contents) return std::nullopt;
        return field(envelope_of(block), {"payload", "fee_recipient"}).as_bytes<Address>();
    }
    if (block.blinded) return std::nullopt;
    return field(block.block(), {"body", "execution_payload", "fee_recipient"}).as_bytes<Address>();
}

struct WeighedPayment {
    int preference{0};  // -1: only if there is nothing else; 1: always
    Wei value{0};
};

WeighedPayment weigh(Wei payment, std::uint64_t boost_factor) {
    return {boost_factor == 0 ? -1 : boost_factor == kBuilderAlways ? 1 : 0, percent(payment, boost_factor)};
}

// Each node applies the terms only among its own bids, and returns a bid that fails them if it has no payload of its own.
WeighedPayment weigh_payment(const ProducedBlock& block, const BlockExpectation& expected) {
    if (!is_from_builder(block)) return {};
    if (!is_gloas(block)) return weigh(block.payload_value, expected.builder_boost_factor);
    const auto by_terms = [bid = bid_of(block)](std::uint64_t trusted, std::uint64_t min_bid, std::uint64_t boost_factor) {
        const Wei gwei = Wei{field(bid, {"value"}).as_uint()} + std::min(field(bid, {"execution_payment"}).as_uint(), trusted);
        return weigh(gwei * kWeiPerGwei, gwei < min_bid ? 0 : boost_factor);
    };
    const auto listed = std::ranges::find_if(expected.builders, [&block](const beacon::BuilderEntry& entry) {
        return net::without_trailing_slashes(entry.url) == net::without_trailing_slashes(block.builder_url);
    });
    if (listed == expected.builders.end()) return by_terms(0, expected.min_bid, expected.builder_boost_factor);
    return by_terms(listed->max_execution_payment, listed->min_bid, listed->builder_boost_factor);
}

}  // namespace

bool is_from_builder(const ProducedBlock& block) {
    return is_gloas(block) ? field(bid_of(block), {"builder_index"}).as_uint() != kSelfBuilt : block.blinded;
}

std::string wrong_in_envelope(const ProducedBlock& block) { return wrong_in_envelope(block.block(), envelope_of(block)); }

std::string wrong_in_envelope(const Part& message, const Part& envelope) {
    const Part bid = field(message, {"body", "signed_execution_payload_bid", "message"});
    const auto root = [](const Part& part, std::initializer_list<std::string_view> path) {
        return field(part, path).as_bytes<Root>();
    };
    if (field(bid, {"builder_index"}).as_uint() != kSelfBuilt) return "it has both a locally built payload and a builder bid";
    if (field(envelope, {"builder_index"}).as_uint() != kSelfBuilt) return "its payload is not marked as self-built";
    if (root(envelope, {"beacon_block_root"}) != hash_tree_root(*message.type, message.bytes)) {
        return "its payload belongs to another block";
    }
    if (root(envelope, {"parent_beacon_block_root"}) != root(message, {"parent_root"})) {
        return "its payload has a different parent block";
    }
    if (root(envelope, {"payload", "block_hash"}) != root(bid, {"block_hash"})) return "its payload does not match its bid";
    if (root(envelope, {"payload", "parent_hash"}) != root(bid, {"parent_block_hash"})) {
        return "its payload extends another execution block than its bid";
    }
    const Part requests = field(envelope, {"execution_requests"});
    if (hash_tree_root(*requests.type, requests.bytes) != root(bid, {"execution_requests_root"})) {
        return "its execution requests do not match its bid";
    }
    return {};
}

std::optional<Address> fee_recipient_of(const ProducedBlock& block) { return payee(block); }

Wei value_of(const ProducedBlock& block) { return add(without_builder(block), builder_payment(block)); }

Wei execution_value_of(const ProducedBlock& block) {
    return is_from_builder(block) ? builder_payment(block) : block.payload_value;
}

BlockVerdict judge_block(const ProducedBlock& block, const BlockExpectation& expected) {
    std::string wrong = wrong_in_block(block, expected);
    if (wrong.empty() && is_gloas(block) && block.with_contents) wrong = wrong_in_envelope(block);
    if (!wrong.empty()) return {BlockFault::kWrong, wrong};
    const std::optional<Address> paid = payee(block);
    if (paid && !expected.may_pay(*paid)) {
        return {BlockFault::kForeignPayee, "it pays " + to_hex(*paid) + " instead of " + to_hex(*expected.fee_recipient)};
    }
    const Root parent = parent_of(block).root;
    if (expected.known_head && !expected.known_head(parent)) {
        return {BlockFault::kUnknownParent,
                "no other beacon node has announced its parent " + to_short_hex(parent) + " as head"};
    }
    if (is_gloas(block) && !is_from_builder(block) && !block.with_contents) {
        return {BlockFault::kNoPayload, "the beacon node did not return the payload"};
    }
    if (std::string blobs = block.with_contents ? wrong_in_blobs(block) : ""; !blobs.empty()) {
        return {BlockFault::kNoPayload, std::move(blobs)};
    }
    if (is_from_builder(block) && !expected.use_builder) {
        return {BlockFault::kUnwantedBuilder, "it has a builder's bid, but builders are disabled"};
    }
    return {};
}

BlockVerdict BlockChoice::on_block(std::size_t node, ProducedBlock block) {
    BlockVerdict verdict = judge_block(block, expected_);
    if (verdict.fault == BlockFault::kWrong) {
        note(node, verdict.detail);
    } else if (verdict.fault == BlockFault::kForeignPayee && expected_.strict_fee_recipient) {
        note(node, verdict.detail + ", which strict_fee_recipient_check forbids");
    } else {
        expected_.parents->add_attestations(block);
        usable_.push_back({node, std::move(block), verdict});
    }
    return verdict;
}

void BlockChoice::on_failure(std::size_t node, const Error& error) { note(node, error.message); }

void BlockChoice::note(std::size_t node, const std::string& why) { why_not_[node] = why; }

std::string BlockChoice::why_not() const {
    std::string all;
    for (const auto& [node, why] : why_not_) {
        all += (all.empty() ? "node " : "; node ") + std::to_string(node + 1) + ": " + why;
    }
    return all;
}

bool BlockChoice::any_pays_right() const {
    return std::ranges::any_of(usable_, [](const Best& one) { return one.verdict.fault < BlockFault::kForeignPayee; });
}

bool BlockChoice::any_from_builder() const {
    return std::ranges::any_of(usable_, [](const Best& one) { return is_from_builder(one.block); });
}

std::ptrdiff_t BlockChoice::blocks_on(const BlockParent& parent) const {
    return std::ranges::count_if(usable_, [&parent](const Best& one) { return parent_of(one.block) == parent; });
}

bool BlockChoice::any_sound(Slot newest_head) const {
    return std::ranges::any_of(usable_, [&](const Best& one) {
        const BlockParent parent = parent_of(one.block);
        const bool newest = !expected_.known_head || expected_.known_head(parent.root) >= newest_head;
        const int support = expected_.parents->committee_support(parent);
        const bool right_status = support > 0 || (support == 0 && expected_.parents->is_full(parent).value_or(true));
        return one.verdict.fault == BlockFault::kNone && (blocks_on(parent) > 1 || (newest && right_status));
    });
}

std::optional<BlockChoice::Best> BlockChoice::take_best() {
    const auto rank = [this](const Best& one) {
        const BlockParent parent = parent_of(one.block);
        const Slot parent_slot = expected_.known_head ? expected_.known_head(parent.root).value_or(Slot{}) : Slot{};
        const int fault = static_cast<int>(one.verdict.fault);
        const WeighedPayment payment = weigh_payment(one.block, expected_);
        const bool payload_here = !is_gloas(one.block) || one.block.with_contents;
        const std::optional<Address> paid = payee(one.block);
        const bool pays_current = !paid || !expected_.fee_recipient || paid == expected_.fee_recipient;
        return std::tuple{one.verdict.fault >= BlockFault::kUnknownParent ? -fault : 0,
                          parent_slot,
                          expected_.parents->committee_support(parent),
                          blocks_on(parent),
                          expected_.parents->is_full(parent).value_or(false),
                          -fault,
                          pays_current,
                          payment.preference,
                          add(without_builder(one.block), payment.value),
                          payload_here,
                          -static_cast<std::int64_t>(one.node)};
    };
    const auto best = std::ranges::max_element(usable_, {}, rank);
    if (best == usable_.end()) return std::nullopt;
    std::optional<Best> taken{std::move(*best)};
    usable_.erase(best);
    return taken;
}

}  // namespace holdfast::duties
