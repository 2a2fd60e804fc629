#include "tests/world/judge/messages.hpp"

#include <algorithm>
#include <cctype>
#include <set>

namespace holdfast::world {

namespace {

// A sender needs this long to learn of a change: from blocks, or from the other instance.
constexpr std::uint64_t kSlotsToNotice = 3;
constexpr std::uint64_t kSlotsToNoticeAmongFaults = 8;
// After its sender is connected again, a notification that had to wait may take this long to arrive.
constexpr Time kRedeliveryTime = std::chrono::minutes{10};

// In lower case. A mark that ends a clause is a word of its own.
std::vector<std::string> words_of(std::string_view text) {
    std::vector<std::string> words(1);
    for (const char c : text) {
        const auto byte = static_cast<unsigned char>(c);
        if (std::isalnum(byte) != 0 || c == '\'' || c == '-') {
            words.back() += static_cast<char>(std::tolower(byte));
            continue;
        }
        if (std::string_view{".;:!\n"}.contains(c)) words.emplace_back(".");
        if (!words.back().empty()) words.emplace_back();
    }
    return words;
}

bool is_one_of(std::string_view word, std::initializer_list<std::string_view> words) {
    return std::ranges::find(words, word) != words.end();
}
bool ends_clause(std::string_view word) { return is_one_of(word, {".", "but", "so", "then"}); }
bool names_node(std::string_view word) { return is_one_of(word, {"node", "nodes", "client", "clients"}); }
bool names_other_part(std::string_view word) {
    return is_one_of(word, {"instance", "instances", "protector", "protectors", "signer", "signers", "machine", "machines",
                            "witness", "primary", "secondary", "holdfast"});
}

// `node_was_last` says what a pronoun would refer to.
bool object_is_node(std::span<const std::string> after_verb, bool node_was_last) {
    for (const std::string& word : after_verb) {
        if (is_one_of(word, {"it", "them"})) return node_was_last;
        if (names_node(word)) return true;
        if (names_other_part(word) || ends_clause(word) || is_one_of(word, {"if", "when", "once", "by", "until"})) return false;
    }
    return false;
}

class EffectJudge {
public:
    EffectJudge(const Facts& facts, Causes causes) : facts_{facts}, one_cause_{causes == Causes::kOne} {
        for (const Recording::Duty& duty : recording_.duties) {
            const KeyHistory::State& key = facts.keys.at(duty.key, duty.slot);
            if (!duty.proposal && !key.is_new && (key.loaded[0] || key.loaded[1])) attestations_.push_back(duty);
        }
        for (const std::vector<Time>& times : recording_.publications) {
            for (const Time time : times) published_.insert(slot_at(time));
        }
    }

    // The evidence against its first sentence; empty if there is none.
    [[nodiscard]] std::string refute(const Recording::Notification& one) const {
        using enum StatedEffect;
        const std::uint64_t slot = slot_at(one.time);
        if (slot < scenario_.first_slot() || (!one_cause_ && may_be_stale(one))) return {};
        const StatedEffect effect = stated_effect(one.body);
        if (effect == kWorking && is_amid_losses(slot) && !is_between_two_stops(one.time))
            return "the attestations before and after it were lost";
        if (effect == kInactive && is_amid_successes(slot)) return "validators attested before and after it";
        // These instances do not know what the other one signs.
        if (scenario_.shared != 0 || scenario_.find(FaultKind::kClone, Time{}, one.time) != nullptr) return {};
        // Without any beacon node nothing works, even if one returns in time for a late attestation.
        const bool has_node = facts_.timeline.has_responding_nodes(0, one.time) ||
                              (scenario_.instances() == kInstances && facts_.timeline.has_responding_nodes(1, one.time));
        if (effect == kNotWorking && has_node && is_amid_successes(slot)) return "the duties before and after it were done";
        const bool claims_loss = effect == kMissingDuties || (one_cause_ && effect == kSomeNotWorking) ||
                                 (one_cause_ && effect == kUncertain && can_know(one));
        return claims_loss && nothing_is_lost_near(slot) ? "no duty was lost" : "";
    }

private:
    const Facts& facts_;
    const Scenario& scenario_{facts_.scenario};
    const Recording& recording_{facts_.recording};
    bool one_cause_;
    std::vector<Recording::Duty> attestations_;  // of the installation's keys, by slot
    std::set<std::uint64_t> published_;          // the slots in which an attestation of the installation reached a node

    [[nodiscard]] bool may_be_stale(const Recording::Notification& one) const {
        using enum FaultKind;
        return std::ranges::any_of(std::array{kIsolate, kFreeze, kInternetOutage}, [&](FaultKind kind) {
            return scenario_.find(kind, one.sender, one.time - kRedeliveryTime, one.time) != nullptr;
        });
    }

