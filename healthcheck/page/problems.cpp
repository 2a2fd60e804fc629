#include "healthcheck/page/problems.hpp"

#include <algorithm>
#include <iterator>
#include <utility>

#include "healthcheck/page/causes.hpp"
#include "healthcheck/page/missed.hpp"
#include "healthcheck/page/pair_problems.hpp"
#include "healthcheck/page/protectors_section.hpp"
#include "healthcheck/page/wording.hpp"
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

bool concerns(const Problem& problem, Check id) { return problem.id == health::row_of(id).name; }

class ProblemFinder {
public:
    explicit ProblemFinder(const StatusDocument& status) : status_{status} {}

    std::vector<Problem> find() {
        add_override_problems();
        add_check_problems();
        add_other_hold();
        advise_on_holds();
        add_node_problems();
        add_missed_duties();
        add_suspensions();
        add_certificate_problems();
        for (Problem& problem : problems_) {
            if (!concerns_installation(problem.id)) problem.machine = own_machine_of(status_);
        }
        add_protector_problems();
        std::ranges::move(find_pair_problems(status_), std::back_inserter(problems_));
        rank_problems(problems_);
        for (Problem& problem : problems_) finish(problem);
        return std::move(problems_);
    }

private:
    const StatusDocument& status_;
    std::vector<Problem> problems_;

    void add(Problem problem) { problems_.push_back(std::move(problem)); }
    [[nodiscard]] std::string clock(WallTime when) const { return clock_text(when, status_.now); }
    [[nodiscard]] bool check_is_bad(Check id) const { return fails(status_.health, id); }

    // Some advice depends on what both instances report.
    void finish(Problem& problem) const {
        if (concerns(problem, Check::kProtectors) && !problem.planned) name_missing_protectors(problem);
        if (concerns(problem, Check::kChainHead) && problem.machine == kBothMachines)
            problem.advice = "Check the Internet connection first. " + problem.advice;
        // Programs know these three by the released ids.
        if (problem.id == "machine" || problem.id == "unresponsive" || problem.id == "peer_link")
            problem.id = status_.health.on_duty ? "standby" : "peer";
        problem.detail = plain_text(std::move(problem.detail));
        problem.advice = plain_text(std::move(problem.advice));
    }

    void name_missing_protectors(Problem& problem) const {
        std::string missing;
        for (const protection::MemberStatus& member : status_.protectors) {
            if (!member.votes()) missing += (missing.empty() ? "" : " and ") + status_.machines.label(member.name);
        }
        if (missing.empty()) return;
        const auto is_local_or_silent = [&](const protection::MemberStatus& member) {
            return member.reachable == (status_.machines.machine_of(member.name) == problem.machine);
        };
        const bool isolated = !other_summary_of(status_) && std::ranges::all_of(status_.protectors, is_local_or_silent) &&
                              std::ranges::any_of(status_.protectors, &protection::MemberStatus::reachable);
        problem.advice =
            "Unavailable: " + missing + ". " +
            (isolated ? "No other machine responds: check this machine's network, then their power." : problem.advice);
        if (problem.machine == kBothMachines) problem.machine.clear();
    }

    void add_override_problems() {
        if (!status_.alarm.empty()) add({true, "operator action is needed", status_.alarm, {}, {}, "alarm", true});
        if (!status_.health.paused || !status_.alarm.empty()) return;
        const std::string until =
            status_.health.paused_until ? "until " + clock(*status_.health.paused_until) : "until an operator resumes it";
        add({false, "Paused", "No automatic failover or failback " + until + ".", "holdfast resume ends the pause.",
             status_.paused_since ? clock(*status_.paused_since) : "", "pause", false, in_maintenance(status_)});
    }

