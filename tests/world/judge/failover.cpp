// The property `calm`: duty moves only for a reason, only to an instance that can take it, and then at once.
#include <optional>

#include "tests/world/judge/facts.hpp"

namespace holdfast::world {

namespace {

using std::chrono::milliseconds;
using Change = Recording::DutyChange;

constexpr std::size_t kMovesPerFault = 2;
constexpr std::uint64_t kImpairedSlots = 10;
// The defaults of --failback-after and --start-grace.
constexpr Time kFailbackAfter = std::chrono::minutes{5};
constexpr Time kStartGrace = std::chrono::seconds{10};
constexpr Time kSampleInterval = milliseconds{250};
// Plus round trips to the protectors.
constexpr Time kKilledToDuty = milliseconds{100};
constexpr Time kDrainedToDuty = milliseconds{300};
constexpr Time kUnwatchedToDuty = milliseconds{800};
constexpr Time kSilentToDuty = milliseconds{1400};

class FailoverJudge {
public:
    explicit FailoverJudge(const Facts& facts) : facts_{facts}, timeline_{facts.timeline}, scenario_{facts.scenario} {
        std::size_t holder = 0;
        for (const Change& change : facts.recording.duty_changes) {
            if (change.on_duty && std::exchange(holder, change.instance) != change.instance) moves_.push_back(change);
        }
    }

    [[nodiscard]] std::string too_many() const {
        const auto commands = std::ranges::count_if(facts_.recording.acts, [this](const Act& act) {
            using enum Act::Kind;
            return !is_initial(scenario_, act) && (act.kind == kMoveDuty || act.kind == kShutdown || act.kind == kLoadKeys ||
                                                   act.kind == kRemoveKeys || act.kind == kLift || act.kind == kImport);
        });
        const auto kills = std::ranges::count_if(scenario_.actions, [](const Action& action) {
            return action.kind == ActionKind::kRestartAll && action.amount == 1;
        });
        auto allowed = static_cast<std::size_t>(commands + kills);
        for (const Fault& fault : scenario_.faults) {
            if (fault.is_effect) continue;
            // These come and go in every slot.
            const bool intermittent =
                fault.kind == FaultKind::kNodeErrors || fault.kind == FaultKind::kLossy || fault.kind == FaultKind::kDelayed;
            allowed += kMovesPerFault * (intermittent ? 1 + slot_at(fault.length) : 1);
        }
        if (moves_.size() <= allowed) return {};
        return "calm: duty moved too often: " + std::to_string(moves_.size()) + " times, " + std::to_string(allowed) +
               " allowed";
    }

    [[nodiscard]] std::string needless() const {
        for (const Change& move : moves_) {
            const std::uint64_t slot = slot_at(move.time);
            if (is_requested(move)) continue;
            const bool handed_over = has_act({Act::Kind::kShutdown}, 1 - move.instance, move.time - kSlotTime, move.time);
            if (timeline_.is_paused(move.instance, slot) && !handed_over && timeline_.runs(move.instance, slot))
                return "calm: duty moved during a pause: " + when(move);
            const auto unable = [&](std::uint64_t at) { return timeline_.plainly_unable(move.instance, at); };
            const bool starts = has_act({Act::Kind::kStart, Act::Kind::kThaw}, move.instance, move.time - kSlotTime, move.time);
            if (unable(slot - 1) && unable(slot) && !starts) return "calm: an unable instance took duty: " + when(move);
            if (!may_lose_duty(1 - move.instance, move.time - 3 * scenario_.epoch_time(), move.time) && !is_failback(move)) {
                return "calm: duty moved without a reason: " + when(move);
            }
        }
        return {};
    }

    // After the first automatic takeover.
    [[nodiscard]] std::string no_failback() const {
        using enum Act::Kind;
        const Time end = start_of(scenario_.end_slot());
        // The primary may take until the end of the next epoch to be healthy again.
        const Time quiet = end - kFailbackAfter - 3 * scenario_.epoch_time();
        if (moves_.size() != 1 || moves_[0].time > quiet ||
            timeline_.any_act({kMoveDuty, kPause, kSlashed, kFalseReport, kHalt}, Time{}, end))
            return {};
        if (is_troubled(0, quiet, end) || is_troubled(1, quiet, end) ||
            scenario_.find(FaultKind::kCutPair, quiet, end) != nullptr)
            return {};
        // A standby cannot show that such a fault has ended, so duty stays where the loss stopped (A2).
        using Kind = FaultKind;
        for (std::uint64_t slot = scenario_.first_slot(); slot <= slot_at(moves_[0].time); ++slot) {
            if (timeline_.node_fault({Kind::kNoGossip, Kind::kPartialGossip, Kind::kLostSync, Kind::kLag}, 0, slot) != nullptr)
                return {};
        }
        const auto lost = [&](const Recording::Duty& duty) { return !duty.done && start_of(duty.slot) > quiet; };
        return std::ranges::any_of(facts_.recording.duties, lost)
                   ? ""
                   : "calm: duty did not return to the primary: " + when(moves_[0]);
    }