    // It was on duty, on a machine without a fault, and the chain had one branch.
    [[nodiscard]] bool can_know(const Recording::Notification& one) const {
        const Fault& cause = scenario_.faults.front();
        return facts_.timeline.holder(one.time) == one.sender && !cause.splits_chain() && cause.kind != FaultKind::kCutLinks &&
               !cause.hits(one.sender);
    }

    // An unbroken series of lost attestations begins well before the slot, and ends after it. Among several faults, only
    // unpublished attestations count, and the series must be long enough to include every key.
    [[nodiscard]] bool is_amid_losses(std::uint64_t slot) const {
        const auto survives = [this](const Recording::Duty& duty) {
            return duty.done || (!one_cause_ && published_.contains(duty.slot));
        };
        const auto next = std::ranges::upper_bound(attestations_, slot, {}, &Recording::Duty::slot);
        const auto first = std::find_if(std::make_reverse_iterator(next), attestations_.rend(), survives).base();
        const auto end = std::find_if(next, attestations_.end(), survives);
        std::set<std::uint64_t> lost;
        for (auto duty = first; duty != end; ++duty) lost.insert(duty->slot);
        if (lost.empty() || *lost.rbegin() < slot + 2) return false;
        if (one_cause_) return *lost.begin() + kSlotsToNotice <= slot;
        return *lost.begin() + kSlotsToNoticeAmongFaults <= slot && lost.size() > kSlotsToNotice &&
               *lost.rbegin() - *lost.begin() >= scenario_.epoch_slots();
    }

    // The operator accepted a branch before this time, a new fault began after it, and no attestation was due in between. The
    // losses on its two sides then have different causes.
    [[nodiscard]] bool is_between_two_stops(Time time) const {
        const auto next = std::ranges::upper_bound(attestations_, slot_at(time), {}, &Recording::Duty::slot);
        if (next == attestations_.begin() || next == attestations_.end()) return false;
        const auto is_repair = [&](const Act& act) {
            return act.kind == Act::Kind::kAcceptBranch && slot_at(act.begin) > std::prev(next)->slot && act.end <= time;
        };
        const auto is_new = [&](const Fault& fault) { return fault.start > time && slot_at(fault.start) < next->slot; };
        return std::ranges::any_of(recording_.acts, is_repair) && std::ranges::any_of(scenario_.faults, is_new);
    }

    // The installation did every duty of the slots around this one, and had some on both sides. Sync committee messages
    // continue in a hold, so they are evidence only with one cause that is no chain split.
    [[nodiscard]] bool is_amid_successes(std::uint64_t slot) const {
        const auto is_near = [slot](std::uint64_t at) { return at + kSlotsToNotice + 1 >= slot && at <= slot + 2; };
        std::set<std::uint64_t> done;
        for (const Recording::Duty& duty : attestations_) {
            if (!is_near(duty.slot)) continue;
            if (!duty.done || !published_.contains(duty.slot)) return false;
            done.insert(duty.slot);
        }
        for (const Recording::HeadVote& vote : recording_.head_votes) {
            if (!vote.sync_committee || !is_near(vote.slot)) continue;
            if (!vote.done) return false;
            if (one_cause_ && !scenario_.faults.front().splits_chain()) done.insert(vote.slot);
        }
        if (done.empty() || *done.begin() >= slot || *done.rbegin() <= slot) return false;
        // A single validator's attestation may be lost far from this slot.
        const auto next = std::ranges::upper_bound(attestations_, slot, {}, &Recording::Duty::slot);
        return next == attestations_.end() || next->done;
    }

