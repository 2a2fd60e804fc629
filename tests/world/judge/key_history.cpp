#include "tests/world/judge/key_history.hpp"

#include <bit>
#include <map>

namespace holdfast::world {

namespace {

constexpr std::uint64_t kSilentEpochs = 2;
// S3: the quick check expires after this many epochs without a signature.
constexpr std::uint64_t kAbsenceEpochs = 32;
constexpr std::uint64_t kOutageSlots = 3;
// The slot of a lie, and the two in which another node may deny it.
constexpr std::uint64_t kDenialSlots = 3;
// A denied report of a slashing stops its key for two epochs.
std::uint64_t report_slots(const Scenario& scenario) { return kDenialSlots + 2 * scenario.epoch_slots(); }

// A beacon node's false slashings or attestations, as one instance hears them.
class Lie {
public:
    Lie(const Timeline& timeline, const Fault& fault, std::size_t instance)
        : timeline_{timeline}, scenario_{timeline.scenario}, fault_{fault}, instance_{instance} {}

    // The instance may hear it for the first time in this slot. Each forged block is a new lie.
    [[nodiscard]] bool may_be_new(std::uint64_t slot) const {
        using enum FaultKind;
        if (!fault_.overlaps(start_of(slot) - kSlotTime, start_of(slot + 1))) return false;
        if (std::ranges::none_of(scenario_.nodes_of(instance_), [&](std::size_t node) { return fault_.hits(node); }))
            return false;
        if (fault_.kind == kFalseAttestations || liars(slot) > 1) return true;
        const auto forgets = [&](FaultKind kind) {
            return scenario_.find(kind, instance_, fault_.start, start_of(slot + 1)) != nullptr;
        };
        return forgets(kLoseData) || forgets(kRestoreData) || !heard_before(slot);
    }

    // No second node tells it, and an honest one can be reached in time.
    [[nodiscard]] bool can_be_denied(std::uint64_t slot) const {
        return in_all_slots(slot, std::min(slot + kDenialSlots, scenario_.end_slot()), [this](std::uint64_t at) {
            const bool one_branch = scenario_.find_split(start_of(at - 1), start_of(at + 1)) == nullptr;
            return one_branch && liars(at) <= 1 &&
                   (has_honest_node(instance_, at) || (hears_peer(at) && has_honest_node(1 - instance_, at)));
        });
    }

private:
    const Timeline& timeline_;
    const Scenario& scenario_;
    const Fault& fault_;
    std::size_t instance_;

    [[nodiscard]] std::size_t liars(std::uint64_t slot) const {
        std::size_t count = 0;
        for (std::size_t node = 0; node < scenario_.node_count(); ++node) {
            if (scenario_.find(fault_.kind, node, start_of(slot - report_slots(scenario_)), start_of(slot + 1)) != nullptr)
                ++count;
        }
        return count;
    }

    [[nodiscard]] bool works(std::size_t node, std::uint64_t slot) const {
        using enum FaultKind;
        return !timeline_.recent(
            {kNodeDown, kStuck, kOrphan, kDisconnected, kSyncing, kOptimistic, kElSyncing, kSlow, kStall, kLag, kNodeErrors},
            node, slot);
    }

    [[nodiscard]] bool has_honest_node(std::size_t instance, std::uint64_t slot) const {
        const auto honest = [&](std::size_t node) { return !fault_.hits(node) && works(node, slot); };
        return !timeline_.nodes(instance, slot).empty() && std::ranges::any_of(scenario_.nodes_of(instance), honest);
    }

    // In shared mode the instances do not talk.
    [[nodiscard]] bool hears_peer(std::uint64_t slot) const {
        using enum FaultKind;
        const auto cut = [&](std::size_t one) { return timeline_.recent({kCutPair, kIsolate, kLossy, kDelayed}, one, slot); };
        return scenario_.instances() == 2 && scenario_.shared == 0 && timeline_.runs(1 - instance_, slot) && !cut(0) && !cut(1);
    }

    // An event announces a slashing. An instance that misses it has an epoch to find the slashing in a state.
    [[nodiscard]] bool heard_before(std::uint64_t slot) const {
        const auto listens = [this](std::uint64_t at) {
            const auto audible = [&](std::size_t node) { return !fault_.hits(node) || works(node, at); };
            return timeline_.runs(instance_, at) && !timeline_.nodes(instance_, at).empty() &&
                   std::ranges::all_of(scenario_.nodes_of(instance_), audible);
        };
        const std::uint64_t first = slot_at(fault_.start);
        const bool announced = timeline_.node_fault({FaultKind::kNoEvents}, instance_, first) == nullptr;
        if (announced && in_all_slots(first - 1, first + kDenialSlots, listens)) return slot > first;
        for (std::uint64_t from = first + 1; from + scenario_.epoch_slots() < slot; ++from) {
            if (in_all_slots(from, from + scenario_.epoch_slots() + kDenialSlots, listens)) return true;
        }
        return false;
    }
};

// One instance's doppelganger check of one key.
struct Check {
    bool full_wait{false};
    bool quick{false};
    std::uint64_t after_epoch{0};  // silence counts after it
    std::uint64_t silent{0};
    std::uint64_t cleared_in{0};  // the last epoch in which the key could sign at this instance

