#include "healthcheck/pair/shared_outage.hpp"

#include <algorithm>
#include <cstdint>
#include <utility>

#include "shared/health/problems.hpp"

namespace holdfast::healthcheck {

namespace {

using health::Check;
using validator::HealthCheck;

// By then every validator has had another duty, and the checks have forgotten the outage.
constexpr std::uint64_t kOutageExcusedEpochs = 2;

bool makes_unable(const HealthCheck& check) { return !check.ok && check.impact() == health::Impact::kUnable; }

bool shows_refusal(const HealthCheck& check) { return !check.ok && check.problem == health::ProblemCode::kSignerRefuses; }

bool shows_past_loss(const HealthCheck& check) {
    return !check.ok && !check.cause &&
           (check.id == Check::kInclusion || check.id == Check::kLastDuties || check.id == Check::kMissedAttestations);
}

}  // namespace

void SharedOutage::excuse_losses(std::vector<HealthCheck>& checks, bool peer_unable, SteadyTime now) {
    if (std::ranges::any_of(checks, makes_unable)) {
        excused_ = excused_ || (peer_unable && !lost_while_able_);
        recovery_.reset();
        return;
    }
    if (std::ranges::any_of(checks, shows_refusal)) {
        signer_refused_ = true;
        recovery_.reset();
        return;
    }
    // Only an instance on duty has an outcome. One that has lost duty cannot know whether its signer still refuses.
    if (std::exchange(signer_refused_, false) && duty_.progress().outcome) excused_ = true;
    const bool shows_loss = std::ranges::any_of(checks, shows_past_loss);
    excused_ = excused_ && shows_loss;
    if (excused_) {
        if (!recovery_) recovery_ = Recovery{now, duty_.drain_view().slot};
        const auto slots = static_cast<int>(kOutageExcusedEpochs * duty_.slots_per_epoch());
        excused_ = !has_new_loss(recovery_->slot) && now < recovery_->time + slots * duty_.slot_duration();
    }
    lost_while_able_ = shows_loss && !excused_;
    if (!excused_) return;
    for (HealthCheck& check : checks) {
        if (shows_past_loss(check)) check = {check.id, true, "no duty has been lost since signing became possible again"};
    }
}

bool SharedOutage::has_new_loss(Slot recovered) {
    const validator::Outcome before = std::exchange(outcome_, duty_.progress().outcome.value_or(validator::Outcome{}));
    if (outcome_.last_slot <= recovered) return false;
    // During a total loss, old misses leave the window as fast as new ones enter it.
    return outcome_.included == 0 || (before.due > 0 && outcome_.due - outcome_.included > before.due - before.included);
}

}  // namespace holdfast::healthcheck
