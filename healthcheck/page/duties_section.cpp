#include <algorithm>
#include <map>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "healthcheck/page/missed.hpp"
#include "healthcheck/page/sections.hpp"
#include "healthcheck/restart_advice.hpp"
#include "shared/page/components.hpp"
#include "shared/page/number_text.hpp"

namespace holdfast::healthcheck {

namespace {

using page::Html;
using page::write_tile;

constexpr std::uint64_t kEpochsBefore = 4;

// One slot in the grid.
struct Cell {
    std::string_view css_class;  // CSS class
    std::string_view word;       // for screen readers
    std::string sentence;
};

bool is_unknown(const SlotOutcome& outcome) { return outcome.unknown > 0 || !outcome.duties_known; }

std::string tooltip_of(const SlotOutcome& outcome) {
    std::vector<std::string> parts;
    if (outcome.due > 0) parts.push_back(std::to_string(outcome.attested) + " of " + std::to_string(outcome.due) + " attested");
    if (outcome.block_done) parts.emplace_back("block proposed");
    if (outcome.waiting > 0)
        parts.push_back(std::to_string(outcome.waiting) + " signed, but not yet accepted by a beacon node");
    for (const MissedInSlot& missed : outcome.missed)
        parts.push_back("missed " + duties_text(missed.count, missed.duty) + ": " + why_text(missed.reason, missed.detail));
    if (outcome.pending > 0) parts.push_back(std::to_string(outcome.pending) + " not yet seen in a block");
    if (outcome.unknown > 0) parts.push_back(std::to_string(outcome.unknown) + " unknown, because blocks are missing");
    if (!outcome.duties_known) parts.emplace_back("what was due is unknown");
    if (parts.empty()) parts.emplace_back("all duties done");
    if (!outcome.performed) parts.emplace_back("this instance was off duty");
    std::string text = "slot " + to_string(outcome.slot);
    for (std::size_t i = 0; i < parts.size(); ++i) text += (i == 0 ? ": " : "; ") + parts[i];
    return text;
}

Cell cell_of(const SlotOutcome& outcome) {
    std::string text = tooltip_of(outcome);
    if (!outcome.missed.empty()) {
        const bool all = outcome.attested == 0 && !outcome.block_done;
        return {all ? "missed" : "part", all ? "missed" : "partly missed", std::move(text)};
    }
    if (is_unknown(outcome)) return {"gone", "not known", std::move(text)};
    if (outcome.waiting + outcome.pending > 0) return {"waiting", "pending", std::move(text)};
    if (outcome.block_done) return {"done block", "block proposed", std::move(text)};
    if (!outcome.performed) return {"off", "done elsewhere", std::move(text)};
    return {"done", "done", std::move(text)};
}

Cell cell_of(const UpcomingSlot& coming) {
    std::string text = "slot " + to_string(coming.slot) + ": ";
    if (coming.block) text += "a proposal is due";
    if (coming.attestations > 0) {
        text += (coming.block ? ", and " : "") + page::count_text(coming.attestations, "attestation") +
                (coming.block               ? ""
                 : coming.attestations == 1 ? " is due"
                                            : " are due");
    }
    if (coming.block) return {"ahead block", "block due", std::move(text)};
    return {"ahead", "due", std::move(text)};
}

// The duties of the current slot are reported one by one, and those that need no quorum may finish long before the others.
bool is_still_due(const UpcomingSlot& coming, const SlotOutcome& outcome) {
    if (coming.slot != outcome.slot || !outcome.missed.empty()) return false;
    return (coming.attestations > 0 && outcome.attested + outcome.waiting == 0) || (coming.block && !outcome.block_done);
}

class SlotGrid {
public:
    explicit SlotGrid(const StatusDocument& status) : status_{status} {
        for (const UpcomingSlot& coming : status.coming) cells_.emplace(coming.slot, cell_of(coming));
        for (const SlotOutcome& outcome : status.slots) {
            if (!status.coming.empty() && is_still_due(status.coming.front(), outcome)) continue;
            cells_.insert_or_assign(outcome.slot, cell_of(outcome));
        }
    }

