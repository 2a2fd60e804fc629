// A validator's state in words, shared by the pages and the text output. Pure.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "instance/validators/queue_facts.hpp"
#include "instance/validators/validator_list.hpp"

namespace holdfast::instance {

// The instance and the chain at the time of a request.
struct ViewContext {
    std::string instance{};
    std::string role{};  // "primary" or "secondary"
    WallTime now{};
    WallTime genesis{};
    Duration slot_duration{std::chrono::seconds{12}};
    std::uint64_t slots_per_epoch{32};
    healthcheck::StakeSummary stake{};
    std::size_t suspended{0};
    bool has_earnings{false};
    beacon::DepositRules deposit_rules{};
    QueueFacts queues{};

    // 0 before genesis.
    [[nodiscard]] Slot slot() const;
    [[nodiscard]] Epoch epoch() const { return Epoch{slot().value / slots_per_epoch}; }
    [[nodiscard]] Duration epoch_duration() const { return static_cast<std::int64_t>(slots_per_epoch) * slot_duration; }
    // Nothing for a time more than a century after genesis: beacon nodes may report any epoch.
    [[nodiscard]] std::optional<WallTime> start_of(Slot slot) const;
    [[nodiscard]] std::optional<WallTime> start_of(Epoch epoch) const;
    // "in 3 min", "now" or "2 h ago".
    [[nodiscard]] std::string relative(std::optional<WallTime> when) const;
};

struct NextDuty {
    std::string_view kind;  // "proposal", "attestation" or "sync_committee"
    Slot slot;
};
// The earliest attestation or proposal; without one, a sync committee member's next message.
[[nodiscard]] std::optional<NextDuty> next_duty_of(const ValidatorRow& row, Slot now);

// As in JSON: "doppelganger_check". Empty for kNone.
[[nodiscard]] std::string_view to_string(Suspension suspension);
// "not signing: doppelganger check". Empty for kNone.
[[nodiscard]] std::string suspension_label(Suspension suspension);
// What the status means for the staker, and what to do about it.
[[nodiscard]] std::string status_explanation(const ValidatorRow& row, const ViewContext& context);
// "0x01"; empty if the credentials are not known.
[[nodiscard]] std::string credentials_type(const ValidatorRow& row);
// "Validator 17", or the abbreviated key if it has no index.
[[nodiscard]] std::string validator_title(const ValidatorRow& row);

struct ValidatorFact {
    std::string name{};
    std::string value{};
    std::string note{};
    bool is_hex{false};
};
[[nodiscard]] std::vector<ValidatorFact> validator_facts(const ValidatorRow& row, const duties::RegistryEntry& settings,
                                                         const ViewContext& context);

}  // namespace holdfast::instance
