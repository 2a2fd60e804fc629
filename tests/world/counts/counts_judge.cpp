#include "tests/world/counts/counts_judge.hpp"

#include <algorithm>

#include "tests/world/counts/chain_counts.hpp"
#include "tests/world/counts/hung_signer.hpp"
#include "tests/world/counts/markup.hpp"
#include "tests/world/judge/messages.hpp"
#include "tests/world/machine_faults.hpp"

namespace holdfast::world {

namespace {

// A summary may be wrong in fewer consecutive slots, while duty moves.
constexpr std::uint64_t kWrongSummarySlots = 3;
// Each surface is read at least once in so many slots.
constexpr std::uint64_t kReadingSlots = 4;

std::string surface_name(Surface surface) { return std::string{kSurfaceNames.at(static_cast<std::size_t>(surface))}; }

std::string counted_name(Counted duty) { return std::string{kCountedNames.at(static_cast<std::size_t>(duty))}; }

std::string range_text(std::uint64_t first, std::uint64_t last) {
    return std::to_string(first) + (first == last ? "" : " to " + std::to_string(last));
}

class CountsJudge {
public:
    CountsJudge(const Scenario& scenario, const Recording& recording, const std::vector<Reading>& readings)
        : scenario_{with_effects(scenario)}, recording_{recording}, readings_{readings}, last_slot_{readings.back().slot} {}

    Judgement judge() {
        for (const std::string& error : recording_.errors) fail("error of the world", error);
        for (const Reading& reading : readings_) {
            if (is_on_other_branch(reading)) continue;
            for (const Figure& figure : reading.figures) judge_figure(reading, figure);
            judge_summaries(reading);
        }
        judge_counters();
        judge_silence();
        judge_notifications();
        judge_lost_proposals();
        if (const std::string problem = judge_hung_signer(scenario_, recording_); !problem.empty())
            fail("hung signer", problem);
        return judgement_;
    }

private:
    const Scenario scenario_;
    const Recording& recording_;
    const std::vector<Reading>& readings_;
    const std::uint64_t last_slot_;
    Judgement judgement_;
    std::set<std::string> kinds_;
    std::map<std::pair<std::size_t, Surface>, std::uint64_t> false_alarms_;  // consecutive ones, by instance

    void fail(const std::string& kind, const std::string& details) {
        if (!kinds_.insert(kind).second) return;
        judgement_.violation += (judgement_.violation.empty() ? "counts: " : "\n    counts: ") + kind + ": " + details;
    }

    [[nodiscard]] std::string place_of(const Reading& reading) const {
        return scenario_.name(reading.instance) + " in slot " + std::to_string(reading.slot);
    }

    // Its node shows it another live chain, and it cannot know which one will last.
    [[nodiscard]] bool is_on_other_branch(const Reading& reading) const {
        const Fault* split = scenario_.find_split(start_of(reading.slot - kBlocksToDecide), start_of(reading.slot + 1));
        return split != nullptr && std::ranges::any_of(scenario_.nodes_of(reading.instance),
                                                       [split](std::size_t node) { return split->hits(node); });
    }

    void judge_figure(const Reading& reading, const Figure& figure) {
        if (figure.first_slot > reading.slot) return;
        ++judgement_.counts["figures of the " + surface_name(figure.surface)];
        ChainCounts chain = count_on_chain(recording_, figure, reading.slot);
        // The duties before the installation are not recorded.
        if (figure.first_slot < recording_.slots.begin()->first)
            chain.due.most = chain.done.most = chain.missed.most = ~std::uint64_t{0};
        const auto compare = [&](const std::optional<std::uint64_t>& stated, CountRange range, const std::string& what) {
            if (!stated || (*stated >= range.least && *stated <= range.most)) return;
            const bool too_few = *stated < range.least;
            fail(surface_name(figure.surface) + (too_few ? " has too few " : " has too many ") + counted_name(figure.duty) +
                     " " + what,
                 place_of(reading) + " says " + std::to_string(*stated) + " for slot " +
                     range_text(figure.first_slot, figure.last_slot) +
                     (figure.key ? " of validator " + std::to_string(*figure.key) : "") + ", and the chain " +
                     (too_few ? "at least " + std::to_string(range.least) : "at most " + std::to_string(range.most)) + ": " +
                     figure.text);
        };
        compare(figure.due, chain.due, "due");
        compare(figure.done, chain.done, "done");
        compare(figure.missed, chain.missed, "missed");
    }

    [[nodiscard]] ChainCounts final_counts(Counted duty, std::uint64_t first, std::uint64_t last) const {
        return count_on_chain(recording_, {.duty = duty, .first_slot = first, .last_slot = last}, last_slot_);
    }

    // From six slots before this one until two slots after it.
    [[nodiscard]] bool loses_everything(std::uint64_t slot) const {
        const ChainCounts counts = final_counts(Counted::kAttestations, slot - 6, slot + 2);
        return counts.done.most == 0 && counts.missed.least >= 8;
    }

