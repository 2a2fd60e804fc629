#include "instance/failover/duty.hpp"

#include <algorithm>
#include <iterator>

#include "shared/protection/reports/replacement_text.hpp"
#include "shared/validator/split/split_watch.hpp"

namespace holdfast::instance {

Task<Result<void>> EngineDuty::take_over(SteadyTime deadline) {
    if (before_duty_) {
        const std::uint64_t before = stand_downs_;
        const Result<void> ready = co_await before_duty_(deadline);
        HOLDFAST_CO_TRY(ready);
        if (stand_downs_ != before) co_return failure(ErrorCode::kCancelled, "ordered to stand down while going on duty");
    }
    co_return co_await engine_.take_over(deadline);
}

std::vector<validator::HealthCheck> EngineDuty::checks() const {
    std::vector<validator::HealthCheck> all = engine_.checks();
    if (more_checks_) std::ranges::move(more_checks_(), std::back_inserter(all));
    return all;
}

Duration EngineDuty::slot_duration() const { return engine_.slots()->start_of(Slot{1}) - engine_.slots()->start_of(Slot{0}); }

healthcheck::AcceptedBranch EngineDuty::accepted_branch() const {
    const validator::SplitWatch* split = engine_.split();
    if (split == nullptr) return {};
    return {split->accepted(), split->other_accepted()};
}

healthcheck::DrainView EngineDuty::drain_view() const {
    healthcheck::DrainView view;
    view.slot = engine_.slots()->slot_at(clock_.now());
    view.duties_under_way = !engine_.idle();
    view.next_proposal = engine_.upcoming().next_proposal;
    // Only the other instance can still propose.
    if (progress().block_refused) return {view.slot, false, {}};
    // A beacon node that is shutting down may accept requests without responding. The other instance can still perform the
    // duties that wait for it, except a block that may already be signed.
    const auto responds = [](const beacon::NodeState& node) { return node.fitness == beacon::Fitness::kFit && !node.slow; };
    if (view.next_proposal != view.slot && std::ranges::none_of(engine_.node_states(), responds)) return {view.slot, false, {}};
    return view;
}

std::optional<std::string> EngineDuty::fenced_by() const {
    const std::optional<protection::Tenure> higher = quorum_.fenced_by();
    if (!higher) return std::nullopt;
    return protection::describe_replacement(*higher);
}

Task<healthcheck::Sight> EngineDuty::look(SteadyTime deadline) {
    // Distant protectors get the time for a new connection: up to four round trips. A quorum's responses end the wait.
    constexpr int kRoundTrips = 4;
    constexpr Duration kWaitMax = std::chrono::seconds{2};
    Duration slowest{};
    for (const protection::MemberStatus& member : quorum_.members()) {
        if (member.reachable) slowest = std::max(slowest, member.last_latency);
    }
    deadline = std::max(deadline, clock_.steady() + std::min(kRoundTrips * slowest, kWaitMax));
    const Result<std::vector<std::vector<protection::Heard>>> heard = co_await quorum_.heartbeats().heard(deadline);
    if (heard) co_return see(heard.value(), times_);
    healthcheck::Sight sight;
    sight.sentence = heard.error().message;
    co_return sight;
}

std::optional<healthcheck::Sight> EngineDuty::glance() const {
    const std::vector<std::vector<protection::Heard>> heard = quorum_.heartbeats().heard_with_beats();
    if (heard.empty()) return std::nullopt;
    // What was said a moment ago counts as it did then.
    healthcheck::FailoverTimes times = times_;
    times.witness_age += quorum_.heartbeats().heard_lately();
    return see(heard, times);
}

healthcheck::Sight EngineDuty::see(const std::vector<std::vector<protection::Heard>>& heard,
                                   const healthcheck::FailoverTimes& times) const {
    protection::Tenure highest;
    for (const protection::MemberStatus& member : quorum_.members()) {
        if (member.tenure.generation > highest.generation) highest = member.tenure;
    }
    return healthcheck::look(heard, highest, self_, quorum_.quorum(), times);
}

}  // namespace holdfast::instance
