// Notifies each lost block or payload once for the pair. Both instances learn of a loss from their records of duties. The one
// that knows the reason sends first, and the other one then finds the slot in its NotificationRecord. Pure.
#pragma once

#include <optional>
#include <set>
#include <vector>

#include "healthcheck/document.hpp"
#include "instance/notify/record.hpp"
#include "shared/duties/duty_result.hpp"

namespace holdfast::instance {

class LostProposals {
public:
    void restore(const NotificationRecord& stored);
    void on_other(const NotificationRecord& other);
    void describe(NotificationRecord& record) const;

    // Ignores all but missed blocks and payloads.
    void on_outcome(const duties::DutyOutcome& outcome, SteadyTime now);
    // Returns the notifications that are due. `hears_other`: the other instance's record has arrived recently.
    [[nodiscard]] std::vector<Notification> update(const healthcheck::StatusDocument& status, bool hears_other);
    // Whether a loss in that slot would be notified. One from before the first start with a target is not.
    [[nodiscard]] bool is_unreported(Slot slot) const { return from_ && slot >= *from_ && !reported_.contains(slot); }

private:
    struct Waiting {
        duties::DutyOutcome outcome;
        SteadyTime since;
    };

    std::optional<Slot> from_;
    Slot other_on_duty_unheard_{};  // the last slot in which the other instance was on duty and its record did not arrive
    std::set<Slot> reported_;
    std::vector<Waiting> waiting_;

    void add_reported(Slot slot);
};

}  // namespace holdfast::instance
