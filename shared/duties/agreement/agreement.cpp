#include "shared/duties/agreement/agreement.hpp"

#include <utility>

#include "shared/duties/duty_parts.hpp"
#include "shared/duties/performing.hpp"

namespace holdfast::duties {

namespace {

Task<void> find_and_sign(Task<void> find, Task<void> sign) {
    co_await std::move(find);
    co_await std::move(sign);
}

}  // namespace

Agreement& local_agreement() {
    static Agreement agreement;
    return agreement;
}

Task<ConsensusOutcome> Agreement::attestation(std::shared_ptr<ConsensusRun> run) { co_return co_await run->run(); }

Task<Result<Root>> Agreement::sync_head(Slot /*slot*/, SteadyTime /*end*/, Task<std::optional<Root>> candidate) {
    const std::optional<Root> head = co_await std::move(candidate);
    if (!head) co_return failure(ErrorCode::kUnavailable, "no beacon node responded in time");
    co_return *head;
}

Task<PayloadStatus> Agreement::payload_status(Slot /*slot*/, SteadyTime /*end*/, PayloadStatus candidate) {
    co_return candidate;
}

Task<void> Agreement::aggregates(const AggregateSteps& steps, TaskGroup& tasks) {
    SideBySide committees{tasks};
    for (std::size_t i = 0; i < steps.committees.size(); ++i) {
        committees.add("committee aggregate", find_and_sign(steps.find(i, steps.end), steps.sign(i)));
    }
    co_await committees.join();
}

Task<bool> Agreement::block(std::shared_ptr<Proposal> proposal, Task<void> choose) {
    co_await std::move(choose);
    co_return proposal->best.has_value();
}

Task<bool> Agreement::block_contents(Proposal& /*proposal*/, WaitForInclusion /*wait_for_inclusion*/) { co_return true; }

Result<void> Agreement::check_payload(const Proposal& /*proposal*/) const { return success(); }

}  // namespace holdfast::duties