    void write(Html& html) const {
        const Epoch now = *status_.epoch;
        Epoch first = now;
        if (!status_.slots.empty()) first = std::min(first, status_.slots.back().epoch);
        if (now - first > kEpochsBefore) first = now - kEpochsBefore;
        Epoch last = now;
        if (!status_.coming.empty()) last = std::max(last, Epoch{status_.coming.back().slot.value / status_.slots_per_epoch});
        html.element("table", {{"class", "slots"}, {"role", "grid"}, {"aria-labelledby", "slots"}}, [&] {
            for (Epoch epoch = first; epoch <= last; ++epoch) write_epoch(html, epoch);
        });
    }

private:
    const StatusDocument& status_;
    std::map<Slot, Cell> cells_;

    void write_epoch(Html& html, Epoch epoch) const {
        html.element("tr", {{"role", "row"}}, [&] {
            html.element("th", {{"scope", "row"}, {"role", "rowheader"}}, "epoch " + to_string(epoch));
            for (std::uint64_t i = 0; i < status_.slots_per_epoch; ++i) {
                write_slot(html, Slot{epoch.value * status_.slots_per_epoch + i});
            }
        });
    }

    void write_slot(Html& html, Slot slot) const {
        const auto found = cells_.find(slot);
        const Cell cell = found != cells_.end() ? found->second : empty_cell(slot);
        std::string css_class{cell.css_class};
        if (slot == *status_.slot) css_class += " now";
        html.element("td", {{"class", css_class}, {"role", "gridcell"}, {"title", cell.sentence}}, [&] {
            if (!cell.word.empty()) html.element("span", {{"class", "unseen"}}, cell.word);
        });
    }

    // The cell for a slot in which the record has no duty.
    [[nodiscard]] Cell empty_cell(Slot slot) const {
        const std::string name = "slot " + to_string(slot) + ": ";
        if (slot < *status_.slot && (status_.awake.empty() || slot < status_.awake.front().first)) {
            return {"gone", "not known", name + "unknown, because this process was not running"};
        }
        if (slot >= *status_.slot && !knows_duties_of(Epoch{slot.value / status_.slots_per_epoch}))
            return {"gone", "not known", name + "what is due is not known yet"};
        return {"none", "", name + "no duty"};
    }

