#include "healthcheck/page/problems.hpp"

#include <algorithm>
#include <array>
#include <functional>
#include <utility>

#include "healthcheck/page/missed.hpp"
#include "healthcheck/page/protectors_section.hpp"
#include "shared/base/time_text.hpp"
#include "shared/net/url.hpp"
#include "shared/page/number_text.hpp"

namespace holdfast::healthcheck {

namespace {

using page::code_text;
using page::Problem;

bool fails(const HealthDocument& health, Check id) {
    const CheckState* check = find_failing(health.checks, id);
    return check != nullptr && !check->planned_until;
}

// Whether another failing check names the cause of this one.
bool is_effect(const CheckState& check, const HealthDocument& health) {
    const health::CheckRow* row = health::find_row(check.name);
    if (row != nullptr && row->needs_beacon_nodes) return fails(health, Check::kBeaconNodes);
    const health::CheckRow* cause = health::find_row(check.cause);
    return cause != nullptr && find_failing(health.checks, cause->id) != nullptr;
}

bool concerns(const Problem& problem, Check id) { return problem.id == health::row_of(id).name; }

class ProblemFinder {
public:
    explicit ProblemFinder(const StatusDocument& status) : status_{status} {}

    std::vector<Problem> find() {
        add_override_problems();
        add_check_problems();
        add_other_hold();
        advise_on_holds();
        add_peer_problems();
        add_protector_problems();
        add_node_problems();
        add_missed_duties();
        add_suspensions();
        add_certificate_problems();
        std::stable_partition(problems_.begin(), problems_.end(), std::not_fn(&Problem::planned));
        std::stable_partition(problems_.begin(), problems_.end(), std::mem_fn(&Problem::urgent));
        std::stable_partition(problems_.begin(), problems_.end(),
                              [](const Problem& problem) { return concerns(problem, Check::kChainSplit); });
        return std::move(problems_);
    }

private:
    const StatusDocument& status_;
    std::vector<Problem> problems_;

    void add(Problem problem) { problems_.push_back(std::move(problem)); }
    [[nodiscard]] std::string clock(WallTime when) const { return clock_text(when, status_.now); }
    [[nodiscard]] bool check_is_bad(Check id) const { return fails(status_.health, id); }
    // That is why a running standby does not count as ready, and it has an entry of its own.
    [[nodiscard]] bool is_split() const { return status_.other && status_.other->answers && check_is_bad(Check::kPairChain); }

    void add_override_problems() {
        if (!status_.alarm.empty()) add({true, "operator action is needed", status_.alarm, {}, {}, "alarm", true});
        if (!status_.health.paused || !status_.alarm.empty()) return;
        const std::string until =
            status_.health.paused_until ? "until " + clock(*status_.health.paused_until) : "until an operator resumes it";
        add({false, "Paused", "No automatic failover or failback " + until + ".", "holdfast resume ends the pause.",
             status_.paused_since ? clock(*status_.paused_since) : "", "pause", false, in_maintenance()});
    }

    // A pause with a time limit announces maintenance: the other instance or a spare protector may be down meanwhile.
    [[nodiscard]] bool in_maintenance() const { return status_.health.paused && status_.health.paused_until.has_value(); }

    void add_check_problems() {
        const HealthDocument& health = status_.health;
        for (Problem& problem : find_check_problems(health)) {
            // These have entries of their own, with more detail.
            if (concerns(problem, Check::kAlarm) || (concerns(problem, Check::kConfiguration) && status_.peer)) continue;
            if (concerns(problem, Check::kStandby) && status_.other && (!status_.other->ready || is_split())) continue;
            problem.since = clock(std::ranges::find(health.checks, problem.id, &CheckState::name)->since);
            problem.planned = problem.planned || (concerns(problem, Check::kStandby) && in_maintenance());
            add(std::move(problem));
        }
        const bool explained =
            std::ranges::any_of(health.checks, [](const auto& check) { return !check.ok && check.moves_duty; });
        if (explained || health.ready || health.state == "starting") return;
        add({false, "Not ready for duty", health.why_not_ready, {}, {}, "not_ready"});
    }

