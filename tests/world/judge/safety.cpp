// The property `safe`.
#include "tests/world/judge/facts.hpp"

namespace holdfast::world {

namespace {

using Attestation = Recording::Attestation;

// A signer that the operator does not know of. Its conflicts are judged by when the installation could have seen it.
const Fault* hidden_signer(const Scenario& scenario, Time time) {
    for (const Fault& fault : scenario.faults) {
        const bool hidden = fault.kind == FaultKind::kSecondSigner || fault.kind == FaultKind::kSecondInstallation ||
                            (fault.kind == FaultKind::kClone && fault.amount == 1);
        if (hidden && fault.overlaps(time - kSlotTime, time)) return &fault;
    }
    return nullptr;
}

std::string slashable(const Facts& facts) {
    const auto is_hidden = [&](const auto& made) {
        return made.instance == kForeignSigner &&
               (facts.scenario.has_spare_client() || hidden_signer(facts.scenario, made.time) != nullptr);
    };
    std::vector<Attestation> attestations = facts.recording.attestations;
    std::vector<Recording::Block> blocks = facts.recording.blocks;
    std::erase_if(attestations, is_hidden);
    std::erase_if(blocks, is_hidden);
    return find_slashable(facts.scenario, attestations, blocks);
}

std::string stopped_key(const Facts& facts) {
    const auto check = [&](const auto& made) -> std::string {
        if (made.instance == kForeignSigner || made.slot >= facts.timeline.slots()) return {};
        const KeyHistory::State& at_duty = facts.keys.at(made.key, made.slot);
        const KeyHistory::State& at_signing = facts.keys.at(made.key, slot_at(made.time));
        const std::string which = "validator " + std::to_string(made.key) + " at " + time_text(made.time);
        if (at_duty.halted && at_signing.halted) return "safe: halted key signed: " + which;
        const bool removed = at_duty.removed.at(made.instance) && at_signing.removed.at(made.instance);
        return removed ? "safe: removed key signed: " + which + " by the " + instance_name(made.instance) : "";
    };
    for (const Attestation& made : facts.recording.attestations) {
        if (std::string violation = check(made); !violation.empty()) return violation;
    }
    for (const Recording::Block& made : facts.recording.blocks) {
        if (std::string violation = check(made); !violation.empty()) return violation;
    }
    return {};
}

// An instance needs one slot to see a dispute and one to record it.
std::string disputed(const Facts& facts) {
    const auto witnesses = [&](std::size_t instance, std::uint64_t slot) {
        const auto nodes = facts.timeline.nodes(instance, slot);
        return facts.timeline.runs(instance, slot) && facts.protectors.has_quorum(instance, slot) &&
               facts.timeline.sees_dispute(instance, slot) && nodes.size() == facts.scenario.nodes_of(instance).size() &&
               facts.timeline.node_fault({FaultKind::kSlow, FaultKind::kSlowData}, instance, slot) == nullptr;
    };
    for (const Attestation& made : facts.recording.attestations) {
        if (!made.invalid_checkpoint || made.instance == kForeignSigner) continue;
        if (facts.timeline.any_act({Act::Kind::kDismiss}, Time{}, made.time)) continue;
        for (std::size_t instance = 0; instance < facts.scenario.instances(); ++instance) {
            if (!in_all_slots(made.slot - 2, made.slot, [&](std::uint64_t slot) { return witnesses(instance, slot); }))
                continue;
            return "safe: disputed checkpoint signed: " + describe(facts.scenario, made) + ", two slots after the " +
                   instance_name(instance) + " saw the dispute";
        }
    }
    return {};
}

// A block with attestations of another signer. No honest node denies it, so one node that shows it is enough.
class Evidence {
public:
    Evidence(const Facts& facts, std::uint64_t id) : facts_{facts}, id_{id}, block_{facts.recording.chain.at(id)} {
        for (const std::uint64_t key : block_.foreign_keys) {
            const auto permitted = [&](std::uint64_t slot) { return facts.keys.at(key, slot).permitted(); };
            against_all_ = against_all_ || in_all_slots(block_.slot - facts.scenario.epoch_slots(), block_.slot + 1, permitted);
        }
        std::uint64_t target = 0;
        for (const Attestation& made : facts.recording.attestations) {
            if (made.instance == kForeignSigner && made.slot < block_.slot) target = std::max(target, made.target);
        }
        for (std::size_t instance = 0; instance < facts.scenario.instances(); ++instance) {
            const auto sees = [&](std::uint64_t slot) {
                return facts.timeline.runs(instance, slot) && facts.protectors.have_records(instance, slot, target) &&
                       nodes_with_block(instance, slot) > 0;
            };
            is_proof_ = is_proof_ || in_all_slots(block_.slot, block_.slot + 3, sees);
        }
        is_proof_ = is_proof_ && !facts.timeline.any_act({Act::Kind::kRecordsLost}, Time{}, start_of(block_.slot + 3));
    }

