#include "healthcheck/page/pair_problems.hpp"

#include <algorithm>
#include <iterator>
#include <utility>

#include "healthcheck/page/causes.hpp"
#include "healthcheck/page/problems.hpp"
#include "healthcheck/page/wording.hpp"
#include "healthcheck/sight.hpp"
#include "shared/base/time_text.hpp"

namespace holdfast::healthcheck {

namespace {

using page::Problem;

std::string other_role_of(const StatusDocument& status) { return status.peer ? "primary" : "secondary"; }

const HealthDocument* polled_primary(const StatusDocument& status) {
    if (!status.peer || !status.peer->health || status.peer->last_poll.outcome != Poll::Outcome::kAnswered) return nullptr;
    return &*status.peer->health;
}

class PairProblemFinder {
public:
    explicit PairProblemFinder(const StatusDocument& status) : status_{status} {}

    std::vector<Problem> find() {
        add_other_checks();
        add_differences();
        add_lag(status_.comparison.ours, own_machine_of(status_), status_.health.on_duty);
        add_lag(status_.comparison.peer, machine_, other_is_on_duty(status_));
        add_other_instance();
        add_other_protectors();
        return std::move(problems_);
    }

private:
    const StatusDocument& status_;
    std::optional<HealthSummary> summary_{other_summary_of(status_)};
    std::string name_{other_name_of(status_)};
    std::string machine_{machine_of_role(name_ == kTemporaryStandby ? "primary" : other_role_of(status_))};
    const CheckState* standby_check_{find_failing(status_.health.checks, Check::kStandby)};
    std::vector<Problem> problems_;

    Problem& add(std::string id, std::string what, std::string detail, std::string advice) {
        return problems_.emplace_back(
            Problem{false, std::move(what), std::move(detail), std::move(advice), {}, std::move(id), false, false, machine_});
    }

    void add_other_checks() {
        if (!summary_) return;
        for (Problem& problem : find_check_problems(summary_->checks)) {
            const CheckState& check = *std::ranges::find(summary_->checks, problem.id, &CheckState::name);
            // The first concerns this instance, and a hold has an entry of its own.
            if (check.is(Check::kStandby) || check.is(Check::kChainSplit)) continue;
            // Its text says which of the two remedies applies.
            if (check.is(Check::kAlarm) && !problem.detail.empty()) problem.advice.clear();
            const bool binds_both = concerns_installation(problem.id);
            const health::CheckRow* row = health::find_row(check.name);
            // Whether a failure is partial is not sent. A total one has a remedy.
            const bool costs_duties = row != nullptr && !row->partial && (moves_duty(row->impact) || row->fails_health);
            const bool is_spare = status_.health.on_duty && !binds_both;
            problem.planned = problem.planned || (is_spare && in_maintenance(status_));
            problem.urgent = !problem.planned && !is_spare && (costs_duties || !check.remedy.empty());
            problem.failing = summary_->on_duty;
            problem.since = clock_text(check.since, status_.now);
            problem.id = other_role_of(status_) + "/" + problem.id;
            if (!binds_both) problem.machine = machine_;
            problems_.push_back(std::move(problem));
        }
    }

    void add_differences() {
        if (!status_.peer) return;
        const HealthDocument* primary = polled_primary(status_);
        if (primary != nullptr && primary->paused != status_.health.paused && primary->state != "starting") {
            const char* what = primary->paused ? "Only the primary is paused" : "Only this instance is paused";
            problems_.push_back({false, what, {}, "holdfast resume resumes both.", {}, "pause"});
        }
        for (const Difference& difference : status_.peer->differences) {
            if (difference.accepted) continue;
            problems_.push_back({difference.blocks(),
                                 "The two instances are configured differently",
                                 difference.sentence,
                                 "Configure both the same way, or accept the difference with --accept-drift.",
                                 {},
                                 "configuration",
                                 !difference.warning && find_failing(status_.health.checks, Check::kConfiguration) != nullptr,
                                 difference.warning});
        }
    }

    // A node that calls itself synced fails no check for a while. Only the comparison shows that it is stuck.
    void add_lag(const Standing& standing, std::string machine, bool on_duty) {
        if (standing.deficit.kind != Deficit::Kind::kBlocks) return;
        Problem& problem = add("behind", "the beacon node is behind the other machine's", standing.deficit.why,
                               "Check that its execution client runs, and that both clients have peers.");
        problem.machine = std::move(machine);
        problem.urgent = on_duty;
    }

    [[nodiscard]] std::string last_contact() const {
        if (!status_.peer) return status_.other || standby_check_ == nullptr ? status_.seen : standby_check_->detail;
        // A secondary on duty no longer queries the protectors about the primary.
        const bool heard = !status_.health.on_duty && !status_.seen.empty();
        return status_.peer->last_poll.sentence + (heard ? "; according to the protectors, " + status_.seen : "");
    }

    [[nodiscard]] bool is_silent() const {
        if (status_.other) return !status_.other->answers;
        return !summary_ && (standby_check_ != nullptr || (status_.peer && !status_.peer->last_poll.sentence.empty()));
    }

