#include "shared/validator/reports/outcome_window.hpp"

#include <algorithm>
#include <cmath>
#include <numeric>

#include "shared/base/text.hpp"
#include "shared/validator/clock/slot_sequencer.hpp"

namespace holdfast::validator {

namespace {

// One block may leave out a late aggregate.
constexpr std::size_t kBlocksToJudge = 2;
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

std::size_t OutcomeWindow::Entry::judged() const {
    return chain.later_blocks >= kBlocksToJudge || chain.included == chain.published ? chain.published : 0;
}

std::size_t OutcomeWindow::Entry::others() const {
    std::size_t ours = chain.published;
    for (const auto& [reason, count] : missed) ours += count;
    return minus(chain.all_due, ours);
}

std::size_t OutcomeWindow::Entry::network_included() const {
    return std::min(network_due(), minus(chain.all_included, chain.included));
}

bool OutcomeWindow::Entry::network_is_included() const {
    return static_cast<double>(minus(chain.all_included, chain.included)) >=
           kNetworkIncludedMin * static_cast<double>(others());
}

std::optional<double> OutcomeWindow::Entry::network_wrong_heads() const {
    if (network_included() == 0) return std::nullopt;
    const double share =
        static_cast<double>(minus(chain.all_wrong_head, chain.wrong_head)) / static_cast<double>(network_included());
    return share <= kNetworkWrongHeadsMax ? std::optional{share} : std::nullopt;
}

double OutcomeWindow::Entry::expected_misses() const {
    if (network_due() == 0) return 0;
    return static_cast<double>(judged() * (network_due() - network_included())) / static_cast<double>(network_due());
}

double OutcomeWindow::Entry::expected_wrong_heads() const {
    return static_cast<double>(chain.included) * network_wrong_heads().value_or(0);
}

// A floor covers the rest of an epoch, or the next one if it was set at the end of one.
bool OutcomeWindow::is_routine(duties::MissedReason reason, Epoch epoch) {
    if (reason != duties::MissedReason::kBelowFloor) return false;
    if (!floor_first_ || epoch > floor_last_ + 1) floor_first_ = epoch;
    floor_last_ = epoch;
    return epoch < *floor_first_ + kEpochs;
}

void OutcomeWindow::on_report(const duties::SlotReport& report, const std::function<bool(Check)>& fails) {
    if (report.adopted || report.only_decided || report.slot < since_) return;
    Entry& entry = entries_[report.slot];
    entry.accepted += report.attested;
    for (const auto& [reason, missed] : report.missed) {
        const std::optional<Check> check = check_of(reason);
        // When catching up, a refusal means that the previous instance has attested.
        if (!check || (report.caught_up && check != Check::kInclusion)) continue;
        entry.missed[reason] += missed.count;
        if (is_routine(reason, report.epoch)) continue;
        entry.losses += missed.count;
        if (check == Check::kInclusion || !fails(*check)) entry.unexplained += missed.count;
    }
    evaluate();
}

void OutcomeWindow::on_suspended(Slot slot, std::size_t validators) {
    const std::uint64_t place = slot.value % slots_per_epoch_;
    const std::size_t due = validators * (place + 1) / slots_per_epoch_ - validators * place / slots_per_epoch_;
    if (due > 0 && slot >= since_) entries_[slot].suspended = due;
}

void OutcomeWindow::update(const std::vector<SlotInclusion>& slots, Slot now) {
    const Slot newest = entries_.empty() ? now_ : std::max(now_, entries_.rbegin()->first);
    if (SlotSequencer::too_early(newest, now)) *this = OutcomeWindow{slots_per_epoch_, now};
    now_ = now;
    for (const SlotInclusion& slot : slots) {
        if (slot.slot >= since_ && !SlotSequencer::too_early(slot.slot, now)) entries_[slot.slot].chain = slot;
    }
    trim();
    sync_.update(now);
    evaluate();
}

// Even a single validator has enough duties in one more epoch than kDueMin.
void OutcomeWindow::trim() {
    std::size_t due = 0;
    for (auto entry = entries_.rbegin(); entry != entries_.rend(); ++entry) {
        const std::uint64_t epochs = due < kDueMin ? kDueMin + 1 : kEpochs;
        if (entry->first + epochs * slots_per_epoch_ < now_) {
            entries_.erase(entries_.begin(), entry.base());
            return;
        }
        due += entry->second.judged() + entry->second.losses;
    }
}

void OutcomeWindow::evaluate() {
    figure_ = sum();
    loss_ = total_loss(last_loss_);
    const Share unexplained = lost_share(&Entry::unexplained);
    if (figure_) {
        const Share all = lost_share(&Entry::losses);
        if (loss_.empty() && unexplained.excessive && unexplained.continues) {
            loss_ = (figure_->included < figure_->due ? "only " : "") + figure_->text();
            last_loss_ = unexplained.last;
        }
        figure_->poor = !loss_.empty() || (all.excessive && all.continues);
    }
    const bool whole = figure_ && figure_->included >= kDueMin && now_ >= since_ + kEpochs * slots_per_epoch_;
    confirmed_ = whole && loss_.empty() && !unexplained.excessive && sync_.loss().empty();
}

std::optional<Outcome> OutcomeWindow::sum() const {
    Outcome sum;
    for (const auto& [slot, entry] : entries_) {
        const std::size_t before = sum.due;
        const auto miss = [&sum](std::string_view reason, std::size_t count) {
            if (count > 0) sum.missed[std::string{reason}] += count;
            sum.due += count;
        };
        miss("not_included", entry.not_included());
        miss("suspended", entry.suspended);
        for (const auto& [reason, count] : entry.missed) miss(duties::code_of(reason), count);
        const std::size_t included = entry.judged() - entry.not_included();
        sum.due += included;
        sum.included += included;
        sum.wrong_head += entry.wrong_heads();
        sum.network_due += entry.network_due();
        sum.network_included += entry.network_included();
        if (before == 0) sum.first_slot = slot;
        if (sum.due > before) sum.last_slot = slot;
    }
    if (sum.due == 0) return std::nullopt;
    sum.sync = sync_.counts();
    return sum;
}

// A loss is over when the good slots since are more than twice as many as ever lay between two lossy ones. So an outage ends
// with the first good slot, and the loss of every fourth attestation does not seem to end three times in four. Up to two
// other lossy slots before or after an outage do not make it a recurring loss.
OutcomeWindow::Share OutcomeWindow::lost_share(std::size_t Entry::*unpublished) const {
    Share share;
    double due = 0;
    Losses all;
    std::size_t evidence = 0;  // in slots with wrong head votes
    std::size_t good_slots = 0;
    std::size_t longest_gap = 0;
    std::vector<std::size_t> runs;  // the lengths of the runs of lossy slots
    bool lost_after_publishing = false;
    for (const auto& [slot, entry] : entries_) {
        const auto due_here = static_cast<double>(entry.judged() + entry.*unpublished);
        const Losses here{static_cast<double>(entry.not_included() + entry.*unpublished),
                          static_cast<double>(entry.wrong_heads()), entry.expected_misses(), entry.expected_wrong_heads()};
        due += due_here;
        all.add(here);
        const bool pending = entry.judged() == 0 && entry.accepted > 0;
        const double all_here = due_here + (pending ? static_cast<double>(entry.accepted) : 0);
        if (pending) due += all_here - due_here;
        if (here.excess() > 0 && here.excess() >= kExcessShareMin * all_here) {
            if (evidence > 0) longest_gap = std::max(longest_gap, good_slots);
            evidence += here.misses > 0 ? kWrongHeadSlotsPerMiss : 1;
            if (runs.empty() || good_slots > 0) runs.push_back(0);
            ++runs.back();
            good_slots = 0;
            lost_after_publishing = entry.not_included() + entry.wrong_heads() > 0;
            share.last = slot;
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

// A total loss needs less evidence than a share: the slots since the last one of which anything was included.
std::string OutcomeWindow::total_loss(Slot& last) const {
    std::size_t slots = 0;
    std::size_t attestations = 0;
    std::size_t blocks = 0;
    std::size_t score = 0;
    Slot newest;
    // However few of the others' attestations are included, a whole window without one of ours is no chance.
    const bool none_in_window = figure_ && figure_->included == 0 && figure_->network_included > 0 && figure_->due >= kDueMin &&
                                now_ >= since_ + kEpochs * slots_per_epoch_;
    for (auto entry = entries_.rbegin(); entry != entries_.rend() && entry->second.chain.included == 0; ++entry) {
        const SlotInclusion& chain = entry->second.chain;
        const std::size_t missing = none_in_window || entry->second.network_is_included() ? chain.published : 0;
        if (missing == 0 && !chain.block_lost) continue;
        if (slots++ == 0) newest = entry->first;
        attestations += missing;
        blocks += chain.block_lost ? 1 : 0;
        score += std::min(missing, kCountedMax) * std::min(chain.later_blocks, kCountedMax);
        score += chain.block_lost ? kCountedMax : 0;
    }
    if (slots < kLossySlotsMin || score < kFailingScore) return {};
    last = newest;
    const std::string where = " of the last " + std::to_string(slots) + " slots with duties";
    const std::string missing = count_text(attestations, "attestation");
    if (blocks == 0) return "none of the " + missing + where + " is in a block with the correct target";
    return (attestations == 0 ? "" : missing + " and ") + count_text(blocks, "block") + where + " did not reach the chain";
}

}  // namespace holdfast::validator
