// Decides which problems of the installation this instance reports, and how urgently. Pure.
//
// The instance on duty reports on the duties and the spares. Each instance reports on its own machine and beacon nodes.
#pragma once

#include <cstddef>
#include <functional>
#include <optional>
#include <string>
#include <vector>

#include "healthcheck/clean_shutdowns.hpp"
#include "healthcheck/document.hpp"
#include "instance/notify/milestones.hpp"
#include "instance/notify/open_alerts.hpp"

namespace holdfast::instance {

// The installation, as this instance sees it.
struct Condition {
    healthcheck::HealthDocument health{};
    healthcheck::OtherInstance other{};
    healthcheck::CleanShutdowns shutdowns{};
    healthcheck::MachineNames machines{};
    healthcheck::CertificateState certificate{};
    std::string standby_problem{};  // why the other instance cannot take over; empty if that is not known
    bool awaits_nodes{false};       // the start waits for beacon nodes
    std::size_t protectors{0};      // 0: not known yet
    std::size_t quorum{0};
    std::vector<std::string> unavailable{};    // protectors, by name
    bool restart_bound_applies{false};         // a protector's restart may still explain a lockout, which then ends by itself
    bool last_duty_on_standby{false};          // the latest attestation was due while this instance was off duty
    std::size_t slashed{0};                    // the number of our slashed validators
    std::string alarm{};                       // a problem that loses duties until the operator acts, or empty
    std::optional<Epoch> epoch{};              // the current one, once the validators are known
    std::optional<Epoch> working_epoch{};      // the current one, while duties are being done
    std::function<Milestones()> milestones{};  // set with `epoch`; it reads all validators
};

// Whether a clean shutdown at that time still explains the absence of a program.
[[nodiscard]] bool is_rebooting(const std::optional<WallTime>& shutdown, WallTime now);
[[nodiscard]] bool only_rebooting_protectors_are_missing(const Condition& now, WallTime wall);

// `other` is the other instance's current record, or an empty one. Other alerts have accounted for the misses up to
// `explained`.
[[nodiscard]] std::vector<Alert> find_alerts(const Condition& now, const NotificationRecord& other,
                                             std::optional<Slot> explained, WallTime wall);

}  // namespace holdfast::instance
