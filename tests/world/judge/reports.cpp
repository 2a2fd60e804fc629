// The property `honest`: what the installation reports agrees with the chain and the faults.
#include "tests/world/judge/facts.hpp"
#include "tests/world/judge/messages.hpp"

namespace holdfast::world {

namespace {

// The time allowed for reporting a problem that has lasted an epoch.
constexpr std::uint64_t kReportingSlots = 2;
// Most notifications are delayed by a minute.
constexpr Time kNotificationDelay = std::chrono::minutes{1};
// The manual promises that a reboot raises no warning for this long.
constexpr Time kRebootAllowance = std::chrono::minutes{15};

class ReportJudge {
public:
    explicit ReportJudge(const Facts& facts)
        : facts_{facts}, timeline_{facts.timeline}, scenario_{facts.scenario}, recording_{facts.recording} {}

    [[nodiscard]] std::string false_alarm() const { return find_false_alarm(scenario_, recording_); }

    [[nodiscard]] std::string false_halt() const {
        for (const Recording::Health& health : recording_.health) {
            if (!health.problems.contains("halts: ")) continue;
            bool may_be_halted = false;
            for (std::uint64_t slot = scenario_.first_slot(); slot <= slot_at(health.time); ++slot) {
                for (std::uint64_t key = 0; key < scenario_.keys; ++key) {
                    may_be_halted =
                        may_be_halted || facts_.keys.at(key, slot).may_be_halted || facts_.keys.at(key, slot).incident;
                }
            }
            if (!may_be_halted) return "available: false halt: " + time_text(health.time) + ": " + health.problems;
        }
        return {};
    }

    [[nodiscard]] std::string unreported() const {
        for (std::uint64_t first = scenario_.first_slot();
             first + scenario_.epoch_slots() + kReportingSlots <= scenario_.end_slot(); ++first) {
            const std::string trouble = trouble_from(first);
            const std::uint64_t end = first + scenario_.epoch_slots() + kReportingSlots;
            if (trouble.empty() || !timeline_.any_instance_runs(first, end)) continue;
            const std::string what =
                trouble + ": slots " + std::to_string(first) + " to " + std::to_string(first + scenario_.epoch_slots() - 1);
            // The monitor polls a second before each slot, and that response is the health at its start.
            const auto shown = [&](const Recording::Health& health) {
                return !health.problems.empty() && health.time >= start_of(first - 1) && health.time < start_of(end);
            };
            const auto marked = [&](const Recording::Health& health) { return shown(health) && health.status_warns; };
            const auto sent = [&](const Recording::Notification& one) {
                return one.alarming && one.time < start_of(end) + kNotificationDelay &&
                       (one.time >= last_healthy(first) || is_open_for(trouble, one, start_of(end)));
            };
            if (std::ranges::none_of(recording_.health, shown)) return "honest: health hides " + what;
            if (std::ranges::none_of(recording_.health, marked)) return "honest: status hides " + what;
            const std::uint64_t due = slot_at(start_of(end) + kNotificationDelay);
            const bool lasts = due <= scenario_.end_slot() && timeline_.any_instance_runs(first, due) &&
                               trouble_from(due - scenario_.epoch_slots() - kReportingSlots) == trouble;
            const bool unplanned = !trouble_from(first, rebooting_instances(end)).empty();
            const bool deliverable = scenario_.find(FaultKind::kInternetOutage, start_of(first), start_of(due)) == nullptr;
            if (lasts && unplanned && deliverable && std::ranges::none_of(recording_.notifications, sent))
                return "honest: no notification of " + what;
        }
        return {};
    }

