#include "shared/duties/proposal/block_parent.hpp"

#include <array>
#include <bit>

namespace holdfast::duties {

using ethereum::ForkName;
using ethereum::schema::Part;

namespace {

Root bid_hash(const Part& block, std::string_view name) {
    return find(*block.type, block.bytes, {"body", "signed_execution_payload_bid", "message", name}).as_bytes<Root>();
}

}  // namespace

BlockParent parent_of(const beacon::ProducedBlock& block) {
    const Part message = block.block();
    return {find(*message.type, message.bytes, {"parent_root"}).as_bytes<Root>(),
            block.fork >= ForkName::kGloas ? bid_hash(message, "parent_block_hash") : Root{}};
}

void ParentEvidence::add_head(const beacon::ChainBlock& head) {
    if (head.fork < ForkName::kGloas) return;
    const Part message = head.object.find({"message"});
    payload_hashes_.emplace(hash_tree_root(*message.type, message.bytes), bid_hash(message, "block_hash"));
}

void ParentEvidence::add_attestations(const beacon::ProducedBlock& block) {
    if (block.fork < ForkName::kGloas) return;
    const Part message = block.block();
    const Root parent = parent_of(block).root;
    std::array<std::uint64_t, 2> members{};  // who attested to a late payload, and to a timely one
    for (const Part& attestation : elements(find(*message.type, message.bytes, {"body", "payload_attestations"}))) {
        const auto data = [&attestation](std::string_view name) {
            return find(*attestation.type, attestation.bytes, {"data", name});
        };
        if (data("beacon_block_root").as_bytes<Root>() != parent) continue;
        const bool timely = data("payload_present").as_uint() == 1 && data("blob_data_available").as_uint() == 1;
        const Part bits = find(*attestation.type, attestation.bytes, {"aggregation_bits"});
        std::uint64_t& count = members.at(timely ? 1 : 0);
        for (const std::uint8_t byte : bits.bytes) count += static_cast<std::uint64_t>(std::popcount(byte));
        if (count > bits.type->limit / 2) majorities_.emplace(parent, timely);
    }
}

std::optional<bool> ParentEvidence::is_full(const BlockParent& parent) const {
    const auto known = payload_hashes_.find(parent.root);
    return known == payload_hashes_.end() ? std::nullopt : std::optional{known->second == parent.payload};
}

int ParentEvidence::committee_support(const BlockParent& parent) const {
    const std::optional<bool> full = is_full(parent);
    if (!full) return 0;
    return (majorities_.contains({parent.root, *full}) ? 1 : 0) - (majorities_.contains({parent.root, !*full}) ? 1 : 0);
}

}  // namespace holdfast::duties
