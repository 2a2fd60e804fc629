#include "instance/monitoring/problem_watch.hpp"

#include <algorithm>
#include <utility>

#include "healthcheck/other_instance.hpp"
#include "healthcheck/page/verdict.hpp"
#include "healthcheck/problems/own_problems.hpp"
#include "healthcheck/problems/problem_list.hpp"
#include "shared/base/file.hpp"
#include "shared/base/log_queue.hpp"
#include "shared/base/release.hpp"
#include "shared/base/tick.hpp"
#include "shared/validator/split/hold_store.hpp"

namespace holdfast::instance {

namespace {

constexpr Duration kProblemInterval = std::chrono::seconds{1};
// Without a current poll: a starting secondary polls less often, and a start that fails is repeated after a few seconds.
constexpr Duration kStartReportValid = std::chrono::seconds{5};
constexpr Duration kFailureReportValid = std::chrono::seconds{30};
constexpr std::size_t kStoredHoldBytesMax = 64U << 10U;

bool has_stored_hold(const std::string& data_dir) {
    if (data_dir.empty()) return false;
    const Result<std::string> text = read_file(data_dir + "/" + validator::HoldStore::kFileName, kStoredHoldBytesMax);
    const Result<validator::StoredHold> stored = text ? validator::parse_stored_hold(text.value()) : text.error();
    return stored && stored.value().state.hold;
}

}  // namespace

ProblemWatch::ProblemWatch(Clock& clock, StateFiles& state_files, const Settings& settings, Notifications& notifications,
                           const SteadyTime& progress_at, std::function<Parts()> parts)
    : clock_{clock},
      state_files_{state_files},
      settings_{settings},
      notifications_{notifications},
      parts_{std::move(parts)},
      files_{clock, state_files.reader(), settings},
      progress_at_{progress_at} {}

void ProblemWatch::start(TaskGroup& tasks, std::function<bool(const Address&)> is_paid) {
    start_.stored_hold = has_stored_hold(settings_.data_dir);
    notifications_.start(tasks, {state_files_, state_file(settings_, ".notifications.json")});
    std::function<std::string()> fee_recipients = [this] { return parts_().configuration.fee_recipients; };
    tasks.spawn("watch of files", files_.run(std::move(is_paid), std::move(fee_recipients)));
    tasks.spawn("problems", run());
}

healthcheck::StatusDocument ProblemWatch::refresh(const Parts& parts) {
    healthcheck::StatusDocument status = make_situation(parts);
    diagnose(status);
    own_ = find_own_problems(status);
    timer_.update(status.problems, status.steady_now);
    timer_.mark(status.problems);
    losses_.update(status);
    return status;
}

Task<void> ProblemWatch::run() {
    while (start_.error.empty()) {
        const Parts parts = parts_();
        const healthcheck::StatusDocument status = refresh(parts);
        notifications_.update(status, make_validator_facts(parts, status.health));
        co_await sleep_until(clock_, next_aligned_tick(clock_.steady(), kProblemInterval));
    }
}

void ProblemWatch::on_failed_start(std::string error, std::string kind) {
    start_.error = std::move(error);
    start_.error_kind = std::move(kind);
    std::ignore = refresh(parts_());
}

Task<void> ProblemWatch::report_failed_start(bool restarts) {
    const healthcheck::StatusDocument status = refresh(parts_());
    co_await notifications_.report_failed_start(status, restarts);
}

void ProblemWatch::on_report(const healthcheck::PairReport& report) {
    notifications_.on_report(report);
    others_ = report.problems;
    // A secondary's report has no version, but from 0.5.0 on it always has the list.
    if (report.poller && !others_) {
        others_.emplace().push_back(
            {.code = health::ProblemCode::kUnsupportedRelease, .detail = describe_unsupported_release("the secondary")});
    }
    other_heard_ = clock_.steady();
}

healthcheck::PairReport ProblemWatch::add_to(healthcheck::PairReport report) const {
    report.problems = own_;
    return notifications_.add_record(std::move(report));
}

bool ProblemWatch::knows_other_problems(const healthcheck::StatusDocument& status) const {
    if (!others_) return false;
    if (other_summary_of(status)) return true;
    const Duration age = status.steady_now - other_heard_;
    return std::ranges::any_of(*others_, [age](const healthcheck::Problem& problem) {
        if (problem.code == health::ProblemCode::kStarting)
            return age < (problem.lasted ? kFailureReportValid : kStartReportValid);
        return problem.code == health::ProblemCode::kStartFailed && age < kFailureReportValid;
    });
}

void ProblemWatch::diagnose(healthcheck::StatusDocument& status) const {
    healthcheck::MachineFacts& facts = status.facts;
    if (facts.start || !start_.error.empty()) {
        const healthcheck::StartFacts::Wait wait = facts.start.value_or(start_).wait;
        facts.start = start_;
        facts.start->wait = wait;
        facts.start->without_progress = status.steady_now - progress_at_;
        // Once the checks run, they know whether the hold continues.
        facts.start->stored_hold = start_.stored_hold && status.health.checks.empty();
    }
    facts.recurring_losses = losses_.recurring();
    facts.lost_at_both = losses_.at_both();
    facts.disk = state_files_.state();
    facts.log_error = log_problem();
    files_.describe(facts);
    notifications_.describe(facts);
    if (knows_other_problems(status)) status.other_problems = others_;
    status.problems = find_problems(status);
    timer_.mark(status.problems);
    status.verdict = verdict_of(status);
}

}  // namespace holdfast::instance