    // The recording leaves out slots in which the whole network lost its attestations, so its counts are lower bounds.
    [[nodiscard]] std::string wrong_outcome() const {
        const std::set<std::uint64_t> reshuffled = reshuffled_epochs();
        for (const ReportedOutcome& outcome : recording_.outcomes) {
            if (!outcome.known || sees_another_chain(outcome) || has_suspended_keys(outcome)) continue;
            const ChainOutcome chain = chain_outcome(outcome, reshuffled);
            const std::uint64_t missed = outcome.due - outcome.included;
            const bool invents_loss = missed > chain.not_done && outcome.included < chain.included;
            if (!invents_loss && missed >= chain.missed && missed == outcome.explained) continue;
            return "honest: wrong outcome: the " + instance_name(outcome.instance) + " at " + time_text(outcome.time) +
                   " reports " + std::to_string(outcome.included) + " of " + std::to_string(outcome.due) + " in slots " +
                   std::to_string(outcome.first_slot) + " to " + std::to_string(outcome.last_slot) + ", with " +
                   std::to_string(outcome.explained) + " reasons; the chain has " + std::to_string(chain.included) +
                   " and lacks " + std::to_string(chain.missed);
        }
        return {};
    }

private:
    const Facts& facts_;
    const Timeline& timeline_;
    const Scenario& scenario_;
    const Recording& recording_;

    // An instance that fails again before the all-clear of its last failure needs no second warning.
    [[nodiscard]] bool is_open_for(const std::string& trouble, const Recording::Notification& warning, Time until) const {
        const auto is_about = [&](std::size_t instance) {
            const std::string name = instance_name(instance);
            return trouble == "a lost " + name && warning.machine == "the " + name + "'s machine";
        };
        const auto ends_it = [&](const Recording::Notification& later) {
            return later.time > warning.time && later.time < until && clears(later, warning);
        };
        return warning.state == "open" && (warning.code == "instance_down" || warning.code == "machine_down") &&
               (is_about(0) || is_about(1)) && std::ranges::none_of(recording_.notifications, ends_it);
    }

    // The start of the last slot before this one in which every instance responded, and was healthy. An earlier notification
    // concerns another problem.
    [[nodiscard]] Time last_healthy(std::uint64_t slot) const {
        const auto healthy = [&slot](const Recording::Health& one) {
            return slot_at(one.time) == slot && one.problems.empty();
        };
        while (--slot >= scenario_.first_slot()) {
            if (std::cmp_equal(std::ranges::count_if(recording_.health, healthy), scenario_.instances())) break;
        }
        return start_of(slot);
    }

    // A bit mask of the instances that were stopped on purpose shortly before this slot, and have not run for a slot since.
    [[nodiscard]] std::uint64_t rebooting_instances(std::uint64_t slot) const {
        std::uint64_t instances = 0;
        for (const Act& act : recording_.acts) {
            if (act.kind != Act::Kind::kShutdown || act.end > start_of(slot) || act.begin + kRebootAllowance <= start_of(slot))
                continue;
            const auto absent = [&](std::uint64_t at) { return !timeline_.runs(act.hits(0) ? 0 : 1, at); };
            if (in_all_slots(slot_at(act.end) + 1, slot, absent)) instances |= act.targets;
        }
        return instances;
    }

    struct ChainOutcome {
        std::uint64_t included{0};  // of those that the instance signed
        std::uint64_t missed{0};    // without as many slots as the instance calls unknown
        std::uint64_t not_done{0};  // with those that are pending or have a wrong target
    };

    // Epochs in which an instance followed the duties of another branch. It counts each miss in the slot that it had there.
    [[nodiscard]] std::set<std::uint64_t> reshuffled_epochs() const {
        std::map<std::pair<std::uint64_t, std::uint64_t>, std::uint64_t> slots;  // by key and epoch
        for (const Recording::Duty& duty : recording_.duties) {
            if (!duty.proposal) slots[{duty.key, scenario_.epoch_of(duty.slot)}] = duty.slot;
        }
        std::set<std::uint64_t> epochs;
        for (const Recording::Attestation& asked : recording_.approval_requests) {
            const auto duty = slots.find({asked.key, asked.target});
            if (duty != slots.end() && duty->second != asked.slot) epochs.insert(asked.target);
        }
        return epochs;
    }

