#include "shared/duties/attestation/attestation_duty.hpp"

#include <algorithm>
#include <utility>

#include "shared/base/assert.hpp"
#include "shared/base/log.hpp"
#include "shared/duties/agreement/agreement.hpp"
#include "shared/ethereum/signing_root.hpp"

namespace holdfast::duties {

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

AttestationDuty::AttestationDuty(const DutyParts& parts, const DutyBook& book, DisputeWatch& disputes, LiveChain& live_chain,
                                 AttestationOptions options, Observer observer)
    : parts_{parts},
      disputes_{disputes},
      options_{std::move(options)},
      cache_{parts.nodes.spec().slots_per_epoch()},
      publisher_{parts_,
                 book,
                 disputes,
                 live_chain,
                 options_,
                 [this](const Root& block) { return who_announced(block); },
                 std::move(observer)},
      catch_up_{parts_, book, publisher_} {}

Task<void> AttestationDuty::perform(Slot slot) {
    catch_up_.begin_slot(slot);
    std::erase_if(votes_, [slot](const auto& vote) { return vote.first + kVotesKept < slot; });
    SlotReport report;
    report.slot = slot;
    report.epoch = parts_.nodes.spec().epoch_of(slot);
    report.deadline = parts_.nodes.spec().attestation_due(slot);
    report.started = parts_.clock.now() - parts_.slots.start_of(slot);
    report.due = publisher_.pending_at(slot).size();
    if (disputes_.needs_confirmation()) cache_.drop();
    if (report.due == 0 && cache_.knows(report.epoch) && !provisional_ && !parts_.policy.decide_every_slot) co_return;
    const std::optional<GaveUp> hopeless = why_hopeless(report);
    if (hopeless) {
        Work work = make_work(report, *hopeless);
        co_await publisher_.perform_vote(report, work);
        catch_up_.keep(report, work);
    } else {
        co_await vote(report);
    }
    std::erase_if(seen_heads_, [slot](const SeenHead& head) { return head.event.slot < slot; });
    publisher_.finish(report);
}

// Whatever the nodes say.
std::optional<GaveUp> AttestationDuty::why_hopeless(const SlotReport& report) const {
    const ethereum::ChainSpec spec = parts_.nodes.spec();
    const ethereum::Fork fork = spec.fork_at(report.epoch);
    if (fork.name == ethereum::ForkName::kUnknown) return GaveUp{MissedReason::kUnknownFork, ethereum::why_unknown(fork)};
    if (*report.started < spec.slot_duration()) return std::nullopt;
    return GaveUp{MissedReason::kTooLate, "started " + std::to_string(to_ms(*report.started)) + " ms into the slot"};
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
    publisher_.on_head(at.node, event);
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
        if (parts_.nodes.fit(head.node) && !head.event.execution_optimistic) current_->on_head(head.node, head.event);
    }
    current_->wake();
}

void AttestationDuty::remember(const beacon::NodeEventAt& at, const beacon::HeadEvent& event) {
    // Also events of a slot that has not begun by our clock: they count when it begins.
    if (event.slot < parts_.slots.slot_at(parts_.clock.now())) return;
    seen_heads_.push_back({at.node, parts_.clock.now() - (parts_.clock.steady() - at.received), event});
    if (seen_heads_.size() > kSeenHeadsMax) seen_heads_.pop_front();
}

ConsensusSettings AttestationDuty::settings_for(Slot slot) const {
    const ethereum::ChainSpec spec = parts_.nodes.spec();
    ConsensusSettings settings;
    settings.slot = slot;
    settings.epoch = spec.epoch_of(slot);
    settings.nodes = parts_.nodes.size();
    settings.threshold = parts_.nodes.threshold();
    settings.index_max = spec.fork_at(settings.epoch).name >= ethereum::ForkName::kGloas ? 1 : 0;
    const SteadyTime start = parts_.clock.steady_at(parts_.slots.start_of(slot));
    settings.due = start + spec.attestation_due(slot);
    settings.own_block_due = start + (spec.attestation_due(slot) + spec.aggregate_due(slot)) / 2;
    settings.end = start + spec.slot_duration();
    set_waits(settings, spec.slot_duration());
    return settings;
}

std::vector<PublicKey> AttestationDuty::due_keys(Slot slot) const {
    std::vector<PublicKey> keys;
    for (const auto& [key, duty] : publisher_.pending_at(slot)) keys.push_back(key);
    return keys;
}

