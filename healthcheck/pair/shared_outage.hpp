// The checks for lost duties look back, so they can fail after an outage of both instances has ended. Those losses say nothing
// about either machine. This class passes such a check unless it has a loss in a later slot, so that it starts no try and
// reports no problem. The same applies when a remote signer has stopped refusing. Pure.
#pragma once

#include <optional>
#include <vector>

#include "healthcheck/duty_view.hpp"

namespace holdfast::healthcheck {

class SharedOutage {
public:
    // `duty` must outlive the object.
    explicit SharedOutage(const DutyView& duty) : duty_{duty} {}

    // Call with each sample of this instance's checks.
    void excuse_losses(std::vector<validator::HealthCheck>& checks, bool peer_unable);

private:
    const DutyView& duty_;
    bool lost_while_able_{false};  // in the last sample in which this instance was able
    bool in_outage_{false};        // this instance is unable, and the other one is or was too
    bool signer_refused_{false};
    std::optional<Slot> recovered_;  // the slot in which the last outage or refusal ended
};

}  // namespace holdfast::healthcheck
