// Aggregation of attestations: for each committee in which one of ours is an aggregator, the aggregate with the most votes over
// all nodes at the fork's deadline, signed by each of our aggregators there, published to all nodes.
// Specification: consensus-specs, phase0/validator.md, "Attestation aggregation"; electra/validator.md.
#pragma once

#include "shared/duties/agreement/aggregator_round.hpp"
#include "shared/duties/attestation/duty_book.hpp"
#include "shared/duties/attestation/selection_proofs.hpp"
#include "shared/duties/duty_parts.hpp"
#include "shared/duties/duty_report.hpp"

namespace holdfast::duties {

class AggregationDuty {
public:
    // The attestation data that was voted for in a slot, once it is decided.
    using VoteOf = std::function<std::optional<ethereum::AttestationData>(Slot)>;

    AggregationDuty(DutyParts parts, const DutyBook& book, const SelectionProofs& proofs, VoteOf vote_of,
                    DutyObserver observer);

    // Waits for the deadline itself. Nothing without aggregators. With the gate closed it waits for it to open, as long as the
    // slot is good for that.
    Task<void> perform(Slot slot);
    // Nothing is signed that is not published yet.
    [[nodiscard]] bool idle() const { return performing_ == 0; }
    // After the last perform().
    Task<void> stop();

private:
    using Round = AggregatorRound<beacon::Aggregate>;

    DutyParts parts_;
    const DutyBook& book_;
    const SelectionProofs& proofs_;
    VoteOf vote_of_;
    DutyObserver observer_;
    std::size_t performing_{0};
    std::optional<std::size_t> fullest_node_;  // whose aggregates had the most votes in the slot before
    TaskGroup tasks_;

    Task<bool> wait_for_proofs(Slot slot);
    [[nodiscard]] std::shared_ptr<Round> begin(Slot slot);
    [[nodiscard]] std::optional<Root> data_root(Slot slot) const;
    [[nodiscard]] AggregateRules<beacon::Aggregate> rules_for(const Round& round, const Root& root) const;
    void compare_nodes(const Round& round);
    Task<void> publish(Round& round);
};

}  // namespace holdfast::duties
