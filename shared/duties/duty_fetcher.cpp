#include "shared/duties/duty_fetcher.hpp"

#include <algorithm>
#include <utility>

namespace holdfast::duties {

DutyFetcher::DutyFetcher(const DutyParts& parts, std::function<const Validators&()> validators,
                         const DutyFetcherOptions& options, std::string name)
    : parts_{parts},
      validators_{std::move(validators)},
      options_{options},
      refetching_{options.refetch_min},
      unknown_{parts_.clock, std::move(name), duties_due(parts_.slots, parts_.nodes.spec())},
      pause_{options.retry_min} {}

Task<void> DutyFetcher::run() {
    for (;;) {
        const SteadyTime next = co_await update();
        co_await wake_.wait_until(parts_.clock, next);
    }
}

void DutyFetcher::adjust_pause(bool succeeded) {
    pause_ = succeeded ? options_.retry_min : std::min<Duration>(pause_ * 2, options_.retry_max);
}

bool DutyFetcher::follow_head(const beacon::HeadEvent& event, bool missing) {
    const std::optional<SteadyTime> before = refetching_.next();
    const bool stale = refetching_.on_head(parts_.epoch_of(event.slot), event);
    if (refetching_.next() != before || missing) wake();
    return stale;
}

SteadyTime DutyFetcher::next_urgent_update(bool succeeded) const {
    // At least once per slot, because the wall clock may be set in the meantime.
    const Duration at_most = succeeded ? parts_.nodes.spec().slot_duration() : pause_;
    return next_look(parts_, at_most, refetching_, options_.retry_min);
}

SteadyTime DutyFetcher::next_mid_slot_update(bool succeeded, Duration refetch_delay) const {
    SteadyTime next = middle_of(now() + 1);
    if (!succeeded) next = std::min(next, parts_.clock.steady() + pause_);
    const std::optional<SteadyTime> due = refetching_.next();
    if (due && !validators_().empty()) next = std::min(next, std::max(*due, parts_.clock.steady() + refetch_delay));
    return parts_.soon(next);
}

}  // namespace holdfast::duties