    [[nodiscard]] bool only_link_is_broken() const {
        if (!status_.comparison.by_heartbeats) return false;
        return status_.peer || (status_.other && status_.other->redundancy == Redundancy::kUnconfirmed);
    }

    void add_silent_instance() {
        const bool machine_is_silent = std::ranges::any_of(status_.protectors, [this](const protection::MemberStatus& member) {
            return !member.reachable && status_.machines.machine_of(member.name) == machine_;
        });
        if (machine_is_silent) {
            add("machine", as_sentence_start(machine_) + " does not respond", last_contact(),
                "Check its power and its network connection. If it is running, run `holdfast check` there.");
        } else {
            add("unresponsive", name_ + " does not respond", last_contact(),
                "Run `holdfast check` on " + machine_ + ": it shows why, and how to start the instance.");
        }
    }

    // The last to end, if the other instance reports nothing but planned waits.
    [[nodiscard]] const CheckState* only_planned_wait() const {
        const auto is_planned = [](const CheckState& check) { return check.planned_until.has_value(); };
        if (!summary_ || summary_->checks.empty() || !std::ranges::all_of(summary_->checks, is_planned)) return nullptr;
        return &*std::ranges::max_element(summary_->checks, {}, &CheckState::planned_until);
    }

    void add_unready_instance(const OtherInstance& other) {
        const std::string advice = "Run `holdfast status` on " + machine_ + ".";
        if (other.on_duty) {
            if (!status_.health.on_duty && !other.ready)
                add("peer", name_ + " is on duty, but not healthy", status_.seen, advice);
            return;
        }
        if (!status_.health.on_duty || (other.ready && standby_check_ == nullptr)) return;
        if (const CheckState* wait = only_planned_wait(); wait != nullptr && wait->planned_until) {
            const std::string end = clock_text(*wait->planned_until, status_.now);
            add("standby", name_ + " is in a planned wait until " + end + " UTC at the latest", wait->detail,
                "No action needed.")
                .planned = true;
            return;
        }
        const HealthDocument* primary = polled_primary(status_);
        std::string detail = status_.comparison.peer.deficit.why;
        if (detail.empty()) detail = primary != nullptr ? primary->why_not_ready : status_.seen;
        add("standby", name_ + " is not ready to take over", std::move(detail), advice);
    }

    void add_other_instance() {
        if (status_.health.state == "starting") return;
        const std::size_t before = problems_.size();
        if (only_link_is_broken()) {
            add("peer_link", "The secondary cannot connect to the primary", last_contact(),
                "Both are running. Check the network and the firewall between their machines.")
                .machine.clear();
        } else if (is_silent()) {
            add_silent_instance();
        } else if (status_.other) {
            add_unready_instance(*status_.other);
        }
        if (problems_.size() == before) return;
        problems_.back().failing = standby_check_ != nullptr;
        if (status_.health.on_duty && in_maintenance(status_)) problems_.back().planned = true;
    }

    void add_other_protectors() {
        if (!status_.other || !status_.other->answers || status_.other->redundancy != Redundancy::kNoSpareProtector ||
            status_.health.redundancy == Redundancy::kNoSpareProtector) {
            return;
        }
        add("peer_protectors", name_ + " reaches no spare protector", "This instance reaches more of them.",
            "Run `holdfast check` on " + machine_ +
                ". After a replacement at another address, run holdfast setup address there.")
            .planned = in_maintenance(status_);
    }
};

}  // namespace

HealthSummary summarize(const HealthDocument& health) {
    HealthSummary summary{health.on_duty, health.signing, health.signing_text, health.duties_text};
    std::ranges::copy_if(health.checks, std::back_inserter(summary.checks), [&health](const CheckState& check) {
        return check.ok ? check.planned_until.has_value() : !repeats_cause(check, health.checks);
    });
    return summary;
}

std::optional<HealthSummary> other_summary_of(const StatusDocument& status) {
    const HealthDocument* primary = polled_primary(status);
    return primary != nullptr ? summarize(*primary) : status.other_health;
}

bool other_is_on_duty(const StatusDocument& status) {
    if (status.health.on_duty) return false;
    if (const HealthDocument* primary = polled_primary(status)) return primary->on_duty;
    if (status.other_health) return status.other_health->on_duty;
    return status.other_performs || (status.other && status.other->on_duty);
}

std::string other_name_of(const StatusDocument& status) {
    return status.other && !status.other->instance.empty() ? status.other->instance : other_role_of(status);
}

std::string own_machine_of(const StatusDocument& status) {
    if (status.health.instance == kTemporaryStandby) return machine_of_role("primary");
    const bool is_pair = status.other || status.other_health || status.health.role == "secondary" ||
                         status.machines.machine_of("p2") == machine_of_role("secondary");
    return is_pair ? machine_of_role(status.health.role) : "";
}

bool in_maintenance(const StatusDocument& status) { return status.health.paused && status.health.paused_until.has_value(); }

std::vector<Problem> find_pair_problems(const StatusDocument& status) { return PairProblemFinder{status}.find(); }

}  // namespace holdfast::healthcheck