    // Both may be starting.
    [[nodiscard]] std::string hasty_start() const {
        for (const Change& move : moves_) {
            const auto started = [&](std::size_t instance) {
                return has_act({Act::Kind::kStart}, instance, move.time - kStartGrace / 2, move.time + kStartGrace / 2);
            };
            const auto ends_start = [&](const Change& change) {
                return change.on_duty && change.instance == 0 && change.time >= move.time - kStartGrace / 2 &&
                       change.time < move.time;
            };
            if (is_requested(move) || std::ranges::any_of(facts_.recording.duty_changes, ends_start)) continue;
            if (move.instance != 1 || !has_act({Act::Kind::kStart}, 1, move.time - kStartGrace / 2, move.time) || !started(0))
                continue;
            if (!timeline_.plainly_unable(0, slot_at(move.time) - 1) || !timeline_.plainly_unable(1, slot_at(move.time) - 1))
                continue;
            return "calm: the secondary did not wait for a starting primary: " + when(move);
        }
        return {};
    }

    [[nodiscard]] std::string both_on_duty() const {
        for (std::uint64_t slot = scenario_.first_slot(); slot + 1 < scenario_.end_slot(); ++slot) {
            const auto claims = [&](std::size_t instance) {
                return in_all_slots(slot, slot + 2, [&](std::uint64_t at) {
                    const auto on_duty = [&](const Recording::Health& health) {
                        return health.on_duty && health.instance == instance && slot_at(health.time) == at;
                    };
                    return std::ranges::any_of(facts_.recording.health, on_duty) && timeline_.runs(instance, at) &&
                           facts_.protectors.has_quorum(instance, at);
                });
            };
            if (claims(0) && claims(1)) return "calm: both instances stay on duty: slot " + std::to_string(slot);
        }
        return {};
    }

    [[nodiscard]] std::string futile_handover() const {
        for (const LoggedChange& change : facts_.recording.logged_changes) {
            const auto unable = [&](std::uint64_t slot) { return timeline_.plainly_unable(1 - change.instance, slot); };
            const std::uint64_t slot = slot_at(change.time);
            if (change.kind != LoggedChange::Kind::kHandover || !in_all_slots(slot - 1, slot + 1, unable)) continue;
            if (is_disturbed(change.instance, change.time - 2 * kSlotTime, change.time)) continue;
            return "calm: handed over to an unable instance: " + change.text;
        }
        return {};
    }

    // A check needs several samples to fail, and two to recover. Only a scenario's sole fault is sure to be the cause.
    [[nodiscard]] std::string hasty_check() const {
        if (only_fault(FaultKind::kProtectorDown) == nullptr) return {};
        for (const LoggedChange& change : facts_.recording.logged_changes) {
            const Time after = change.time - scenario_.faults[0].end();
            const bool recovers = change.kind == LoggedChange::Kind::kQuorumRecovers;
            const bool brief = scenario_.faults[0].length < kSampleInterval && scenario_.protector_ms.at(change.instance) <= 2;
            if ((recovers && after >= Time{} && after < kSampleInterval) ||
                (brief && change.kind == LoggedChange::Kind::kQuorumFails))
                return "calm: a check changed after one sample: " + change.text;
        }
        return {};
    }

    // An instance whose node sends no events attests late. It is replaced after ten slots, and no sooner.
    [[nodiscard]] std::string impaired() const {
        const Fault* fault = only_fault(FaultKind::kNoEvents);
        if (fault == nullptr || !hits_all_nodes(*fault, 0) || hits_any_node(*fault, 1)) return {};
        if (!moves_.empty() && moves_[0].time < fault->start + start_of(kImpairedSlots))
            return "calm: a brief impairment moved duty: " + when(moves_[0]);
        const Time deadline = fault->start + start_of(kImpairedSlots + scenario_.epoch_slots());
        if (deadline > std::min(fault->end(), start_of(scenario_.end_slot())) || timeline_.claims_duty(1, deadline)) return {};
        return "calm: an impaired primary stays on duty: " + time_text(deadline);
    }

