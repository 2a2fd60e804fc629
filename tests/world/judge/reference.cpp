// The half of the reference client that decides what it would have signed, and the comparison with the chain.
#include <set>

#include "tests/world/judge/facts.hpp"

namespace holdfast::world {

namespace {

using HeadVote = Recording::HeadVote;

constexpr std::size_t kMissedSlotsPerFault = 3;
constexpr std::uint64_t kRecentSlots = 16;
constexpr std::uint64_t kLateNodeSlots = 10;
// The outcome window has 16 duties, and a member of the sync committee has one in each slot.
constexpr std::uint64_t kSyncWindowSlots = 16;

// Why the reference client would not have performed a duty. Of two instances, the one that gets further counts.
enum class Excuse : std::uint8_t {
    kNotLoaded,
    kHalted,
    kIncident,
    kDown,
    kPaused,
    kSigner,
    kDispute,
    kThreshold,
    kQuorum,
    kRecord,
    kLockedOut,
    kBound,
    kWait,
    kWindow,
    kLostStake,
    kStrongRival,
    kNone,
};
constexpr std::array kExcuseNames{"key not loaded",
                                  "halted by the operator",
                                  "second signer or slashing (S2)",
                                  "instance down",
                                  "failover paused",
                                  "remote signer down",
                                  "live dispute",
                                  "no threshold of beacon nodes",
                                  "no quorum",
                                  "conflicts with an earlier approval",
                                  "locked out",
                                  "missing history (S1)",
                                  "doppelganger check (S3)",
                                  "outcome window (A2)",
                                  "the chain lost stake with the other instance (S6)",
                                  "the wrong branch has a third of the blocks"};

class Reference {
public:
    explicit Reference(const Facts& facts) : facts_{facts}, timeline_{facts.timeline}, scenario_{facts.scenario} {}

    // With `vote`, the duty is to vote for that head.
    [[nodiscard]] Excuse excuse(const Recording::Duty& duty, const HeadVote* vote) const {
        Excuse best = Excuse::kNotLoaded;
        for (std::size_t instance = 0; instance < scenario_.instances(); ++instance)
            best = std::max(best, excuse_at(instance, duty, vote));
        return best;
    }

private:
    const Facts& facts_;
    const Timeline& timeline_;
    const Scenario& scenario_;

    [[nodiscard]] Excuse excuse_at(std::size_t instance, const Recording::Duty& duty, const HeadVote* vote) const {
        using enum Excuse;
        const KeyHistory::State& key = facts_.keys.at(duty.key, duty.slot);
        const bool standby = scenario_.shared == 0 && timeline_.holder(start_of(duty.slot + 1)) != instance;
        if (!key.loaded.at(instance)) return kNotLoaded;
        if (key.may_be_halted) return kHalted;
        if (key.incident || key.reported) return kIncident;
        if (!timeline_.runs(instance, duty.slot)) return kDown;
        if (standby && timeline_.may_be_paused(duty.slot)) return kPaused;
        if (scenario_.remote_signer != 0 && timeline_.recent({FaultKind::kSignerDown}, instance, duty.slot)) return kSigner;
        if (is_disputed(duty.slot)) return kDispute;
        if (!has_nodes(instance, duty, vote)) return kThreshold;
        if (!facts_.protectors.has_quorum(instance, duty.slot)) return kQuorum;
        const bool slashable = vote == nullptr || !vote->sync_committee;
        // A sync committee message needs `blocks/head/root`, which this fault delays too.
        const Fault* slow = timeline_.node_fault({FaultKind::kSlowBlocks}, instance, duty.slot);
        if (!slashable && slow != nullptr && std::chrono::milliseconds{slow->amount} >= kSlotTime / 2) return kThreshold;
        if (slashable && conflicts(duty, false)) return kRecord;
        if (slashable && conflicts(duty, true)) return kLockedOut;
        if (slashable && (!key.bound.allows(scenario_, duty) || !facts_.protectors.would_approve(instance, duty)))
            return kBound;
        if (!key.cleared.at(instance)) return kWait;
        // A takeover would sign beside the second signer that the instance on duty suspects.
        if (standby && key.doubts.at(1 - instance) && timeline_.runs(1 - instance, duty.slot)) return kWait;
        if (slashable && !duty.proposal && timeline_.source_is_in_doubt(instance, duty)) return kLostStake;
        if (standby && follows_strong_rival(1 - instance, duty.slot)) return kStrongRival;
        const Fault* lost = timeline_.node_fault({FaultKind::kLostSync}, 1 - instance, duty.slot);
        if (standby && !slashable && lost != nullptr &&
            timeline_.blocks_in(exposed_since(*lost, duty.slot), duty.slot) < kSyncWindowSlots)
            return kWindow;
        return standby && loss_is_unproven(1 - instance, duty) ? kWindow : kNone;
    }

