// Decides which events deserve a notification. Pure: it takes the current state about once per second and returns new events.
//
// Only the instance on duty reports on the pair as a whole, so that nothing is reported twice.
#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "healthcheck/document.hpp"
#include "instance/notify/notification.hpp"
#include "shared/base/time.hpp"
#include "shared/duties/duty_report.hpp"

namespace holdfast::instance {

struct Condition {
    bool on_duty{false};
    std::size_t protectors{0};  // protectors; 0: not known yet
    std::size_t quorum{0};
    std::size_t available{0};
    std::vector<std::string> unavailable;  // the names of the unavailable protectors
    std::size_t slashed{0};                // the number of our slashed validators
    std::optional<WallTime> certificate_expires;
    std::optional<WallTime> ca_expires;
    std::string alarm;                                // a problem that loses duties until the operator acts, or empty
    std::string trouble;                              // trouble_of()
    std::vector<healthcheck::CheckState> warnings{};  // warnings_of()
    bool maintenance{false};                          // paused with a time limit: the standby and a spare protector may be down
    bool quorum_waits{false};                         // as planned
    std::optional<Epoch> working_epoch{};             // the current one, while duties are being done
    bool keys_removed{false};                         // as in HealthDocument
};

// Why duties are being lost without a takeover (for any cause but the protectors), or why no instance may be on duty. Empty if
// an instance performs them, during a handover, and during a pause, which Condition::alarm covers.
[[nodiscard]] std::string trouble_of(const healthcheck::HealthDocument& health,
                                     const std::optional<healthcheck::OtherInstance>& other);

// The checks among healthcheck::find_check_problems() that this instance reports and that no other event covers. Each has that
// list's advice as its remedy.
[[nodiscard]] std::vector<healthcheck::CheckState> warnings_of(const healthcheck::HealthDocument& health);

class NotableEvents {
public:
    // Returns the new events since the last call.
    [[nodiscard]] std::vector<Notification> update(const Condition& now, SteadyTime steady, WallTime wall);

    // Reports that this instance went on duty, unless it only resumed after a failed handover.
    [[nodiscard]] static std::optional<Notification> on_change(const healthcheck::Change& change);
    // Reports a missed block proposal.
    [[nodiscard]] static std::optional<Notification> on_duty(const duties::DutyReport& report);
    // Reports a block that was published but is not in the chain.
    [[nodiscard]] static Notification on_orphaned_block(Slot slot);

private:
    enum class Quorum { kSpare, kMinimum, kNone };
    Quorum reported_{Quorum::kSpare};
    Quorum seen_{Quorum::kSpare};
    std::optional<SteadyTime> seen_since_;
    std::size_t slashed_{0};
    bool keys_removed_{false};
    std::string alarm_;
    std::optional<SteadyTime> trouble_since_;
    std::string reported_trouble_;
    struct Warning {
        SteadyTime since;
        bool sent{false};
        std::string detail{};  // as it was sent
    };
    std::map<std::string, Warning> warnings_;   // by check
    std::map<std::string, std::int64_t> days_;  // by certificate: the last reported entry of kDaysLeft

    void check_quorum(const Condition& now, SteadyTime steady, std::vector<Notification>& notifications);
    void check_trouble(const Condition& now, SteadyTime steady, std::vector<Notification>& notifications);
    void check_warnings(const Condition& now, SteadyTime steady, std::vector<Notification>& notifications);
    void check_certificate(const std::string& which, const std::optional<WallTime>& expires, WallTime wall,
                           std::vector<Notification>& notifications);
};

}  // namespace holdfast::instance
