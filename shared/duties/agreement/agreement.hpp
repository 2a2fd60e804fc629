// The step between a duty's own candidate, from its beacon nodes, and the value that it signs. This class signs every candidate
// as it is. A subclass may select another value, or none; the duty then obtains approval for that value as for its own.
#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "shared/base/task_group.hpp"
#include "shared/duties/attestation/consensus_run.hpp"
#include "shared/duties/duty_parts.hpp"
#include "shared/duties/duty_report.hpp"
#include "shared/duties/proposal/block_choice.hpp"

namespace holdfast::duties {

struct Proposal {
    beacon::ProposerDuty duty;
    SteadyTime start;
    SteadyTime end;
    DutyReport report;
    std::function<BlockExpectation()> expectation;  // from the current settings
    bool settled{false};                            // stops the search for a candidate
    std::optional<BlockChoice::Best> best;
    ethereum::BeaconBlockHeader header;  // of `best`
    Root root;
    std::optional<BlockParent> parent;  // of the block from our own beacon nodes
};

// The steps of a slot's aggregates or sync contributions. A `position` is an index into `committees`. The tasks that find() and
// sign() return start only when awaited, and may outlive this object.
struct AggregateSteps {
    using Encoded = std::vector<std::uint8_t>;

    DutyKind kind{};
    Slot slot;
    SteadyTime end;
    std::vector<std::uint64_t> committees;
    std::function<Task<void>(std::size_t position, SteadyTime until)> find;
    std::function<const Encoded*(std::size_t position)> candidate;  // after find(); null if there is none
    std::function<bool(std::uint64_t committee, const Encoded&)> is_valid;
    // Replaces the candidate. Null leaves nothing to sign; `why_not` then replaces the reported reason unless it is empty.
    std::function<void(std::size_t position, const Encoded*, std::string_view why_not)> replace;
    std::function<Task<void>(std::size_t position)> sign;
};

struct PayloadStatus {
    std::optional<ethereum::PayloadAttestationData> data;
    bool no_block{false};  // a node has seen none, and none has seen one
    std::string detail;
};

// Tasks passed as arguments produce the candidate, and start only when awaited. References must outlive the returned task.
class Agreement {
public:
    // Whether the proposal's block is in the chain by the given time.
    using WaitForInclusion = std::function<Task<bool>(SteadyTime)>;

    virtual ~Agreement() = default;

    // Runs `run`, and returns the attestation data to sign.
    virtual Task<ConsensusOutcome> attestation(std::shared_ptr<ConsensusRun> run);
    // The block root for the slot's sync committee messages.
    virtual Task<Result<Root>> sync_head(Slot slot, SteadyTime end, Task<std::optional<Root>> candidate);
    virtual Task<PayloadStatus> payload_status(Slot slot, SteadyTime end, PayloadStatus candidate);
    // Finds and signs one object per committee, in tasks of `tasks`.
    virtual Task<void> aggregates(const AggregateSteps& steps, TaskGroup& tasks);

    // Sets `proposal.best` to the block to sign. False if there is none.
    virtual Task<bool> block(std::shared_ptr<Proposal> proposal, Task<void> choose);
    // Called with the block signed. Completes `proposal.best` for publication; false if there is nothing to publish.
    virtual Task<bool> block_contents(Proposal& proposal, WaitForInclusion wait_for_inclusion);
    // Fails if the payload envelope of `proposal.best` must not be signed.
    [[nodiscard]] virtual Result<void> check_payload(const Proposal& proposal) const;

    // How the duties must behave with this agreement.
    [[nodiscard]] virtual DutyPolicy policy() const { return {}; }
    // Called after the attestation duty has seen a head event.
    virtual void on_head(Slot /*slot*/) {}
    // Called before the duties stop.
    virtual Task<void> stop() { co_return; }
};

}  // namespace holdfast::duties