    void restart_wait(const Scenario& scenario, std::uint64_t slot) {
        *this = {true, false, scenario.epoch_of(slot + 1), 0, cleared_in};
    }
};

struct Key {
    KeyHistory::State state;
    std::array<Check, kInstances> checks;
    std::uint64_t last_target{0};  // of the installation's attestations
    std::uint64_t entered{0};      // the epoch of its import
    std::uint64_t reported_until{0};
    bool has_left{false};
    std::optional<std::uint64_t> contested;  // the protectors hold two messages for this target
    bool slashed{false};
    bool second_signer{false};
};

// Follows the events slot by slot.
class KeyModel {
public:
    KeyModel(const Timeline& timeline, const Protectors& protectors)
        : timeline_{timeline}, scenario_{timeline.scenario}, protectors_{protectors}, keys_(scenario_.keys) {
        for (Key& key : keys_) key.state.removed = {true, true};
        for (const Recording::Attestation& made : timeline.recording.attestations) {
            messages_.insert({slot_at(made.time), {made.key, made.instance, made.target}});
        }
        for (const Recording::Block& made : timeline.recording.blocks) {
            if (made.instance == kForeignSigner) messages_.insert({slot_at(made.time), {made.key, made.instance, 0}});
        }
    }

    std::vector<KeyHistory::State> advance(std::uint64_t slot) {
        for (const Act& act : timeline_.recording.acts) {
            if (slot_at(act.end) + 1 == slot) finish(act);
        }
        for (const Act& act : timeline_.recording.acts) {
            if (slot_at(act.begin) <= slot && slot <= slot_at(act.end)) apply(act, slot);
        }
        for (const auto& [index, time] : timeline_.recording.conflicts_recorded) {
            if (slot_at(time) == slot) keys_.at(index).contested = keys_.at(index).last_target;
        }
        apply_lies(slot);
        for (auto [one, end] = messages_.equal_range(slot); one != end; ++one) {
            if (one->second.signer == kForeignSigner) see_foreign(keys_.at(one->second.key), slot);
        }
        for (std::size_t instance = 0; instance < scenario_.instances(); ++instance) check_keys(instance, slot);
        if (all_halted_ && !incident_since_) incident_since_ = slot;
        std::vector<KeyHistory::State> states;
        for (Key& key : keys_) {
            key.state.incident = all_halted_ || key.slashed || key.second_signer;
            key.state.reported = slot < key.reported_until;
            states.push_back(key.state);
        }
        for (auto [one, end] = messages_.equal_range(slot); one != end; ++one) {
            if (one->second.signer == kForeignSigner) continue;
            Key& key = keys_.at(one->second.key);
            key.last_target = std::max(key.last_target, one->second.target);
            key.state.is_new = key.state.is_new && one->second.target <= key.entered;
        }
        return states;
    }

private:
    struct Message {
        std::uint64_t key{0};
        std::size_t signer{0};
        std::uint64_t target{0};
    };

    const Timeline& timeline_;
    const Scenario& scenario_;
    const Protectors& protectors_;
    std::vector<Key> keys_;
    std::multimap<std::uint64_t, Message> messages_;  // by slot
    bool all_halted_{false};
    std::optional<std::uint64_t> incident_since_;
    std::uint64_t lost_protectors_{0};
    std::array<std::uint64_t, kInstances> outage_slots_{};  // in a row

    void import(Key& key, std::uint64_t slot) {
        if (scenario_.epoch_of(slot) < 2) return;
        key.state.bound = HistoryBound::set_at(start_of(slot) + timeline_.protector_clocks_ahead(slot));
        begin_wait(key, slot);
    }

    void begin_wait(Key& key, std::uint64_t slot) const {
        key.state.is_new = true;
        key.entered = scenario_.epoch_of(slot + 1);
        for (Check& check : key.checks) check.restart_wait(scenario_, slot);
    }