    // A node that has just returned may take a slot to be used again.
    [[nodiscard]] bool has_nodes(std::size_t instance, const Recording::Duty& duty, const HeadVote* vote) const {
        const auto right = [&](const View::Node& node) {
            return vote != nullptr ? node.head == vote->head : timeline_.serves(node, duty);
        };
        const auto publishes = [&](const View::Node& node) {
            return node.gossips && right(node) && !(vote != nullptr && vote->sync_committee && node.loses_sync);
        };
        return timeline_.has_threshold(instance, duty.slot, right) && timeline_.nodes_agree(instance, duty.slot - 1) &&
               std::ranges::any_of(timeline_.nodes(instance, duty.slot), publishes);
    }

    // No client can tell which branch is valid, only which has more stake. That is unclear, or misleading, while the branch of
    // the instance on duty has a third of the recent blocks.
    [[nodiscard]] bool follows_strong_rival(std::size_t holder, std::uint64_t slot) const {
        const auto is_strong = [&](const View::Node& node) {
            const std::uint64_t first =
                std::max(timeline_.slot_of(timeline_.final_ancestor(node.head)), slot - kRecentSlots) + 1;
            std::uint64_t blocks = 0;
            for (std::uint64_t id = node.head; timeline_.slot_of(id) >= first; id = facts_.recording.chain.at(id).parent)
                ++blocks;
            return blocks > 0 && 2 * blocks >= timeline_.blocks_in(first, slot + 1);
        };
        return timeline_.runs(holder, slot) && timeline_.has_threshold(holder, slot, is_strong);
    }

    // A dispute binds both instances. It stays open until its witness has agreeing nodes and a quorum again, or is dismissed.
    [[nodiscard]] bool is_disputed(std::uint64_t slot) const {
        for (std::size_t instance = 0; instance < scenario_.instances(); ++instance) {
            for (std::uint64_t at = slot; at >= scenario_.first_slot(); --at) {
                if (timeline_.sees_dispute(instance, at)) return true;
                const bool ends = timeline_.runs(instance, at) && timeline_.nodes_agree(instance, at) &&
                                  facts_.protectors.has_quorum(instance, at);
                if (ends && at < slot) break;
            }
        }
        return false;
    }

    // The protectors were asked in good faith for an attestation that the chain has abandoned. judge_splits() decides whether a
    // lockout was avoidable.
    [[nodiscard]] bool conflicts(const Recording::Duty& duty, bool by_source) const {
        const auto bars = [&](const Recording::Attestation& made) {
            if (made.key != duty.key || made.time >= start_of(duty.slot + 1)) return false;
            // A pair's wrong attestation for this very duty is the miss, not its excuse.
            if (made.slot >= duty.slot && scenario_.shared == 0) return false;
            // In shared mode the first request wins, and no failover replaces an instance whose nodes are wrong.
            const bool misled = scenario_.shared != 0 && scenario_.threshold(made.instance) == 1 &&
                                timeline_.node_fault({FaultKind::kWrongCheckpoints}, made.instance, made.slot) != nullptr;
            if (!made.abandoned && !misled) return false;
            return by_source ? made.source > duty.source : made.target == scenario_.epoch_of(duty.slot);
        };
        return !duty.proposal && (std::ranges::any_of(facts_.recording.attestations, bars) ||
                                  std::ranges::any_of(facts_.recording.approval_requests, bars));
    }

    // The slot from which the instance on duty has worked with this fault.
    [[nodiscard]] std::uint64_t exposed_since(const Fault& fault, std::uint64_t slot) const {
        return slot_at(std::max(fault.start, timeline_.last_move(start_of(slot + 1))));
    }