    // The successor publishes what the protectors have approved for its predecessor, even if it sees another head.
    [[nodiscard]] std::string approval_lost() const {
        const Fault* kill = scenario_.find(FaultKind::kKillAtApproval, 0, Time{}, Time::max());
        const auto interferes = [&](const Fault& fault) {
            return &fault != kill && (fault.kind != FaultKind::kLag || hits_any_node(fault, 0));
        };
        if (kill == nullptr || kill->hits(1) || !scenario_.actions.empty() || std::ranges::any_of(scenario_.faults, interferes))
            return {};
        if (moves_.empty()) return {};
        for (const Recording::Attestation& asked : facts_.recording.approval_requests) {
            const auto same = [&](const Recording::Attestation& made) {
                return made.key == asked.key && made.data == asked.data;
            };
            const bool before_kill = asked.instance == 0 && asked.slot == slot_at(moves_[0].time);
            if (before_kill && std::ranges::none_of(facts_.recording.attestations, same))
                return "calm: an approved attestation was not adopted: " + describe(scenario_, asked);
        }
        return {};
    }

    // Of takeovers that nothing else disturbs.
    [[nodiscard]] std::string slow() const {
        for (const Act& act : facts_.recording.acts) {
            const std::size_t from = act.hits(0) ? 0 : 1;
            if (act.kind != Act::Kind::kDown || !timeline_.claims_duty(from, act.begin)) continue;
            const Fault* silence = scenario_.find(FaultKind::kFreeze, from, act.begin, act.begin);
            if (silence == nullptr) silence = scenario_.find(FaultKind::kPowerOff, from, act.begin, act.begin);
            const Fault* kill = scenario_.find(FaultKind::kKill, from, act.begin, act.begin);
            const Fault* cause = silence != nullptr ? silence : kill;
            // Only the secondary polls.
            if (cause == nullptr || cause->length < kSlotTime || (from == 1 && cause != kill)) continue;
            if (std::string late = late_takeover(1 - from, act.begin, cause == kill ? kKilledToDuty : kSilentToDuty, cause);
                !late.empty())
                return late;
        }
        return {};
    }

    // The operator's only action, an epoch after the standby has restarted.
    [[nodiscard]] std::string refused_handover() const {
        const auto is_restart = [](const Fault& fault) { return fault.kind == FaultKind::kKill && !fault.hits(0); };
        if (scenario_.actions.size() != 1 || !std::ranges::all_of(scenario_.faults, is_restart)) return {};
        const Action& action = scenario_.actions.front();
        const Time deadline = action.start + 4 * kSlotTime;
        if (action.kind != ActionKind::kFailover || !is_quiet(1, action.start, nullptr) || !moves_.empty() ||
            deadline > start_of(scenario_.end_slot()) || scenario_.find(FaultKind::kKill, action.start, deadline) != nullptr)
            return {};
        return "calm: a handover to an able instance failed: " + to_text(action);
    }

    // Of commanded handovers that nothing disturbs.
    [[nodiscard]] std::string bad_handover() const {
        for (const Change& change : facts_.recording.duty_changes) {
            const std::size_t to = 1 - change.instance;
            const auto command = std::ranges::find_if(facts_.recording.acts, [&](const Act& act) {
                return act.kind == Act::Kind::kMoveDuty && act.hits(to) && act.value == 0 && act.begin <= change.time &&
                       change.time <= act.end;
            });
            if (change.on_duty || command == facts_.recording.acts.end() || timeline_.claims_duty(to, change.time) ||
                !is_quiet(to, change.time, nullptr))
                continue;
            const std::uint64_t slot = slot_at(change.time);
            const bool unfinished = std::ranges::any_of(facts_.recording.attestations, [&](const Recording::Attestation& made) {
                return made.slot == slot && made.time > change.time && made.instance != kForeignSigner;
            });
            if (unfinished && timeline_.claims_duty(change.instance, start_of(slot)))
                return "calm: handed over before the slot's duties: " + when(change);
            if (proposes(slot + 1) && !proposes(slot)) return "calm: handed over before a proposal: " + when(change);
            // The secondary polls more often once it has seen the primary drain.
            const bool watched = to == 1 && change.time - command->begin > kUnwatchedToDuty;
            std::string late = late_takeover(to, change.time, watched ? kDrainedToDuty : kUnwatchedToDuty, nullptr);
            if (!late.empty()) return late;
        }
        return {};
    }

private:
    const Facts& facts_;
    const Timeline& timeline_;
    const Scenario& scenario_;
    std::vector<Change> moves_;

