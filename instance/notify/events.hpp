// Decides which notifications are sent. Pure: it takes the current state about once per second and returns new ones.
#pragma once

#include <cstddef>
#include <optional>
#include <utility>
#include <vector>

#include "instance/notify/alerts.hpp"
#include "shared/duties/duty_report.hpp"

namespace holdfast::instance {

class NotableEvents {
public:
    // Continues the record of an earlier process.
    void restore(const NotificationRecord& stored);
    // The other instance's record, with each poll.
    void on_other(NotificationRecord other, SteadyTime now);
    // update() reports that this instance went on duty, unless it only resumed after a failed handover.
    void on_change(const healthcheck::Change& change, SteadyTime now);
    void on_delivered() { alerts_.on_delivered(); }
    // Returns the new notifications since the last call.
    [[nodiscard]] std::vector<Notification> update(const Condition& now, SteadyTime steady, WallTime wall);

    // Without `delivered`.
    [[nodiscard]] NotificationRecord record() const;

    // Reports a missed block proposal.
    [[nodiscard]] static std::optional<Notification> on_duty(const duties::DutyReport& report);
    // Reports a block that was published but is not in the chain.
    [[nodiscard]] static Notification on_orphaned_block(Slot slot);

private:
    struct Takeover {
        Notification notification;
        SteadyTime when;
        SteadyTime other_seen_failing;
    };

    OpenAlerts alerts_;
    AlertIds current_;
    NotificationRecord other_;
    std::optional<SteadyTime> other_heard_;  // nothing once `other_` has expired
    std::optional<AlertIds> other_open_;
    std::optional<std::pair<bool, bool>> phase_;  // starting, on duty
    SteadyTime phase_since_;
    std::optional<Slot> explained_;
    std::vector<Takeover> takeovers_;
    std::size_t slashed_{0};
    MilestoneBatches activations_;
    MilestoneBatches exits_;
    std::optional<SteadyTime> milestones_read_;

    void add_takeovers(const Condition& now, SteadyTime steady, WallTime wall, std::vector<Notification>& notifications);
    void add_alerts(const Condition& now, SteadyTime steady, WallTime wall, std::vector<Notification>& notifications);
    void add_milestones(const Condition& now, SteadyTime steady, WallTime wall, std::vector<Notification>& notifications);
};

}  // namespace holdfast::instance
