// The outcome figure and the verdict of the check `inclusion`. Both derive from the record of duties since this instance went
// on duty, over the last two epochs or 16 due attestations, whichever is longer. Pure.
//
// The figure has the chain's results of all that was due. The verdict reads only what this instance has tried. Every reason for
// a failure belongs to a check. If that check is failing when the failure is reported, it accounts for it. All other failures
// count against `inclusion`, because the other instance may do better.
#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <optional>
#include <span>
#include <string>

#include "shared/duties/attestation/slot_report.hpp"
#include "shared/validator/health.hpp"
#include "shared/validator/record/summaries.hpp"
#include "shared/validator/reports/outcome.hpp"

namespace holdfast::validator {

// The check that reports attestations missed for this reason. Empty if they are not this instance's to perform.
[[nodiscard]] std::optional<Check> check_of(duties::MissedReason reason);
// The share of the other validators' head votes that are wrong. Empty if there are none, or if the block was late for many.
[[nodiscard]] std::optional<double> network_wrong_heads(const SlotFigures& slot);

class OutcomeWindow {
public:
    static constexpr std::uint64_t kEpochs = 2;
    static constexpr std::size_t kDueMin = 16;

    // Ignores slots before `since`, which belong to another instance or to an earlier period on duty.
    explicit OutcomeWindow(std::uint64_t slots_per_epoch, Slot since = {})
        : slots_per_epoch_{slots_per_epoch}, since_{since}, now_{since} {}

    // What the failures of `report` with that reason count as. `fails` says whether the named check is failing now.
    [[nodiscard]] Loss classify(const duties::SlotReport& report, duties::MissedReason reason,
                                const std::function<bool(Check)>& fails);
    // Restarts the window if the clock was set back.
    void follow_clock(Slot now);
    // `slots` are in ascending order.
    void update(std::span<const SlotFigures> slots, Slot now);

    [[nodiscard]] Slot since() const { return since_; }
    // Empty until an attestation has a result.
    [[nodiscard]] const std::optional<Outcome>& figure() const { return figure_; }
    [[nodiscard]] const SyncCounts& sync_counts() const { return sync_counts_; }
    // Describes a continuing loss of attestations that no other check accounts for; empty if there is none.
    [[nodiscard]] const std::string& loss() const { return loss_; }
    // The latest slot that contributes to loss() or sync_loss().
    [[nodiscard]] Slot last_loss() const { return last_loss_; }
    // Describes a continuing loss of sync committee messages; empty if there is none.
    [[nodiscard]] const std::string& sync_loss() const { return sync_loss_; }
    // A whole window has passed without a loss beyond the network's.
    [[nodiscard]] bool confirmed() const { return confirmed_; }

private:
    std::uint64_t slots_per_epoch_;
    Slot since_;
    Slot now_;
    // The first and the last of the latest consecutive epochs with refusals below the protectors' floor.
    std::optional<Epoch> floor_first_;
    Epoch floor_last_{};
    std::optional<Outcome> figure_;
    SyncCounts sync_counts_;
    std::string loss_;
    Slot last_loss_{};
    std::string sync_loss_;
    bool confirmed_{false};

    [[nodiscard]] bool is_routine(duties::MissedReason reason, Epoch epoch);
    [[nodiscard]] bool is_whole() const { return now_ >= since_ + kEpochs * slots_per_epoch_; }
    [[nodiscard]] std::span<const SlotFigures> trim(std::span<const SlotFigures> slots) const;
    [[nodiscard]] std::string total_loss(std::span<const SlotFigures> slots, Slot& last) const;
};

}  // namespace holdfast::validator