    // The instance on duty loses only some duties, or no block shows its loss yet.
    [[nodiscard]] bool loss_is_unproven(std::size_t holder, const Recording::Duty& duty) const {
        using enum FaultKind;
        const Fault* silent = timeline_.node_fault({kNoGossip}, holder, duty.slot);
        if (silent != nullptr && timeline_.blocks_in(slot_at(silent->start) + 1, duty.slot + 1) < 2) return true;
        // Its nodes follow rival branches with the same checkpoints. Only the chain shows which head is right.
        for (const View::Node& one : timeline_.nodes(holder, duty.slot)) {
            const auto is_rival = [&](const View::Node& other) {
                return one.target_root == other.target_root && one.head != other.head &&
                       timeline_.are_rivals(one, other, duty.slot);
            };
            if (std::ranges::any_of(timeline_.nodes(holder, duty.slot), is_rival) && !has_nodes(holder, duty, nullptr))
                return true;
        }
        // A node that imports every block after the deadline shows in every slot, however few validators there are.
        if (const Fault* late = timeline_.node_fault({kLag}, holder, duty.slot)) {
            const std::uint64_t since = exposed_since(*late, duty.slot);
            const bool always = std::chrono::milliseconds{late->amount} >= kSlotTime / 3;
            if (always && duty.slot > since + kLateNodeSlots) return false;
        }
        // A clock that is ahead by less than half a slot shows only in wrong head votes.
        const Time end = start_of(duty.slot + 1);
        const Fault* early = scenario_.find(kBootAhead, holder, end - kSlotTime, end);
        if (early != nullptr && std::chrono::milliseconds{early->amount} < kSlotTime / 2 &&
            duty.slot <= slot_at(timeline_.last_move(end)) + scenario_.outcome_window())
            return true;
        const bool partial = timeline_.node_fault({kPartialGossip, kNodeErrors, kLag}, holder, duty.slot) != nullptr ||
                             timeline_.recent({kLossy, kDelayed}, holder, duty.slot);
        if (!partial) return false;
        // A quarter of a whole window was lost before this duty.
        const std::uint64_t slots = scenario_.outcome_window();
        const auto lost = std::ranges::count_if(facts_.recording.duties, [&](const Recording::Duty& earlier) {
            return !earlier.done && earlier.slot + slots < duty.slot && earlier.slot + 2 * slots >= duty.slot;
        });
        return std::cmp_less(4 * lost, slots * scenario_.active_keys() / scenario_.epoch_slots());
    }
};

// The slots of which one fault may cost kMissedSlotsPerFault.
struct Allowance {
    std::uint64_t first{0};
    std::uint64_t last{0};
};

// From each fault's start until an epoch after its end. Those that end first come first.
std::vector<Allowance> allowances(const Facts& facts) {
    std::vector<Allowance> all;
    for (const Fault& fault : facts.scenario.faults) {
        if (fault.kind == FaultKind::kConflicts || fault.is_effect) continue;
        // A lost block takes the previous slot's attestations with it.
        const std::uint64_t undone =
            fault.kind == FaultKind::kReorg ? std::min(fault.amount + 1, facts.scenario.first_slot()) : 0;
        all.push_back({slot_at(fault.start) - undone, slot_at(fault.end()) + facts.scenario.epoch_slots()});
    }
    // A standby cannot tell that its nodes gossip nothing, so the fault begins again when the operator gives it duty.
    for (const Action& action : facts.scenario.actions) {
        if (action.kind != ActionKind::kFailover && action.kind != ActionKind::kFailback) continue;
        const std::size_t receiver = action.kind == ActionKind::kFailover ? 1 : 0;
        if (const Fault* silent = facts.timeline.node_fault({FaultKind::kNoGossip}, receiver, slot_at(action.start)))
            all.push_back({slot_at(action.start), slot_at(silent->end())});
    }
    std::ranges::sort(all, {}, &Allowance::last);
    return all;
}

}  // namespace

std::string judge_availability(const Facts& facts, std::map<std::string, std::uint64_t>& counts) {
    const Reference reference{facts};
    std::set<std::uint64_t> missed;
    const auto count = [&](const std::string& what, const Recording::Duty& duty, const HeadVote* vote = nullptr) {
        const Excuse excuse = duty.done ? Excuse::kNone : reference.excuse(duty, vote);
        if (excuse != Excuse::kNone) {
            ++counts[what + " excused: " + kExcuseNames.at(static_cast<std::size_t>(excuse))];
        } else {
            ++counts[what + (duty.done ? " on the chain" : " missed within three slots per fault")];
            if (!duty.done) missed.insert(duty.slot);
        }
    };
    std::map<std::pair<std::uint64_t, std::uint64_t>, Recording::Duty> included;  // attestations, by slot and key
    for (const Recording::Duty& duty : facts.recording.duties) {
        count("duties", duty);
        if (duty.done && !duty.proposal) included[{duty.slot, duty.key}] = duty;
    }
    for (const Recording::Duty& duty : facts.recording.orphaned_proposals) count("orphaned blocks", duty);
    for (const HeadVote& vote : facts.recording.head_votes) {
        if (vote.sync_committee) {
            count("sync committee messages", {vote.slot, vote.key, false, vote.done}, &vote);
        } else if (const auto duty = included.find({vote.slot, vote.key}); duty != included.end()) {
            count("head votes", {vote.slot, vote.key, false, vote.done, duty->second.source, duty->second.target_root}, &vote);
        }
    }
    for (const Allowance& allowance : allowances(facts)) {
        auto slot = missed.lower_bound(allowance.first);
        for (std::size_t used = 0; used < kMissedSlotsPerFault && slot != missed.end() && *slot <= allowance.last; ++used)
            slot = missed.erase(slot);
    }
    if (missed.empty()) return {};
    std::string text = "available: the reference client did more: beyond three slots per fault, in slots";
    for (const std::uint64_t slot : missed) text += " " + std::to_string(slot);
    return text;
}

}  // namespace holdfast::world