    // From two epochs before this slot until two slots after it.
    [[nodiscard]] bool loses_nothing(std::uint64_t slot) const {
        const std::uint64_t first = slot - 2 * scenario_.epoch_slots();
        const auto is_lost = [&](const Recording::HeadVote& vote) {
            return !vote.done && vote.slot >= first && vote.slot <= slot + 2;
        };
        const auto is_complete = [&](Counted duty) { return final_counts(duty, first, slot + 2).missed.most == 0; };
        return std::ranges::all_of(std::array{Counted::kAttestations, Counted::kBlocks, Counted::kPayloads}, is_complete) &&
               std::ranges::none_of(recording_.head_votes, is_lost) &&
               final_counts(Counted::kAttestations, first, slot).done.least >= 8;
    }

    [[nodiscard]] bool is_false_alarm(std::string_view text, std::uint64_t slot) const {
        using enum StatedEffect;
        const StatedEffect effect = stated_effect(text);
        return (effect == kNotWorking || effect == kSomeNotWorking || effect == kMissingDuties) && loses_nothing(slot);
    }

    void judge_summaries(const Reading& reading) {
        for (const auto& [surface, text] : reading.summaries) {
            if (stated_effect(text) == StatedEffect::kWorking && loses_everything(reading.slot))
                fail(surface_name(surface) + " hides an outage", place_of(reading) + ": " + text);
            std::uint64_t& slots = false_alarms_[{reading.instance, surface}];
            slots = is_false_alarm(text, reading.slot) ? slots + 1 : 0;
            if (slots == kWrongSummarySlots)
                fail(surface_name(surface) + " reports a loss that the chain lacks", place_of(reading) + ": " + text);
        }
    }

    // It was started while its remote signer was down.
    [[nodiscard]] bool lacks_keys(std::size_t instance, Time time) const {
        const Fault* signer = scenario_.find(FaultKind::kSignerDown, instance, time, time);
        return signer != nullptr && scenario_.find(FaultKind::kKill, instance, signer->start, time) != nullptr;
    }

    // Some instance ran in this slot, with its keys and a beacon node that could tell it the epoch's duties.
    [[nodiscard]] bool is_witnessed(std::uint64_t slot) const {
        const Time epoch_start = start_of(scenario_.epoch_of(slot) * scenario_.epoch_slots());
        const auto follows_chain = [&](std::size_t node) {
            return std::ranges::none_of(std::array{FaultKind::kNodeDown, FaultKind::kStuck}, [&](FaultKind kind) {
                const Fault* fault = scenario_.find(kind, node, start_of(slot), start_of(slot));
                return fault != nullptr && fault->start <= epoch_start;
            });
        };
        return std::ranges::any_of(readings_, [&](const Reading& reading) {
            return reading.slot == slot && !lacks_keys(reading.instance, start_of(slot)) &&
                   std::ranges::any_of(scenario_.nodes_of(reading.instance), follows_chain);
        });
    }

    // Each counter with its increase since its first reading, across restarts; by instance and name.
    [[nodiscard]] std::map<std::pair<std::size_t, std::string>, DutyCounter> counter_increases() const {
        std::map<std::pair<std::size_t, std::string>, DutyCounter> increases;
        std::map<std::pair<std::size_t, std::string>, std::uint64_t> previous;
        for (const Reading& reading : readings_) {
            for (const DutyCounter& counter : reading.counters) {
                const std::pair id{reading.instance, counter.name};
                std::uint64_t& before = previous.try_emplace(id, counter.value).first->second;
                DutyCounter& sum =
                    increases.try_emplace(id, DutyCounter{counter.name, counter.duty, counter.kind}).first->second;
                sum.value += counter.value - (counter.value >= before ? before : 0);
                before = counter.value;
            }
        }
        return increases;
    }

    // No fault touches it, its beacon nodes or the chain.
    [[nodiscard]] bool is_undisturbed(std::size_t instance) const {
        return std::ranges::none_of(scenario_.faults, [&](const Fault& fault) {
            if (fault.kind < FaultKind::kNodeDown) return fault.hits(instance);
            const auto is_hit = [&fault](std::size_t node) { return fault.hits(node); };
            return fault.splits_chain() ||
                   (fault.kind < FaultKind::kSplit && std::ranges::any_of(scenario_.nodes_of(instance), is_hit));
        });
    }

    // A counter cannot fall, so it may wait until no block can include an attestation any more.
    [[nodiscard]] std::uint64_t count_final_misses(Counted duty) const {
        std::uint64_t misses = 0;
        const std::uint64_t end =
            (scenario_.epoch_of(first_undecided_slot(recording_, last_slot_)) - 1) * scenario_.epoch_slots();
        for (std::uint64_t slot = scenario_.first_slot(); slot < end; ++slot)
            misses += is_witnessed(slot) ? final_counts(duty, slot, slot).missed.least : 0;
        return misses;
    }

