// The loop that keeps one kind of duties up to date: fetch what is due, back off after a failure, and sleep until the next
// scheduled time or a wake-up. I/O thread only.
#pragma once

#include <functional>
#include <string>
#include <unordered_map>

#include "shared/base/notifier.hpp"
#include "shared/duties/duty_parts.hpp"
#include "shared/duties/unknown_duties.hpp"

namespace holdfast::duties {

struct DutyFetcherOptions {
    Duration retry_min{std::chrono::milliseconds{250}};
    Duration retry_max{std::chrono::seconds{5}};
    Duration call_timeout{std::chrono::seconds{10}};
    Duration refetch_min{};  // between two fetches caused by head events
};

class DutyFetcher {
public:
    using Validators = std::unordered_map<PublicKey, ValidatorIndex>;

    virtual ~DutyFetcher() = default;

    // Ends only by cancellation.
    virtual Task<void> run();
    // Retries failed requests now.
    void wake() { wake_.raise(); }

protected:
    DutyParts parts_;
    std::function<const Validators&()> validators_;
    DutyFetcherOptions options_;
    Refetching refetching_;
    UnknownDuties unknown_;
    Duration pause_;  // before a failed request is retried

    // `name`: for the log, such as "attester duties".
    DutyFetcher(const DutyParts& parts, std::function<const Validators&()> validators, const DutyFetcherOptions& options,
                std::string name);

    // Fetches what is due. Returns the time of the next update.
    virtual Task<SteadyTime> update() = 0;

    [[nodiscard]] Slot now() const { return parts_.slots.slot_at(parts_.clock.now()); }
    [[nodiscard]] Epoch current_epoch() const { return parts_.epoch_of(now()); }
    [[nodiscard]] SteadyTime middle_of(Slot slot) const {
        return parts_.start_of(slot) + parts_.nodes.spec().slot_duration() / 2;
    }
    // Resets the pause after a success, and doubles it after a failure.
    void adjust_pause(bool succeeded);
    // As Refetching::on_head(), and wakes the loop if the schedule changes. With `missing` it always does: a head shows that a
    // node works again, so missing duties need not wait for the next retry.
    bool follow_head(const beacon::HeadEvent& event, bool missing);
    // The schedule of duties that are needed as soon as an epoch begins; see next_look().
    [[nodiscard]] SteadyTime next_urgent_update(bool succeeded) const;
    // The schedule of other duties: the middle of the next slot, when nothing else is due. Earlier for a retry, and for a
    // refetch, which waits for at least `refetch_delay`.
    [[nodiscard]] SteadyTime next_mid_slot_update(bool succeeded, Duration refetch_delay) const;

private:
    WorkSignal wake_;
};

}  // namespace holdfast::duties