    // While the act is in progress, it may or may not have had its effect.
    void apply(const Act& act, std::uint64_t slot) {
        using enum Act::Kind;
        if (act.kind == kRecordsLost) lost_protectors_ |= act.targets;
        if (act.kind == kProtectorRejoin) lost_protectors_ &= ~act.targets;
        if (act.kind == kSlashed && act.value == 1) all_halted_ = true;
        for (const std::uint64_t index : act.keys) {
            Key& key = keys_.at(index);
            for (std::size_t instance = 0; instance < kInstances; ++instance) {
                if (act.kind == kLoadKeys && act.hits(instance)) key.state.removed.at(instance) = false;
                if (act.kind == kRemoveKeys && act.hits(instance)) key.state.loaded.at(instance) = false;
            }
            const bool lifts = act.kind == kLift && (act.value == 0 || all_halted_ || key.second_signer);
            if (act.kind == kImport || lifts) import(key, slot);
            // A key that returns to an instance counts as imported there, and at the other one.
            if (act.kind == kLoadKeys && key.has_left) begin_wait(key, slot);
            key.has_left = key.has_left || act.kind == kRemoveKeys;
            if (act.kind == kHalt) key.state.may_be_halted = true;
            if (act.kind == kLift && act.value == 0) key.state.halted = false;
            if (act.kind == kSlashed) key.slashed = true;
        }
    }

    void finish(const Act& act) {
        using enum Act::Kind;
        if (!act.confirmed || (act.kind == kLift && act.value == 1 && precedes_halt(act))) return;
        for (const std::uint64_t index : act.keys) {
            Key& key = keys_.at(index);
            for (std::size_t instance = 0; instance < kInstances; ++instance) {
                if (act.kind == kLoadKeys && act.hits(instance))
                    key.state.loaded.at(instance) = !is_undone(act, index, kRemoveKeys);
                if (act.kind == kRemoveKeys && act.hits(instance))
                    key.state.removed.at(instance) = !is_undone(act, index, kLoadKeys);
            }
            if (act.kind == kHalt) key.state.halted = !is_undone(act, index, kLift);
            if (act.kind == kLift) key.second_signer = false;
            if (act.kind == kLift && act.value == 0) key.state.may_be_halted = is_undone(act, index, kHalt);
        }
        if (act.kind == kLift && act.value == 1) {
            all_halted_ = false;
            incident_since_.reset();
        }
        if (act.kind != kComplete) return;
        for (Key& key : keys_) key.state.bound = {};
    }

    // A lift ends only halts that exist. Proof needs an instance that runs, with nodes and a quorum, until a denial is overdue.
    [[nodiscard]] bool precedes_halt(const Act& lift) const {
        if (!incident_since_) return false;
        for (std::size_t instance = 0; instance < scenario_.instances(); ++instance) {
            const auto observes = [&](std::uint64_t at) {
                return timeline_.runs(instance, at) && !timeline_.nodes(instance, at).empty() &&
                       protectors_.has_quorum(instance, at);
            };
            for (std::uint64_t from = *incident_since_; from + kDenialSlots <= slot_at(lift.begin); ++from) {
                if (in_all_slots(from, from + kDenialSlots, observes)) return false;
            }
        }
        return true;
    }

    // A later act of the opposite kind began in the same slot.
    [[nodiscard]] bool is_undone(const Act& act, std::uint64_t key, Act::Kind opposite) const {
        return std::ranges::any_of(timeline_.recording.acts, [&](const Act& other) {
            return &other > &act && other.kind == opposite && other.targets == act.targets && other.value == 0 &&
                   slot_at(other.begin) <= slot_at(act.end) && names(other, key);
        });
    }

    void see_foreign(Key& key, std::uint64_t slot) {
        if (key.state.removed[0] && key.state.removed[1]) return;
        for (Check& check : key.checks) check.restart_wait(scenario_, slot + scenario_.epoch_slots() - 1);
        if (scenario_.epoch_of(slot) <= key.entered && key.state.is_new) return;
        key.second_signer = true;
        const bool waits = std::ranges::all_of(key.state.cleared, std::logical_not{}) && key.state.is_new;
        all_halted_ = all_halted_ || (!key.state.halted && !waits);
    }

    // A lie that no other node can deny is believed. Otherwise it costs only the accused keys.
    void hear(const Fault& fault, std::size_t instance, std::uint64_t slot) {
        const bool slashing = fault.kind == FaultKind::kFalseSlashing;
        const Lie lie{timeline_, fault, instance};
        if ((!slashing && fault.kind != FaultKind::kFalseAttestations) || !lie.may_be_new(slot)) return;
        const bool believed = !lie.can_be_denied(slot);
        all_halted_ = all_halted_ || (believed && (!slashing || scenario_.halt_all != 0));
        for (std::uint64_t index = 0; slashing && index < std::min(fault.amount, scenario_.keys); ++index) {
            keys_[index].reported_until = slot + report_slots(scenario_);
            keys_[index].slashed = keys_[index].slashed || believed;
        }
    }