    // No counter exceeds the chain's number. An undisturbed instance counts every miss, and so do all instances together.
    void judge_counters() {
        using enum DutyCounter::Kind;
        const bool has_split = scenario_.find_split(Time{}, Time::max()) != nullptr;
        const auto require = [this](const std::string& who, Counted duty, std::uint64_t counted) {
            const std::uint64_t lost = count_final_misses(duty);
            if (counted >= lost) return;
            fail("metrics count too few missed " + counted_name(duty),
                 "they rose by " + std::to_string(counted) + " at " + who + ", and the chain lost " + std::to_string(lost));
        };
        std::map<Counted, std::uint64_t> misses;
        for (const auto& [id, counter] : counter_increases()) {
            const ChainCounts chain =
                final_counts(counter.duty, scenario_.first_slot() - 2 * scenario_.epoch_slots(), last_slot_);
            // A counter cannot take back what it counted on another branch.
            const std::uint64_t most =
                has_split ? chain.due.most : (counter.kind == kSomeDone ? chain.done : chain.missed).most;
            if (counter.value > most) {
                fail("metrics count too many " + counted_name(counter.duty),
                     counter.name + " of " + scenario_.name(id.first) + " rose by " + std::to_string(counter.value) +
                         ", and the chain has at most " + std::to_string(most));
            }
            if (counter.kind != kAllMissed) continue;
            misses[counter.duty] += counter.value;
            if (is_undisturbed(id.first)) require(scenario_.name(id.first), counter.duty, counter.value);
        }
        for (const Counted duty : {Counted::kAttestations, Counted::kBlocks, Counted::kPayloads}) {
            judgement_.counts["lost " + counted_name(duty)] += count_final_misses(duty);
            require("all instances together", duty, misses[duty]);
        }
    }

    // Every run ends in health. A single validator may have no decided duty by then, so its earlier figures count too.
    void judge_silence() {
        const std::uint64_t from = scenario_.active_keys() == 1 ? 0 : last_slot_ - kReadingSlots;
        std::set<Surface> positive;
        std::set<std::uint64_t> slots_in_grids;
        for (const Reading& reading : readings_) {
            if (reading.slot < from) continue;
            for (const Figure& figure : reading.figures) {
                if (figure.done.value_or(0) > 0 || figure.surface == Surface::kMissedTable) positive.insert(figure.surface);
                if (figure.surface == Surface::kGrid) slots_in_grids.insert(figure.first_slot);
            }
        }
        for (std::size_t index = 0; index < kSurfaceNames.size(); ++index) {
            const auto surface = static_cast<Surface>(index);
            if (!positive.contains(surface))
                fail(surface_name(surface) + " is silent", "no instance shows a positive figure at the end");
        }
        const std::uint64_t undecided = first_undecided_slot(recording_, last_slot_);
        for (std::uint64_t slot = undecided - kSlotsPerEpoch; slot < undecided; ++slot) {
            if (!slots_in_grids.contains(slot))
                fail("grid is silent", "no instance has a result for slot " + std::to_string(slot));
        }
    }

    // The slot that a notification of a lost block or payload names; 0 for all others.
    static std::uint64_t lost_slot_in(const Recording::Notification& notification) {
        const std::vector<std::uint64_t> slot = numbers_in(notification.body, "slot #");
        return notification.event == "proposal" && !slot.empty() ? slot.front() : 0;
    }

    void judge_notifications() {
        std::set<std::pair<std::uint64_t, std::size_t>> notified;  // the slot, and the peer: each has its own operator
        for (const Recording::Notification& one : recording_.notifications) {
            if (one.time < start_of(scenario_.first_slot())) continue;
            // For a pair, the property `told` judges this.
            if (scenario_.is_cluster() && is_false_alarm(one.body, slot_at(one.time)))
                fail("notification reports a loss that the chain lacks", describe(one));
            if (one.event != "proposal") continue;
            const auto entry = recording_.slots.find(lost_slot_in(one));
            if (entry == recording_.slots.end() || !entry->second.proposer) {
                fail("notification names no proposal of ours", describe(one));
                continue;
            }
            const auto& [slot, duties] = *entry;
            if (duties.has_block && !duties.lacks_payload) fail("notification of a complete proposal", describe(one));
            if (duties.lacks_payload && !mentions(one.body, "payload"))
                fail("notification mistakes a payload for its block", describe(one));
            if (!notified.emplace(slot, scenario_.is_cluster() ? one.sender : 0).second)
                fail("second notification", describe(one));
        }
    }

    void judge_lost_proposals() {
        const std::uint64_t undecided = first_undecided_slot(recording_, last_slot_);
        for (const auto& [slot, duties] : recording_.slots) {
            const bool is_lost = duties.proposer && (!duties.has_block || duties.lacks_payload);
            if (!is_lost || slot >= undecided || !is_witnessed(slot)) continue;
            if (std::ranges::count(recording_.notifications, slot, lost_slot_in) != 0) continue;
            fail(duties.has_block ? "lost payload is not notified" : "lost block is not notified",
                 "slot " + std::to_string(slot));
        }
    }
};

}  // namespace

Judgement judge_counts(const Scenario& scenario, const Recording& recording, const std::vector<Reading>& readings) {
    if (readings.empty() || recording.slots.empty()) return {"counts: nothing was read: no instance has responded", {}};
    return CountsJudge{scenario, recording, readings}.judge();
}

}  // namespace holdfast::world
