#include "distributed/partial_signatures/store.hpp"

#include <algorithm>

namespace holdfast::distributed {

Slot PartialSignatureStore::last_slot(Slot slot, const std::optional<ConsensusKind>& once) const {
    return slot + (once == ConsensusKind::kAttestation ? slots_.attestations_back : slots_.back);
}

void PartialSignatureStore::begin_slot(Slot now) {
    now_ = now;
    std::erase_if(shares_, [this](const auto& entry) {
        if (entry.second.last >= now_) return false;
        for (const auto& [validator, of_nodes] : entry.second.validators) {
            for (const auto& [node, signature] : of_nodes) --counts_[node];
        }
        return true;
    });
    std::erase_if(first_, [this](const auto& entry) { return last_slot(entry.first.duty.slot, entry.first.duty.kind) < now_; });
}

PartialSignatureStore::Outcome PartialSignatureStore::add(const SharedMessage& message, const NodeShare& share) {
    if (share.node >= counts_.size() || share.validator >= validators_ || message.slot > now_ + slots_.ahead)
        return Outcome::kImpossible;
    const Slot last = last_slot(message.slot, message.once);
    if (last < now_ || counts_[share.node] >= kPerNode + kPerValidator * validators_) return Outcome::kImpossible;
    const Once once{{message.once.value_or(ConsensusKind{}), message.slot}, share.validator, share.node};
    const auto first = message.once ? first_.find(once) : first_.end();
    if (first != first_.end() && first->second != message.root) return Outcome::kConflict;
    OfMessage& of_message = shares_[message.root];
    of_message.last = std::max(of_message.last, last);
    OfNodes& of_nodes = of_message.validators[share.validator];
    if (!of_nodes.emplace(share.node, share.signature).second) return Outcome::kKnown;
    if (message.once) first_.emplace(once, message.root);  // only now, so that the node's limit also bounds first_
    ++counts_[share.node];
    return of_nodes.size() == threshold_ ? Outcome::kEnough : Outcome::kKept;
}

const PartialSignatureStore::OfNodes* PartialSignatureStore::of(const Root& message, std::size_t validator) const {
    const auto of_message = shares_.find(message);
    if (of_message == shares_.end()) return nullptr;
    const auto of_validator = of_message->second.validators.find(validator);
    return of_validator == of_message->second.validators.end() ? nullptr : &of_validator->second;
}

std::vector<ethereum::SignatureShare> PartialSignatureStore::take(const Root& message, std::size_t validator) const {
    std::vector<ethereum::SignatureShare> found;
    const OfNodes* of_nodes = of(message, validator);
    if (of_nodes == nullptr) return found;
    for (const auto& [node, signature] : *of_nodes) found.push_back({node + 1, signature});
    return found;
}

std::optional<Signature> PartialSignatureStore::find(const Root& message, std::size_t validator, std::size_t node) const {
    const OfNodes* of_nodes = of(message, validator);
    if (of_nodes == nullptr) return std::nullopt;
    const auto found = of_nodes->find(node);
    return found == of_nodes->end() ? std::nullopt : std::optional{found->second};
}

void PartialSignatureStore::drop(const SharedMessage& message, std::size_t validator, std::size_t node) {
    const auto of_message = shares_.find(message.root);
    if (of_message == shares_.end()) return;
    const auto of_validator = of_message->second.validators.find(validator);
    if (of_validator == of_message->second.validators.end() || of_validator->second.erase(node) == 0) return;
    --counts_[node];
    if (message.once) first_.erase({{*message.once, message.slot}, validator, node});
}

}  // namespace holdfast::distributed
