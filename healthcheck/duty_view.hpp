// The current state of the duty engine and the protector quorum, as the failover reads it.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "healthcheck/drain.hpp"
#include "healthcheck/sight.hpp"
#include "shared/validator/health.hpp"
#include "shared/validator/reports/progress.hpp"

namespace holdfast::healthcheck {

// Where the operator has run `holdfast accept-branch` in the current split.
struct AcceptedBranch {
    bool ours{false};
    bool peer{false};
};

class DutyView {
public:
    DutyView() = default;
    DutyView(const DutyView&) = delete;
    DutyView& operator=(const DutyView&) = delete;
    virtual ~DutyView() = default;

    [[nodiscard]] virtual std::vector<validator::HealthCheck> checks() const = 0;
    [[nodiscard]] virtual validator::Progress progress() const { return {}; }
    [[nodiscard]] virtual Duration slot_duration() const { return std::chrono::seconds{12}; }
    [[nodiscard]] virtual std::uint64_t slots_per_epoch() const { return 32; }
    [[nodiscard]] virtual AcceptedBranch accepted_branch() const { return {}; }
    // The hosts without any one of which this instance could not sign now.
    [[nodiscard]] virtual std::vector<std::string> needed_hosts() const { return {}; }
    [[nodiscard]] virtual DrainView drain_view() const = 0;
    // If this instance is fenced, a message that names the instance on duty.
    [[nodiscard]] virtual std::optional<std::string> fenced_by() const = 0;
    // Another process uses this instance's name, for example on a cloned machine.
    [[nodiscard]] virtual bool has_twin() const = 0;
    // The protectors' view of the instances, from their responses to our last heartbeats. Empty without a quorum of responses.
    [[nodiscard]] virtual std::optional<Sight> glance() const { return std::nullopt; }
};

}  // namespace holdfast::healthcheck
