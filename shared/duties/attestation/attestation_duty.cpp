#include "shared/duties/attestation/attestation_duty.hpp"

#include <algorithm>
#include <utility>

#include "shared/base/assert.hpp"
#include "shared/base/log.hpp"
#include "shared/duties/agreement/agreement.hpp"
#include "shared/ethereum/signing_root.hpp"

namespace holdfast::duties {

using beacon::AttesterDuty;

namespace {

// Enough for every node to announce a few blocks of the slots around now.
constexpr std::size_t kSeenHeadsMax = 256;
constexpr std::uint64_t kVotesKept = 2;  // slots

// However the duty ends, also by cancellation, no answer reaches what may be gone by then.
struct CloseAtEnd {
    std::shared_ptr<ConsensusRun> run;
    ~CloseAtEnd() { run->close(); }
};

}  // namespace

AttestationDuty::AttestationDuty(const DutyParts& parts, const DutyBook& book, AttestationOptions options, Observer observer)
    : executor_{parts.executor},
      clock_{parts.clock},
      nodes_{parts.nodes},
      slots_{parts.slots},
      book_{book},
      gate_{parts.gate},
      door_{parts.door},
      quorum_{parts.quorum},
      agreement_{*parts.agreement},
      policy_{parts.policy},
      options_{options},
      observer_{std::move(observer)},
      cache_{nodes_.spec().slots_per_epoch()},
      late_delivery_{executor_, nodes_},
      live_chain_{parts, options_.is_ours},
      kept_{nodes_.spec().slots_per_epoch()},
      catching_up_{executor_},
      offering_{executor_} {}

Task<void> AttestationDuty::perform(Slot slot) {
    kept_.forget_before(slot);
    std::erase_if(votes_, [slot](const auto& vote) { return vote.first + kVotesKept < slot; });
    SlotReport report;
    report.slot = slot;
    report.epoch = nodes_.spec().epoch_of(slot);
    report.deadline = nodes_.spec().attestation_due(slot);
    report.started = clock_.now() - slots_.start_of(slot);
    report.due = pending_at(slot).size();
    if (options_.disputes != nullptr && options_.disputes->needs_confirmation()) cache_.drop();
    if (report.due == 0 && cache_.knows(report.epoch) && !policy_.decide_every_slot) co_return;
    const std::optional<GaveUp> hopeless = why_hopeless(report);
    if (hopeless) {
        Work work = make_work(report, *hopeless);
        co_await perform_vote(report, work);
    } else {
        co_await vote(report);
    }
    finish(report);
}

// Whatever the nodes say.
std::optional<GaveUp> AttestationDuty::why_hopeless(const SlotReport& report) const {
    const ethereum::ChainSpec spec = nodes_.spec();
    const ethereum::Fork fork = spec.fork_at(report.epoch);
    if (fork.name == ethereum::ForkName::kUnknown) return GaveUp{MissedReason::kUnknownFork, ethereum::why_unknown(fork)};
    if (*report.started < spec.slot_duration()) return std::nullopt;
    return GaveUp{MissedReason::kTooLate, "started " + std::to_string(to_ms(*report.started)) + " ms into the slot"};
}

Task<void> AttestationDuty::adopt(ethereum::AttestationData data, std::vector<AttesterDuty> duties, SteadyTime end) {
    SlotReport report;
    report.slot = data.slot;
    report.epoch = data.target.epoch;
    report.due = duties.size();
    report.adopted = true;
    report.vote.emplace().data = data;
    votes_.try_emplace(data.slot, data);
    Work work;
    work.slot = data.slot;
    set_data(work, data);
    work.slot_start = slots_.start_of(data.slot);
    work.end = end;
    work.before_opening = true;
    for (const AttesterDuty& duty : duties) work.pending.emplace(duty.key, duty);
    co_await perform_vote(report, work);
    co_await settle(report, work, clock_.steady());
    finish(report);
}

void AttestationDuty::leave_out(ValidatorIndex validator, Epoch target) {
    Epoch& last = attested_.try_emplace(validator, target).first->second;
    last = std::max(last, target);
}

void AttestationDuty::on_event(const beacon::NodeEventAt& at) {
    if (const auto* reorg = std::get_if<beacon::ReorgEvent>(&at.event)) {
        if (cache_.on_reorg(*reorg)) {
            log_warn(
                "Beacon node {} reported a reorg of depth {} at slot {} across an epoch boundary; reconfirming the "
                "checkpoints",
                at.node + 1, reorg->depth, reorg->slot.value);
        }
        return;
    }
    const auto* head = std::get_if<beacon::HeadEvent>(&at.event);
    if (head == nullptr) return;
    const beacon::HeadEvent& event = *head;
    remember(at, event);
    late_delivery_.on_head(at.node, event);
    if (!current_ || current_->slot() != event.slot) return;
    const std::uint64_t others = current_->machine().counters().other_blocks_late;
    current_->on_head(at.node, event);
    if (current_->machine().counters().other_blocks_late > others) {
        log_warn("Slot {}: beacon node {} announced block {} after another head had been chosen for the attestation",
                 event.slot.value, at.node + 1, to_short_hex(event.block));
    }
}

// A head event that was ignored while its node was left out counts once the node is back.
void AttestationDuty::on_nodes_changed() {
    if (!current_ || current_->outcome()) return;
    for (const SeenHead& head : seen_heads_) {
        if (nodes_.fit(head.node) && !head.event.execution_optimistic) current_->on_head(head.node, head.event);
    }
    current_->wake();
}

void AttestationDuty::remember(const beacon::NodeEventAt& at, const beacon::HeadEvent& event) {
    // Also events of a slot that has not begun by our clock: they count when it begins.
    if (event.slot < slots_.slot_at(clock_.now())) return;
    seen_heads_.push_back({at.node, clock_.now() - (clock_.steady() - at.received), event});
    if (seen_heads_.size() > kSeenHeadsMax) seen_heads_.pop_front();
}

ConsensusSettings AttestationDuty::settings_for(Slot slot) const {
    const ethereum::ChainSpec spec = nodes_.spec();
    ConsensusSettings settings;
    settings.slot = slot;
    settings.epoch = spec.epoch_of(slot);
    settings.nodes = nodes_.size();
    settings.threshold = nodes_.threshold();
    settings.index_max = spec.fork_at(settings.epoch).name >= ethereum::ForkName::kGloas ? 1 : 0;
    const SteadyTime start = clock_.steady_at(slots_.start_of(slot));
    settings.due = start + spec.attestation_due(slot);
    settings.own_block_due = start + (spec.attestation_due(slot) + spec.aggregate_due(slot)) / 2;
    settings.end = start + spec.slot_duration();
    set_waits(settings, spec.slot_duration());
    return settings;
}

AttestationDuty::Pending AttestationDuty::pending_at(Slot slot) const {
    Pending pending;
    const Epoch target = nodes_.spec().epoch_of(slot);
    for (const AttesterDuty& duty : book_.at(slot)) {
        const auto done = attested_.find(duty.validator_index);
        if (done == attested_.end() || done->second < target) pending.emplace(duty.key, duty);
    }
    return pending;
}

std::vector<PublicKey> AttestationDuty::due_keys(Slot slot) const {
    std::vector<PublicKey> keys;
    for (const auto& [key, duty] : pending_at(slot)) keys.push_back(key);
    return keys;
}

bool AttestationDuty::may_perform(Slot slot) const { return gate_.open_for(slot) && !quorum_.fenced_by(); }

Task<void> AttestationDuty::vote(SlotReport& report) {
    const std::shared_ptr<ConsensusRun> run = begin(report.slot);
    const CloseAtEnd close_at_end{run};
    Work work;
    {
        const Marked unsent{unsent_, report.slot};
        work = co_await decide(report, run);
        co_await perform_vote(report, work);
    }
    sent_.notify_all();
    co_await run->join();
    report.counters = run->machine().counters();
    co_await settle(report, work, work.end);
}

Task<void> AttestationDuty::wait_sent(Slot slot, SteadyTime until) {
    while (unsent_.contains(slot) && clock_.steady() < until) co_await sent_.wait_until(clock_, until);
}

Task<AttestationDuty::Work> AttestationDuty::decide(SlotReport& report, std::shared_ptr<ConsensusRun> run) {
    const Marked deciding{deciding_, report.slot};
    ConsensusOutcome outcome = co_await agreement_.attestation(run);
    run->close();
    report.decided = clock_.now() - slots_.start_of(report.slot);
    note_head(report, run->machine());
    note_for_disputes(*run, outcome);
    const auto* decided = std::get_if<Decided>(&outcome);
    if (decided != nullptr && options_.wait_for_duties) {
        const bool valid = co_await options_.wait_for_duties(report.epoch, decided->data.beacon_block_root, run->end());
        if (!valid)
            outcome =
                GaveUp{MissedReason::kNoData, "a reorg changed the duties, and no beacon node returned the new ones in time"};
    }
    co_return make_work(report, outcome);
}

// Cached checkpoints say nothing about whether the nodes agree now.
void AttestationDuty::note_for_disputes(const ConsensusRun& run, ConsensusOutcome& outcome) {
    if (options_.disputes == nullptr) return;
    if (const auto* decided = std::get_if<Decided>(&outcome)) {
        if (decided->agreeing.size() >= nodes_.threshold()) options_.disputes->on_agreement(decided->data.target);
        return;
    }
    options_.disputes->on_no_agreement(run.machine().responses());
    const std::optional<std::string> obstacle = options_.disputes->obstacle(nodes_.spec().epoch_of(run.slot()));
    if (obstacle && std::get<GaveUp>(outcome).reason == MissedReason::kNoAgreement) {
        outcome = GaveUp{MissedReason::kDisputedCheckpoints, *obstacle};
    }
}

std::shared_ptr<ConsensusRun> AttestationDuty::begin(Slot slot) {
    const ConsensusSettings settings = settings_for(slot);
    auto run = std::make_shared<ConsensusRun>(executor_, clock_, nodes_, settings, cache_, options_.own_block);
    if (options_.disputes != nullptr) {
        run->on_disagreement([this](std::vector<NodeData> answers) { options_.disputes->on_disagreement(std::move(answers)); });
    }
    current_ = run;
    for (const SeenHead& head : seen_heads_) run->on_head(head.node, head.event);
    return run;
}

// The keys that may go on with the outcome. A duty that moved to this slot or away from it meanwhile counts as it is now.
AttestationDuty::Work AttestationDuty::make_work(SlotReport& report, const ConsensusOutcome& outcome) {
    Work work;
    work.slot = report.slot;
    work.pending = pending_at(report.slot);
    report.due = work.pending.size();
    work.slot_start = slots_.start_of(report.slot);
    work.end = clock_.steady_at(work.slot_start + nodes_.spec().slot_duration());
    if (const auto* gave_up = std::get_if<GaveUp>(&outcome)) {
        report.gave_up = *gave_up;
    } else {
        report.vote = std::get<Decided>(outcome);
        set_data(work, report.vote->data);
        votes_.insert_or_assign(report.slot, report.vote->data);
    }
    return work;
}

std::optional<ethereum::AttestationData> AttestationDuty::vote_of(Slot slot) const {
    const auto vote = votes_.find(slot);
    return vote == votes_.end() ? std::nullopt : std::optional{vote->second};
}

void AttestationDuty::set_data(Work& work, const ethereum::AttestationData& data) const {
    work.data = data;
    work.domain = ethereum::domain_at(nodes_.spec(), nodes_.genesis().validators_root, ethereum::kDomainBeaconAttester,
                                      data.target.epoch);
}

void AttestationDuty::note_head(SlotReport& report, const AttestationConsensus& machine) const {
    // The first that counted, by the time it was received.
    const auto& first = machine.first_event();
    if (!first) return;
    for (const SeenHead& head : seen_heads_) {
        if (head.event.slot != report.slot || head.node != first->first) continue;
        report.head_node = head.node;
        report.head_event = head.when - slots_.start_of(report.slot);
        return;
    }
}

std::vector<bool> AttestationDuty::who_announced(const Root& block) const {
    std::vector<bool> announced(nodes_.size(), false);
    for (const SeenHead& head : seen_heads_) {
        if (head.event.block == block && head.node < announced.size()) announced[head.node] = true;
    }
    return announced;
}

void AttestationDuty::finish(const SlotReport& report) {
    if (!report.adopted) {
        std::erase_if(seen_heads_, [&report](const SeenHead& head) { return head.event.slot < report.slot; });
    }
    if (report.due == 0) return;
    if (report.only_decided) {
        log_debug("{}", describe(report));
    } else if (report.missed_count() + report.waiting == 0) {
        log_info("{}", describe(report));
    } else {
        log_warn("{}", describe(report));
    }
    if (observer_) observer_(report);
}

}  // namespace holdfast::duties
