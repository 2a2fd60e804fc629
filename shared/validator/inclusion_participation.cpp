// Computes the participation of all attesters from blocks, one slot at a time: with a million validators a slot takes a
// millisecond.
#include <algorithm>
#include <cstring>
#include <numeric>

#include "shared/validator/inclusion_book.hpp"

namespace holdfast::validator {

namespace {

// Offsets in, and size of, an SSZ-encoded AttestationData.
constexpr std::size_t kHeadAt = 16;
constexpr std::size_t kTargetRootAt = 96;
constexpr std::size_t kDataSize = 128;

bool has_root_at(const std::vector<std::uint8_t>& data, std::size_t at, const Root& root) {
    return data.size() == kDataSize && std::equal(root.bytes.begin(), root.bytes.end(), data.begin() + static_cast<long>(at));
}

constexpr std::uint8_t kSource = 1;
constexpr std::uint8_t kTarget = 2;
constexpr std::uint8_t kHead = 4;
constexpr std::uint8_t kOtherHeadBlock = 8;

std::uint8_t head_flags(bool right_block, bool rewardable) {
    if (!right_block) return kOtherHeadBlock;
    return rewardable ? kHead : 0;
}

void add_member(AttestationCounts& counts, std::uint8_t distance, std::uint8_t flags) {
    ++counts.due;
    if (distance == 0) return;
    ++counts.included;
    counts.distance_sum += distance;
    if ((flags & kSource) != 0) ++counts.source;
    if ((flags & kTarget) != 0) ++counts.target;
    if ((flags & kHead) != 0) ++counts.head;
}

std::uint64_t square_root(std::uint64_t number) {
    std::uint64_t root = 0;
    while ((root + 1) * (root + 1) <= number) ++root;
    return root;
}

}  // namespace

void InclusionBook::tally(Epoch epoch, std::vector<beacon::AttesterDuty> duties) {
    if (duties.empty() || tallied(epoch)) return;
    learn_own_sizes(duties);
    Tally& tally = tallies_[epoch];
    tally.duties = std::move(duties);
    tally.next = Slot{epoch.value * slots_per_epoch_};
    tally.sum.epoch = epoch;
    last_tally_ = epoch;
}

std::optional<EpochParticipation> InclusionBook::count_votes(Slot now) {
    if (tallies_.empty()) return std::nullopt;
    Tally& tally = tallies_.begin()->second;
    if (!settled(tally.next, now)) return std::nullopt;
    count_slot(tally.next, tally);
    tally.next = tally.next + 1;
    if (epoch_of(tally.next) == tally.sum.epoch) return std::nullopt;
    const EpochParticipation sum = tally.sum;
    tallies_.erase(tallies_.begin());
    return sum;
}

std::vector<InclusionBook::Member> InclusionBook::members_of(Slot slot, const Branch& chain,
                                                             const std::vector<std::uint64_t>& starts) const {
    const std::optional<Root> head = chain.at(slot);
    const std::optional<Root> target = chain.at(first_slot_of(slot));
    std::vector<Member> members(starts.back());
    // Oldest block first: the first inclusion determines the distance.
    for (auto block = chain.blocks.rbegin(); block != chain.blocks.rend(); ++block) {
        if ((*block)->slot <= slot || (*block)->slot > slot + slots_per_epoch_) continue;
        const std::uint64_t distance = (*block)->slot - slot;
        for (const Carried& carried : (*block)->attestations) {
            if (carried.slot != slot) continue;
            const bool right_target = !target || has_root_at(carried.data, kTargetRootAt, *target);
            std::uint8_t flags = distance <= square_root(slots_per_epoch_) ? kSource : 0;
            if (right_target) flags |= kTarget;
            if (head) flags |= head_flags(has_root_at(carried.data, kHeadAt, *head), right_target && distance == 1);
            std::uint64_t at = 0;
            for (const std::uint64_t committee : carried.committees) {
                if (committee + 1 >= starts.size()) break;
                for (std::uint64_t member = starts[committee]; member < starts[committee + 1]; ++member, ++at) {
                    if (!carried.has(at)) continue;
                    if (members[member].distance == 0) members[member].distance = static_cast<std::uint8_t>(distance);
                    members[member].flags |= flags;
                }
            }
        }
    }
    return members;
}

// A committee size that is wrong by one hardly changes the result, so the sizes need not be certain.
void InclusionBook::count_all_validators(SlotInclusion& slot, const Branch& chain) const {
    const auto sizes = sizes_.find(epoch_of(slot.slot));
    if (sizes == sizes_.end()) return;
    std::vector<std::uint64_t> starts{0};
    for (std::uint64_t index = 0; index < sizes->second.committees_at_slot(); ++index) {
        starts.push_back(starts.back() + sizes->second.estimate(slot.slot.value % slots_per_epoch_, index));
    }
    const bool any_target = slot.slot == first_slot_of(slot.slot);
    const std::vector<Member> members = members_of(slot.slot, chain, starts);
    slot.all_due = members.size();
    for (const Member& member : members) {
        if (member.distance == 0 || (!any_target && (member.flags & kTarget) == 0)) continue;
        ++slot.all_included;
        if ((member.flags & kOtherHeadBlock) != 0) ++slot.all_wrong_head;
    }
}

void InclusionBook::count_slot(Slot slot, Tally& tally) {
    const Branch chain = branch(first_slot_of(slot));
    const auto known = sizes_.find(epoch_of(slot));
    if (!chain.reaches(first_slot_of(slot)) || known == sizes_.end()) return;
    learn_sizes(chain, epoch_of(slot));
    const CommitteeSizes& sizes = known->second;
    const std::uint64_t slot_in_epoch = slot.value % slots_per_epoch_;
    std::vector<std::uint64_t> committees(sizes.committees_at_slot());
    std::iota(committees.begin(), committees.end(), 0);
    std::vector<std::uint64_t> starts;  // each committee's offset among the slot's members, then the total
    for (std::size_t i = 0; i <= committees.size(); ++i) {
        const std::optional<std::uint64_t> start = sizes.sum(slot_in_epoch, {committees.data(), i});
        if (!start) return;
        starts.push_back(*start);
    }
    const std::vector<Member> members = members_of(slot, chain, starts);
    ++tally.sum.slots;
    for (const Member& member : members) add_member(tally.sum.all, member.distance, member.flags);
    for (const beacon::AttesterDuty& duty : tally.duties) {
        if (duty.slot != slot || duty.committee_index.value >= committees.size()) continue;
        const std::uint64_t member = starts[duty.committee_index.value] + duty.validator_committee_index;
        if (member < members.size()) add_member(tally.sum.ours, members[member].distance, members[member].flags);
    }
}

}  // namespace holdfast::validator