    // Forged attestations accuse every key in turn, as do messages whose records the protectors have lost.
    void apply_lies(std::uint64_t slot) {
        using enum FaultKind;
        const bool records_lost = std::cmp_greater(std::popcount(lost_protectors_), scenario_.protectors - scenario_.quorum());
        if (protectors_.has_quorum(0, slot) || protectors_.has_quorum(1, slot)) lost_protectors_ = 0;
        for (std::size_t instance = 0; instance < scenario_.instances(); ++instance) {
            for (const Fault& fault : scenario_.faults) hear(fault, instance, slot);
            const bool forged = timeline_.node_fault({kFalseAttestations}, instance, slot) != nullptr;
            const bool live = timeline_.node_fault({kFalseLiveness}, instance, slot) != nullptr;
            for (Key& key : keys_) {
                Check& check = key.checks.at(instance);
                if (forged || records_lost || (live && check.full_wait)) check.restart_wait(scenario_, slot);
                key.state.doubts.at(instance) = forged || (key.state.doubts.at(instance) && check.full_wait);
            }
        }
    }

    // Whether the instance's data directory may lack what the instance has stored up to this slot.
    [[nodiscard]] bool may_have_lost_data(std::size_t instance, std::uint64_t slot) const {
        using enum FaultKind;
        const auto happened = [&](FaultKind kind) {
            return scenario_.find(kind, instance, Time{}, start_of(slot + 1)) != nullptr;
        };
        return std::ranges::any_of(std::array{kLoseData, kRestoreData, kEmptyFile, kMissingFile, kDiskFull, kDiskLost},
                                   happened);
    }

    void check_keys(std::size_t instance, std::uint64_t slot) {
        const auto head_from = [&](std::uint64_t first) {
            return timeline_.has_threshold(instance, slot,
                                           [&](const View::Node& node) { return timeline_.slot_of(node.head) >= first; });
        };
        const std::uint64_t epoch = scenario_.epoch_of(slot);
        const bool runs = timeline_.runs(instance, slot);
        const bool observes = runs && protectors_.has_quorum(instance, slot);
        const bool recent_head = observes && head_from(std::max(slot - std::min(slot, scenario_.epoch_slots() / 4),
                                                                epoch * scenario_.epoch_slots()));
        const bool ends_epoch =
            (slot + 1) % scenario_.epoch_slots() == 0 && observes && head_from(slot + 1 - scenario_.epoch_slots() / 4);
        // S3: a full wait counts only epochs after the outage. As for any fault, a few slots are none.
        const bool watches = observes && head_from(slot - std::min(slot, scenario_.epoch_slots() / 2));
        outage_slots_.at(instance) = watches ? 0 : outage_slots_.at(instance) + 1;
        const bool in_outage = outage_slots_.at(instance) > kOutageSlots;
        for (Key& key : keys_) {
            Check& check = key.checks.at(instance);
            const bool present = runs && key.state.loaded.at(instance);
            // A conflicting record looks like an import, which ends every shortcut after a restart or a lost quorum (S3).
            const bool contested = key.contested == key.last_target && (!present || (!observes && !check.full_wait));
            const bool forgotten = key.state.is_new && (!key.state.loaded.at(instance) || may_have_lost_data(instance, slot));
            const bool absent = std::max(key.last_target, check.cleared_in) + kAbsenceEpochs < epoch && !check.full_wait;
            if (contested || absent || (!present && forgotten) || ((!present || in_outage) && check.full_wait))
                check.restart_wait(scenario_, slot);
            key.state.cleared.at(instance) = !check.full_wait && !check.quick;
            if (watches && key.state.cleared.at(instance)) check.cleared_in = epoch;
            check.quick = (check.quick || !present || timeline_.nodes(instance, slot).empty() || key.last_target + 1 < epoch) &&
                          !recent_head;
            if (!check.full_wait || !ends_epoch || epoch <= check.after_epoch) continue;
            check.full_wait = ++check.silent < kSilentEpochs;
            if (!check.full_wait) check.cleared_in = epoch;
        }
    }
};

}  // namespace

KeyHistory::KeyHistory(const Timeline& timeline, const Protectors& protectors) {
    KeyModel model{timeline, protectors};
    for (std::uint64_t slot = 0; slot < timeline.slots(); ++slot) states_.push_back(model.advance(slot));
}

}  // namespace holdfast::world
