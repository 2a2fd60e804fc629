// Tracks our members of the current and next sync committee, and keeps the beacon nodes subscribed for them.
//
// All nodes are queried, and again in every epoch: a node that is not ready reports no members, and a period is long.
#pragma once

#include <functional>
#include <optional>
#include <string>

#include "shared/base/notifier.hpp"
#include "shared/duties/duty_parts.hpp"
#include "shared/duties/sync_committee/sync_members.hpp"
#include "shared/duties/unknown_duties.hpp"

namespace holdfast::duties {

struct SyncDutiesOptions {
    Duration retry_min{std::chrono::milliseconds{250}};
    Duration retry_max{std::chrono::seconds{5}};
    Duration call_timeout{std::chrono::seconds{10}};
};

class SyncDutiesService {
public:
    using Validators = SyncMembers::Validators;

    // `validators`: all of ours that have an index, including exited ones. All arguments must outlive the object.
    SyncDutiesService(const DutyParts& parts, std::function<const Validators&()> validators, SyncDutiesOptions options);

    // Keeps members and subscriptions up to date until cancelled. Returns immediately on a chain without sync committees.
    Task<void> run();
    // Drops removed validators and immediately fetches the duties of new ones.
    void on_validators_changed();
    // Retries failed requests now.
    void wake() { wake_.raise(); }

    [[nodiscard]] const SyncMembers& members() const { return members_; }
    // The last epoch of our membership: the end of this period, or of the next if we have a member there too. Empty if we have
    // no member in the current committee.
    [[nodiscard]] std::optional<Epoch> until() const { return members_.until(current_epoch()); }
    // All subscriptions that a restarted node needs: this period's members, and the next period's when it is near.
    [[nodiscard]] std::vector<beacon::SyncSubscription> subscriptions() const;
    // Describes the problem if our members of the current committee are unknown; otherwise empty.
    [[nodiscard]] std::string not_known() const;

private:
    DutyParts parts_;
    std::function<const Validators&()> validators_;
    SyncDutiesOptions options_;
    SyncMembers members_;
    WorkSignal wake_;
    Refetching refetching_;  // by the first epoch of a period
    UnknownDuties unknown_;
    Duration pause_;               // before a failed request is retried
    bool members_changed_{false};  // since the last subscription

    [[nodiscard]] Epoch current_epoch() const { return parts_.epoch_of(parts_.slots.slot_at(parts_.clock.now())); }
    [[nodiscard]] SteadyTime next_wake(bool all) const;
    Task<bool> ask(Epoch now);
    [[nodiscard]] bool needs(Epoch first) const;
    Task<bool> ask_period(Epoch first, Epoch now);
    Task<Result<void>> ask_nodes(Epoch first, Epoch now);
    Task<bool> subscribe(Epoch now);
};

}  // namespace holdfast::duties
