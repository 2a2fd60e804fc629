#include "healthcheck/problems/pair_problems.hpp"

#include <algorithm>
#include <utility>

#include "healthcheck/fork_gap.hpp"
#include "healthcheck/other_instance.hpp"
#include "healthcheck/problems/deadline.hpp"
#include "healthcheck/problems/own_problems.hpp"
#include "shared/base/time_text.hpp"
#include "shared/health/problems.hpp"

namespace holdfast::healthcheck {

namespace {

// The last heartbeats of a process that has ended count as current for less than this.
constexpr Duration kHeartbeatsOutliveProcess = std::chrono::seconds{3};

class PairProblemFinder {
public:
    PairProblemFinder(const StatusDocument& status, std::vector<Problem>& problems) : status_{status}, problems_{problems} {}

    void find() {
        add_reported();
        add_pause();
        add_holds();
        add_fork_gap();
        // The check waits for an ordinary reorg to end.
        if (status_.comparison.across_branches && !has(Code::kDifferentBranches)) add(Code::kDifferentBranches, {}, {});
        if (status_.facts.lost_at_both)
            add(Code::kNotIncluded, "each instance has lost its attestations on duty", kBothMachines).lasted = true;
        add_standing(status_.comparison.ours, own_machine_);
        add_standing(status_.comparison.peer, machine_);
        if (!status_.facts.start) {
            add_absence();
            add_unready_standby();
        }
        add_other_protectors();
    }

private:
    using Code = health::ProblemCode;

    const StatusDocument& status_;
    std::vector<Problem>& problems_;
    std::optional<HealthSummary> summary_{other_summary_of(status_)};
    std::string own_machine_{own_machine_of(status_)};
    std::string machine_{other_machine_of(status_)};
    std::optional<ForkGap> fork_gap_{find_fork_gap(status_)};
    const CheckState* standby_check_{find_failing(status_.health.checks, Check::kStandby)};

    Problem& add(Code code, std::string detail, std::string machine) {
        return problems_.emplace_back(Problem{code, std::move(detail), {}, {}, std::move(machine)});
    }
    [[nodiscard]] bool has(Code code) const { return std::ranges::count(problems_, code, &Problem::code) > 0; }

    // Programs know these by the id of the check, or as "peer" where no check covers them.
    void attribute_to_check(Problem& problem) const {
        problem.failing = standby_check_ != nullptr;
        problem.id = status_.health.on_duty ? "standby" : "peer";
    }

    void add_reported() {
        std::vector<Problem> others = status_.other_problems.value_or(std::vector<Problem>{});
        if (status_.other_problems) name_broken_links(others);
        for (Problem& problem : others) {
            // The protectors relay a hold with its whole description.
            if (problem.code == Code::kChainSplit && !other_hold_of(status_).empty()) continue;
            // It may not know yet that it is one of a pair.
            const bool of_protector = id_of(problem) == row_of(Code::kProtectorDown).id;
            if (problem.machine.empty() && !row_of(problem.code).shared && !of_protector) problem.machine = machine_;
            if (!of_protector) problem.id = other_role_of(status_) + "/" + id_of(problem);
            // However it progresses, a start must not leave the instance on duty without a standby for long.
            if (problem.code == Code::kStarting && standby_check_ != nullptr) problem.planned = false;
            problem.failing = problem.failing && (row_of(problem.code).shared || (summary_ && summary_->on_duty));
            problems_.push_back(std::move(problem));
        }
    }

    // A protector that only one instance misses is running.
    void name_broken_links(std::vector<Problem>& others) const {
        const auto is_starting = [](const std::vector<Problem>& list) {
            return std::ranges::any_of(
                list, [](const Problem& one) { return row_of(one.code).component == health::Component::kInstance; });
        };
        if (is_starting(problems_) || is_starting(others)) return;
        const auto rename = [](std::vector<Problem>& list, const std::vector<Problem>& compared, const std::string& finder) {
            for (Problem& problem : list) {
                const auto is_same = [&problem](const Problem& other) { return is_same_fault(problem, other); };
                if (problem.code != Code::kProtectorDown || std::ranges::any_of(compared, is_same)) continue;
                problem.code = Code::kProtectorLinkDown;
                problem.value = finder;
            }
        };
        rename(problems_, others, own_machine_);
        rename(others, problems_, machine_);
    }

    void add_pause() {
        const HealthDocument* primary = polled_primary(status_);
        if (primary != nullptr && primary->paused != status_.health.paused && primary->state != "starting")
            add(Code::kPauseDiffers, {}, {}).subject = primary->paused ? "primary" : "secondary";
        if (!status_.health.paused || has(Code::kPauseBlocksTakeover)) return;
        Problem& pause = add(Code::kPaused, {}, {});
        const std::optional<WallTime>& until = status_.health.paused_until;
        pause.value = until ? "until " + clock_text(*until, status_.now) + " UTC" : "until you resume it";
        pause.since = status_.paused_since;
        pause.planned = in_maintenance(status_);
    }

    void add_holds() {
        const std::string other_hold = other_hold_of(status_);
        const bool holds_here = find_failing(status_.health.checks, Check::kChainSplit) != nullptr;
        if (!other_hold.empty()) add(Code::kChainSplit, other_hold, {}).failing = true;
        for (Problem& problem : problems_) {
            if (problem.code == Code::kChainSplit && status_.branch_accepted) problem.code = Code::kRejectedBranch;
            if (row_of(problem.code).check != Check::kChainSplit) continue;
            if (holds_here == other_hold.empty()) {
                const std::string role = holds_here ? status_.health.role : std::string{other_role_of(status_)};
                problem.action = action_of(problem) + " The holding instance is the " + role + ".";
            }
            if (fork_gap_ && fork_gap_->has_begun) problem.action = action_of(problem) + " " + describe_sides(*fork_gap_);
            if (status_.health.paused)
                problem.action = action_of(problem) + " Failover is paused, so duty moves only after `holdfast resume`.";
        }
    }