    // The recording leaves out the slots in which the whole network fared badly, so there must be none.
    [[nodiscard]] bool nothing_is_lost_near(std::uint64_t slot) const {
        using enum FaultKind;
        const auto disturbs_chain = [](const Fault& fault) {
            return fault.splits_chain() ||
                   std::ranges::count(std::array{kEmptySlots, kSparse, kLateBlocks, kReorg, kOrphan}, fault.kind) != 0;
        };
        if (scenario_.irregular != 0 || (!one_cause_ && std::ranges::any_of(scenario_.faults, disturbs_chain))) return false;
        if (!one_cause_ && slot + scenario_.epoch_slots() >= scenario_.end_slot()) return false;
        const auto is_lost = [&](const auto& duty) {
            return !duty.done && duty.slot + scenario_.outcome_window() + scenario_.epoch_slots() >= slot &&
                   duty.slot <= slot + scenario_.epoch_slots();
        };
        return std::ranges::none_of(recording_.duties, is_lost) && std::ranges::none_of(recording_.head_votes, is_lost) &&
               std::ranges::none_of(recording_.orphaned_proposals, is_lost);
    }
};

// The sender's status lists a hold both before and after the notification.
bool is_sent_during_hold(const Recording& recording, const Recording::Notification& one) {
    if (reports_hold(one) && one.state == "open") return true;
    bool before = false;
    for (const Recording::Report& report : recording.reports) {
        if (report.instance != one.sender) continue;
        if (report.time > one.time) return before && report.lists_hold;
        before = report.lists_hold;
    }
    return false;
}

}  // namespace

bool clears(const Recording::Notification& later, const Recording::Notification& warning) {
    if (later.state == "summary") return ("," + later.code + ",").contains("," + warning.code + ",");
    return later.state == "resolved" && !later.alarming && later.code == warning.code && later.machine == warning.machine &&
           later.subject == warning.subject;
}

std::vector<Recording::Notification> open_warnings(const Recording& recording) {
    std::vector<Recording::Notification> open;
    for (const Recording::Notification& one : recording.notifications) {
        // A fault may get worse, spread or move under another code. Its one all-clear then names it by number.
        const auto names_fault = [&one](const Recording::Notification& warning) {
            return (one.state == "resolved" || one.state == "summary") && !one.alarming && !warning.faults.empty() &&
                   ("," + one.faults + ",").contains("," + warning.faults + ",");
        };
        std::erase_if(open,
                      [&](const Recording::Notification& warning) { return clears(one, warning) || names_fault(warning); });
        if (one.alarming && one.state == "open") open.push_back(one);
    }
    return open;
}

std::string describe(const Recording::Problem& problem) {
    return "[" + problem.code + ", " + problem.machine + ", " + problem.subject + "]";
}

std::string describe(const Recording::Notification& notification) {
    const Recording::Problem problem{notification.code, notification.machine, notification.subject};
    const std::string fields = notification.state.empty() ? "" : notification.state + " " + describe(problem) + " ";
    return time_text(notification.time) + " " + fields + notification.text;
}

StatedEffect stated_effect(std::string_view body) {
    using enum StatedEffect;
    constexpr std::array<std::pair<std::string_view, StatedEffect>, 8> kSentences{
        {{"The validators are working", kWorking},
         {"The validators are not working", kNotWorking},
         {"The validators may not be working", kUncertain},
         {"The validators are missing duties", kMissingDuties},
         {"Some validators are not working", kSomeNotWorking},
         {"No validator is active yet", kInactive},
         {"All validators have exited", kInactive},
         {"The validators have exited", kInactive}}};
    for (const auto& [sentence, effect] : kSentences) {
        if (body.starts_with(sentence)) return effect;
    }
    return kNone;
}

bool advises_node_start(std::string_view text) {
    const std::vector<std::string> words = words_of(text);
    bool negated = false;
    bool node_was_last = false;
    std::string_view previous;
    for (std::size_t i = 0; i < words.size(); previous = words[i++]) {
        const std::string& word = words[i];
        if (ends_clause(word)) negated = false;
        if (is_one_of(word, {"never", "neither", "don't"}) || (word == "not" && is_one_of(previous, {"do", "must", "should"})))
            negated = true;
        // In "the node on the primary's machine", the machine is not the subject.
        if (names_node(word) || (names_other_part(word) && !previous.ends_with("'s"))) node_was_last = names_node(word);
        const bool is_verb = is_one_of(word, {"start", "restart", "resync", "re-sync"}) &&
                             !is_one_of(previous, {"a", "the", "its", "their", "each", "no"});
        if (is_verb && !negated && object_is_node(std::span{words}.subspan(i + 1), node_was_last)) return true;
    }
    return false;
}

std::string judge_messages(const Facts& facts, Causes causes) {
    const EffectJudge effects{facts, causes};
    for (const Recording::Notification& one : facts.recording.notifications) {
        if (const std::string evidence = effects.refute(one); !evidence.empty())
            return "told: wrong effect: " + evidence + ": " + describe(one);
        if (is_sent_during_hold(facts.recording, one) && advises_node_start(one.body))
            return "told: advice against the runbook: " + describe(one);
    }
    for (const Recording::Report& report : facts.recording.reports) {
        if (!report.lists_hold || !advises_node_start(report.action)) continue;
        return "told: advice against the runbook: the " + instance_name(report.instance) + "'s status at " +
               time_text(report.time) + ": " + report.action;
    }
    return {};
}

}  // namespace holdfast::world