    void add_other_hold() {
        std::string detail = other_hold_of(status_);
        if (detail.empty()) return;
        const health::CheckRow& row = health::row_of(Check::kChainSplit);
        add({true, std::string{row.what}, std::move(detail), std::string{row.advice}, {}, std::string{row.name}, true});
    }

    void advise_on_holds() {
        for (Problem& problem : problems_) {
            if (!concerns(problem, Check::kChainSplit)) continue;
            if (status_.branch_accepted) {
                problem.what = "a beacon node is not on the branch that you accepted";
                problem.advice = "Repair or replace the holding instance's beacon node. Do not accept its branch too.";
            }
            if (status_.health.paused) problem.advice += " Failover is paused, so duty moves only after `holdfast resume`.";
        }
    }

    // A secondary handles an unresponsive primary itself, but the operator should see why it has not taken over.
    void add_unresponsive_primary() {
        if (!status_.other || status_.other->answers || !status_.peer || status_.health.state == "starting") return;
        add({false,
             status_.other->instance + " does not respond",
             status_.peer->last_poll.sentence + (status_.seen.empty() ? "" : "; according to the protectors, " + status_.seen),
             "Unless it is paused, this instance takes over once the protectors lose contact with it too. Check the network "
             "between the two "
             "instances.",
             {},
             "peer"});
    }

    void add_checks_of_primary() {
        if (!status_.peer || !status_.peer->health || status_.peer->last_poll.outcome != Poll::Outcome::kAnswered) return;
        const HealthDocument& primary = *status_.peer->health;
        if (primary.paused != status_.health.paused && primary.state != "starting") {
            add({false,
                 primary.paused ? "Only the primary is paused" : "Only this instance is paused",
                 {},
                 "holdfast resume resumes both.",
                 {},
                 "pause"});
        }
        if (!primary.on_duty) return;
        for (Problem& problem : find_check_problems(primary)) {
            if (concerns(problem, Check::kStandby)) continue;  // it concerns this instance
            if (concerns(problem, Check::kChainSplit) || concerns(problem, Check::kPairChain)) continue;
            const CheckState& check = *std::ranges::find(primary.checks, problem.id, &CheckState::name);
            add({!check.remedy.empty(), "At the primary: " + problem.what, problem.detail,
                 "On the primary's machine: " + problem.advice, clock(check.since), "primary/" + problem.id, true,
                 problem.planned});
        }
    }

    // A primary does not see the secondary's checks.
    void add_unhealthy_secondary() {
        if (status_.peer || status_.health.on_duty || !status_.health.ready || !status_.other) return;
        const OtherInstance& other = *status_.other;
        if (!other.answers || !other.on_duty || other.ready) return;
        add({false,
             other.instance + " is on duty, but not healthy",
             status_.health.reason,
             "Run holdfast status on its machine.",
             {},
             "peer"});
    }

    void add_peer_problems() {
        add_checks_of_primary();
        add_unhealthy_secondary();
        if (status_.peer) {
            for (const Difference& difference : status_.peer->differences) {
                if (difference.accepted) continue;
                const std::string advice = "Configure both the same way, or accept the difference with --accept-drift.";
                add({difference.blocks(),
                     "The two instances are configured differently",
                     difference.sentence,
                     advice,
                     {},
                     "configuration",
                     !difference.warning && check_is_bad(Check::kConfiguration),
                     difference.warning});
            }
        }
        if (!status_.health.on_duty) return add_unresponsive_primary();
        if (!status_.other || status_.other->ready || is_split()) return;
        const OtherInstance& other = *status_.other;
        const std::string detail = status_.peer ? status_.peer->last_poll.sentence : status_.seen;
        add({false,
             other.instance + (other.answers ? " is not ready to take over" : " does not respond"),
             detail,
             "A failure of this instance would not be covered. On the other machine, run holdfast status, or holdfast check if "
             "the instance is not running.",
             {},
             "standby",
             check_is_bad(Check::kStandby),
             in_maintenance()});
    }