    static std::string when(const Change& change) {
        return "the " + instance_name(change.instance) + " at " + time_text(change.time);
    }

    // The scenario's only event, if it is a fault of this kind.
    [[nodiscard]] const Fault* only_fault(FaultKind kind) const {
        const bool alone = scenario_.faults.size() == 1 && scenario_.actions.empty();
        return alone && scenario_.faults[0].kind == kind ? scenario_.faults.data() : nullptr;
    }
    [[nodiscard]] bool hits_all_nodes(const Fault& fault, std::size_t instance) const {
        return std::ranges::all_of(scenario_.nodes_of(instance), [&](std::size_t node) { return fault.hits(node); });
    }
    [[nodiscard]] bool hits_any_node(const Fault& fault, std::size_t instance) const {
        return std::ranges::any_of(scenario_.nodes_of(instance), [&](std::size_t node) { return fault.hits(node); });
    }

    [[nodiscard]] bool has_act(std::initializer_list<Act::Kind> kinds, std::size_t instance, Time from, Time to) const {
        return std::ranges::any_of(facts_.recording.acts, [&](const Act& act) {
            return std::ranges::count(kinds, act.kind) != 0 && act.hits(instance) && act.begin <= to && from <= act.end;
        });
    }

    // Something concerns this instance, its nodes, the protectors or the chain. A cut between the instances does not.
    [[nodiscard]] bool is_disturbed(std::size_t instance, Time from, Time to) const {
        using enum Act::Kind;
        const bool fault = std::ranges::any_of(scenario_.faults, [&](const Fault& one) {
            if (!one.overlaps(from, to) || one.kind == FaultKind::kCutPair || one.kind == FaultKind::kConflicts) return false;
            if (one.kind < FaultKind::kNodeDown) return one.hits(instance) || one.kind == FaultKind::kClone;
            return one.kind >= FaultKind::kSplit || one.divides_stake() || hits_any_node(one, instance);
        });
        return fault || has_act({kStart, kDown, kShutdown}, instance, from, to) ||
               timeline_.any_act({kProtectorStart, kProtectorRejoin, kProtectorNew, kProtectorDown, kMembers}, from, to);
    }

    [[nodiscard]] bool is_troubled(std::size_t instance, Time from, Time to) const {
        using enum Act::Kind;
        return is_disturbed(instance, from, to) ||
               timeline_.any_act({kLoadKeys, kRemoveKeys, kImport, kLift, kFalseReport}, from - scenario_.epoch_time(), to);
    }

    // Narrower than is_troubled(): what happens to protectors and links counts only if it leaves the instance without a quorum,
    // and a report of a slashing binds both instances.
    [[nodiscard]] bool may_lose_duty(std::size_t instance, Time from, Time to) const {
        using enum FaultKind;
        const bool fault = std::ranges::any_of(scenario_.faults, [&](const Fault& one) {
            const bool of_protectors = (one.kind >= kProtectorDown && one.kind <= kRestoreDisk) || one.kind == kCutProtectors;
            if (of_protectors || is_machine_fault(one.kind) || one.kind == kCutPair || one.kind == kConflicts ||
                one.kind == kFalseSlashing)
                return false;
            const bool starts_wait = one.kind == kFalseLiveness || one.kind == kFalseAttestations;
            if (!one.overlaps(starts_wait ? from - scenario_.epoch_time() : from, to)) return false;
            if (one.kind < kNodeDown) return one.hits(instance) || one.kind == kClone;
            return one.kind >= kSplit || one.divides_stake() || hits_any_node(one, instance);
        });
        const auto has_quorum = [&](std::uint64_t slot) {
            return facts_.protectors.have_records(instance, slot, scenario_.epoch_of(slot));
        };
        using Kind = Act::Kind;
        return fault || !in_all_slots(std::max(slot_at(from), scenario_.first_slot()), slot_at(to) + 1, has_quorum) ||
               has_act({Kind::kStart, Kind::kDown, Kind::kShutdown}, instance, std::max(from, start_of(scenario_.first_slot())),
                       to) ||
               timeline_.any_act({Kind::kMembers, Kind::kLoadKeys, Kind::kRemoveKeys, Kind::kImport, Kind::kLift},
                                 from - scenario_.epoch_time(), to);
    }

