// Health checks based on the record of duties rather than on the state of a dependency. No I/O.
#pragma once

#include <cstdint>
#include <initializer_list>
#include <optional>
#include <string>
#include <vector>

#include "shared/validator/health.hpp"
#include "shared/validator/record/duty_record.hpp"
#include "shared/validator/reports/outcome_window.hpp"

namespace holdfast::validator {

// The result of PreviewWatch, for the active validators that are not halted.
struct ExpectedRefusals {
    Slot slot{};
    bool complete{false};   // otherwise there may be more
    std::string lockout{};  // empty if no key is locked out
    std::string other{};    // another refusal that does not end by itself
    std::optional<WallTime> wait_until{};

    [[nodiscard]] bool lasting() const { return !lockout.empty() || !other.empty(); }
};

class OutcomeChecks {
public:
    struct Now {
        Slot slot;
        bool on_duty{false};
        std::optional<Slot> head;
        ExpectedRefusals expected{};
        // When another check last showed a node fault. That check explains earlier failed proposals, and sees the repair.
        std::optional<Slot> last_node_fault{};
    };

    // `record` must outlive the object.
    explicit OutcomeChecks(const DutyRecord& record) : record_{record} {}

    [[nodiscard]] static bool head_is_old(const Now& now);

    void on_clock_set_back() { lost_on_duty_.reset(); }
    [[nodiscard]] std::vector<HealthCheck> all(const Now& now, const OutcomeWindow& window) const;

private:
    struct Miss {
        Slot slot;
        std::string text;
    };

    const DutyRecord& record_;
    mutable std::optional<Miss> lost_on_duty_;  // as all() last saw it

    [[nodiscard]] Epoch epoch_of(Slot slot) const { return Epoch{slot.value / record_.slots_per_epoch()}; }
    // The latest failure of attestations for one of these reasons, in epoch `last` or the one before.
    [[nodiscard]] std::optional<Miss> latest_failure(std::initializer_list<duties::MissedReason> reasons, Epoch last) const;
    [[nodiscard]] HealthCheck check_sync_committee(const Now& now) const;
    [[nodiscard]] HealthCheck check_proposals(const Now& now) const;
    [[nodiscard]] HealthCheck check_missed(const Now& now, const OutcomeWindow& window) const;
    [[nodiscard]] static HealthCheck check_miss(Check id, const std::optional<Miss>& miss, const Now& now);
};

}  // namespace holdfast::validator