    [[nodiscard]] static std::string describe_sides(const ForkGap& gap) {
        if (gap.machine.empty()) return "The two machines' beacon nodes schedule the fork " + gap.name + " differently.";
        return "The beacon nodes on " + gap.machine + " do not know the current fork, " + gap.name + ".";
    }

    void add_fork_gap() {
        if (!fork_gap_) return;
        const ForkGap& gap = *fork_gap_;
        Problem& problem = add(Code::kNodeLacksFork, gap.detail, gap.machine);
        set_deadline(problem, "the fork " + gap.name + (gap.has_begun ? ", which began" : ", which begins"), gap.begins,
                     status_.now);
        if (gap.machine.empty()) problem.action = describe_sides(gap) + " Upgrade those whose schedule is outdated.";
    }

    // A node that calls itself synced fails no check for a while. Only the comparison shows that it is stuck or late.
    void add_standing(const Standing& standing, const std::string& machine) {
        if (standing.deficit.kind == Deficit::Kind::kBlocks) add(Code::kNodeBehind, standing.deficit.why, machine);
        if (standing.deficit.kind == Deficit::Kind::kKeys) add(Code::kFewerKeys, standing.deficit.why, machine);
        // The blocks that a node has missed or imported with a wrong clock count as late for a while.
        if (standing.late) add(Code::kNodeLate, {}, machine).expected = !standing.late_since_move;
        if (!standing.behind) return;
        for (Problem& problem : problems_) {
            if (problem.code == Code::kDifferentBranches) problem.machine = machine;
        }
    }

    [[nodiscard]] std::string last_contact() const {
        if (!status_.peer) return status_.other || standby_check_ == nullptr ? status_.seen : standby_check_->detail;
        // A secondary on duty no longer queries the protectors about the primary.
        const bool heard = !status_.health.on_duty && !status_.seen.empty();
        return status_.peer->last_poll.sentence + (heard ? "; according to the protectors, " + status_.seen : "");
    }

    [[nodiscard]] bool is_silent() const {
        if (status_.other_problems) return false;
        if (status_.other) return !status_.other->answers;
        return !summary_ && (standby_check_ != nullptr || (status_.peer && !status_.peer->last_poll.sentence.empty()));
    }

    [[nodiscard]] bool only_link_is_broken() const {
        if (!status_.comparison.by_heartbeats) return false;
        if (!status_.peer) return status_.other && status_.other->redundancy == Redundancy::kUnconfirmed;
        return !status_.peer->last_answer || status_.now - *status_.peer->last_answer > kHeartbeatsOutliveProcess;
    }

    [[nodiscard]] bool is_isolated() const {
        const auto is_local_or_silent = [this](const protection::MemberStatus& member) {
            return member.reachable == (status_.machines.machine_of(member.name) == own_machine_);
        };
        return !summary_ && !status_.other_problems && !own_machine_.empty() && status_.protectors.size() > 2 &&
               has(Code::kNoQuorum) && std::ranges::all_of(status_.protectors, is_local_or_silent) &&
               std::ranges::any_of(status_.protectors, &protection::MemberStatus::reachable);
    }

    void add_absence() {
        if (is_isolated()) {
            Problem& isolated = add(Code::kIsolated, {}, {});
            isolated.value = own_machine_;
            isolated.failing = true;
        }
        if (only_link_is_broken()) return attribute_to_check(add(Code::kLinkDown, last_contact(), kBothMachines));
        if (!is_silent()) return;
        const bool machine_is_silent = std::ranges::any_of(status_.protectors, [this](const protection::MemberStatus& member) {
            return !member.reachable && status_.machines.machine_of(member.name) == machine_;
        });
        attribute_to_check(add(machine_is_silent ? Code::kMachineDown : Code::kInstanceDown, last_contact(), machine_));
    }

    // Whatever makes the verdict on failover negative is in the list, even if no check says why.
    void add_unready_standby() {
        const HealthDocument& health = status_.health;
        if (!health.on_duty && !health.ready) add(Code::kStandbyNotReady, health.why_not_ready, own_machine_).id = "not_ready";
        if (!status_.other || !status_.other->answers || has(Code::kLinkDown)) return;
        const OtherInstance& other = *status_.other;
        // An instance on duty that sends its problems has said what is wrong.
        const bool unready = health.on_duty ? !other.ready || standby_check_ != nullptr
                                            : other.on_duty && !other.ready && !status_.other_problems;
        if (!unready || (health.on_duty && other.on_duty)) return;
        const HealthDocument* primary = polled_primary(status_);
        std::string detail = status_.comparison.peer.deficit.why;
        if (detail.empty()) detail = primary != nullptr ? primary->why_not_ready : status_.seen;
        attribute_to_check(add(Code::kStandbyNotReady, std::move(detail), machine_));
    }

    // An instance that sends its problems has named the protector.
    void add_other_protectors() {
        if (status_.other_problems || !status_.other || !status_.other->answers) return;
        if (status_.other->redundancy == Redundancy::kNoSpareProtector &&
            status_.health.redundancy != Redundancy::kNoSpareProtector)
            add(Code::kNoSpareProtector, "this instance reaches more of them", machine_);
    }
};

}  // namespace

void add_pair_problems(const StatusDocument& status, std::vector<Problem>& problems) {
    PairProblemFinder{status, problems}.find();
}

}  // namespace holdfast::healthcheck