    // Every active validator attests once in each epoch. Future duties of suspended keys are not listed.
    [[nodiscard]] bool knows_duties_of(Epoch epoch) const {
        if (status_.held_back > 0) return false;
        if (status_.stake && status_.active_validators == 0) return true;
        if (!status_.coming.empty() && status_.coming.back().slot.value / status_.slots_per_epoch >= epoch.value) return true;
        return std::ranges::any_of(status_.slots,
                                   [epoch](const SlotOutcome& one) { return one.epoch == epoch && one.due > 0; });
    }
};

void write_legend(Html& html) {
    struct Kind {
        std::string_view css_class;
        std::string_view word;
    };
    constexpr Kind kKinds[] = {{"done", "done"},       {"done block", "block proposed"},
                               {"waiting", "pending"}, {"part", "partly missed"},
                               {"missed", "missed"},   {"off", "done elsewhere"},
                               {"ahead", "due"},       {"ahead block", "proposal due"},
                               {"none", "no duty"},    {"gone", "not known"}};
    html.element("p", {{"class", "legend"}, {"aria-hidden", "true"}}, [&] {
        for (const Kind& kind : kKinds) {
            html.element("span", {}, [&] {
                html.element("i", {{"class", kind.css_class}}, "");
                html.text(kind.word);
            });
        }
    });
}

void write_missed(Html& html, const StatusDocument& status) {
    const std::vector<MissedSum> sums = sum_missed_duties(status, Epoch{0});
    const auto unknown = static_cast<std::size_t>(std::ranges::count_if(status.slots, is_unknown));
    if (unknown > 0) {
        html.element("p", {{"class", "faint"}}, "The results of " + page::count_text(unknown, "slot") + " are unknown.");
    } else if (sums.empty() && !status.awake.empty()) {
        html.element("p", {{"class", "faint"}}, "Nothing was missed since slot " + to_string(status.awake.front().first) + ".");
    }
    if (sums.empty()) return;
    html.element("details", {}, [&] {
        html.element("summary", {}, "Missed duties");
        html.element("table", {{"class", "rows"}}, [&] {
            page::write_head(html, {"Slots", "Missed", "Why", "Validators"});
            html.element("tbody", {}, [&] {
                for (const MissedSum& sum : sums) {
                    html.element("tr", {}, [&] {
                        html.element("th", {{"scope", "row"}, {"class", "number"}}, slots_text(sum.first, sum.last));
                        html.element("td", {}, duties_text(sum.count, sum.duty));
                        html.element("td", {{"class", "wide"}}, why_text(sum.reason, sum.detail));
                        html.element("td", {{"class", "wide"}}, validators_text(sum));
                    });
                }
            });
        });
    });
}

// The time until the start of `slot`.
std::string time_until_text(const StatusDocument& status, Slot slot) {
    constexpr std::uint64_t kFar = 1'000'000;
    const std::uint64_t slots = slot > *status.slot ? std::min(slot - *status.slot, kFar) : 0;
    const Duration left = static_cast<std::int64_t>(slots) * status.slot_duration - status.into_slot;
    return left < std::chrono::seconds{1} ? "now" : "in " + page::age_text(left);
}

// Strips the "safe now" or "not now" prefix, which the tile already shows as its value.
std::string_view without_verdict(std::string_view sentence) {
    for (const std::string_view verdict : {kRestartSafe, kRestartUnsafe}) {
        if (sentence.starts_with(verdict)) return sentence.substr(verdict.size());
    }
    return sentence;
}

void write_last_epoch(Html& html, const StatusDocument& status) {
    if (status.epoch->value == 0) return;
    const Epoch last = *status.epoch - 1;
    std::size_t due = 0;
    std::size_t attested = 0;
    std::size_t pending = 0;
    bool known = !status.awake.empty() && status.awake.front().first.value <= last.value * status.slots_per_epoch;
    for (const SlotOutcome& outcome : status.slots) {
        if (outcome.epoch != last) continue;
        known = known && !is_unknown(outcome);
        std::size_t decided = outcome.attested;
        for (const MissedInSlot& missed : outcome.missed)
            decided += missed.duty == duties::DutyKind::kAttestation ? missed.count : 0;
        due += outcome.due;
        attested += outcome.attested;
        pending += outcome.due - std::min(outcome.due, decided);
    }
    const std::string epoch = "epoch " + to_string(last);
    if (!known) return write_tile(html, "Last epoch", "unknown", "this instance has not seen all of " + epoch);
    if (due == 0) return write_tile(html, "Last epoch", "none", "no attestation was due in " + epoch);
    write_tile(html, "Last epoch", std::to_string(attested) + " of " + std::to_string(due),
               "attestations of " + epoch + (pending > 0 ? "; " + std::to_string(pending) + " pending" : ""),
               attested + pending == due);
}

}  // namespace

void write_duty_tiles(Html& html, const StatusDocument& status) {
    if (!status.slot || status.slots_per_epoch == 0) return;
    const RestartAdvice& restart = status.restart;
    std::string number = restart.safe_now ? "safe now" : "not safe now";
    // A window shorter than a slot is not worth showing: a restart that begins now finishes in time.
    if (restart.safe_for && *restart.safe_for >= status.slot_duration) number = "safe for " + page::age_text(*restart.safe_for);
    write_tile(html, "A restart is", number, without_verdict(restart.sentence), restart.safe_now);
    const std::string block = restart.next_proposal ? "next proposal " + time_until_text(status, *restart.next_proposal)
                                                    : std::string{"no proposal is scheduled"};
    write_tile(html, "Next attestation", restart.next_attestation ? time_until_text(status, *restart.next_attestation) : "none",
               block);
    write_last_epoch(html, status);
}

void write_slots(Html& html, const StatusDocument& status) {
    if (!status.slot || status.slots_per_epoch == 0) return;
    html.element("section", {{"aria-labelledby", "slots"}}, [&] {
        html.element("h2", {{"id", "slots"}}, "Duties, slot by slot");
        SlotGrid{status}.write(html);
        html.element("p", {{"class", "said"}, {"id", "said"}, {"data-own", ""}, {"role", "status"}}, "");
        write_legend(html);
        write_missed(html, status);
        if (!status.has_earnings) return;
        html.element("p", {{"class", "faint"}}, [&] {
            html.element("a", {{"href", "earnings?form=page&days=1#missed"}}, "Earlier missed duties");
            html.text(", also from before a restart, are in the history.");
        });
    });
}

}  // namespace holdfast::healthcheck
