#include "shared/validator/reports/outcome_window.hpp"

#include <algorithm>
#include <cmath>
#include <numeric>
#include <ranges>
#include <vector>

#include "shared/base/text.hpp"
#include "shared/validator/clock/slot_sequencer.hpp"
#include "shared/validator/reports/sync_outcome.hpp"

namespace holdfast::validator {

namespace {

// One slot may be spoilt by a late block or a reorg.
constexpr std::size_t kLossySlotsMin = 2;
// A healthy node imports some blocks late, and all of that slot's head votes are then wrong. So many slots with only wrong head
// votes count as one slot with a miss.
constexpr std::size_t kWrongHeadSlotsPerMiss = 5;
constexpr std::size_t kStraySlotsMax = 2;
// A loss counts if it exceeds the network's by this share of the due attestations, and by so many attestations plus two
// standard deviations of the network's loss. With 16 due on mainnet, that takes four misses.
constexpr double kExcessShareMin = 0.125;
constexpr double kExcessMin = 2.5;
// For a total loss, each slot scores its missing attestations times the blocks that left them out, both counted up to two. A
// single validator thus needs two attestations in a row that were each left out twice. A lost block scores two: it would have
// been the evidence for the attestations before it.
constexpr std::size_t kCountedMax = 2;
constexpr std::size_t kFailingScore = 4;
// Low enough for a chain that does not finalize.
constexpr double kNetworkIncludedMin = 0.25;
// A wrong head vote costs a quarter of the attestation's reward, and the slot's sync committee messages. Healthy nodes have a
// few, so it takes twice as many as it takes misses.
constexpr double kWrongHeadWeight = 0.5;
// All our validators of a slot vote alike, so a block that divides the network says nothing about our nodes.
constexpr double kNetworkWrongHeadsMax = 1.0 / 3;

std::size_t minus(std::size_t from, std::size_t amount) { return from - std::min(from, amount); }

// Our losses beside those at the network's rates.
struct Losses {
    double misses{0};
    double wrong_heads{0};
    double expected_misses{0};
    double expected_wrong_heads{0};

