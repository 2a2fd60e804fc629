// From Gloas on: those of ours that sit in a slot's payload timeliness committee say whether the block's payload came in time.
// Not slashable. Nothing is said of a slot whose block no node has seen. Specification: consensus-specs, gloas/validator.md.
#pragma once

#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "shared/base/notifier.hpp"
#include "shared/duties/agreement/agreement.hpp"
#include "shared/duties/duty_parts.hpp"
#include "shared/duties/duty_report.hpp"
#include "shared/duties/ptc/payload_duties.hpp"

namespace holdfast::duties {

class PayloadAttestationDuty {
public:
    // `duties` must outlive the object.
    PayloadAttestationDuty(DutyParts parts, const PayloadDutiesService& duties, DutyObserver observer);

    // Every event of every node, as it comes.
    void on_event(const beacon::NodeEventAt& event);
    // Attests as soon as enough nodes confirm that payload and blobs are present. Otherwise waits for the deadline, and what
    // most nodes say then is signed and published. Nothing before the fork. With the gate closed it waits for it to open, as
    // long as the slot is good for that.
    Task<void> perform(Slot slot);
    // Nothing is signed that is not published yet.
    [[nodiscard]] bool idle() const { return performing_ == 0; }
    Task<void> stop();

private:
    using Outcome = PayloadStatus;

    DutyParts parts_;
    const PayloadDutiesService& duties_;
    DutyObserver observer_;
    std::set<Slot> with_block_;                              // a node has announced one
    std::map<Slot, std::map<std::size_t, Root>> available_;  // the block whose payload each node has announced
    Notifier announced_;
    std::size_t performing_{0};

    // The nodes that have announced the payload of one block of `slot`; none while they are fewer than the threshold.
    [[nodiscard]] std::vector<std::size_t> nodes_with_payload(Slot slot) const;
    // No data unless payload and blobs are confirmed before `deadline`.
    Task<Outcome> decide_early(Slot slot, SteadyTime deadline);
    // `only`: the nodes to ask; empty: all that are fit.
    Task<Outcome> decide(Slot slot, SteadyTime end, std::vector<std::size_t> only);
    Task<void> sign_and_publish(DutyReport& report, ethereum::PayloadAttestationData data,
                                std::vector<beacon::PtcDuty> members);
};

}  // namespace holdfast::duties
