#include "shared/validator/safety/signature_records.hpp"

#include <algorithm>

#include "shared/ethereum/containers.hpp"
#include "shared/ethereum/ssz.hpp"

namespace holdfast::validator {

SignatureRecords::SignatureRecords(const std::vector<protection::RecordedAttestations>& responses) {
    for (const protection::RecordedAttestations& response : responses) {
        floors_.push_back(response.floor.target);
        highest_target_ = std::max(highest_target_, response.highest_target);
        for (const protection::RecordGroup& group : response.groups) {
            const std::size_t message = index_of(group);
            if (group.data) latest_own_slot_ = std::max(latest_own_slot_.value_or(Slot{}), group.data->slot);
            for (const PublicKey& key : group.keys) {
                std::vector<std::size_t>& known = by_key_[key];
                if (std::ranges::find(known, message) == known.end()) known.push_back(message);
            }
        }
    }
}

std::size_t SignatureRecords::index_of(const protection::RecordGroup& group) {
    Message message{group.mark.target, {}, group.data ? group.data->slot : Slot{}};
    if (group.data) {
        const ethereum::ssz::Bytes encoded = ethereum::ssz::serialize(*group.data);
        message.data.assign(encoded.begin(), encoded.end());
    }
    const auto same = [&message](const Message& known) { return known.target == message.target && known.data == message.data; };
    const auto index = static_cast<std::size_t>(std::ranges::find_if(messages_, same) - messages_.begin());
    if (index == messages_.size()) messages_.push_back(std::move(message));
    return index;
}

Signer SignatureRecords::signer_of(const PublicKey& key, Epoch target, std::span<const std::uint8_t> data) const {
    const auto known = by_key_.find(key);
    if (known == by_key_.end()) return Signer::kOther;
    Signer signer = Signer::kOther;
    for (const std::size_t index : known->second) {
        const Message& message = messages_[index];
        if (std::ranges::equal(message.data, data)) return Signer::kUs;
        if (message.target > target || (message.target == target && message.data.empty())) signer = Signer::kUnknown;
    }
    return signer;
}

std::optional<Epoch> SignatureRecords::latest_own(const PublicKey& key) const {
    std::optional<Epoch> latest;
    const auto known = by_key_.find(key);
    if (known == by_key_.end()) return latest;
    for (const std::size_t index : known->second) {
        if (!messages_[index].data.empty()) latest = std::max(latest.value_or(Epoch{}), messages_[index].target);
    }
    return latest;
}

std::optional<Slot> SignatureRecords::latest_own_slot(const PublicKey& key) const {
    std::optional<Slot> latest;
    const auto known = by_key_.find(key);
    if (known == by_key_.end()) return latest;
    for (const std::size_t index : known->second) {
        if (!messages_[index].data.empty()) latest = std::max(latest.value_or(Slot{}), messages_[index].slot);
    }
    return latest;
}

bool SignatureRecords::complete(Epoch target, std::size_t quorum) const {
    const auto intact = [target](Epoch floor) { return floor == Epoch{} || floor < target; };
    return static_cast<std::size_t>(std::ranges::count_if(floors_, intact)) >= quorum;
}

Signer signer_of_block(const std::vector<std::optional<protection::BlockMark>>& latest, const protection::BlockMark& block) {
    Signer signer = Signer::kOther;
    for (const std::optional<protection::BlockMark>& mark : latest) {
        if (!mark) continue;
        if (*mark == block) return Signer::kUs;
        if (mark->slot > block.slot || (mark->slot == block.slot && mark->signing_root.is_zero())) signer = Signer::kUnknown;
    }
    return signer;
}

}  // namespace holdfast::validator