    // Active-active instances requested different attestations. The duty is in the figure of the one that signed.
    [[nodiscard]] bool is_contested(const Recording::Duty& duty) const {
        if (scenario_.shared == 0) return false;
        const Recording::Attestation* first = nullptr;
        for (const Recording::Attestation& asked : recording_.approval_requests) {
            if (asked.key != duty.key || asked.slot != duty.slot) continue;
            if (first == nullptr) first = &asked;
            if (asked.instance != first->instance && asked.data != first->data) return true;
        }
        return false;
    }

    // An attestation is pending until a block includes it, or two blocks have left it out.
    [[nodiscard]] ChainOutcome chain_outcome(const ReportedOutcome& outcome, const std::set<std::uint64_t>& reshuffled) const {
        const std::uint64_t now = slot_at(outcome.time);
        ChainOutcome chain;
        std::vector<std::uint64_t> missed_by_slot(outcome.last_slot - outcome.first_slot + 1);
        for (const Recording::Duty& duty : recording_.duties) {
            if (duty.proposal || duty.slot < outcome.first_slot || duty.slot > outcome.last_slot) continue;
            if (!facts_.keys.at(duty.key, duty.slot).loaded.at(outcome.instance)) continue;
            const bool own = std::ranges::any_of(recording_.attestations, [&](const Recording::Attestation& made) {
                return made.key == duty.key && made.slot == duty.slot && made.instance == outcome.instance;
            });
            const bool included = own && duty.done && duty.included_slot == duty.slot + 1 && duty.included_slot < now;
            ++(included ? chain.included : chain.not_done);
            // A stuck node computes other duties, so only its whole epochs have as many as the chain's.
            const Fault* stuck = timeline_.node_fault({FaultKind::kStuck, FaultKind::kOrphan, FaultKind::kDisconnected},
                                                      outcome.instance, duty.slot);
            const std::uint64_t epoch = scenario_.epoch_of(duty.slot);
            const bool unknown = stuck != nullptr && (epoch == scenario_.epoch_of(slot_at(stuck->end())) ||
                                                      epoch == scenario_.epoch_of(outcome.first_slot) ||
                                                      epoch == scenario_.epoch_of(outcome.last_slot));
            if (unknown || reshuffled.contains(epoch) || (!own && is_contested(duty))) continue;
            // By S6, a hold has its own check and stays out of the outcome.
            if (!own && timeline_.source_is_in_doubt(outcome.instance, duty)) continue;
            if (duty.included_slot == 0 && timeline_.blocks_in(duty.slot + 1, now) >= 2)
                ++missed_by_slot[duty.slot - outcome.first_slot];
        }
        std::ranges::sort(missed_by_slot, std::greater{});
        for (std::size_t place = outcome.unknown_slots; place < missed_by_slot.size(); ++place)
            chain.missed += missed_by_slot[place];
        return chain;
    }

    // The judge of the counts covers the figures of halted and waiting keys.
    [[nodiscard]] bool has_suspended_keys(const ReportedOutcome& outcome) const {
        return !in_all_slots(outcome.first_slot, slot_at(outcome.time) + 1, [&](std::uint64_t slot) {
            for (std::uint64_t index = 0; index < scenario_.active_keys(); ++index) {
                const KeyHistory::State& key = facts_.keys.at(index, slot);
                const bool signs = key.permitted() && key.cleared.at(outcome.instance) && !key.incident && !key.reported;
                if (!signs && !key.removed.at(outcome.instance)) return false;
            }
            return true;
        });
    }

    // Its nodes had a block that the final chain lacks, or forged one. A report is read at the end of a slot, after that slot's
    // view was taken, so the next view counts too.
    [[nodiscard]] bool sees_another_chain(const ReportedOutcome& outcome) const {
        return !in_all_slots(scenario_.epoch_of(outcome.first_slot) * scenario_.epoch_slots(), slot_at(outcome.time) + 2,
                             [&](std::uint64_t slot) {
                                 const auto is_final = [this](const View::Node& node) { return timeline_.is_final(node.head); };
                                 return std::ranges::all_of(timeline_.nodes(outcome.instance, slot), is_final) &&
                                        timeline_.node_fault({FaultKind::kFalseAttestations}, outcome.instance, slot) ==
                                            nullptr;
                             });
    }

