#include "shared/validator/inclusion.hpp"

#include <algorithm>
#include <utility>

#include "shared/base/bounded_sleep.hpp"
#include "shared/base/log.hpp"
#include "shared/base/text.hpp"
#include "shared/base/tick.hpp"

namespace holdfast::validator {

namespace {

// A block that no node has (many don't keep the chain's first one) is asked for again after so many slots.
constexpr std::uint64_t kNobodyHasIt = 8;

std::string of(std::size_t count, std::size_t all) { return std::to_string(count) + " of " + std::to_string(all); }

}  // namespace

InclusionCheck::InclusionCheck(Clock& clock, beacon::BeaconNodes& nodes, const ethereum::SlotClock& slots, InclusionHooks hooks)
    : clock_{clock},
      nodes_{nodes},
      slots_{slots},
      hooks_{std::move(hooks)},
      book_{nodes.spec().slots_per_epoch()},
      window_{nodes.spec().slots_per_epoch()} {}

void InclusionCheck::expect(const ethereum::AttestationData& data, const std::vector<beacon::AttesterDuty>& duties) {
    book_.expect(data, duties);
}

void InclusionCheck::watch(Epoch epoch, std::vector<beacon::AttesterDuty> duties) {
    book_.watch(epoch, std::move(duties));
    presences_.insert_or_assign(epoch, std::nullopt);
}

std::optional<InclusionBook::Presence> InclusionCheck::presence(Epoch epoch) const {
    const auto found = presences_.find(epoch);
    return found == presences_.end() ? std::nullopt : found->second;
}

void InclusionCheck::end_watch(Epoch epoch) {
    book_.end_watch(epoch);
    presences_.erase(epoch);
}

void InclusionCheck::look_who_votes() {
    for (auto& [epoch, presence] : presences_) {
        if (!presence) presence = book_.presence(epoch);
    }
}

void InclusionCheck::look_for_first_vote() {
    if (first_vote_) return;
    first_vote_ = book_.first_in_chain();
    if (!first_vote_) return;
    log_info(
        "The first attestation since startup is in the chain: slot {}, {}, included in the block "
        "of slot {}",
        first_vote_->slot.value, count_text(first_vote_->validators, "validator", "validators"), first_vote_->block_slot.value);
}

void InclusionCheck::judge_sync_messages() {
    for (const auto& [slot, bits] : book_.sync_aggregates(slots_.slot_at(clock_.now())))
        window_.sync().on_aggregate(slot, bits);
}

// Once a slot, when its own duties are done.
Task<void> InclusionCheck::run() {
    const Duration slot_duration = nodes_.spec().slot_duration();
    for (;;) {
        const Slot slot = slots_.slot_at(clock_.now());
        co_await sleep_until(clock_, at_slot_tick(clock_, slots_.start_of(slot) + slot_duration * 3 / 4, slot_duration));
        co_await fetch_missing();
        judge_sync_messages();
        window_.update(book_.latest(window_.since()), slots_.slot_at(clock_.now()));
        look_who_votes();
        look_for_first_vote();
        settle(slots_.slot_at(clock_.now()));
        count_votes(slots_.slot_at(clock_.now()));
        fetched_.notify_all();
        co_await sleep_until_at_most(clock_, slots_.start_of(slot + 1), slot_duration / 4);
    }
}

Task<void> InclusionCheck::fetch_missing() {
    for (;;) {
        const std::optional<Root> root = book_.missing_block();
        const Slot now = slots_.slot_at(clock_.now());
        if (!root || (*root == nobody_has_ && now < ask_again_)) co_return;
        const SteadyTime deadline = clock_.steady() + nodes_.spec().slot_duration() / 4;
        const Result<beacon::ChainBlock> block = co_await nodes_.first(&beacon::BeaconNode::block, deadline, to_hex(*root));
        if (!block) {
            if (block.error().code == ErrorCode::kNotFound) {
                nobody_has_ = *root;
                ask_again_ = now + kNobodyHasIt;
            }
            // Again in the next slot: newer ones come before it.
            log_debug("Cannot fetch block {}: {}", to_hex(*root), block.error().message);
            co_return;
        }
        book_.on_block(*root, block.value());
    }
}

void InclusionCheck::settle(Slot now) {
    for (const InclusionReport& report : book_.settle(now)) {
        const auto sum = epochs_.try_emplace(report.epoch).first;
        sum->second.epoch = report.epoch;
        sum->second.slot = nodes_.spec().first_slot(report.epoch);
        sum->second.add(report);
        if (report.blocks_orphaned > 0) {
            log_warn("Slot {}: our block was published but is not in the chain{}", report.slot.value,
                     report.orphaned_by.suffix("; "));
        }
        if (report.payloads_skipped > 0) {
            log_warn("Slot {}: our block is in the chain, but the next block skipped its payload, so its fees are lost{}",
                     report.slot.value, report.orphaned_by.suffix("; "));
        }
        if (hooks_.on_slot) hooks_.on_slot(report);
    }
    close_epochs(now);
}

// A few at most: what was left out while this machine slept comes later.
void InclusionCheck::count_votes(Slot now) {
    for (int slots = 0; slots < 3; ++slots) {
        const std::optional<EpochParticipation> epoch = book_.count_votes(now);
        if (epoch && hooks_.on_votes) hooks_.on_votes(*epoch);
    }
}

void InclusionCheck::close_epochs(Slot now) {
    while (!epochs_.empty() && book_.settled(nodes_.spec().first_slot(epochs_.begin()->first + 1) - 1, now)) {
        last_epoch_ = epochs_.begin()->second;
        epochs_.erase(epochs_.begin());
        log_info("Inclusion: {}", describe(*last_epoch_));
        if (hooks_.on_epoch) hooks_.on_epoch(*last_epoch_);
    }
}

std::string describe(const InclusionReport& report) {
    const std::size_t included = report.included_count();
    const auto next = report.included.find(1);
    const std::size_t in_next_slot = next == report.included.end() ? 0 : next->second;
    std::string text = "epoch " + to_string(report.epoch) + ": " + of(included, report.published) +
                       " attestations are in the chain, " + std::to_string(in_next_slot) +
                       " of them in the next slot; head correct " +
                       of(report.head_right, report.head_right + report.head_wrong) + ", target correct " +
                       of(report.target_right, report.target_right + report.target_wrong);
    if (report.missed > 0) text += "; " + std::to_string(report.missed) + " were not included within an epoch";
    if (report.unknown > 0) text += "; the inclusion of " + std::to_string(report.unknown) + " is unknown";
    const std::size_t blocks = report.blocks_in_chain + report.blocks_orphaned;
    if (blocks > 0) text += "; " + of(report.blocks_in_chain, blocks) + " blocks are in the chain";
    if (report.payloads_skipped > 0) text += ", " + std::to_string(report.payloads_skipped) + " without their payload";
    text += report.missed_by.suffix("; not included: ");
    return text;
}

}  // namespace holdfast::validator
