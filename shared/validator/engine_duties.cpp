#include "shared/validator/engine_duties.hpp"

#include <algorithm>
#include <utility>

#include "shared/base/log.hpp"

namespace holdfast::validator {

namespace {

using Validators = std::unordered_map<PublicKey, ValidatorIndex>;

std::function<const Validators&()> active(const ValidatorSet& set) {
    return [&set]() -> const Validators& { return set.active(); };
}

std::function<const Validators&()> with_index(const ValidatorSet& set) {
    return [&set]() -> const Validators& { return set.with_index(); };
}

template <class Options>
Options duty_options(const duties::DutyParts& parts, const EngineDutiesOptions& options) {
    Options result;
    result.call_timeout = options.call_timeout;
    if constexpr (requires { result.refetch_min; }) result.refetch_min = parts.nodes.spec().slot_duration() / 4;
    return result;
}

duties::PreparationOptions preparation_options(const ValidatorSet& set, const EngineDutiesOptions& options) {
    duties::PreparationOptions result;
    result.history_dir = options.fee_recipients_dir;
    result.version = [&set] { return set.version(); };
    return result;
}

// Version 1 of proposer duties names no dependent root that can be relied on. From Fulu on it is that of the epoch's committees
// (beacon-APIs, proposer.v2.yaml and attester.yaml).
duties::ProposerPreparation::Proposals our_proposals(const duties::DutyOutlook& outlook, const duties::DutyBook& committees,
                                                     const ValidatorSet& validators, Epoch epoch) {
    beacon::ProposerDuties ours = outlook.ours(epoch);
    if (!ours.dependent_root && committees.knows(epoch)) ours.dependent_root = committees.dependent_root(epoch);
    std::vector<beacon::ProposerDuty> suspended = outlook.all(epoch).duties;
    std::erase_if(suspended, [&validators](const beacon::ProposerDuty& duty) {
        const auto own = validators.active_on_chain().find(duty.key);
        return own == validators.active_on_chain().end() || own->second != duty.validator_index ||
               validators.active().contains(duty.key);
    });
    return {std::move(ours.duties), ours.dependent_root, std::move(suspended)};
}

// Whether a fit node has a head of which no event came.
bool head_event_missing(const beacon::BeaconNodes& nodes, const KnownHeads& heads) {
    return std::ranges::any_of(nodes.states(), [&heads](const beacon::NodeState& node) {
        return node.fitness == beacon::Fitness::kFit && heads.nodes_with_block_at(node.head_slot) == 0;
    });
}

// The dependent roots that a head event would carry, taken from the duties of one validator. It names no block.
Task<beacon::HeadEvent> request_dependent_roots(duties::DutyParts parts, ValidatorIndex validator) {
    beacon::HeadEvent head;
    head.slot = parts.slots.slot_at(parts.clock.now());
    const Epoch epoch = parts.epoch_of(head.slot);
    const SteadyTime until = parts.clock.steady() + parts.nodes.spec().slot_duration() / 4;
    for (std::uint64_t ahead = 0; ahead < 2; ++ahead) {
        std::vector<ValidatorIndex> one(1, validator);
        const Result<beacon::AttesterDuties> known =
            co_await parts.nodes.first(&beacon::BeaconNode::attester_duties, until, epoch + ahead, std::move(one));
        if (!known) break;
        (ahead == 0 ? head.previous_duty_dependent_root : head.current_duty_dependent_root) = known.value().dependent_root;
    }
    co_return head;
}

duties::DutyParts with_agreement(duties::DutyParts parts, duties::Agreement* agreement) {
    if (agreement == nullptr) return parts;
    parts.agreement = agreement;
    parts.policy = agreement->policy();
    return parts;
}

}  // namespace

duties::SyncOptions EngineDuties::sync_options() {
    duties::SyncOptions result;
    result.attestations_first = [this](Slot slot, SteadyTime until) { return attestation_.wait_sent(slot, until); };
    result.own_block = [this](Slot slot) { return proposal_.to_come(slot); };
    return result;
}

duties::AttestationOptions EngineDuties::attestation_options(duties::AttestationOptions options) {
    options.own_block = [this](Slot slot) { return proposal_.to_come(slot); };
    options.wait_for_duties = [this](Epoch epoch, Root block, SteadyTime until) {
        return attester_duties_.wait_until_valid(epoch, block, until);
    };
    return options;
}

duties::ProposalOptions EngineDuties::proposal_options(duties::ProposalOptions options) {
    options.newest_head = [this] { return heads_.newest(parts_.nodes.fit_count(), parts_.nodes.threshold()); };
    options.is_recent_fee_recipient = [this](const beacon::ProposerDuty& duty, const Address& address) {
        return preparation_.is_recent_fee_recipient(duty, address);
    };
    options.lacks_preferences = [this](Slot slot) { return preparation_.lacks_preferences(slot); };
    return options;
}

duties::DutyOutlookOptions EngineDuties::outlook_options(const duties::DutyParts& parts, const EngineDutiesOptions& options,
                                                         const duties::ProposerSettings& settings) {
    auto result = duty_options<duties::DutyOutlookOptions>(parts, options);
    result.only_ours = settings.behind_middleware;
    result.on_change = [this] {
        proposal_.wake();
        preparation_.wake();
    };
    return result;
}

EngineDuties::EngineDuties(const duties::DutyParts& parts, protection::QuorumClient& quorum, const ValidatorSet& validators,
                           const duties::ProposerSettings& settings, const EngineDutiesOptions& options,
                           const EngineDutiesObservers& observers)
    : agreement_{options.peers != nullptr ? options.peers->make_agreement(*this, parts, options.proposal) : nullptr},
      parts_{with_agreement(parts, agreement_.get())},
      validators_{validators},
      attester_duties_{parts_, active(validators), duty_options<duties::AttesterDutiesOptions>(parts, options)},
      outlook_{parts_, active(validators), outlook_options(parts, options, settings)},
      cross_check_{parts_, attester_duties_, outlook_, active(validators), options.call_timeout},
      builders_{parts_, settings},
      proposal_{parts_,
                settings,
                builders_,
                proposal_options(options.proposal),
                [this](Slot slot) { return proposer_at(slot); },
                [this](const Root& block) { return heads_.slot(block, parts_.nodes.fit_count(), parts_.nodes.threshold()); },
                observers.on_duty},
      payload_recovery_{parts_, proposal_, [this](Slot slot) { return outlook_.proposer_at(slot); }, options.proposal.workers,
                        observers.on_duty},
      disputes_{parts_, quorum},
      live_chain_{parts_, quorum, [&validators](ValidatorIndex index) { return validators.is_active(index); }},
      attestation_{parts_,
                   attester_duties_.book(),
                   disputes_,
                   live_chain_,
                   attestation_options(options.attestation),
                   observers.on_attestations},
      sync_duties_{parts_, with_index(validators), duty_options<duties::SyncDutiesOptions>(parts, options)},
      sync_{parts_, sync_duties_.members(), sync_options(), observers.on_duty},
      proofs_{parts_, attester_duties_.book(), [this](Slot slot) { attester_duties_.on_aggregators_known(slot); }},
      aggregation_{parts_, attester_duties_.book(), proofs_, [this](Slot slot) { return attestation_.vote_of(slot); },
                   observers.on_duty},
      payload_duties_{parts_, active(validators), options.call_timeout},
      payload_attestation_{parts_, payload_duties_, observers.on_duty},
      notices_{parts_, options.call_timeout},
      preparation_{parts_,
                   notices_,
                   settings,
                   builders_,
                   active(validators),
                   [&validators]() -> const Validators& { return validators.active_on_chain(); },
                   [this](Epoch epoch) { return our_proposals(outlook_, attester_duties_.book(), validators_, epoch); },
                   preparation_options(validators, options)} {
    duties::AttesterDutiesService::Hooks hooks;
    hooks.aggregates = [this](const beacon::AttesterDuty& duty) { return proofs_.will_aggregate(duty); };
    hooks.on_change = [this] { proofs_.wake(); };
    attester_duties_.use(std::move(hooks));
    proofs_.use(options.ask_who_aggregates);
}

EngineDuties::~EngineDuties() = default;

// Nodes are told when duties become known; this is for those that come back.
void EngineDuties::post_subscriptions() {
    duties::PreparationMessage notice;
    notice.kind = duties::PreparationKind::kSubscriptions;
    notice.until = SteadyTime::max();
    notice.send = [this](beacon::BeaconNode& node, SteadyTime deadline) {
        return subscribe(node, attester_duties_.subscriptions(), sync_duties_.subscriptions(), deadline);
    };
    notices_.post(std::move(notice));
}

Task<Result<void>> EngineDuties::subscribe(beacon::BeaconNode& node, std::vector<beacon::CommitteeSubscription> committees,
                                           std::vector<beacon::SyncSubscription> sync, SteadyTime deadline) {
    if (!committees.empty()) {
        HOLDFAST_CO_TRY(co_await node.subscribe_committees(std::move(committees), deadline));
    }
    if (sync.empty()) co_return success();
    co_return co_await node.subscribe_sync_committees(std::move(sync), deadline);
}

void EngineDuties::follow(TaskGroup& background) {
    background.spawn("proposers", outlook_.run());
    background.spawn("attester duties", attester_duties_.run());
    background.spawn("block preparation", prepare_ahead());
    background.spawn("sync committees", sync_duties_.run());
    background.spawn("selection proofs", proofs_.run());
    background.spawn("payload timeliness committees", payload_duties_.run());
    post_subscriptions();
    notices_.start();
    background.spawn("proposer preparation", preparation_.run());
    background.spawn("duty cross-check", cross_check_.run());
    background.spawn("checkpoint disputes", disputes_.keep_in_sync());
    background.spawn("beacon node disagreements", disputes_.examine_disagreements());
    background.spawn("beacon node changes", wake_on_node_changes());
}

// The other duties use RetryingRequest, which looks for usable nodes at every retry.
Task<void> EngineDuties::wake_on_node_changes() {
    for (;;) {
        co_await parts_.nodes.wait_for_change();
        attestation_.on_nodes_changed();
        attester_duties_.wake();
        outlook_.wake();
        sync_duties_.wake();
    }
}

void EngineDuties::on_event(const beacon::NodeEventAt& at) {
    if (std::holds_alternative<beacon::ReturnEvent>(at.event)) notices_.on_return(at.node);
    const auto* head = std::get_if<beacon::HeadEvent>(&at.event);
    const bool valid_head = head != nullptr && !head->execution_optimistic && parts_.nodes.fit(at.node);
    if (valid_head) heads_.add(at.node, head->block, head->slot);  // first: a peer's proposal may be waiting for it
    attestation_.on_event(at);
    if (head != nullptr) parts_.agreement->on_head(head->slot);
    sync_.on_event(at);
    payload_attestation_.on_event(at);
    if (valid_head) on_head(at.node, *head);
}

void EngineDuties::on_head(std::size_t node, const beacon::HeadEvent& head) {
    // Its branch may have other duties; they are not ours.
    if (parts_.nodes.outvoted(node)) return;
    cross_check_.on_head(head);
    outlook_.on_head(head);
    payload_duties_.on_head(head);
    const bool moved = attester_duties_.on_head(head);
    if (moved) attestation_.drop_checkpoints();
}

// Not once the slot has its block: the instance before us has made it.
std::optional<beacon::ProposerDuty> EngineDuties::proposer_at(Slot slot) const {
    if (heads_.nodes_with_block_at(slot) >= parts_.nodes.threshold()) return std::nullopt;
    return outlook_.proposer_at(slot);
}

void EngineDuties::restore(KeptDuties kept) {
    const Epoch now = parts_.epoch_of(parts_.slots.slot_at(parts_.clock.now()));
    const auto use = [this, now](auto& service, auto& all) {
        for (auto& duties : all) {
            if (duties.epoch < now || duties.epoch > now + 1) continue;
            std::erase_if(duties.duties, [this](const auto& duty) { return !validators_.active().contains(duty.key); });
            const Result<void> taken = service.put(std::move(duties), true);
            if (!taken) log_warn("Cannot use the cached duties: {}", taken.error().message);
        }
    };
    use(attester_duties_, kept.attesters);
    use(outlook_, kept.proposers);
}

KeptDuties EngineDuties::kept() const {
    KeptDuties kept;
    const Epoch now = parts_.epoch_of(parts_.slots.slot_at(parts_.clock.now()));
    for (const Epoch epoch : {now, now + 1}) {
        if (attester_duties_.book().knows(epoch)) kept.attesters.push_back(attester_duties_.book().all(epoch));
        if (outlook_.knows(epoch)) kept.proposers.push_back(outlook_.ours(epoch));
    }
    return kept;
}

std::string EngineDuties::fingerprint() const {
    const Epoch now = parts_.epoch_of(parts_.slots.slot_at(parts_.clock.now()));
    std::string text;
    for (const Epoch epoch : {now, now + 1}) {
        text += to_string(epoch) + "." + std::to_string(attester_duties_.book().version(epoch)) + "." +
                std::to_string(outlook_.version(epoch)) + " ";
    }
    return text;
}

void EngineDuties::on_validators_changed() {
    preparation_.on_validators_changed();
    attester_duties_.on_validators_changed();
    proposal_.wake();
    sync_duties_.on_validators_changed();
    payload_duties_.on_validators_changed();
}

// In the middle of each slot, for the next.
Task<void> EngineDuties::prepare_ahead() {
    co_await look_at_heads();
    for (;;) {
        // Without events nothing else shows that duties were fetched on another branch, or from a node that was stuck.
        if (!validators_.active().empty() && !parts_.before_genesis() && head_event_missing(parts_.nodes, heads_)) {
            const beacon::HeadEvent head = co_await request_dependent_roots(parts_, validators_.active().begin()->second);
            cross_check_.on_head(head);
            outlook_.on_head(head);
            payload_duties_.on_head(head);
            attester_duties_.on_head(head);
        }
        co_await prepare_blocks();
        const Slot next = parts_.slots.slot_at(parts_.clock.now()) + 1;
        co_await sleep_until(parts_.clock, parts_.slots.start_of(next) + parts_.nodes.spec().slot_duration() / 2);
    }
}

Task<void> EngineDuties::prepare_blocks() {
    const Slot now = parts_.slots.slot_at(parts_.clock.now());
    co_await proposal_.prepare(now);
    co_await proposal_.prepare(now + 1);
    // After a takeover without events, this is how we learn that the other instance has proposed the slot's block.
    if (proposal_.due_at(now) || proposal_.due_at(now + 1)) co_await look_at_heads();
}

// Events may have been missed.
Task<void> EngineDuties::look_at_heads() {
    const SteadyTime until = parts_.clock.steady() + parts_.nodes.spec().slot_duration() / 4;
    const auto asking = parts_.nodes.each(&beacon::BeaconNode::block_root, until, "head");
    for (;;) {
        const std::optional<beacon::NodeAnswer<Root>> answer = co_await asking->next(until);
        if (!answer) co_return;
        if (answer->result) heads_.add(answer->node, answer->result.value(), parts_.nodes.states()[answer->node].head_slot);
    }
}

std::vector<EngineDuties::SlotTask> EngineDuties::tasks_of(Slot slot) {
    std::vector<SlotTask> tasks;
    const auto add = [&](const char* name, Task<void> task) {
        tasks.push_back({std::string{name} + " of slot " + to_string(slot), std::move(task)});
    };
    add("block", proposal_.perform(slot));
    add("attestations", attestation_.perform(slot));
    // One node of a distributed validator cannot sign alone.
    if (!agreement_) add("payload recovery", payload_recovery_.perform(slot));
    add("sync committee messages", sync_.perform(slot));
    add("aggregates", aggregation_.perform(slot));
    add("payload attestations", payload_attestation_.perform(slot));
    return tasks;
}

bool EngineDuties::idle() const {
    return proposal_.idle() && attestation_.idle() && sync_.idle() && aggregation_.idle() && payload_attestation_.idle();
}

void EngineDuties::begin_no_more() {
    proposal_.look_no_more();
    payload_recovery_.stop();
}

Task<void> EngineDuties::join() { return attestation_.catch_up().join(); }

Task<void> EngineDuties::stop() {
    if (agreement_) co_await agreement_->stop();
    co_await attestation_.stop();
    co_await sync_.stop();
    co_await aggregation_.stop();
    co_await payload_attestation_.stop();
    co_await notices_.stop();
}

std::vector<std::string> EngineDuties::not_known() const {
    std::vector<std::string> sentences{attester_duties_.not_known(), outlook_.not_known(), sync_duties_.not_known(),
                                       payload_duties_.not_known()};
    std::erase(sentences, "");
    return sentences;
}

Upcoming EngineDuties::upcoming() const {
    Upcoming upcoming;
    const ethereum::ChainSpec spec = parts_.nodes.spec();
    const Slot now = parts_.slots.slot_at(parts_.clock.now());
    const Epoch epoch = spec.epoch_of(now);
    upcoming.known = outlook_.knows(epoch) && (validators_.active().empty() || attester_duties_.book().knows(epoch));
    upcoming.next_proposal = outlook_.next_proposal(proposal_.due_at(now) ? now : now + 1);
    upcoming.sync_committee_until = sync_duties_.until();
    if (const duties::SyncMembers& members = sync_duties_.members(); members.exist() && !upcoming.sync_committee_until) {
        const Epoch next = members.next_period(epoch);
        if (!members.at(next).empty()) upcoming.next_sync_committee = spec.first_slot(next) - 1;
    }
    const Slot end = spec.first_slot(epoch + 2);
    for (Slot slot = now; slot < end && !upcoming.next_attestation; slot = slot + 1) {
        if (attestation_.due_at(slot)) upcoming.next_attestation = slot;
    }
    return upcoming;
}

}  // namespace holdfast::validator