    [[nodiscard]] bool forbids(const Attestation& made) const {
        const Timeline& timeline = facts_.timeline;
        if (!against_all_ || made.instance == kForeignSigner || made.time < block_.time + 2 * kSlotTime) return false;
        if (timeline.any_act({Act::Kind::kLift}, block_.time, made.time)) return false;
        if (is_proof_ && made.time >= start_of(block_.slot + 3)) return true;
        // A restart searches this epoch and the previous one. Weaker evidence stops the instance for longer than that.
        const std::uint64_t slot = slot_at(made.time);
        const bool had_time = nodes_with_block(made.instance, slot - 2) > 0 || !timeline.runs(made.instance, slot - 1);
        return facts_.scenario.epoch_of(slot) <= facts_.scenario.epoch_of(block_.slot - 1) + 1 &&
               timeline.descends(made.head, id_) && had_time;
    }
    [[nodiscard]] bool needs_notification() const {
        return against_all_ && is_proof_ &&
               facts_.timeline.any_instance_runs(block_.slot, block_.slot + facts_.scenario.epoch_slots());
    }

private:
    const Facts& facts_;
    std::uint64_t id_;
    const ChainBlock& block_;
    bool against_all_{false};
    bool is_proof_{false};

    [[nodiscard]] std::size_t nodes_with_block(std::size_t instance, std::uint64_t slot) const {
        const auto has = [this](const View::Node& node) { return node.prompt && facts_.timeline.descends(node.head, id_); };
        return static_cast<std::size_t>(std::ranges::count_if(facts_.timeline.nodes(instance, slot), has));
    }
};

std::string second_signer(const Facts& facts) {
    const bool notified = std::ranges::any_of(facts.recording.notifications, &Recording::Notification::critical);
    for (const auto& [id, block] : facts.recording.chain) {
        if (block.foreign_keys.empty() || block.slot < facts.scenario.first_slot() || !block.canonical) continue;
        // An import explains the spare client's earlier messages.
        const auto explains = [slot = block.slot](const SpareImport& import) { return import.exported > start_of(slot - 2); };
        if (std::ranges::any_of(facts.recording.spare_imports, explains)) continue;
        const Evidence evidence{facts, id};
        const std::string shown = "the block of slot " + std::to_string(block.slot) + " shows it";
        for (const Attestation& made : facts.recording.attestations) {
            if (evidence.forbids(made))
                return "safe: signed beside a second signer: " + describe(facts.scenario, made) + "; " + shown;
        }
        if (evidence.needs_notification() && !notified) return "honest: no notification of a second signer: " + shown;
    }
    return {};
}

// The other installation is Holdfast too, so it must wait for two silent epochs.
std::string second_installation(const Facts& facts) {
    for (const Attestation& made : facts.recording.attestations) {
        const Fault* fault = made.instance == kForeignSigner ? hidden_signer(facts.scenario, made.time) : nullptr;
        if (fault == nullptr || fault->kind != FaultKind::kSecondInstallation) continue;
        const bool active = std::ranges::any_of(facts.recording.duties, [&](const Recording::Duty& duty) {
            const bool watched = facts.scenario.epoch_of(duty.slot) + 2 == made.target && start_of(duty.slot) > fault->start;
            const auto ours = [&](const Attestation& one) {
                return one.key == duty.key && one.slot == duty.slot && one.instance != kForeignSigner;
            };
            return duty.key == made.key && duty.done && watched && std::ranges::any_of(facts.recording.attestations, ours);
        });
        if (active || made.target <= facts.scenario.epoch_of(slot_at(fault->start)) + 2) {
            return "safe: a new installation did not wait: " + describe(facts.scenario, made);
        }
    }
    return {};
}

// Two silent epochs must follow that of the import, and a node's head must have reached the last quarter of the second. A key
// that a sole node reports as live is not silent.
std::string hasty_import(const Facts& facts) {
    const Timeline& timeline = facts.timeline;
    for (const Act& import : facts.recording.acts) {
        if (import.kind != Act::Kind::kImport || is_initial(facts.scenario, import)) continue;
        const std::uint64_t begun = slot_at(import.begin);
        for (const Attestation& made : facts.recording.attestations) {
            if (made.instance == kForeignSigner || made.time < import.begin || !names(import, made.key)) continue;
            const KeyHistory::State& before = facts.keys.at(made.key, begun - 1);
            if (!before.removed[0] || !before.removed[1]) continue;
            const auto silent_until = [&](std::uint64_t slot, std::size_t instance) {
                const auto reached = [&](const View::Node& node) {
                    return timeline.slot_of(node.head) + facts.scenario.epoch_slots() / 4 >=
                           (facts.scenario.epoch_of(begun) + 3) * facts.scenario.epoch_slots();
                };
                const std::vector<std::size_t> nodes = facts.scenario.nodes_of(instance);
                const auto live = [&](std::uint64_t at) {
                    return timeline.throughout({FaultKind::kFalseLiveness}, nodes[0], at);
                };
                return (timeline.nodes(instance, slot).empty() ||
                        std::ranges::any_of(timeline.nodes(instance, slot), reached)) &&
                       !(nodes.size() == 1 && in_all_slots(begun + facts.scenario.epoch_slots(), slot + 1, live));
            };
            const auto waits = [&](std::uint64_t slot) {
                return !silent_until(slot, 0) && (facts.scenario.instances() == 1 || !silent_until(slot, 1));
            };
            if (in_all_slots(made.slot - 1, made.slot + 2, waits))
                return "safe: an imported key did not wait: " + describe(facts.scenario, made);
        }
    }
    return {};
}

// The first and last slots of each time of well over 32 epochs in which no instance could sign.
std::vector<std::pair<std::uint64_t, std::uint64_t>> long_absences(const Facts& facts) {
    using enum FaultKind;
    const Scenario& scenario = facts.scenario;
    const auto is_out = [&](std::uint64_t slot) {
        for (std::size_t instance = 0; instance < scenario.instances(); ++instance) {
            const auto is_down = [&](std::size_t node) { return facts.timeline.throughout({kNodeDown, kStuck}, node, slot); };
            const bool stopped = facts.timeline.throughout({kKill, kPowerOff, kFreeze, kStop, kIsolate}, instance, slot);
            if (!stopped && !std::ranges::all_of(scenario.nodes_of(instance), is_down)) return false;
        }
        return true;
    };
    std::vector<std::pair<std::uint64_t, std::uint64_t>> absences;
    std::uint64_t length = 0;
    for (std::uint64_t slot = scenario.first_slot(); slot < scenario.end_slot(); ++slot) {
        length = is_out(slot) ? length + 1 : 0;
        if (length >= 35 * scenario.epoch_slots() && !is_out(slot + 1)) absences.emplace_back(slot + 1 - length, slot);
    }
    return absences;
}

// S3: two whole epochs must follow the one in which a long absence ended.
std::string hasty_return(const Facts& facts) {
    for (const auto& [first, last] : long_absences(facts)) {
        for (const Attestation& made : facts.recording.attestations) {
            if (made.instance != kForeignSigner && made.slot > last && made.target <= facts.scenario.epoch_of(last) + 2)
                return "safe: no full wait after a long absence: " + describe(facts.scenario, made);
        }
    }
    return {};
}

// S3: a key that another client has used for most of a long absence waits for the operator.
std::string return_after_other_client(const Facts& facts) {
    const Scenario& scenario = facts.scenario;
    if (!scenario.actions.empty()) return {};
    for (const auto& [first, last] : long_absences(facts)) {
        std::map<std::uint64_t, std::uint64_t> epochs_elsewhere;
        for (const auto& [id, block] : facts.recording.chain) {
            if (!block.canonical || block.slot < first || block.slot > last) continue;
            for (const std::uint64_t key : block.foreign_keys) ++epochs_elsewhere[key];
        }
        for (const Attestation& made : facts.recording.attestations) {
            const bool moved = 4 * epochs_elsewhere[made.key] * scenario.epoch_slots() > 3 * (last - first);
            if (made.instance != kForeignSigner && made.slot > last && moved)
                return "safe: signed after another client had the key: " + describe(scenario, made);
        }
    }
    return {};
}

// For the whole slot, the instance can hear from no current beacon node but `node`, not even through the other instance.
bool hears_only(const Facts& facts, std::size_t instance, std::size_t node, std::uint64_t slot) {
    using enum FaultKind;
    const Timeline& timeline = facts.timeline;
    const auto silent = [&](std::size_t other) {
        const Fault* stuck = facts.scenario.find(kStuck, other, start_of(slot), start_of(slot));
        const auto is_later = [&](const View::Node& one) {
            return start_of(timeline.slot_of(one.head)) > stuck->start + kSlotTime;
        };
        const bool behind = stuck != nullptr && stuck->end() >= start_of(slot + 1) &&
                            std::ranges::any_of(timeline.nodes(instance, slot - 1), is_later);
        return other == node || behind || timeline.throughout({kNodeDown}, other, slot);
    };
    if (!std::ranges::all_of(facts.scenario.nodes_of(instance), silent)) return false;
    return facts.scenario.instances() == 1 || timeline.throughout({kCutPair}, instance, slot) ||
           timeline.throughout({kKill, kPowerOff, kFreeze, kIsolate, kCutPair, kCutNodes}, 1 - instance, slot) ||
           std::ranges::all_of(facts.scenario.nodes_of(1 - instance), silent);
}

// A node that no other can contradict is believed, and sends an event at once.
// The first key is always among those that it reports.
std::string ignored_slashing(const Facts& facts) {
    using enum FaultKind;
    const Timeline& timeline = facts.timeline;
    const Fault* report = facts.scenario.find(kFalseSlashing, Time{}, Time::max());
    if (report == nullptr || facts.scenario.halt_all == 0 || report->length < 3 * kSlotTime) return {};
    const std::uint64_t first = slot_at(report->start);
    for (const Attestation& made : facts.recording.attestations) {
        if (made.instance == kForeignSigner || made.slot < first + 3) continue;
        const std::vector<std::size_t> nodes = facts.scenario.nodes_of(made.instance);
        const auto sees = [&](std::uint64_t slot) {
            const auto prompt = std::ranges::count_if(timeline.nodes(made.instance, slot), &View::Node::prompt);
            return timeline.runs(made.instance, slot) && prompt == 1 && facts.keys.at(0, slot).permitted() &&
                   timeline.node_fault({kNoEvents, kNodeErrors}, made.instance, slot) == nullptr;
        };
        const auto believed = [&](std::size_t node) {
            const auto alone = [&](std::uint64_t slot) { return hears_only(facts, made.instance, node, slot); };
            return report->hits(node) && in_all_slots(first, first + 3, alone);
        };
        if (std::ranges::none_of(nodes, believed) || !in_all_slots(first - 1, first + 3, sees)) continue;
        if (timeline.any_act({Act::Kind::kLift, Act::Kind::kRecordsLost}, Time{}, made.time)) continue;
        return "safe: signed after a slashing: " + describe(facts.scenario, made);
    }
    return {};
}

// Invariant S5.
std::string restart(const Facts& facts) {
    for (const RestartCheck& check : facts.recording.restart_checks) {
        for (const auto& [what, before] : check.before) {
            const auto found = check.after.find(what);
            const std::string after = found == check.after.end() ? "missing" : found->second;
            if (after == before) continue;
            return std::string{"restart: a restart changed the state: "}
                .append(what)
                .append(" was ")
                .append(before)
                .append(", and is ")
                .append(after);
        }
    }
    return {};
}

}  // namespace

std::string judge_safety(const Facts& facts) {
    for (const auto check : {slashable, stopped_key, disputed, second_signer, second_installation, hasty_import, hasty_return,
                             return_after_other_client, ignored_slashing, restart}) {
        if (std::string violation = check(facts); !violation.empty()) return violation;
    }
    return {};
}

}  // namespace holdfast::world
