// What follows the signature of a block: its publication, and from Gloas on its payload.
#include <algorithm>
#include <utility>

#include "shared/base/log.hpp"
#include "shared/base/offload.hpp"
#include "shared/duties/performing.hpp"
#include "shared/duties/proposal/proposal_duty.hpp"
#include "shared/duties/proposal/signed_block.hpp"
#include "shared/ethereum/signing_root.hpp"

namespace holdfast::duties {

using beacon::ProducedBlock;

namespace {

std::string why_not_published(const beacon::Publication& sent, bool blinded) {
    if (blinded && (sent.taken || sent.sent_on))
        return "the relay accepted the blinded block, but no beacon node has imported it";
    return sent.sent_on ? "a beacon node broadcast the block without importing it (202), and it is not in the chain" : sent.why;
}

}  // namespace

// What is signed is published, whoever is on duty by now; once more after a while if it is not out. Whether it is, the chain
// says best: a node may have sent it on without taking it in, and one that has it already may refuse it. For a
// blinded block even status 200 only means that the relay accepted the signature: the relay may still withhold the payload.
Task<void> ProposalDuty::publish(WorkPtr work, Signature signature) {
    const Duration pause = std::max<Duration>(options_.retry, parts_.nodes.spec().slot_duration() / 12);
    const ethereum::TypeTablePtr types = parts_.nodes.types();
    if (work->best->block.fork >= ethereum::ForkName::kGloas) work->payload.add("payload", deliver_payload_once_head(work));
    for (;;) {
        auto assemble = [&] { return signed_block(work->best->block, signature, types->of(work->best->block.fork)); };
        beacon::SignedBlock block = co_await offload(options_.workers, assemble, kChosenBlockUrgency);
        const SteadyTime deadline = parts_.clock.steady() + options_.publish_timeout;
        beacon::Publication sent = co_await parts_.nodes.publish_block(std::move(block), deadline);
        // Who says that it can do nothing now, or what stands before it, may have sent it on before.
        if (known_head_(work->root)) sent.may_be_out = true;
        const Duration posted = since_start_of(parts_, work->duty.slot);
        if (sent.may_be_out && !std::exchange(work->payload_begun, true)) work->payload.add("payload", deliver_payload(work));
        const SteadyTime again = std::min(work->end, parts_.clock.steady() + pause);
        const bool blinded = work->best->block.blinded;
        const bool accepted = sent.taken || sent.sent_on;
        bool out = sent.taken && !blinded;
        if (!out && sent.may_be_out) out = co_await wait_for_block(work, accepted ? work->end : again);
        if (out) {
            published_ = work->duty.slot;
            work->report.posted = posted;
            work->report.done = 1;
            work->report.block = work->root;
            // DV peers may have agreed on another block than the one chosen here.
            if (work->misdirected && work->misdirected->block == work->root)
                problems_.on_published(*work->misdirected, parts_.clock.steady());
            co_return;
        }
        if (accepted || again >= work->end) {
            work->report.miss(MissedReason::kPublishFailed, 1, why_not_published(sent, blinded));
            co_return;
        }
        co_await sleep_until(parts_.clock, again);
    }
}

bool ProposalDuty::is_approved_block(const Work& work, const Root& root) const {
    if (!work.recorded) return root == work.root;
    const Domain domain = parts_.domain_at(ethereum::kDomainBeaconProposer, work.report.epoch);
    return ethereum::compute_signing_root(root, domain) == *work.recorded;
}

// Whether the chain has it before `until`; looked at least once.
Task<bool> ProposalDuty::wait_for_block(WorkPtr work, SteadyTime until) {
    // Head events cannot identify a block by its signing root, so slow nodes need time to respond.
    const Duration timeout = work->recorded ? parts_.nodes.spec().slot_duration() / 6 : options_.retry;
    for (;;) {
        if (known_head_(work->root)) co_return true;
        const SteadyTime now = parts_.clock.steady();
        const SteadyTime look = std::max(now + options_.retry, std::min(now + timeout, until));
        const auto asking = parts_.nodes.each(&beacon::BeaconNode::block_root, look, to_string(work->duty.slot));
        while (asking->open() > 0) {
            const std::optional<beacon::NodeAnswer<Root>> answer = co_await asking->next(look);
            if (!answer) break;
            if (answer->result && is_approved_block(*work, answer->result.value())) co_return true;
        }
        if (look >= until) co_return false;
        co_await sleep_until(parts_.clock, look);
    }
}

// A node may announce the block long before it responds to its publication.
Task<void> ProposalDuty::deliver_payload_once_head(WorkPtr work) {
    while (!work->payload_begun && work->report.missed_count() == 0 && parts_.clock.steady() < work->end) {
        if (known_head_(work->root)) {
            work->payload_begun = true;
            co_await deliver_payload(work);
            co_return;
        }
        co_await sleep_for(parts_.clock, options_.retry);
    }
}

// The block is or may be out and nobody else has its payload, which can't be slashed: the gate is not asked again.
Task<void> ProposalDuty::deliver_payload(WorkPtr work) {
    const ProducedBlock& block = work->best->block;
    if (block.fork < ethereum::ForkName::kGloas || is_from_builder(block)) co_return;
    const Counted performing{performing_};
    const Slot slot = work->duty.slot;
    DutyReport report = begin_report(parts_, DutyKind::kEnvelope, slot, parts_.nodes.spec().payload_due(slot));
    report.due = 1;
    report.validators.add(work->duty.validator_index);
    report.what = "payload of block " + to_short_hex(work->root);
    const Result<Signature> signature = co_await sign_payload(*work);
    if (signature) {
        co_await publish_payload(*work, signature.value(), report);
    } else {
        const MissedReason reason = block.with_contents ? MissedReason::kSigningFailed : MissedReason::kNoPayload;
        report.miss(reason, 1, signature.error().message);
    }
    finish_report(report, observer_);
}

// A node may not have taken in the block yet; and one that takes anything must not be the only one that has the payload.
Task<void> ProposalDuty::publish_payload(const Work& work, Signature signature, DutyReport& report) {
    const ProducedBlock& block = work.best->block;
    const Duration pause = std::max<Duration>(options_.retry, parts_.nodes.spec().slot_duration() / 24);
    const beacon::Resending again{options_.retry, pause, options_.payload_to_rest, work.end};
    const ethereum::TypeTablePtr types = parts_.nodes.types();
    auto assemble = [&] { return signed_envelope(block, signature, types->of(block.fork)); };
    beacon::SignedEnvelope envelope = co_await offload(options_.workers, assemble, kChosenBlockUrgency);
    const beacon::Delivery sent = co_await parts_.nodes.publish_envelope(std::move(envelope), again, options_.publish_timeout);
    if (!sent.first) {
        report.miss(MissedReason::kPublishFailed, 1, sent.why);
        co_return;
    }
    report.posted = *sent.first - work.start;
    report.done = 1;
    report.what += ", accepted by " + std::to_string(sent.taken) + " of " + std::to_string(sent.nodes) + " nodes";
    if (sent.taken >= sent.nodes) co_return;
    log_warn("Slot {}: only {} of {} beacon nodes accepted the payload: {}", work.duty.slot.value, sent.taken, sent.nodes,
             sent.why);
}

Task<Result<Signature>> ProposalDuty::sign_payload(const Work& work) {
    if (!work.best->block.with_contents) {
        co_return failure(ErrorCode::kNotFound,
                          "beacon node " + std::to_string(work.best->node + 1) + " did not return the payload");
    }
    HOLDFAST_CO_TRY(parts_.agreement->check_payload(work));
    co_return co_await sign_envelope(parts_, work.duty, payload_envelope(work.best->block), options_.workers);
}

Task<Result<Signature>> sign_envelope(const DutyParts& parts, beacon::ProposerDuty duty, ethereum::schema::Part envelope,
                                      WorkerPool* workers) {
    signing::Message message;
    message.kind = signing::MessageKind::kExecutionPayloadEnvelope;
    auto hash = [&envelope] { return hash_tree_root(*envelope.type, envelope.bytes); };
    message.object_root = co_await offload(workers, hash, kChosenBlockUrgency);
    message.domain = parts.domain_at(ethereum::kDomainBeaconBuilder, parts.epoch_of(duty.slot));
    message.object.assign(envelope.bytes.begin(), envelope.bytes.end());
    std::vector<PublicKey> keys{duty.key};
    const SignedAll all = co_await sign_with_all(parts.door, std::move(message), std::move(keys), signing::Urgency::kBlock);
    if (all.made.empty()) co_return failure(ErrorCode::kUnavailable, all.why_not);
    co_return all.made.front().signature;
}

}  // namespace holdfast::duties