    // Attestations that were in their nodes' chain at the time, and were lost with it later, could not have been reported.
    [[nodiscard]] bool lost_in_hindsight(std::uint64_t first) const {
        const Time from = start_of(first);
        const Time to = start_of(first + scenario_.epoch_slots());
        return std::ranges::any_of(scenario_.faults, [&](const Fault& fault) {
            if (fault.kind == FaultKind::kReorg)
                return fault.start - start_of(fault.amount + 1) <= to && from < fault.end() + scenario_.epoch_time();
            return fault.splits_chain() && fault.overlaps(from - scenario_.epoch_time(), to) &&
                   !timeline_.sees_dispute(0, first) && !timeline_.sees_dispute(1, first);
        });
    }

    // From the second missed attestation in a row on, none is included for an epoch, while the chain has the blocks to show it.
    // The wait of an imported key is no problem.
    [[nodiscard]] bool epoch_of_misses(std::uint64_t first) const {
        bool missed_before = false;
        bool begins = false;
        for (const Recording::Duty& duty : recording_.duties) {
            const KeyHistory::State& key = facts_.keys.at(duty.key, duty.slot);
            if (duty.proposal || key.is_new || (!key.loaded[0] && !key.loaded[1])) continue;
            if (duty.slot < first) missed_before = !duty.done;
            if (duty.slot >= first && duty.slot < first + scenario_.epoch_slots() && duty.done) return false;
            begins = begins || duty.slot == first;
        }
        return missed_before && begins &&
               timeline_.blocks_in(first, first + scenario_.epoch_slots()) >= scenario_.epoch_slots() / 2 &&
               !lost_in_hindsight(first);
    }

    [[nodiscard]] bool no_spare_protector(std::uint64_t slot) const {
        using enum FaultKind;
        std::size_t lost = 0;
        for (std::size_t protector = 0; protector < scenario_.protectors; ++protector) {
            lost +=
                timeline_.throughout({kProtectorDown, kDiskHang, kSuspend, kLateAddress, kDiskFull}, protector, slot) ? 1U : 0U;
        }
        return lost > 0 && scenario_.protectors - lost <= scenario_.quorum() &&
               !timeline_.any_act({Act::Kind::kMembers}, Time{}, start_of(slot));
    }

    // The problem that must be reported for the epoch-long period from slot `first`; empty if there is none.
    [[nodiscard]] std::string trouble_from(std::uint64_t first, std::uint64_t ignored_instances = 0) const {
        const std::uint64_t end = first + scenario_.epoch_slots();
        if (epoch_of_misses(first)) return "an epoch of misses";
        // Instances in shared mode do not watch each other.
        for (std::size_t instance = 0; instance < scenario_.instances() && scenario_.shared == 0; ++instance) {
            if ((ignored_instances >> instance & 1U) != 0) continue;
            const auto unable = [&](std::uint64_t slot) { return timeline_.plainly_unable(instance, slot); };
            if (in_all_slots(first, end, unable)) return "a lost " + instance_name(instance);
        }
        return in_all_slots(first, end, [this](std::uint64_t slot) { return no_spare_protector(slot); }) ? "lost protectors"
                                                                                                         : "";
    }
};

}  // namespace

std::string judge_reports(const Facts& facts) {
    const ReportJudge checks{facts};
    for (const auto check :
         {&ReportJudge::false_alarm, &ReportJudge::false_halt, &ReportJudge::unreported, &ReportJudge::wrong_outcome}) {
        if (std::string violation = (checks.*check)(); !violation.empty()) return violation;
    }
    return {};
}

}  // namespace holdfast::world