    void add_protector_problems() {
        if (status_.other && status_.other->answers && status_.other->redundancy == Redundancy::kNoSpareProtector &&
            status_.health.redundancy != Redundancy::kNoSpareProtector) {
            add({false,
                 status_.other->instance + " reaches no spare protector",
                 "This instance reaches more of them.",
                 "Run holdfast check on its machine. After a replacement at another address, run holdfast setup address there.",
                 {},
                 "peer_protectors",
                 false,
                 in_maintenance()});
        }
        for (Problem& problem : find_protector_problems(status_.protectors, status_.now)) {
            problem.id = "protector";
            problem.planned = !problem.urgent && !check_is_bad(Check::kProtectors) && (problem.planned || in_maintenance());
            add(std::move(problem));
        }
    }

    void add_node_problems() {
        // The failing check already gives the reason for each node.
        if (check_is_bad(Check::kBeaconNodes)) return;
        for (const beacon::NodeState& node : status_.beacon_nodes) {
            if (node.fitness == beacon::Fitness::kFit) continue;
            add({false,
                 "Beacon node " + net::redact(node.url) + " is not in use",
                 std::string{beacon::to_string(node.fitness)} + (node.detail.empty() ? "" : ": " + node.detail),
                 "Start it, let it sync, or check the network connection to it.",
                 {},
                 "beacon_node"});
        }
    }

    void add_certificate_problems() {
        const CertificateState& certificate = status_.certificate;
        const std::size_t first = problems_.size();
        if (!certificate.problem.empty()) {
            add({false,
                 "The certificate files cannot be used",
                 certificate.problem,
                 "The previous ones remain in use. Fix the error above.",
                 {}});
        }
        page::add_expiry_problem(problems_, "This instance's certificate", certificate.expires, status_.now,
                                 "Run holdfast setup renew on this machine.");
        page::add_expiry_problem(problems_, "The cluster's CA", certificate.ca_expires, status_.now,
                                 "Run holdfast setup renew on this machine.");
        for (std::size_t i = first; i < problems_.size(); ++i) problems_[i].id = "certificate";
    }

    [[nodiscard]] Epoch previous_epoch() const {
        return Epoch{status_.epoch && status_.epoch->value > 0 ? status_.epoch->value - 1 : 0};
    }
    [[nodiscard]] std::string ago(Slot slot) const {
        const std::uint64_t slots = status_.slot && *status_.slot > slot ? *status_.slot - slot : 0;
        return page::age_text(static_cast<std::int64_t>(slots) * status_.slot_duration) + " ago";
    }

    // Reports all misses of this epoch and the previous one as a single problem. The table of missed duties lists every reason.
    void add_missed_duties() {
        std::vector<MissedSum> sums = sum_missed_duties(status_, previous_epoch());
        // The instance that was previously on duty most likely performed these.
        std::erase_if(sums, [](const MissedSum& sum) { return sum.reason == duties::MissedReason::kNotAdoptable; });
        if (sums.empty()) return;
        // The most valuable duty comes first.
        std::ranges::stable_sort(sums, {}, [](const MissedSum& sum) {
            return std::pair{sum.duty != duties::DutyKind::kProposal && sum.duty != duties::DutyKind::kEnvelope, sum.duty};
        });
        const MissedSum worst = sums.front();
        std::vector<std::pair<duties::DutyKind, std::size_t>> counts;
        std::vector<duties::MissedReason> reasons;
        Slot first = worst.first;
        Slot last = worst.last;
        for (const MissedSum& sum : sums) {
            if (counts.empty() || counts.back().first != sum.duty) counts.emplace_back(sum.duty, 0);
            counts.back().second += sum.count;
            if (std::ranges::find(reasons, sum.reason) == reasons.end()) reasons.push_back(sum.reason);
            first = std::min(first, sum.first);
            last = std::max(last, sum.last);
        }
        std::string what = duties_text(counts.front().second, counts.front().first);
        if (counts.size() > 1 && counts[1].first == duties::DutyKind::kAttestation) {
            what += ", " + duties_text(counts[1].second, counts[1].first);
            counts.erase(counts.begin());
        }
        std::size_t others = 0;
        for (std::size_t i = 1; i < counts.size(); ++i) others += counts[i].second;
        if (others > 0) what += " and " + std::to_string(others) + (others == 1 ? " other duty" : " other duties");
        what += " missed in slot" + std::string{first == last ? " " : "s "} + slots_text(first, last) + ", " +
                (first == last ? "" : "the last ") + ago(last);
        std::string why = why_text(worst.reason, reasons.size() == 1 ? worst.detail : "");
        if (reasons.size() > 1) why += "; the status page's table of missed duties lists the other reasons";
        // `inclusion` fails if a wait lasts too long, and `locked_out` while a lockout does. Aggregates need our attestations.
        const auto needs_no_action = [](const MissedSum& sum) {
            return sum.reason == duties::MissedReason::kBelowFloor || sum.reason == duties::MissedReason::kLockedOut;
        };
        const bool planned = needs_no_action(worst) && std::ranges::all_of(sums, [&](const MissedSum& sum) {
                                 return needs_no_action(sum) || sum.duty == duties::DutyKind::kAggregation;
                             });
        add({false,
             std::move(what),
             std::move(why),
             std::string{text_of(worst.reason).advice},
             {},
             "missed_duties",
             false,
             planned});
    }

