#include "healthcheck/slot_history.hpp"

#include <algorithm>
#include <map>

#include "shared/base/text.hpp"

namespace holdfast::healthcheck {

namespace {

using duties::DutyKind;

void add_missed(SlotOutcome& outcome, DutyKind duty, const std::map<duties::MissedReason, duties::MissedDuties>& missed) {
    for (const auto& [reason, what] : missed) {
        const auto same = std::ranges::find_if(
            outcome.missed, [&, reason = reason](const auto& old) { return old.duty == duty && old.reason == reason; });
        if (same != outcome.missed.end()) {
            same->count += what.count;
        } else if (outcome.missed.size() < SlotHistory::kMissedMax) {
            outcome.missed.push_back({duty, reason, what.count, shortened(what.detail, SlotHistory::kDetailMax)});
        }
    }
}

}  // namespace

SlotOutcome* SlotHistory::find(Slot slot, Epoch epoch) {
    const auto place = std::ranges::find_if(slots_, [slot](const SlotOutcome& old) { return old.slot <= slot; });
    if (place != slots_.end() && place->slot == slot) return &*place;
    if (place == slots_.end() && slots_.size() == kSlotsMax) return nullptr;  // older than every retained slot
    SlotOutcome fresh;
    fresh.slot = slot;
    fresh.epoch = epoch;
    const auto index = place - slots_.begin();
    slots_.insert(place, std::move(fresh));
    if (slots_.size() > kSlotsMax) slots_.pop_back();
    return &slots_[static_cast<std::size_t>(index)];
}

void SlotHistory::note(const duties::SlotReport& report) {
    SlotOutcome* outcome = find(report.slot, report.epoch);
    if (outcome == nullptr) return;
    outcome->due = std::max(outcome->due, report.due);
    if (report.only_decided) return;
    outcome->performed = true;
    outcome->attested = std::min(outcome->attested + report.attested, outcome->due);
    outcome->waiting = report.waiting;
    add_missed(*outcome, DutyKind::kAttestation, report.missed);
}

void SlotHistory::note(const duties::DutyReport& report) {
    SlotOutcome* outcome = find(report.slot, report.epoch);
    if (outcome == nullptr) return;
    if (report.kind == DutyKind::kProposal && report.due > 0) outcome->block_due = true;
    if (report.only_decided) return;
    outcome->performed = true;
    if (report.kind == DutyKind::kProposal && report.done > 0) outcome->block_done = true;
    add_missed(*outcome, report.kind, report.missed);
}

void SlotHistory::awake(Slot slot) {
    // Discard slots that were recorded while the clock was ahead.
    std::erase_if(slots_, [slot](const SlotOutcome& outcome) { return outcome.slot > slot + 1; });
    while (!awake_.empty() && awake_.back().first > slot) awake_.pop_back();
    if (!awake_.empty() && awake_.back().last + 1 >= slot) {
        awake_.back().last = slot;
        return;
    }
    awake_.push_back({slot, slot});
    if (awake_.size() > kAwakeMax) awake_.pop_front();
}

}  // namespace holdfast::healthcheck
