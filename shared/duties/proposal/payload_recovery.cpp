#include "shared/duties/proposal/payload_recovery.hpp"

#include <utility>

#include "shared/base/log.hpp"
#include "shared/duties/proposal/signed_block.hpp"

namespace holdfast::duties {

using ethereum::schema::Object;

PayloadRecovery::PayloadRecovery(DutyParts parts, const ProposalDuty& proposal, ProposalDuty::ProposerAt proposer_at,
                                 WorkerPool* workers, DutyObserver observer)
    : parts_{std::move(parts)},
      proposal_{proposal},
      proposer_at_{std::move(proposer_at)},
      workers_{workers},
      observer_{std::move(observer)} {}

Task<void> PayloadRecovery::perform(Slot slot) {
    const bool has_just_started = std::exchange(is_first_slot_, false);
    if (parts_.fork_of(slot) < ethereum::ForkName::kGloas || parts_.unknown_fork_at(slot)) co_return;
    const SteadyTime deadline = parts_.start_of(slot) + parts_.nodes.spec().payload_due(slot);
    if (!has_just_started) {
        if (parts_.may_perform(slot) || !proposer_at_(slot)) co_return;
        DutyReport waiting = begin_report(parts_, DutyKind::kEnvelope, slot, Duration{});
        const bool on_duty = co_await wait_to_perform(parts_, waiting, deadline);
        if (!on_duty) co_return;
    }
    // The block may still be on its way. After a start, the key may not be released yet.
    while (!stopped_ && parts_.clock.steady() < deadline && !proposal_.has_signed(slot)) {
        if (const std::optional<beacon::ProposerDuty> duty = proposer_at_(slot)) {
            std::optional<beacon::ChainBlock> block = co_await find_block(slot, deadline);
            if (block && !proposal_.has_signed(slot)) {
                co_await recover(*duty, std::move(*block), deadline);
                co_return;
            }
        }
        co_await sleep_for(parts_.clock, ask_again(parts_));
    }
}

Task<std::optional<beacon::ChainBlock>> PayloadRecovery::find_block(Slot slot, SteadyTime deadline) {
    const auto asking = parts_.nodes.each(&beacon::BeaconNode::block, deadline, to_string(slot));
    const SteadyTime until = std::min(deadline, parts_.clock.steady() + answer_wait(parts_));
    for (;;) {
        std::optional<beacon::NodeAnswer<beacon::ChainBlock>> answer = co_await asking->next(until);
        if (!answer) co_return std::nullopt;
        if (!answer->result || answer->result.value().fork != parts_.fork_of(slot)) continue;
        if (answer->result.value().object.find({"message", "slot"}).as_uint() == slot.value)
            co_return std::move(answer->result).value();
    }
}

// Usually no node of this instance has the payload, and the previous instance has published it. So a failure is no missed duty.
Task<void> PayloadRecovery::recover(beacon::ProposerDuty duty, beacon::ChainBlock block, SteadyTime deadline) {
    const ethereum::schema::Part message = block.object.find({"message"});
    const ethereum::BeaconBlockHeader header = header_of(message);
    if (header.proposer_index != duty.validator_index) co_return;
    const Root root = hash_tree_root(*message.type, message.bytes);
    DutyReport report = begin_report(parts_, DutyKind::kEnvelope, duty.slot, parts_.nodes.spec().payload_due(duty.slot));
    const auto asking = parts_.nodes.each(&beacon::BeaconNode::payload_envelope, deadline, duty.slot, block.fork, root);
    for (;;) {
        std::optional<beacon::NodeAnswer<Object>> answer = co_await asking->next(deadline);
        if (!answer) co_return;
        if (!answer->result) continue;
        Object envelope = std::move(answer->result).value();
        std::string problem = wrong_in_envelope(message, envelope.find({}));
        if (problem.empty()) {
            const Result<void> published = co_await publish(duty, answer->node, std::move(envelope), deadline);
            if (published) break;
            problem = published.error().message;
        }
        log_warn("Slot {}: cannot publish the payload that beacon node {} has kept for block {}: {}", duty.slot.value,
                 parts_.nodes.node(answer->node).url(), to_short_hex(root), problem);
    }
    report.due = report.done = 1;
    report.posted = since_start_of(parts_, duty.slot);
    report.validators.add(duty.validator_index);
    report.what = "payload of block " + to_short_hex(root) + ", which an earlier process proposed";
    finish_report(report, observer_);
}

// Only that node has the blobs.
Task<Result<void>> PayloadRecovery::publish(beacon::ProposerDuty duty, std::size_t node, Object envelope, SteadyTime deadline) {
    const ethereum::schema::Part message = envelope.find({});
    const Result<Signature> signature = co_await sign_envelope(parts_, duty, message, workers_);
    if (!signature) co_return signature.error();
    beacon::SignedEnvelope signed_one;
    signed_one.fork = parts_.fork_of(duty.slot);
    signed_one.with_blobs = false;
    const ethereum::TypeTablePtr types = parts_.nodes.types();
    signed_one.object = ethereum::schema::assemble(types->of(signed_one.fork).signed_execution_payload_envelope,
                                                   {envelope.bytes, signature.value().bytes});
    const auto sent = std::make_shared<const beacon::SignedEnvelope>(std::move(signed_one));
    co_return co_await parts_.nodes.node(node).publish_envelope(sent, deadline);
}

}  // namespace holdfast::duties
