// Which attestations a simulated node sees, passes on and reports.
#include <utility>

#include "simulator/digest.hpp"
#include "simulator/node.hpp"

namespace holdfast::sim {

bool Node::can_import(const Root& root) const {
    const Block* const block = world_.chain.find(root);
    // The ledger drops attestations for a block that does not exist.
    if (block == nullptr) return true;
    return world_.chain.on_branch(*block, branch_) && !(head_is_stuck() && block->slot > head_->slot);
}

bool Node::loses_gossip(const ethereum::SingleAttestation& attestation) const {
    if (faults_.gossip_loss_percent == 0) return false;
    const std::uint64_t number =
        draw("gossip", {config().seed, number_, attestation.attester_index.value, attestation.data.slot.value});
    return number % 100 < faults_.gossip_loss_percent;
}

void Node::gossip(std::vector<ethereum::SingleAttestation> attestations) {
    std::erase_if(attestations, [this](const ethereum::SingleAttestation& attestation) {
        if (config().realistic_nodes && !can_import(attestation.data.beacon_block_root)) return true;
        if (!loses_gossip(attestation)) return false;
        set_live(attestation.attester_index.value, attestation.data.target.epoch);
        return true;
    });
    world_.intake.submit(number_, std::move(attestations));
}

void Node::receive(const ethereum::SingleAttestation& attestation) {
    if (faults_.down || faults_.disconnected) return;
    if (loses_gossip(attestation) || !can_import(attestation.data.beacon_block_root)) return;
    set_live(attestation.attester_index.value, attestation.data.target.epoch);
}

void Node::set_live(std::uint64_t validator, Epoch epoch) {
    live_[epoch].insert(validator);
    const Epoch now = current_epoch();
    if (now.value > 1) live_.erase(live_.begin(), live_.lower_bound(now - 1));
}

// By gossip, or by a block of its own chain.
bool Node::is_live(std::uint64_t validator, Epoch epoch) const {
    const auto seen = live_.find(epoch);
    if (faults_.false_liveness || (seen != live_.end() && seen->second.contains(validator))) return true;
    const BranchState& state = head_->state;
    if (!world_.desk.ledger().counts(validator) || !state.current) return false;
    const std::uint64_t index = validator - config().first_index;
    if (manners_.of(Quirk::kLiveWhenIncluded) > 0) {
        // The last blocks of this epoch and of those before it.
        const Block* last = head_;
        while (last->parent != nullptr && last->state.epoch > epoch) last = last->parent;
        const Block* before = last;
        while (before->parent != nullptr && before->state.epoch >= epoch) before = before->parent;
        const auto has = [index](const auto& votes) { return votes && (*votes)[index].distance > 0; };
        const bool earlier = before->state.epoch + 1 == epoch && has(before->state.current);
        if (last->state.epoch == epoch && has(last->state.previous) && !earlier) return true;
    }
    return (epoch == state.epoch && (*state.current)[index].distance > 0) ||
           (epoch + 1 == state.epoch && (*state.previous)[index].distance > 0);
}

// All validators with keys of the slot before the block appear to have attested to a head that does not exist.
Object Node::with_false_attestation(const Block& block, const Object& signed_block) const {
    if (block.parent == nullptr) return signed_block;
    ethereum::AttestationData data = world_.chain.attestation_data(*block.parent, block.slot - 1);
    data.beacon_block_root = digest("false attestation", {number_}, data.beacon_block_root);
    const Committees& committees = world_.chain.committees(*block.parent, data.target.epoch);
    const auto attesters = committees.attesters(data.slot);
    const Type& type = *types_at(config().epoch_of(block.slot)).attestation;
    const Bytes added = attestation(type, committees, data, {attesters.begin(), attesters.end()}, no_signature());
    Json::Value json = to_json(*signed_block.type, signed_block.bytes);
    json["message"]["body"]["attestations"].append(to_json(type, added));
    Result<Object> altered = from_json(signed_block.type, json);
    // A full block stays as it is.
    if (!altered || attesters.empty()) return signed_block;
    return std::move(altered).value();
}

}  // namespace holdfast::sim
