#include "shared/duties/proposal/proposal_duty.hpp"

#include <algorithm>
#include <utility>

#include "shared/base/channel.hpp"
#include "shared/base/log.hpp"
#include "shared/base/offload.hpp"
#include "shared/duties/performing.hpp"
#include "shared/ethereum/signing_root.hpp"
#include "shared/ethereum/ssz.hpp"

namespace holdfast::duties {

using protection::Denial;

namespace {

MissedReason reason_of(const Denial& denial, Slot slot) {
    if (denial.kind == Denial::Kind::kFenced) return MissedReason::kFenced;
    if (denial.suspended) return MissedReason::kSuspended;
    if (denial.bounded) return MissedReason::kBelowFloor;
    const auto* record = std::get_if<protection::BlockMark>(&denial.record);
    return record != nullptr && record->slot == slot ? MissedReason::kAlreadyRecorded : MissedReason::kRefused;
}

Result<Signature> signature_of(const Result<std::vector<signing::SignedKey>>& made, const PublicKey& key) {
    if (!made) return made.error();
    const auto found = std::ranges::find(made.value(), key, &signing::SignedKey::key);
    if (found == made.value().end()) return failure(ErrorCode::kNotFound, "the key is not loaded");
    return found->signature;
}

Task<void> deliver_config(Task<beacon::BuilderConfig> task, std::shared_ptr<Channel<beacon::BuilderConfig>> result) {
    beacon::BuilderConfig config = co_await std::move(task);
    result->push(std::move(config));
}

}  // namespace

ProposalDuty::ProposalDuty(DutyParts parts, const ProposerSettings& settings, ExternalBuilders& builders,
                           ProposalOptions options, ProposerAt proposer_at, KnownHead known_head, DutyObserver observer)
    : parts_{std::move(parts)},
      settings_{settings},
      builders_{builders},
      options_{options},
      proposer_at_{std::move(proposer_at)},
      known_head_{std::move(known_head)},
      observer_{std::move(observer)},
      tasks_{parts_.executor} {}

Task<void> ProposalDuty::prepare(Slot slot) {
    randaos_.erase(randaos_.begin(), randaos_.lower_bound(Slot{slot.value > 1 ? slot.value - 1 : 0}));
    const std::optional<beacon::ProposerDuty> duty = proposer_at_(slot);
    if (!duty) co_return;
    const Result<Signature> made = co_await reveal(*duty);
    if (!made && !parts_.policy.signer_may_be_late)
        log_warn("Slot {}: cannot sign the RANDAO reveal in advance: {}", slot.value, made.error().message);
    if (parts_.fork_of(slot) < ethereum::ForkName::kGloas) co_return;
    const beacon::BuilderConfig builders = co_await builders_.config(*duty);
    static_cast<void>(builders);  // what is signed for them is kept
}

Task<Result<Signature>> ProposalDuty::reveal(beacon::ProposerDuty duty) {
    const Epoch epoch = parts_.epoch_of(duty.slot);
    const Domain domain = parts_.domain_at(ethereum::kDomainRandao, epoch);
    const auto known = randaos_.find(duty.slot);
    const bool usable = known != randaos_.end() && known->second.key == duty.key && known->second.domain == domain;
    if (usable) co_return known->second.reveal;
    signing::Message message;
    message.kind = signing::MessageKind::kRandaoReveal;
    message.object_root = ethereum::ssz::hash_tree_root(epoch);
    message.domain = domain;
    message.object = ethereum::ssz::serialize(epoch);
    std::vector<PublicKey> keys{duty.key};
    const Result<std::vector<signing::SignedKey>> made =
        co_await parts_.door.sign(std::move(message), std::move(keys), signing::Urgency::kBlock);
    const Result<Signature> signature = signature_of(made, duty.key);
    if (signature) randaos_[duty.slot] = {duty.key, domain, signature.value()};
    co_return signature;
}

void ProposalDuty::look_no_more() {
    looking_ = false;
    wake();
}

Task<std::optional<beacon::ProposerDuty>> ProposalDuty::find_duty(Slot slot) {
    const SteadyTime end = parts_.start_of(slot) + parts_.nodes.spec().slot_duration();
    std::optional<beacon::ProposerDuty> duty = proposer_at_(slot);
    while (!duty && looking_ && parts_.clock.steady() < end) {
        co_await proposers_changed_.wait_until(parts_.clock, end);
        duty = proposer_at_(slot);
    }
    co_return duty;
}

Task<void> ProposalDuty::perform(Slot slot) {
    const std::optional<beacon::ProposerDuty> duty = co_await find_duty(slot);
    if (!duty) co_return;
    const ethereum::ChainSpec spec = parts_.nodes.spec();
    const auto work = std::make_shared<Work>(tasks_);
    work->duty = *duty;
    work->start = parts_.start_of(slot);
    work->end = work->start + spec.slot_duration();
    work->report = begin_report(parts_, DutyKind::kProposal, slot, spec.attestation_due(slot));
    work->expectation = [this, self = work.get()] { return expectation(*self); };
    work->report.due = 1;
    work->report.validators.add(duty->validator_index);
    const std::optional<Obstacle> obstacle = find_obstacle(parts_, work->report, work->end);
    if (obstacle) {
        work->report.miss(obstacle->reason, 1, obstacle->detail);
    } else {
        const bool may = co_await wait_to_perform(parts_, work->report, work->end);
        // Not if the instance before us has made it meanwhile.
        if (may && proposer_at_(slot)) co_await propose(work);
    }
    if (work->report.missed_count() > 0) gave_up_ = slot;
    if (work->recorded && (work->report.taken_over || parts_.approver.generation() == 0)) {
        // A handover can be faster than the previous instance's block, and in shared mode every instance proposes.
        const bool in_chain = co_await wait_for_block(work, work->end);
        if (in_chain) {
            work->report.missed.clear();
            work->report.what = work->report.taken_over ? "proposed by the previous instance" : "proposed by another instance";
        }
    }
    if (work->report.done + work->report.missed_count() == 0) leave_to_others(work->report, 1);
    if (work->report.done > 0 && work->best) {
        const beacon::Wei value = execution_value_of(work->best->block);
        work->report.payment = {value > 0 ? std::optional{value} : std::nullopt, fee_recipient_of(work->best->block)};
    }
    finish_report(work->report, observer_);
    co_await work->payload.join();
    discard(options_.workers, std::move(work->blobs));
}

// The builders' request authentications are normally signed ahead. If they are not, a slow signer must not cost the block.
Task<beacon::BuilderConfig> ProposalDuty::builders_in_time(WorkPtr work) {
    const auto result = std::make_shared<Channel<beacon::BuilderConfig>>();
    work->payload.add("builder authentication", deliver_config(builders_.config(work->duty), result));
    const SteadyTime until = parts_.clock.steady() + parts_.nodes.fair_wait();
    std::optional<beacon::BuilderConfig> config = co_await result->pop_until(parts_.clock, until);
    if (config) co_return std::move(*config);
    log_warn("Slot {}: requesting the block without the builder list, because the signer is slow to authenticate it",
             work->duty.slot.value);
    co_return builders_.config_without_list(work->duty.key);
}

// Only the parent's bid tells which of two payload statuses is full. Nothing waits for it: it is quicker than a new block.
Task<void> ProposalDuty::fetch_head(WorkPtr work, std::size_t node) {
    const SteadyTime until = parts_.clock.steady() + parts_.nodes.spec().slot_duration() / 6;
    std::string id = "head";
    const Result<beacon::ChainBlock> head = co_await parts_.nodes.node(node).block(std::move(id), until);
    if (head) work->parents->add_head(head.value());
}

Task<void> ProposalDuty::propose(WorkPtr work) {
    const Counted performing{performing_};
    const Result<Signature> randao = co_await reveal(work->duty);
    if (!randao) {
        work->report.miss(MissedReason::kNoRandao, 1, randao.error().message);
        co_return;
    }
    work->randao = randao.value();
    if (parts_.fork_of(work->duty.slot) >= ethereum::ForkName::kGloas) {
        for (std::size_t node = 0; node < parts_.nodes.size(); ++node) {
            if (parts_.nodes.fit(node)) work->payload.add("head block", fetch_head(work, node));
        }
        work->builders = co_await builders_in_time(work);
    }
    Task<void> choosing = choose(*work);
    const std::shared_ptr<Proposal> proposal = work;
    const bool chosen = co_await parts_.agreement->block(proposal, std::move(choosing));
    if (!chosen) co_return;
    const std::optional<Signature> signature = co_await sign(*work);
    if (!signature) co_return;
    signed_ = work->duty.slot;
    Agreement::WaitForInclusion wait_for_inclusion = [this, work](SteadyTime until) { return wait_for_block(work, until); };
    const bool to_publish = co_await parts_.agreement->block_contents(*work, std::move(wait_for_inclusion));
    if (to_publish) {
        co_await publish(work, *signature);
    } else if (work->report.done > 0) {
        published_ = work->duty.slot;
    }
}

Task<std::optional<Signature>> ProposalDuty::sign(Work& work) {
    const Domain domain = parts_.domain_at(ethereum::kDomainBeaconProposer, work.report.epoch);
    // Hashing to the curve needs no key, so it overlaps with the quorum's decision.
    parts_.door.prepare(ethereum::compute_signing_root(work.root, domain), 1);
    std::optional<signing::Approval> approval = co_await approve(work, domain);
    if (!approval || !parts_.may_perform(work.duty.slot)) co_return std::nullopt;
    approval->show({work.header, domain});
    work.report.approved = since_start_of(parts_, work.duty.slot);
    const Result<std::vector<signing::SignedKey>> made = co_await parts_.door.sign_approved(std::move(*approval));
    const Result<Signature> signature = signature_of(made, work.duty.key);
    if (signature) co_return signature.value();
    work.report.miss(MissedReason::kSigningFailed, 1, signature.error().message);
    co_return std::nullopt;
}

Task<std::optional<signing::Approval>> ProposalDuty::approve(Work& work, Domain domain) {
    const Slot slot = work.duty.slot;
    const Duration timeout = std::max<Duration>(parts_.nodes.spec().slot_duration() / 6, options_.quorum_timeout_min);
    for (;;) {
        const SteadyTime deadline = std::min(work.end, parts_.clock.steady() + timeout);
        protection::Decision decision = co_await parts_.approver.approve_block(work.header, domain, work.duty.key, deadline);
        if (!decision.approvals.empty()) co_return std::move(decision.approvals.front());
        const Denial denial = decision.denials.empty() ? Denial{} : decision.denials.front();
        if (denial.kind != Denial::Kind::kNoQuorum) {
            const MissedReason reason = reason_of(denial, slot);
            if (reason == MissedReason::kAlreadyRecorded)
                work.recorded = std::get<protection::BlockMark>(denial.record).signing_root;
            work.report.miss(reason, 1, denial.reason);
            co_return std::nullopt;
        }
        // No quorum yet: the same question again is harmless, and a protector may come back.
        if (parts_.clock.steady() + options_.retry >= work.end) {
            work.report.miss(MissedReason::kNoQuorum, 1, denial.reason);
            co_return std::nullopt;
        }
        co_await sleep_for(parts_.clock, options_.retry);
        if (!parts_.may_perform(slot)) co_return std::nullopt;
    }
}

bool ProposalDuty::due_at(Slot slot) const { return published_ != slot && proposer_at_(slot).has_value(); }

}  // namespace holdfast::duties
