// The checks for lost duties look back, so they still fail when an outage of both instances has ended. Those losses say nothing
// about either machine. This class passes such checks until there is a new loss, so that they start no try and report no
// problem. The same applies when a remote signer has stopped refusing. Pure.
#pragma once

#include <cstddef>
#include <optional>
#include <vector>

#include "healthcheck/duty_view.hpp"

namespace holdfast::healthcheck {

class SharedOutage {
public:
    // `duty` must outlive the object.
    explicit SharedOutage(const DutyView& duty) : duty_{duty} {}

    // Call with each sample of this instance's checks. Changes nothing while one of them makes the instance unable.
    void excuse_losses(std::vector<validator::HealthCheck>& checks, bool peer_unable, SteadyTime now);

private:
    struct Recovery {
        SteadyTime time;
        Slot slot;
    };

    const DutyView& duty_;
    bool lost_while_able_{false};  // in the last sample in which this instance was able
    bool signer_refused_{false};
    bool excused_{false};
    std::optional<Recovery> recovery_;
    validator::Outcome outcome_;  // of the last sample since the recovery

    [[nodiscard]] bool has_new_loss(Slot recovered);
};

}  // namespace holdfast::healthcheck
