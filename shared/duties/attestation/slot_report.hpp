// What became of one slot's attestations: for the log line, the metrics and the health.
#pragma once

#include <map>
#include <optional>
#include <string>

#include "shared/duties/attestation/attestation_consensus.hpp"
#include "shared/duties/duty_report.hpp"
#include "shared/duties/validator_names.hpp"

namespace holdfast::duties {

// Times are from the start of the slot.
struct SlotReport {
    Slot slot;
    Epoch epoch;
    std::size_t due{0};
    std::size_t attested{0};  // signed, and accepted by a node
    bool adopted{false};      // what the instance before us had recorded, published once more
    // The gate was closed: decided, and nothing more; no duty is missed by that.
    bool only_decided{false};
    // Decided while the gate was closed, performed after it was opened.
    bool caught_up{false};
    // Signed, and no node has taken them yet: they are offered on, and reported as caught up or missed later.
    std::size_t waiting{0};
    std::string waiting_for;  // why one of them is not taken
    std::map<MissedReason, MissedDuties> missed;

    std::optional<Decided> vote;
    std::optional<GaveUp> gave_up;         // why there is no vote
    std::optional<std::size_t> head_node;  // whose head event was first
    std::optional<Duration> head_event;
    Duration deadline{};
    std::optional<Duration> started;
    std::optional<Duration> decided;
    std::optional<Duration> approved;
    std::optional<Duration> posted;  // first accepted by a node
    ConsensusCounters counters;

    void miss(MissedReason reason, std::size_t count, const std::string& detail);
    void miss(MissedReason reason, const ValidatorNames& validators, const std::string& detail);
    [[nodiscard]] std::size_t missed_count() const;
};

// One line for people.
[[nodiscard]] std::string describe(const SlotReport& report);

[[nodiscard]] std::string explain_lockout(Epoch needed, Epoch justified);

}  // namespace holdfast::duties
