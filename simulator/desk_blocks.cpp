// Blocks: what they say, who signed them, and which become the chain's; and the exits that they are to include.
#include <algorithm>
#include <utility>

#include "simulator/desk.hpp"
#include "simulator/proposers.hpp"

namespace holdfast::sim {

ValidatorIndex Desk::proposer(const Block& head, Slot slot) const {
    const ChainConfig& config = chain_.config();
    return proposer_of(config, slot, chain_.dependent_root(head, config.epoch_of(slot)), *head.state.exits);
}

bool Desk::proposed_by_client(const Block& head, Slot slot) const {
    const ValidatorIndex index = proposer(head, slot);
    return !is_stranger(chain_.config(), index) && ledger_.counts(index.value);
}

BlockDraft Desk::draft(const Block& parent, Slot slot, Inclusion& inclusion, std::size_t branch) {
    const ChainConfig& config = chain_.config();
    inclusion = chain_.plan(parent, slot, ledger_.pool(), branch);
    BlockDraft draft;
    draft.slot = slot;
    draft.proposer = proposer(parent, slot);
    draft.parent = parent.root;
    draft.randao_reveal = no_signature();
    draft.timestamp = static_cast<std::uint64_t>(
        std::chrono::duration_cast<std::chrono::seconds>(time_.start_of(slot).time_since_epoch()).count() +
        config.payload_time_offset);
    const Type& type = *types_.at(config.epoch_of(slot)).attestation;
    for (const Included& group : inclusion) {
        const Committees& committees = chain_.committees(parent, config.epoch_of(group.data.slot));
        draft.attestations.push_back(attestation(type, committees, group, no_signature()));
    }
    draft.exits = exits_.waiting(*parent.state.exits);
    if (draft.exits.size() > kExitsInBlock) draft.exits.resize(kExitsInBlock);
    draft.sync_bits = sync_.bits(slot - 1, parent);
    draft.payload_size = payload_size(config, slot);
    draft.graffiti.bytes[0] = static_cast<std::uint8_t>(branch);  // the first blocks of two branches must differ
    draft.by_builder = gloas(slot);                               // a block that nobody of ours proposes
    if (gloas(slot)) draft.parent_hash = execution_head(parent, parent.has_payload_on(branch));
    if (gloas(parent.slot) && parent.slot + 1 == slot && parent.parent != nullptr) draft.parent_timely = parent.payload;
    return draft;
}

Root Desk::execution_head(const Block& parent, bool full) const {
    const Object* block = signed_block(parent.root);
    if (block == nullptr) return parent.root;  // the oldest block has no body
    if (!gloas(parent.slot)) return block->find({"message", "body", "execution_payload", "block_hash"}).as_bytes<Root>();
    return block
        ->find({"message", "body", "signed_execution_payload_bid", "message", full ? "block_hash" : "parent_block_hash"})
        .as_bytes<Root>();
}

Desk::Made Desk::make_block(const Block& parent, Slot slot, std::size_t branch) {
    Inclusion inclusion;
    const BlockDraft said = draft(parent, slot, inclusion, branch);
    const Object block = forge(types_.at(chain_.config().epoch_of(slot)), said).block;
    const Root root = block.root();
    keep(root, block, no_signature());
    return {root, std::move(inclusion), said.leaving()};
}

void Desk::keep(const Root& root, const Object& block, const Signature& signature) {
    const Epoch epoch = chain_.config().epoch_of(Slot{block.find({"slot"}).as_uint()});
    const ethereum::schema::TypePtr type = types_.at(epoch).signed_block;
    signed_blocks_[root] = {type, container(*type, {{"message", block.bytes}, {"signature", bytes_of(signature)}})};
}

const Object* Desk::signed_block(const Root& root) const {
    const auto found = signed_blocks_.find(root);
    return found == signed_blocks_.end() ? nullptr : &found->second;
}

// The block's signature and its RANDAO reveal.
std::vector<Claim> Desk::claims_of(const Object& signed_block) const {
    const Part message = signed_block.find({"message"});
    const Epoch epoch = chain_.config().epoch_of(Slot{signed_block.find({"message", "slot"}).as_uint()});
    // An index that no validator has stays one when it is cut off to 32 bits.
    const auto index = static_cast<std::uint32_t>(
        std::min<std::uint64_t>(signed_block.find({"message", "proposer_index"}).as_uint(), ~std::uint32_t{0}));
    const Root root = hash_tree_root(*message.type, message.bytes);
    return {{domains_.signing_root(root, Purpose::kProposer, epoch),
             {index, signed_block.find({"signature"}).as_bytes<Signature>()}},
            {domains_.signing_root(root_of(epoch.value), Purpose::kRandao, epoch),
             {index, signed_block.find({"message", "body", "randao_reveal"}).as_bytes<Signature>()}}};
}

// Whether the block is the chain's already; then the node has it now.
bool Desk::known(std::size_t node, Slot slot, const Root& root) {
    const Offer* const offer = proposals_.find(root);
    if (offer == nullptr || proposals_.accepted(slot) != root) return false;
    return propose_(node, *offer, root);
}

Task<Desk::Posted> Desk::post_block(std::size_t node, Object signed_block, std::string builder_url) {
    const Part message = signed_block.find({"message"});
    const Root root = hash_tree_root(*message.type, message.bytes);
    const Slot slot{signed_block.find({"message", "slot"}).as_uint()};
    const bool named = names_builder(root, builder_url);
    if (known(node, slot, root)) co_return Posted{};
    std::vector<Claim> claims = claims_of(signed_block);
    const std::vector<bool> valid = co_await claims_.check_now(std::move(claims));
    if (known(node, slot, root)) co_return Posted{};
    Posted posted;
    if (!valid[0]) {
        posted = {400, "block with an invalid signature"};
    } else {
        const std::uint64_t index = signed_block.find({"message", "proposer_index"}).as_uint();
        ledger_.proposed(static_cast<std::uint32_t>(index), slot, root);
        posted = valid[1] ? take_block(node, signed_block, root, named) : Posted{400, "block with an invalid RANDAO reveal"};
    }
    if (posted.status != 200) {
        score_.count(posted.message);
        proposals_.refuse(slot, posted.message);
    }
    co_return posted;
}

Desk::Posted Desk::take_block(std::size_t node, const Object& signed_block, const Root& root, bool names_builder) {
    const Slot slot{signed_block.find({"message", "slot"}).as_uint()};
    const Offer* const offer = proposals_.find(root);
    if (slot > now()) return {400, "block from the future"};
    if (offer == nullptr) return {400, "block is not one that a node made"};
    const Block& head = *chain_.branch(offer->branch).head;
    const Block* const parent = chain_.find(offer->forged.block.find({"parent_root"}).as_bytes<Root>());
    if (offer->proposer != proposer(parent == nullptr ? head : *parent, slot))
        return {400, "block of one who does not propose in its slot"};
    if (proposals_.accepted(slot)) return {400, "a second block of its slot"};
    if (slot < now()) return {202, "block came after the end of its slot"};
    if (gloas(slot) && parent == &head) {
        const Part extended =
            offer->forged.block.find({"body", "signed_execution_payload_bid", "message", "parent_block_hash"});
        if (extended.as_bytes<Root>() != execution_head(head, head.has_payload_on(offer->branch)))
            return {202, head.payload ? "block that skips a timely payload" : "block on a payload that the network lacks"};
    }
    if (!propose_(node, *offer, root)) return {202, "block whose parent is not the chain's head"};
    keep(root, offer->forged.block, signed_block.find({"signature"}).as_bytes<Signature>());
    const auto preferred = preparation_.preferred_payee(slot, offer->proposer);
    const Address payee = preferred.value_or(preparation_.wanted_payee(offer->proposer));
    proposals_.accept(slot, root, ms_into(slot), names_builder && (offer->blinded || offer->payee == payee));
    return {};
}

// An exit that is known already is taken once more: gossip ignores it, which is no fault of whoever sent it.
Task<Desk::Posted> Desk::post_exit(ethereum::SignedVoluntaryExit exit) {
    const std::uint64_t validator = exit.message.validator_index.value;
    if (exits_.knows(validator) && !ledger_.head().state.exits->exit_of(validator)) co_return Posted{};
    const auto refuse = [](std::string_view why) {
        return Posted{400, "Invalid voluntary exit, it will never pass validation so it's rejected: " + std::string{why}};
    };
    const Epoch epoch = chain_.config().epoch_of(now());
    const auto fault = exits_.fault_of(exit.message, chain_.config(), *ledger_.head().state.exits, epoch);
    if (fault) co_return refuse(*fault);
    if (slashed_.contains(validator)) co_return refuse("validator has already initiated exit");
    std::vector<Claim> claims{
        {domains_.exit_signing_root(exit.message), {static_cast<std::uint32_t>(validator), exit.signature}}};
    const std::vector<bool> valid = co_await claims_.check_now(std::move(claims));
    if (!valid[0]) co_return refuse("invalid voluntary exit signature");
    exits_.add(exit);
    co_return Posted{};
}

}  // namespace holdfast::sim
