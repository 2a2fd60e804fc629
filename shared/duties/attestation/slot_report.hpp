// What became of one slot's attestations: for the log line, the metrics and the health.
#pragma once

#include <optional>
#include <string>

#include "shared/duties/attestation/attestation_consensus.hpp"
#include "shared/duties/duty_report.hpp"
#include "shared/duties/validator_names.hpp"

namespace holdfast::duties {

struct SlotReport : BasicReport {
    std::size_t attested{0};   // signed, and accepted by a node
    ValidatorNames published;  // their validators
    bool adopted{false};       // what the instance before us had recorded, published once more
    // Decided while the gate was closed, performed after it was opened.
    bool caught_up{false};
    // Signed, and no node has taken them yet: they are offered on, and reported as caught up or missed later.
    std::size_t waiting{0};
    std::string waiting_for;  // why one of them is not taken

    std::optional<Decided> vote;
    std::optional<GaveUp> gave_up;         // why there is no vote
    std::optional<std::size_t> head_node;  // whose head event was first
    std::optional<Duration> head_event;
    ConsensusCounters counters;
};

// One line for people.
[[nodiscard]] std::string describe(const SlotReport& report);

[[nodiscard]] std::string explain_lockout(Epoch needed, Epoch justified);

}  // namespace holdfast::duties