    void add_suspensions() {
        if (status_.slots_per_epoch == 0) return;
        const Slot from{previous_epoch().value * status_.slots_per_epoch};
        for (std::size_t i = 1; i < status_.awake.size(); ++i) {
            const Slot first = status_.awake[i - 1].last + 1;
            const Slot last{status_.awake[i].first.value - 1};
            if (last < from) continue;
            add({false,
                 "This process did not run in slot" + std::string{first == last ? " " : "s "} + slots_text(first, last) + ", " +
                     ago(last),
                 "Duties in these slots were missed, unless another instance was on duty.",
                 "The process was stopped, the machine slept, or it was overloaded: check its log, memory and swap.",
                 {},
                 "suspended_process"});
        }
    }
};

}  // namespace

std::vector<Problem> find_check_problems(const HealthDocument& health) {
    std::vector<Problem> problems;
    for (const CheckState& check : health.checks) {
        if (check.ok || is_effect(check, health)) continue;
        const health::CheckRow* text = health::find_row(check.name);
        Problem& problem = problems.emplace_back();
        problem.urgent = check.moves_duty || (text != nullptr && text->fails_health) || check.reports_stop();
        problem.what = text != nullptr ? std::string{text->what} : code_text(check.name) + " is failing";
        // A check keeps failing until several consecutive samples have passed.
        problem.detail = check.detail + (check.last_sample_good ? ": recovered, awaiting confirmation" : "");
        problem.advice = text != nullptr ? std::string{text->advice} : "";
        if (!check.remedy.empty()) problem.advice = check.remedy;
        problem.id = check.name;
        problem.failing = true;
        if (!check.planned_until) continue;
        problem.urgent = false;
        problem.planned = true;
        problem.what = "Planned wait until " + clock_text(*check.planned_until, check.since) + " UTC";
        problem.advice = "No action needed.";
    }
    return problems;
}

std::string other_hold_of(const StatusDocument& status) {
    // Protectors of 0.3.0 and earlier do not relay a hold, but the secondary also sees the primary's checks.
    const bool polled = status.peer && status.peer->health && status.peer->last_poll.outcome == Poll::Outcome::kAnswered;
    const CheckState* check = polled ? find_failing(status.peer->health->checks, Check::kChainSplit) : nullptr;
    return status.other_hold.empty() && check != nullptr ? check->detail : status.other_hold;
}

bool has_hold(const StatusDocument& status) {
    return fails(status.health, Check::kChainSplit) || !other_hold_of(status).empty();
}

std::vector<Problem> find_problems(const StatusDocument& status) {
    if (!status.health.keys_removed) return ProblemFinder{status}.find();
    const health::CheckRow& row = health::row_of(Check::kSigner);
    return {Problem{false, "All keys were deleted or disabled", {}, std::string{row.advice}, {}, std::string{row.name}}};
}

}  // namespace holdfast::healthcheck
