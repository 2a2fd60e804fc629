#include "healthcheck/pair/shared_outage.hpp"

#include <algorithm>
#include <utility>

#include "shared/health/problems.hpp"

namespace holdfast::healthcheck {

namespace {

using health::Check;
using validator::HealthCheck;

bool makes_unable(const HealthCheck& check) { return !check.ok && check.impact() == health::Impact::kUnable; }

bool shows_refusal(const HealthCheck& check) { return !check.ok && check.problem == health::ProblemCode::kSignerRefuses; }

bool shows_past_loss(const HealthCheck& check) {
    return !check.ok && !check.cause && check.last_loss && check.impact() != health::Impact::kSafetyStop;
}

}  // namespace

void SharedOutage::excuse_losses(std::vector<HealthCheck>& checks, bool peer_unable) {
    if (std::ranges::any_of(checks, makes_unable)) {
        in_outage_ = in_outage_ || (peer_unable && !lost_while_able_);
        // Only the instance on duty proposes, so this check would single out its machine.
        const auto proposals = std::ranges::find(checks, Check::kProposals, &HealthCheck::id);
        if (in_outage_ && proposals != checks.end() && shows_past_loss(*proposals))
            *proposals = {Check::kProposals, true, "an outage of both instances accounts for the failed proposals"};
        return;
    }
    if (std::ranges::any_of(checks, shows_refusal)) {
        signer_refused_ = true;
        return;
    }
    // Only an instance on duty has an outcome. One that has lost duty cannot know whether its signer still refuses.
    const bool refusal_ended = std::exchange(signer_refused_, false) && duty_.progress().outcome;
    if (std::exchange(in_outage_, false) || refusal_ended) recovered_ = duty_.drain_view().slot;
    lost_while_able_ = false;
    for (HealthCheck& check : checks) {
        if (!shows_past_loss(check)) continue;
        // The clock may have been set back.
        if (recovered_) recovered_ = std::min(*recovered_, duty_.drain_view().slot);
        if (check.last_loss <= recovered_) {
            check = {check.id, true, "no duty has been lost since signing became possible again"};
        } else if (check.id != Check::kProposals) {
            lost_while_able_ = true;
        }
    }
}

}  // namespace holdfast::healthcheck