    void add_check_problems() {
        const HealthDocument& health = status_.health;
        for (Problem& problem : find_check_problems(health)) {
            // These have entries of their own, with more detail.
            if (concerns(problem, Check::kAlarm) || (concerns(problem, Check::kConfiguration) && status_.peer)) continue;
            if (concerns(problem, Check::kStandby)) continue;
            problem.since = clock(std::ranges::find(health.checks, problem.id, &CheckState::name)->since);
            // A standby's fault costs no duty.
            if (other_is_on_duty(status_) && !concerns_installation(problem.id)) problem.urgent = false;
            if (concerns(problem, Check::kBeaconNodes)) {
                const std::string nodes = explain_nodes(status_.beacon_nodes).detail;
                if (!nodes.empty()) problem.detail += "; " + nodes;
            }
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

    void add_protector_problems() {
        for (Problem& problem : find_protector_problems(status_.protectors, status_.now, status_.machines)) {
            problem.id = "protector";
            problem.planned =
                !problem.urgent && !check_is_bad(Check::kProtectors) && (problem.planned || in_maintenance(status_));
            add(std::move(problem));
        }
    }

    void add_node_problems() {
        // The failing check already gives the reason for each node.
        if (check_is_bad(Check::kBeaconNodes)) return;
        const auto fit = std::ranges::count(status_.beacon_nodes, beacon::Fitness::kFit, &beacon::NodeState::fitness);
        // A starting instance has no checks yet, and judges no node until a threshold of them has responded.
        const auto is_unknown = [](const beacon::NodeState& node) { return node.fitness == beacon::Fitness::kUnknown; };
        if (status_.health.state == "starting" && !status_.beacon_nodes.empty() &&
            std::ranges::all_of(status_.beacon_nodes, is_unknown)) {
            return add({false,
                        "the instance is waiting for its beacon nodes",
                        "too few have responded since it started",
                        "Start the beacon nodes, or repair the connection to them. The instance's log shows each node's error.",
                        {},
                        std::string{health::row_of(Check::kBeaconNodes).name}});
        }
        if (Problem problem = explain_nodes(status_.beacon_nodes);
            std::cmp_less(fit, status_.threshold) && !problem.what.empty()) {
            problem.id = health::row_of(Check::kBeaconNodes).name;
            return add(std::move(problem));
        }
        for (const beacon::NodeState& node : status_.beacon_nodes) {
            if (node.fitness == beacon::Fitness::kFit || node.fitness == beacon::Fitness::kUnknown) continue;
            add({false,
                 "Beacon node " + net::redact(node.url) + " is not in use",
                 std::string{beacon::to_string(node.fitness)} + (node.detail.empty() ? "" : ": " + node.detail),
                 explain_nodes({&node, 1}).advice,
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

    // Whether the check that shows the cause of these misses has recovered since.
    [[nodiscard]] bool cause_has_ended(const MissedSum& sum) const {
        using enum duties::MissedReason;
        if (sum.reason == kFenced || sum.reason == kSuspended) return true;
        if (!status_.slot || *status_.slot < sum.last) return false;
        const WallTime missed_at =
            status_.now - status_.into_slot - static_cast<std::int64_t>(*status_.slot - sum.last) * status_.slot_duration;
        const bool of_nodes = sum.reason == kTooFewNodes || sum.reason == kNoHead || sum.reason == kNoData;
        return std::ranges::any_of(status_.health.checks, [&](const CheckState& check) {
            const bool shows_cause =
                of_nodes ? check.is(Check::kBeaconNodes) : sum.reason == kNoQuorum && check.is(Check::kProtectors);
            return shows_cause && check.ok && check.since >= missed_at;
        });
    }

    // One missed attestation is ordinary, and aggregates earn nothing.
    [[nodiscard]] bool need_advice(const std::vector<MissedSum>& sums) const {
        std::size_t attestations = 0;
        for (const MissedSum& sum : sums) {
            const bool is_aggregate = sum.duty == duties::DutyKind::kAggregation || sum.reason == duties::MissedReason::kNoVote;
            if (is_aggregate || cause_has_ended(sum)) continue;
            if (sum.duty != duties::DutyKind::kAttestation) return true;
            attestations += sum.count;
        }
        return attestations > 1;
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
             std::string{need_advice(sums) ? text_of(worst.reason).advice : ""},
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

bool repeats_cause(const CheckState& check, std::span<const CheckState> checks) {
    const auto is_failing = [checks](Check id) {
        const CheckState* cause = find_failing(checks, id);
        return cause != nullptr && !cause->planned_until;
    };
    const health::CheckRow* row = health::find_row(check.name);
    if (row != nullptr && row->needs_beacon_nodes) return is_failing(Check::kBeaconNodes);
    const health::CheckRow* cause = health::find_row(check.cause);
    if (cause == nullptr) return false;
    return find_failing(checks, cause->id) != nullptr || (cause->needs_beacon_nodes && is_failing(Check::kBeaconNodes));
}

std::vector<Problem> find_check_problems(const HealthDocument& health) { return find_check_problems(health.checks); }

std::vector<Problem> find_check_problems(std::span<const CheckState> checks) {
    std::vector<Problem> problems;
    for (const CheckState& check : checks) {
        if (check.ok || repeats_cause(check, checks)) continue;
        const health::CheckRow* text = health::find_row(check.name);
        Problem& problem = problems.emplace_back();
        problem.urgent = check.moves_duty || (text != nullptr && text->fails_health) || check.reports_stop();
        problem.what = text != nullptr ? std::string{text->what} : code_text(check.name) + " is failing";
        if (!check.summary.empty()) problem.what = check.summary;
        // A check keeps failing until several consecutive samples have passed.
        problem.detail = check.detail + (check.last_sample_good ? ": recovered, awaiting confirmation" : "");
        problem.advice = text != nullptr ? std::string{text->advice} : "";
        // A standby's check continues to report what `inclusion` found on duty.
        if (check.is(Check::kMissedAttestations) && !check.summary.empty())
            problem.advice = health::row_of(Check::kInclusion).advice;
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
    // Protectors of 0.3.0 and earlier do not relay a hold, but the polls carry the checks.
    const std::optional<HealthSummary> other = other_summary_of(status);
    const CheckState* check = other ? find_failing(other->checks, Check::kChainSplit) : nullptr;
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
