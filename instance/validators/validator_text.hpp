// A validator's state in words, shared by the pages and the text output. Pure.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "healthcheck/document.hpp"
#include "instance/validators/queue_facts.hpp"
#include "instance/validators/validator_list.hpp"

namespace holdfast::instance {

// What a standby knows of the other instance. Suspensions are this instance's own, and need not stop the other one.
enum class OtherDuty : std::uint8_t {
    kNone,     // this instance is on duty, or none is known to be
    kOnDuty,   // it is not confirmed to sign for all validators
    kSigning,  // for all active validators
};

// Why validators of the installation are not working, or may not be.
struct Outage {
    bool total{false};       // no validator signs
    std::string headline{};  // "The validators are not working"
    std::string code{};      // of the problem that causes it; empty if the list has none
    std::string cause{};     // a sentence without the full stop
    std::string action{};    // may be empty

    // Unlike a planned wait.
    [[nodiscard]] bool is_critical() const { return total && !code.empty(); }
};
// Nothing if all validators work, or if only suspensions stop some of them: the list shows those for each validator.
[[nodiscard]] std::optional<Outage> find_outage(const healthcheck::StatusDocument& status);
// The cause and the action, as sentences.
[[nodiscard]] std::string outage_text(const Outage& outage);

// The instance and the chain at the time of a request.
struct ViewContext {
    std::string instance{};
    std::string role{};  // "primary" or "secondary"
    WallTime now{};
    WallTime genesis{};
    Duration slot_duration{std::chrono::seconds{12}};
    std::uint64_t slots_per_epoch{32};
    healthcheck::StakeSummary stake{};
    bool has_earnings{false};
    beacon::DepositRules deposit_rules{};
    QueueFacts queues{};
    OtherDuty other{OtherDuty::kNone};
    std::optional<Outage> outage{};

    // 0 before genesis.
    [[nodiscard]] Slot slot() const;
    [[nodiscard]] Epoch epoch_of(Slot slot) const { return Epoch{slot.value / slots_per_epoch}; }
    [[nodiscard]] Epoch epoch() const { return epoch_of(slot()); }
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
// As in JSON: "on_duty" or "signing". Empty for kNone.
[[nodiscard]] std::string_view to_string(OtherDuty other);
// Whether the suspension is only a standby's wait, which says nothing about the validator's duties.
[[nodiscard]] bool is_standby_wait(Suspension suspension, const ViewContext& context);
// Whether the validator is not suspended, or is signed for by the other instance while this one waits.
[[nodiscard]] bool is_unhindered(Suspension suspension, const ViewContext& context);
// Whether a total outage stops the validator, and no halt of its own does.
[[nodiscard]] bool is_stopped_by_outage(const ValidatorRow& row, const ViewContext& context);
// Whether it is known that neither instance signs for a validator that has duties.
[[nodiscard]] bool is_not_signing(const ValidatorRow& row, const ViewContext& context);
// "not signing: doppelganger check". Empty if it is neither suspended nor stopped by an outage.
[[nodiscard]] std::string suspension_label(const ValidatorRow& row, const ViewContext& context);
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
