// Health checks based on the outcome of duties rather than on the state of a dependency. No I/O.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "shared/duties/attestation/slot_report.hpp"
#include "shared/duties/duty_report.hpp"
#include "shared/validator/health.hpp"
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

    explicit OutcomeChecks(std::uint64_t slots_per_epoch) : slots_per_epoch_{slots_per_epoch} {}

    [[nodiscard]] static bool head_is_old(const Now& now);

    void on_report(const duties::SlotReport& report);
    // True for a proposal that was missed because no beacon node produced or accepted the block.
    bool on_duty_report(const duties::DutyReport& report);
    [[nodiscard]] std::vector<HealthCheck> all(const Now& now, const OutcomeWindow& window) const;

private:
    struct Miss {
        Slot slot;
        std::string text;
    };

    struct Failures {
        std::size_t count{0};  // in a row
        Miss last;
        bool by_signer{false};
    };

    std::uint64_t slots_per_epoch_;
    std::optional<Miss> refused_;
    std::optional<Miss> locked_out_;
    mutable std::optional<Miss> lost_on_duty_;  // as all() last saw it
    std::optional<Miss> lost_;
    bool lost_repeatedly_{false};
    Failures failed_blocks_;
    Failures failed_payloads_;
    std::size_t failed_sync_slots_{0};  // in a row
    Miss last_failed_sync_slot_;

    void on_sync_messages(const duties::DutyReport& report);
    [[nodiscard]] HealthCheck check_sync_committee(const Now& now) const;
    [[nodiscard]] HealthCheck check_proposals(const Now& now) const;
    [[nodiscard]] HealthCheck check_missed(const Now& now, const OutcomeWindow& window) const;
    [[nodiscard]] HealthCheck check_miss(Check id, const std::optional<Miss>& miss, const Now& now) const;
};

}  // namespace holdfast::validator
