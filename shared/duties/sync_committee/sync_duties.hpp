// Tracks our members of the current and next sync committee, and keeps the beacon nodes subscribed for them.
//
// All nodes are queried, and again in every epoch: a node that is not ready reports no members, and a period is long.
#pragma once

#include <functional>
#include <optional>
#include <string>

#include "shared/duties/duty_fetcher.hpp"
#include "shared/duties/sync_committee/sync_members.hpp"

namespace holdfast::duties {

using SyncDutiesOptions = DutyFetcherOptions;

class SyncDutiesService final : public DutyFetcher {
public:
    // `validators`: all of ours that have an index, including exited ones. All arguments must outlive the object.
    SyncDutiesService(const DutyParts& parts, std::function<const Validators&()> validators, SyncDutiesOptions options);

    // Keeps members and subscriptions up to date until cancelled. Returns immediately on a chain without sync committees.
    Task<void> run() override;
    // Drops removed validators and immediately fetches the duties of new ones.
    void on_validators_changed();

    [[nodiscard]] const SyncMembers& members() const { return members_; }
    // The last epoch of our membership: the end of this period, or of the next if we have a member there too. Empty if we have
    // no member in the current committee.
    [[nodiscard]] std::optional<Epoch> until() const { return members_.until(current_epoch()); }
    // All subscriptions that a restarted node needs: this period's members, and the next period's when it is near.
    [[nodiscard]] std::vector<beacon::SyncSubscription> subscriptions() const;
    // Describes the problem if our members of the current committee are unknown; otherwise empty.
    [[nodiscard]] std::string not_known() const;

private:
    SyncMembers members_;
    std::optional<Epoch> subscribed_;
    bool members_changed_{false};  // since the last subscription

    Task<SteadyTime> update() override;
    Task<bool> ask(Epoch now);
    [[nodiscard]] bool needs(Epoch first) const;
    Task<bool> ask_period(Epoch first, Epoch now);
    Task<Result<void>> ask_nodes(Epoch first, Epoch now);
    Task<bool> subscribe(Epoch now);
};

}  // namespace holdfast::duties
