// Notifications of validators' activations and exits. Pure.
#pragma once

#include <optional>
#include <vector>

#include "instance/notify/notification.hpp"
#include "shared/base/time.hpp"
#include "shared/base/types.hpp"

namespace holdfast::instance {

struct Milestone {
    ValidatorIndex validator;
    Epoch epoch;
    // Only of an exit: the end of the known duties, and the latest end if a sync committee is not known yet.
    WallTime duties_end{};
    WallTime latest_end{};
};

// Those that have taken effect recently.
struct Milestones {
    std::vector<Milestone> activations;
    std::vector<Milestone> exits;
};

// Selects the milestones of one kind that are due. Many validators pass a queue over many epochs, so after one batch the next
// is collected for an hour.
class MilestoneBatches {
public:
    // Nothing up to this epoch is due.
    void skip_through(std::optional<Epoch> epoch);
    [[nodiscard]] std::optional<Epoch> through() const { return through_; }
    [[nodiscard]] std::vector<Milestone> take(std::vector<Milestone> recent, SteadyTime now);

private:
    std::optional<Epoch> through_;
    std::optional<SteadyTime> last_batch_;
};

// `batch` must not be empty.
[[nodiscard]] Notification activation_notice(const std::vector<Milestone>& batch);
[[nodiscard]] Notification exit_notice(const std::vector<Milestone>& batch, WallTime now);

}  // namespace holdfast::instance