Task<void> AttestationDuty::vote(SlotReport& report) {
    const std::shared_ptr<ConsensusRun> run = begin(report.slot);
    const CloseAtEnd close_at_end{run};
    Work work;
    {
        const Marked unsent{unsent_, report.slot};
        work = co_await decide(report, run);
        co_await publisher_.perform_vote(report, work);
        catch_up_.keep(report, work);
    }
    sent_.notify_all();
    co_await run->join();
    report.counters = run->machine().counters();
    co_await publisher_.settle(report, work, work.end);
}

Task<void> AttestationDuty::wait_sent(Slot slot, SteadyTime until) {
    while (unsent_.contains(slot) && parts_.clock.steady() < until) co_await sent_.wait_until(parts_.clock, until);
}

Task<AttestationDuty::Work> AttestationDuty::decide(SlotReport& report, std::shared_ptr<ConsensusRun> run) {
    const Marked deciding{deciding_, report.slot};
    ConsensusOutcome outcome = co_await parts_.agreement->attestation(run);
    run->close();
    report.decided = parts_.clock.now() - parts_.slots.start_of(report.slot);
    note_head(report, run->machine());
    note_for_disputes(*run, outcome);
    const auto* decided = std::get_if<Decided>(&outcome);
    if (decided != nullptr) provisional_ = !decided->by_event && decided->data.beacon_block_root == decided->data.target.root;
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
    if (const auto* decided = std::get_if<Decided>(&outcome)) {
        if (decided->agreeing.size() >= parts_.nodes.threshold()) disputes_.on_agreement(decided->data.target);
        return;
    }
    disputes_.on_no_agreement(run.machine().responses());
    const std::optional<std::string> obstacle = disputes_.obstacle(parts_.nodes.spec().epoch_of(run.slot()));
    if (obstacle && std::get<GaveUp>(outcome).reason == MissedReason::kNoAgreement) {
        outcome = GaveUp{MissedReason::kDisputedCheckpoints, *obstacle};
    }
}

std::shared_ptr<ConsensusRun> AttestationDuty::begin(Slot slot) {
    const ConsensusSettings settings = settings_for(slot);
    auto run =
        std::make_shared<ConsensusRun>(parts_.executor, parts_.clock, parts_.nodes, settings, cache_, options_.own_block);
    run->on_disagreement([this](std::vector<NodeData> answers) { disputes_.on_disagreement(std::move(answers)); });
    current_ = run;
    for (const SeenHead& head : seen_heads_) run->on_head(head.node, head.event);
    return run;
}

// The keys that may go on with the outcome. A duty that moved to this slot or away from it meanwhile counts as it is now.
AttestationDuty::Work AttestationDuty::make_work(SlotReport& report, const ConsensusOutcome& outcome) {
    if (const auto* gave_up = std::get_if<GaveUp>(&outcome)) {
        report.gave_up = *gave_up;
    } else {
        report.vote = std::get<Decided>(outcome);
        votes_.insert_or_assign(report.slot, report.vote->data);
    }
    Work work = publisher_.make_work(report, publisher_.pending_at(report.slot), parts_.start_of(report.slot + 1));
    report.due = work.pending.size();
    return work;
}

std::optional<ethereum::AttestationData> AttestationDuty::vote_of(Slot slot) const {
    const auto vote = votes_.find(slot);
    return vote == votes_.end() ? catch_up_.adopted(slot) : std::optional{vote->second};
}

void AttestationDuty::note_head(SlotReport& report, const AttestationConsensus& machine) const {
    // The first that counted, by the time it was received.
    const auto& first = machine.first_event();
    if (!first) return;
    for (const SeenHead& head : seen_heads_) {
        if (head.event.slot != report.slot || head.node != first->first) continue;
        report.head_node = head.node;
        report.head_event = head.when - parts_.slots.start_of(report.slot);
        return;
    }
}

std::vector<bool> AttestationDuty::who_announced(const Root& block) const {
    std::vector<bool> announced(parts_.nodes.size(), false);
    for (const SeenHead& head : seen_heads_) {
        if (head.event.block == block && head.node < announced.size()) announced[head.node] = true;
    }
    return announced;
}

bool AttestationDuty::idle() const {
    const auto matters = [this](Slot slot) { return parts_.may_perform(slot); };
    return !publisher_.in_haste() && catch_up_.idle() && std::ranges::none_of(deciding_, matters);
}

Task<void> AttestationDuty::stop() {
    catch_up_.cancel();
    co_await catch_up_.join();
    co_await publisher_.stop();
}

}  // namespace holdfast::duties