    void add(const Losses& other) {
        misses += other.misses;
        wrong_heads += other.wrong_heads;
        expected_misses += other.expected_misses;
        expected_wrong_heads += other.expected_wrong_heads;
    }
    // Offline validators elsewhere may explain our misses, but never our wrong head votes.
    [[nodiscard]] double explained() const {
        return std::min(misses, expected_misses) + kWrongHeadWeight * expected_wrong_heads;
    }
    [[nodiscard]] double excess() const { return misses + kWrongHeadWeight * wrong_heads - explained(); }
};

// The published attestations that are included, or that two blocks have left out.
std::size_t judged_in(const SlotFigures& slot) {
    return slot.later_blocks >= kBlocksToJudge || slot.included == slot.published ? slot.published : 0;
}

std::size_t not_included_in(const SlotFigures& slot) { return judged_in(slot) == 0 ? 0 : slot.published - slot.included; }
std::size_t others_due(const SlotFigures& slot) { return minus(slot.all.due, slot.due); }
std::size_t others_included(const SlotFigures& slot) { return std::min(others_due(slot), minus(slot.all.included, slot.done)); }

// Whether the blocks have enough of the others' attestations for the absence of ours to be evidence.
bool network_is_included(const SlotFigures& slot) {
    return static_cast<double>(others_included(slot)) >= kNetworkIncludedMin * static_cast<double>(others_due(slot));
}

std::size_t own_wrong_heads(const SlotFigures& slot) {
    return judged_in(slot) > 0 && network_wrong_heads(slot) ? std::min(slot.included, slot.wrong_head) : 0;
}

// These two are what we would have had at the network's rates.
double expected_misses_in(const SlotFigures& slot) {
    if (others_due(slot) == 0) return 0;
    return static_cast<double>(judged_in(slot) * (others_due(slot) - others_included(slot))) /
           static_cast<double>(others_due(slot));
}

double expected_wrong_heads_in(const SlotFigures& slot) {
    return judged_in(slot) == 0 ? 0 : static_cast<double>(slot.included) * network_wrong_heads(slot).value_or(0);
}

struct LostShare {
    bool excessive{false};
    bool continues{false};
    Slot last{};
};

// A loss is over when the good slots since are more than twice as many as ever lay between two lossy ones. So an outage ends
// with the first good slot, and the loss of every fourth attestation does not seem to end three times in four. Up to two
// other lossy slots before or after an outage do not make it a recurring loss.
LostShare lost_share(std::span<const SlotFigures> slots, std::size_t SlotFigures::*unpublished) {
    LostShare share;
    double due = 0;
    Losses all;
    std::size_t evidence = 0;  // in slots with wrong head votes
    std::size_t good_slots = 0;
    std::size_t longest_gap = 0;
    std::vector<std::size_t> runs;  // the lengths of the runs of lossy slots
    bool lost_after_publishing = false;
    for (const SlotFigures& entry : slots) {
        const auto due_here = static_cast<double>(judged_in(entry) + entry.done_by_others + entry.*unpublished);
        const Losses here{static_cast<double>(not_included_in(entry) + entry.*unpublished),
                          static_cast<double>(own_wrong_heads(entry)), expected_misses_in(entry),
                          expected_wrong_heads_in(entry)};
        due += due_here;
        all.add(here);
        const bool pending = judged_in(entry) == 0 && entry.accepted > 0;
        const double all_here = due_here + (pending ? static_cast<double>(entry.accepted) : 0);
        if (pending) due += all_here - due_here;
        if (here.excess() > 0 && here.excess() >= kExcessShareMin * all_here) {
            if (evidence > 0) longest_gap = std::max(longest_gap, good_slots);
            evidence += here.misses > 0 ? kWrongHeadSlotsPerMiss : 1;
            if (runs.empty() || good_slots > 0) runs.push_back(0);
            ++runs.back();
            good_slots = 0;
            lost_after_publishing = not_included_in(entry) + own_wrong_heads(entry) > 0;
            share.last = entry.slot;
        } else if (pending ? !lost_after_publishing : due_here > 0) {
            ++good_slots;
        }
    }
    const double excess = all.excess();
    share.excessive = evidence >= kLossySlotsMin * kWrongHeadSlotsPerMiss && excess >= kExcessShareMin * due &&
                      excess >= kExcessMin + 2 * std::sqrt(all.explained());
    const std::size_t outage = runs.empty() ? 0 : std::ranges::max(runs);
    const bool one_outage = outage > kStraySlotsMax && std::reduce(runs.begin(), runs.end()) - outage <= kStraySlotsMax;
    share.continues = one_outage ? runs.back() == outage && good_slots == 0 : good_slots <= 2 * longest_gap;
    return share;
}

Slot last_sync_loss(std::span<const SlotFigures> slots) {
    const auto has_loss = [](const SyncCounts& counts) { return counts.included < counts.due; };
    const auto last = std::find_if(slots.rbegin(), slots.rend(),
                                   [&](const SlotFigures& slot) { return std::ranges::any_of(slot.tried_sync, has_loss); });
    return last == slots.rend() ? Slot{} : last->slot;
}

// After an outage, the figure still has the inclusions from before it. It stops being poor as soon as an attestation is
// published, and a hold or a doppelganger wait never makes it poor.
bool ends_with_inclusion(std::span<const SlotFigures> slots) {
    std::size_t later_slots = 0;
    for (const SlotFigures& slot : std::views::reverse(slots)) {
        if (slot.done > 0) return true;
        if (slot.due > 0) ++later_slots;
        if (later_slots > 1 || !slot.duties_known) break;
    }
    return false;
}

// A slot counts once none of its attestations is pending, so that the figure has all that were due in its range.
std::optional<Outcome> sum_results(std::span<const SlotFigures> slots) {
    Outcome sum;
    std::size_t unknown_slots = 0;
    for (const SlotFigures& slot : slots) {
        const bool counts = slot.pending == 0 && slot.due > slot.unknown;
        if ((counts || sum.due > 0) && (slot.pending + slot.unknown > 0 || !slot.duties_known)) ++unknown_slots;
        if (!counts) continue;
        if (sum.due == 0) sum.first_slot = slot.slot;
        sum.last_slot = slot.slot;
        sum.unknown_slots = unknown_slots;
        sum.due += slot.due - slot.unknown;
        sum.included += slot.done;
        for (const auto& [reason, count] : slot.missed) sum.missed[std::string{duties::code_of(reason)}] += count;
        if (slot.later_blocks < kBlocksToJudge && slot.done == 0) continue;
        if (network_wrong_heads(slot)) sum.wrong_head += slot.wrong_head;
        sum.network_due += others_due(slot);
        sum.network_included += others_included(slot);
    }
    sum.is_current = ends_with_inclusion(slots);
    return sum.due == 0 ? std::nullopt : std::optional{sum};
}

}  // namespace

std::optional<Check> check_of(duties::MissedReason reason) {
    using enum duties::MissedReason;
    switch (reason) {
        case kFenced:
        case kChainSplit:
        case kNotAdoptable: return {};
        case kTooFewNodes: return Check::kBeaconNodes;
        case kNoQuorum: return Check::kProtectors;
        case kRefused:
        case kBelowFloor: return Check::kRefusals;
        case kLockedOut: return Check::kLockedOut;
        case kDisputedCheckpoints: return Check::kCheckpoints;
        case kUnknownFork: return Check::kForks;
        case kSuspended: return Check::kDoppelganger;
        default: return Check::kInclusion;
    }
}

std::optional<double> network_wrong_heads(const SlotFigures& slot) {
    if (others_included(slot) == 0) return std::nullopt;
    const double share =
        static_cast<double>(minus(slot.all.wrong_head, slot.wrong_head)) / static_cast<double>(others_included(slot));
    return share <= kNetworkWrongHeadsMax ? std::optional{share} : std::nullopt;
}

// A floor covers the rest of an epoch, or the next one if it was set at the end of one.
bool OutcomeWindow::is_routine(duties::MissedReason reason, Epoch epoch) {
    if (reason != duties::MissedReason::kBelowFloor) return false;
    if (!floor_first_ || epoch > floor_last_ + 1) floor_first_ = epoch;
    floor_last_ = epoch;
    return epoch < *floor_first_ + kEpochs;
}

Loss OutcomeWindow::classify(const duties::SlotReport& report, duties::MissedReason reason,
                             const std::function<bool(Check)>& fails) {
    const std::optional<Check> check = check_of(reason);
    if (report.adopted || report.slot < since_ || !check) return Loss::kNone;
    // When catching up, a refusal means that the previous instance has attested.
    if ((report.caught_up && check != Check::kInclusion) || is_routine(reason, report.epoch)) return Loss::kNone;
    return check == Check::kInclusion || !fails(*check) ? Loss::kUnexplained : Loss::kExplained;
}

void OutcomeWindow::follow_clock(Slot now) {
    if (SlotSequencer::too_early(now_, now)) *this = OutcomeWindow{slots_per_epoch_, now};
}

void OutcomeWindow::update(std::span<const SlotFigures> slots, Slot now) {
    now_ = now;
    while (!slots.empty() && slots.front().slot < since_) slots = slots.subspan(1);
    sync_counts_ = count_sync_messages(slots, now);
    sync_loss_ = find_sync_loss(slots, now);
    const std::span<const SlotFigures> window = trim(slots);
    figure_ = sum_results(window);
    if (figure_) figure_->sync = sync_counts_;
    last_loss_ = {};
    loss_ = total_loss(window, last_loss_);
    const LostShare unexplained = lost_share(window, &SlotFigures::unexplained);
    if (loss_.empty() && unexplained.excessive && unexplained.continues) {
        loss_ = "attestations keep failing";
        if (figure_) loss_ = (figure_->included < figure_->due ? "only " : "") + figure_->text();
    }
    last_loss_ = std::max(last_loss_, unexplained.last);
    if (!sync_loss_.empty()) last_loss_ = std::max(last_loss_, last_sync_loss(slots));
    if (figure_) {
        const LostShare all = lost_share(window, &SlotFigures::losses);
        figure_->poor = !loss_.empty() || (all.excessive && all.continues);
    }
    const bool whole = figure_ && figure_->included >= kDueMin && is_whole();
    confirmed_ = whole && loss_.empty() && !unexplained.excessive && sync_loss_.empty();
}

// Even a single validator has enough duties in one more epoch than kDueMin.
std::span<const SlotFigures> OutcomeWindow::trim(std::span<const SlotFigures> slots) const {
    std::size_t due = 0;
    for (std::size_t i = slots.size(); i-- > 0;) {
        const std::uint64_t epochs = due < kDueMin ? kDueMin + 1 : kEpochs;
        if (slots[i].slot + epochs * slots_per_epoch_ < now_) return slots.subspan(i + 1);
        due += judged_in(slots[i]) + slots[i].losses + slots[i].done_by_others;
    }
    return slots;
}

// A total loss needs less evidence than a share: the slots since the last one of which anything was included.
std::string OutcomeWindow::total_loss(std::span<const SlotFigures> slots, Slot& last) const {
    std::size_t lossy = 0;
    std::size_t attestations = 0;
    std::size_t blocks = 0;
    std::size_t score = 0;
    Slot newest;
    // However few of the others' attestations are included, a whole window without one of ours is no chance.
    const bool none_in_window =
        figure_ && figure_->included == 0 && figure_->network_included > 0 && figure_->due >= kDueMin && is_whole();
    for (auto entry = slots.rbegin(); entry != slots.rend() && entry->included + entry->done_by_others == 0; ++entry) {
        const SlotFigures& chain = *entry;
        const std::size_t missing = none_in_window || network_is_included(chain) ? chain.published : 0;
        if (missing == 0 && !chain.block_lost) continue;
        if (lossy++ == 0) newest = chain.slot;
        attestations += missing;
        blocks += chain.block_lost ? 1 : 0;
        score += std::min(missing, kCountedMax) * std::min(chain.later_blocks, kCountedMax);
        score += chain.block_lost ? kCountedMax : 0;
    }
    if (lossy < kLossySlotsMin || score < kFailingScore) return {};
    last = newest;
    const std::string where = " of the last " + std::to_string(lossy) + " slots with duties";
    const std::string missing = count_text(attestations, "attestation");
    if (blocks == 0) return "none of the " + missing + where + " is in a block with the correct target";
    return (attestations == 0 ? "" : missing + " and ") + count_text(blocks, "block") + where + " did not reach the chain";
}

}  // namespace holdfast::validator
