// What became of a slot's duties of one kind: for the log line, the metrics and the health. Attestations have a report of their
// own, with more in it (slot_report.hpp).
#pragma once

#include <functional>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "shared/base/time.hpp"
#include "shared/base/types.hpp"
#include "shared/beacon/messages/blocks_types.hpp"
#include "shared/duties/missed_reasons.hpp"
#include "shared/duties/validator_names.hpp"

namespace holdfast::duties {

enum class DutyKind {
    kAttestation,
    kAggregation,
    kProposal,
    kEnvelope,  // from Gloas on: the payload of a block of ours
    kSyncMessage,
    kSyncContribution,
    kPayloadAttestation,
};
// Label `duty` of the metrics, as Vero names them: attestation, attestation-aggregation, block-proposal,
// sync-committee-message, sync-committee-contribution; and execution-payload-envelope, payload-attestation.
[[nodiscard]] std::string_view to_string(DutyKind kind);

struct MissedDuties {
    std::size_t count{0};
    std::string detail;           // of the first
    ValidatorNames validators{};  // empty if they are not known
};

// What the reports of all duties contain. Times are from the start of the slot.
struct BasicReport {
    Slot slot;
    Epoch epoch;
    std::size_t due{0};
    bool only_decided{false};  // the gate was closed; no duty is missed by that
    std::map<MissedReason, MissedDuties> missed;
    Duration deadline{};
    std::optional<Duration> started;
    std::optional<Duration> decided;
    std::optional<Duration> approved;  // of what needs an approval
    std::optional<Duration> posted;    // first accepted by a node

    void miss(MissedReason reason, std::size_t count, const std::string& detail);
    void miss(MissedReason reason, const ValidatorNames& validators, const std::string& detail);
    [[nodiscard]] std::size_t missed_count() const;
};

// What a block of ours earned on the execution layer, as far as this instance knows.
struct BlockPayment {
    std::optional<beacon::Wei> value{};
    std::optional<Address> payee{};
};

struct DutyReport : BasicReport {
    DutyKind kind{};
    std::size_t done{0};        // signed, and accepted by a node
    bool taken_over{false};     // the gate was closed when it was due
    ValidatorNames validators;  // all whose duty this is
    std::optional<Root> block;  // of a proposal: what a node has accepted
    BlockPayment payment;       // of that block
    std::string what;           // for people: which block, from which node, worth what
    // What single nodes gave, by node: values of blocks in Wei (consensus, payload), participants of aggregates or
    // contributions (first only).
    std::vector<std::pair<std::size_t, std::pair<double, double>>> of_nodes;
};

// Parts of a log line: ", posted +120 ms" and "; missed 2: code (detail)". Empty if there is nothing to report.
[[nodiscard]] std::string describe_step(const char* step, const std::optional<Duration>& when);
[[nodiscard]] std::string describe_missed(const BasicReport& report);

// One line for people: "slot 5 (epoch 0): block-proposal 1 of 1, block 0x.. from node 2 worth 0.05 ETH, decided +120 ms, ...".
[[nodiscard]] std::string describe(const DutyReport& report);

using DutyObserver = std::function<void(const DutyReport&)>;

}  // namespace holdfast::duties