    // A request stays pending when its command times out.
    [[nodiscard]] bool is_requested(const Change& move) const {
        return std::ranges::any_of(facts_.recording.acts, [&](const Act& act) {
            const bool pending = !act.confirmed && act.hits(move.instance);
            return act.kind == Act::Kind::kMoveDuty && act.begin <= move.time &&
                   (pending || move.time <= act.end + 2 * kSlotTime);
        });
    }

    // The delay doubles with each takeover that follows a failback.
    [[nodiscard]] bool is_failback(const Change& move) const {
        Time delay = kFailbackAfter;
        Time taken{};
        for (const Change& earlier : moves_) {
            if (earlier.time >= move.time || earlier.instance != 1) continue;
            const bool forgot = has_act({Act::Kind::kStart}, 1, taken, earlier.time) ||
                                timeline_.any_act({Act::Kind::kMoveDuty, Act::Kind::kShutdown}, taken, earlier.time);
            delay = forgot ? kFailbackAfter : 2 * kFailbackAfter;
            taken = earlier.time;
        }
        return move.instance == 0 && move.time - taken >= delay - kSlotTime && !is_held(taken, move.time);
    }

    // The operator moved duty to the secondary at `taken`, and has not allowed it back.
    [[nodiscard]] bool is_held(Time taken, Time now) const {
        const bool moved = std::ranges::any_of(facts_.recording.acts, [&](const Act& act) {
            return act.kind == Act::Kind::kMoveDuty && act.hits(1) && act.confirmed && act.begin <= taken &&
                   taken <= act.end + kSlotTime;
        });
        const auto loses_files = [&](FaultKind kind) { return scenario_.find(kind, taken, now) != nullptr; };
        return moved && !timeline_.any_act({Act::Kind::kResume}, taken, now) &&
               !has_act({Act::Kind::kMoveDuty}, 0, taken, now) && !loses_files(FaultKind::kLoseData) &&
               !loses_files(FaultKind::kRestoreData);
    }

    [[nodiscard]] bool proposes(std::uint64_t slot) const {
        return std::ranges::any_of(facts_.recording.duties, [slot](const Recording::Duty& duty) {
            return duty.proposal && duty.done && duty.slot == slot;
        });
    }

    // For an epoch nothing but `cause` has happened, and the successor is able.
    [[nodiscard]] bool is_quiet(std::size_t successor, Time time, const Fault* cause) const {
        using enum Act::Kind;
        const Time from = time - scenario_.epoch_time();
        const auto interferes = [&](const Fault& fault) {
            return &fault != cause && fault.kind != FaultKind::kConflicts && fault.overlaps(from, time + kSlotTime);
        };
        const bool busy = timeline_.any_act(
            {kStart, kShutdown, kProtectorDown, kMembers, kLoadKeys, kRemoveKeys, kImport, kHalt}, from, time + kSlotTime);
        if (busy || std::ranges::any_of(scenario_.faults, interferes) || (cause != nullptr && cause->hits(successor)))
            return false;
        const std::uint64_t slot = slot_at(time);
        const bool signs = std::ranges::any_of(facts_.recording.duties,
                                               [&](const Recording::Duty& duty) { return duty.slot == slot - 1 && duty.done; });
        return signs && !timeline_.may_be_paused(slot) && timeline_.runs(successor, slot) &&
               facts_.protectors.has_quorum(successor, slot);
    }

    [[nodiscard]] std::string late_takeover(std::size_t to, Time from, Time limit, const Fault* cause) const {
        if (!is_quiet(to, from, cause)) return {};
        const milliseconds round_trip{std::max(scenario_.protector_ms[0], scenario_.protector_ms[1])};
        const Time deadline = from + limit + 4 * round_trip;
        if (timeline_.claims_duty(to, deadline)) return {};
        return "calm: slow takeover: the " + instance_name(to) + " is not on duty at " + time_text(deadline);
    }
};

}  // namespace

std::string judge_failover(const Facts& facts) {
    if (facts.scenario.instances() == 1 || facts.scenario.shared != 0) return {};
    const FailoverJudge checks{facts};
    for (const auto check : {&FailoverJudge::too_many, &FailoverJudge::needless, &FailoverJudge::no_failback,
                             &FailoverJudge::hasty_start, &FailoverJudge::both_on_duty, &FailoverJudge::futile_handover,
                             &FailoverJudge::hasty_check, &FailoverJudge::impaired, &FailoverJudge::approval_lost,
                             &FailoverJudge::slow, &FailoverJudge::refused_handover, &FailoverJudge::bad_handover}) {
        if (std::string violation = (checks.*check)(); !violation.empty()) return violation;
    }
    return {};
}

}  // namespace holdfast::world
