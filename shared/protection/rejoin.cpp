#include "shared/protection/rejoin.hpp"

#include <algorithm>
#include <map>
#include <ranges>
#include <set>
#include <unordered_map>
#include <unordered_set>

#include "shared/protection/peer_copy.hpp"
#include "shared/protection/quorum_overlap.hpp"
#include "shared/protection/rules.hpp"

namespace holdfast::protection {

namespace {

// Clocks of the members that were right to vote may differ by a slot each.
constexpr std::uint64_t kClockMarginSlots = 2;

std::uint64_t difference(Slot a, Slot b) { return a > b ? a - b : b - a; }

void merge_attestation(ValidatorRecord& into, const ValidatorRecord& from) {
    if (!from.attestation) return;
    if (!into.attestation) {
        into.attestation = from.attestation;
        into.data = from.data;
        return;
    }
    const AttestationMark a = *into.attestation;
    const AttestationMark b = *from.attestation;
    if (a == b) {
        if (!into.data) into.data = from.data;
        return;
    }
    AttestationMark merged{std::max(a.source, b.source), std::max(a.target, b.target), {}};
    const auto is = [&merged](const AttestationMark& mark) {
        return mark.source == merged.source && mark.target == merged.target;
    };
    // Of two messages for one target neither may be repeated.
    std::shared_ptr<const ethereum::AttestationData> data;
    if (a.target != b.target && is(a)) {
        merged.signing_root = a.signing_root;
        data = into.data;
    } else if (a.target != b.target && is(b)) {
        merged.signing_root = b.signing_root;
        data = from.data;
    }
    into.attestation = merged;
    into.data = std::move(data);
}

void merge_block(ValidatorRecord& into, const ValidatorRecord& from) {
    if (!from.block) return;
    if (!into.block || from.block->slot > into.block->slot) {
        into.block = from.block;
    } else if (from.block->slot == into.block->slot && from.block->signing_root != into.block->signing_root) {
        into.block->signing_root = Root{};
    }
}

Result<std::vector<const MemberRecords*>> usable_answers(const std::vector<MemberRecords>& answers, std::size_t members,
                                                         std::size_t quorum, ChainTime now, std::uint64_t slots_per_epoch) {
    std::vector<const MemberRecords*> usable;
    std::string left_out;
    for (const MemberRecords& answer : answers) {
        if (answer.rejoining && in_force(Rule::kRejoinIgnoresRejoining)) {
            left_out += (left_out.empty() ? "" : ", ") + answer.node;
            continue;
        }
        if (difference(answer.now.slot, now.slot) > 1 && in_force(Rule::kRejoinChecksClock)) {
            return failure(ErrorCode::kRefused, "the clock of " + answer.node + " is at slot " + to_string(answer.now.slot) +
                                                    ", this one at slot " + to_string(now.slot) +
                                                    ": correct the clocks, then rejoin");
        }
        usable.push_back(&answer);
    }
    std::string refusals;
    std::erase_if(usable, [&, all = usable](const MemberRecords* answer) {
        const Result<void> plausible = check_peer_copy(*answer, all, now, slots_per_epoch);
        if (!plausible) refusals += "; " + plausible.error().message;
        return !plausible;
    });
    const std::size_t needed = in_force(Rule::kRejoinReadsEnough) ? rejoin_answers_needed(members, quorum) : 1;
    if (usable.size() >= needed) return usable;
    std::string sentence = "only " + std::to_string(usable.size()) + " of the " + std::to_string(needed) +
                           " other protectors needed have sent their records";
    if (!left_out.empty()) sentence += " (" + left_out + " rejoined recently and does not count yet)";
    return failure(ErrorCode::kUnavailable, sentence + refusals);
}

std::vector<MemberRecords::Entry> merge_entries(const std::vector<const MemberRecords*>& answers) {
    std::vector<MemberRecords::Entry> merged;
    std::unordered_map<PublicKey, std::size_t> places;
    for (const MemberRecords* answer : answers) {
        for (const MemberRecords::Entry& entry : answer->entries) {
            const auto [place, is_new] = places.try_emplace(entry.key, merged.size());
            if (is_new) {
                merged.push_back(entry);
            } else if (in_force(Rule::kRejoinTakesHighest)) {
                merge_upwards(merged[place->second].record, entry.record);
            }
        }
    }
    return merged;
}

// A protector without a restart bound may have approved what `member` refuses. Such a record must not end that bound.
void keep_restart_bound(std::vector<MemberRecords::Entry>& merged, const MemberRecords& member) {
    if (!member.restart_bound.is_set()) return;
    const auto is_past = [&member](const ValidatorRecord& record) {
        return !restart_bound_for(record, member.restart_bound).is_set();
    };
    std::unordered_set<PublicKey> past;
    for (const MemberRecords::Entry& entry : member.entries) {
        if (is_past(entry.record)) past.insert(entry.key);
    }
    for (MemberRecords::Entry& entry : merged) {
        if (!is_past(entry.record) || past.contains(entry.key)) continue;
        entry.record.attestation->signing_root = Root{};
        entry.record.data.reset();
    }
}

// A receipt exempts a key from bounds, so it must not rest on one protector's word.
void drop_unconfirmed_receipts(std::vector<MemberRecords::Entry>& merged, const std::vector<const MemberRecords*>& members) {
    if (members.size() < 2) return;
    std::unordered_map<PublicKey, std::map<const MemberRecords*, Slot>> receipts;
    for (const MemberRecords* member : members) {
        for (const MemberRecords::Entry& entry : member->entries) {
            if (entry.record.complete_at != Slot{}) receipts[entry.key][member] = entry.record.complete_at;
        }
    }
    for (MemberRecords::Entry& entry : merged) {
        if (entry.record.complete_at == Slot{}) continue;
        std::vector<Slot> slots{std::from_range, std::views::values(receipts[entry.key])};
        std::ranges::sort(slots, std::greater{});
        entry.record.complete_at = slots.size() < 2 ? Slot{} : slots[1];
    }
}

// The lost database may have been that of release 0.1.0, which approved up to the margins ahead. What others know beyond that
// was imported, for one validator, and is in its merged record.
Floor make_floor(const std::vector<const MemberRecords*>& answers, ChainTime now, std::uint64_t slots_per_epoch) {
    std::uint64_t slot = now.slot.value;
    std::uint64_t target = 0;
    for (const MemberRecords* answer : answers) {
        slot = std::max(slot, answer->now.slot.value);
        target = std::max(target, answer->highest_target);
    }
    Floor floor = floor_above(Slot{slot}, slots_per_epoch);
    if (target >= floor.target.value) floor.target = floor.target + 1;
    return floor;
}

}  // namespace

MemberRecords merge_members(const std::vector<const MemberRecords*>& members) {
    MemberRecords merged;
    merged.entries = merge_entries(members);
    drop_unconfirmed_receipts(merged.entries, members);
    for (const MemberRecords* member : members) {
        keep_restart_bound(merged.entries, *member);
        merged.bound = std::max(merged.bound, member->bound);
        merged.restart_bound = std::max(merged.restart_bound, member->restart_bound);
    }
    return merged;
}

Floor floor_above(Slot now, std::uint64_t slots_per_epoch) {
    const std::uint64_t slot = now.value + kClockMarginSlots;
    return {Epoch{slot / slots_per_epoch + kMarginEpochs}, Slot{slot + kMarginSlots}};
}

std::size_t rejoin_answers_needed(std::size_t members, std::size_t quorum) { return blocking_set_size(members, quorum); }

Result<RejoinPlan> plan_rejoin(const std::vector<MemberRecords>& answers, std::size_t members, std::size_t quorum,
                               ChainTime now, std::uint64_t slots_per_epoch) {
    if (members == 1) {
        return failure(ErrorCode::kRefused,
                       "a cluster with a single protector cannot rejoin: create a new database with --init, and import an "
                       "EIP-3076 file that was exported after the last signature");
    }
    HOLDFAST_TRY(const auto usable, usable_answers(answers, members, quorum, now, slots_per_epoch));
    RejoinPlan plan;
    MemberRecords merged = merge_members(usable);
    plan.entries = std::move(merged.entries);
    plan.floor = make_floor(usable, now, slots_per_epoch);
    if (in_force(Rule::kRejoinTakesBound)) {
        plan.bound = merged.bound;
        plan.restart_bound = merged.restart_bound;
    }
    std::vector<Tenure> tenures;
    std::set<std::uint64_t> incarnations;
    for (const MemberRecords& answer : answers) {
        tenures.push_back(answer.tenure);
        incarnations.insert(std::max<std::uint64_t>(answer.seen_of_asker.incarnation, 1));
    }
    std::uint64_t incarnation = 1;
    for (const std::uint64_t seen : incarnations) {
        // The peers must accept the next one.
        if (seen == *incarnations.begin() || !incarnation_leaps(incarnation - 1, seen)) incarnation = seen;
    }
    plan.tenure = highest_without_leap(std::move(tenures));
    plan.position = {incarnation + 1, 0};
    return plan;
}

void merge_upwards(ValidatorRecord& into, const ValidatorRecord& from) {
    merge_attestation(into, from);
    merge_block(into, from);
    into.halted = into.halted || from.halted;
    into.enrolled = into.enrolled || from.enrolled;
    into.bound = std::max(into.bound, from.bound);
    into.complete_at = std::max(into.complete_at, from.complete_at);
}

}  // namespace holdfast::protection
