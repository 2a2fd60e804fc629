#include "shared/validator/safety/signature_records.hpp"

#include <algorithm>

#include "shared/ethereum/containers.hpp"
#include "shared/ethereum/ssz.hpp"
#include "shared/signing/safety_rule.hpp"

namespace holdfast::validator {

namespace {

bool is_intact(Epoch floor, Epoch target) { return floor == Epoch{} || floor < target; }

}  // namespace

template <class Predicate>
bool SignatureRecords::too_many_lack(const Entries& entries, Epoch target, Predicate counts) const {
    std::size_t lacking = 0;
    for (std::size_t protector = 0; protector < floors_.size(); ++protector) {
        const auto has_it = [&](const Entry& entry) {
            return entry.protector == protector && counts(messages_[entry.message]);
        };
        if (is_intact(floors_[protector], target) && std::ranges::none_of(entries, has_it)) ++lacking;
    }
    return lacking > spare_protectors_ && in_force(SafetyRule::kOwnRecordNeedsQuorum);
}

SignatureRecords::SignatureRecords(const std::vector<protection::RecordedAttestations>& responses, std::size_t spare_protectors,
                                   Epoch latest)
    : spare_protectors_{spare_protectors} {
    for (const protection::RecordedAttestations& response : responses) {
        const auto protector = static_cast<std::uint16_t>(floors_.size());
        floors_.push_back(response.floor.target);
        highest_target_ = std::max(highest_target_, response.highest_target);
        for (const protection::RecordGroup& group : response.groups) {
            const auto message = static_cast<std::uint32_t>(index_of(group));
            for (const PublicKey& key : group.keys) by_key_[key].push_back({message, protector});
        }
    }
    for (auto& [key, entries] : by_key_) {
        for (Entry& entry : entries) {
            const Message& message = messages_[entry.message];
            // An import may have reached one protector alone. It causes a wait, so it permits nothing.
            if (message.data.empty() && message.target <= latest) continue;
            entry.is_refuted = too_many_lack(entries, message.target,
                                             [&message](const Message& other) { return other.target >= message.target; });
            if (!entry.is_refuted && !message.data.empty())
                latest_own_slot_ = std::max(latest_own_slot_.value_or(Slot{}), message.slot);
        }
    }
}

std::size_t SignatureRecords::index_of(const protection::RecordGroup& group) {
    Message message{group.mark.target, {}, group.data ? group.data->slot : Slot{}, group.mark.signing_root};
    if (group.data) {
        const ethereum::ssz::Bytes encoded = ethereum::ssz::serialize(*group.data);
        message.data.assign(encoded.begin(), encoded.end());
    }
    const auto same = [&message](const Message& known) {
        return known.target == message.target && known.signing_root == message.signing_root && known.data == message.data;
    };
    const auto index = static_cast<std::size_t>(std::ranges::find_if(messages_, same) - messages_.begin());
    if (index == messages_.size()) messages_.push_back(std::move(message));
    return index;
}

std::vector<const SignatureRecords::Message*> SignatureRecords::unrefuted(const PublicKey& key) const {
    std::vector<const Message*> found;
    const auto known = by_key_.find(key);
    if (known == by_key_.end()) return found;
    for (const Entry& entry : known->second) {
        if (!entry.is_refuted) found.push_back(&messages_[entry.message]);
    }
    return found;
}

Signer SignatureRecords::signer_of(const PublicKey& key, Epoch target, std::span<const std::uint8_t> data) const {
    const auto known = by_key_.find(key);
    if (known == by_key_.end()) return Signer::kOther;
    const auto is_it = [data](const Message& message) { return std::ranges::equal(message.data, data); };
    const auto is_import = [target](const Message* message) { return message->data.empty() && message->target >= target; };
    const auto explains = [&](const Message& message) {
        return is_it(message) || message.target > target || is_import(&message);
    };
    if (too_many_lack(known->second, target, explains))
        return std::ranges::any_of(unrefuted(key), is_import) ? Signer::kUnknown : Signer::kOther;
    Signer signer = Signer::kOther;
    for (const Entry& entry : known->second) {
        if (is_it(messages_[entry.message])) return Signer::kUs;
        if (explains(messages_[entry.message])) signer = Signer::kUnknown;
    }
    return signer;
}

std::optional<Epoch> SignatureRecords::latest_own(const PublicKey& key) const {
    std::optional<Epoch> latest;
    for (const Message* message : unrefuted(key)) {
        if (!message->data.empty()) latest = std::max(latest.value_or(Epoch{}), message->target);
    }
    return latest;
}

std::optional<Slot> SignatureRecords::latest_own_slot(const PublicKey& key) const {
    std::optional<Slot> latest;
    for (const Message* message : unrefuted(key)) {
        if (!message->data.empty()) latest = std::max(latest.value_or(Slot{}), message->slot);
    }
    return latest;
}

std::size_t SignatureRecords::holders_of_latest_own(const PublicKey& key) const {
    const std::optional<Epoch> target = latest_own(key);
    const auto is_latest = [&](const Message* message) { return !message->data.empty() && message->target == target; };
    return static_cast<std::size_t>(std::ranges::count_if(unrefuted(key), is_latest));
}

std::optional<Epoch> SignatureRecords::raised_by_import(const PublicKey& key) const {
    const auto known = by_key_.find(key);
    const auto is_import = [this](const Entry& entry) { return messages_[entry.message].data.empty(); };
    if (known == by_key_.end() || std::ranges::none_of(known->second, is_import)) return std::nullopt;
    const std::vector<const Message*> messages = unrefuted(key);
    const std::optional<Epoch> own = latest_own(key);
    std::optional<Epoch> imported;
    std::size_t holders = 0;
    for (const Message* message : messages) {
        if (!message->data.empty() || message->target < own) continue;
        const auto is_original = [&](const Entry& other) {
            return !is_import(other) && messages_[other.message].signing_root == message->signing_root;
        };
        if (!message->signing_root.is_zero() && std::ranges::any_of(known->second, is_original)) continue;
        imported = std::max(imported.value_or(Epoch{}), message->target);
        ++holders;
    }
    return imported > own || holders >= holders_of_latest_own(key) ? imported : std::nullopt;
}

bool SignatureRecords::complete(Epoch target, std::size_t quorum) const {
    const auto intact = [target](Epoch floor) { return is_intact(floor, target); };
    return static_cast<std::size_t>(std::ranges::count_if(floors_, intact)) >= quorum;
}

Signer signer_of_block(const std::vector<std::optional<protection::BlockMark>>& latest, const protection::BlockMark& block,
                       std::size_t spare_protectors) {
    const auto lacks = [&block](const std::optional<protection::BlockMark>& mark) {
        return !mark || mark->slot < block.slot ||
               (mark->slot == block.slot && *mark != block && !mark->signing_root.is_zero());
    };
    const auto lacking = static_cast<std::size_t>(std::ranges::count_if(latest, lacks));
    if (lacking > spare_protectors) return Signer::kOther;
    return std::ranges::contains(latest, std::optional{block}) ? Signer::kUs : Signer::kUnknown;
}

}  // namespace holdfast::validator
