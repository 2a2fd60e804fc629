#include "shared/validator/record/duty_recorder.hpp"

#include <algorithm>
#include <utility>

#include "shared/base/log.hpp"
#include "shared/base/text.hpp"
#include "shared/duties/duty_log.hpp"
#include "shared/validator/record/findings.hpp"
#include "shared/validator/reports/outcome_checks.hpp"

namespace holdfast::validator {

namespace {

// A node may have to rebuild a state for the duties of a past epoch, or may have pruned it.
constexpr std::size_t kFailedFetchesMax = 3;

std::string share_text(std::size_t count, std::size_t all) { return std::to_string(count) + " of " + std::to_string(all); }

// In ascending order.
std::vector<ValidatorIndex> suspended_indices(const ValidatorSet& validators) {
    std::vector<ValidatorIndex> indices;
    if (validators.held_back() == 0) return indices;
    for (const auto& [key, index] : validators.active_on_chain()) {
        if (!validators.active().contains(key)) indices.push_back(index);
    }
    std::ranges::sort(indices);
    return indices;
}

// Whether the clock that names this slot is more than an epoch behind every usable beacon node.
bool is_long_past(Slot slot, const beacon::BeaconNodes& nodes) {
    const auto is_ahead = [&](const beacon::NodeState& node) {
        return node.fitness != beacon::Fitness::kFit || node.head_slot > slot + nodes.spec().slots_per_epoch();
    };
    return nodes.fit_count() > 0 && std::ranges::all_of(nodes.states(), is_ahead);
}

// Turns duties into the record's form, without those of other validators.
class DueBuilder {
public:
    DueBuilder(const ValidatorSet& validators, const Suspensions& suspensions, Slot slot)
        : validators_{validators}, suspensions_{suspensions}, slot_{slot} {}

    // `known_to_sign`: the engine has these duties, so their keys are ours.
    void add(std::span<const beacon::AttesterDuty> attesters, bool known_to_sign) {
        for (const beacon::AttesterDuty& duty : attesters) {
            if (!known_to_sign && !is_ours(duty)) continue;
            if (duty.validator_committee_index > UINT16_MAX || duty.committee_index.value > UINT8_MAX) continue;
            Attester& attester = due.attesters.emplace_back(Attester{duty.validator_index});
            attester.position = static_cast<std::uint16_t>(duty.validator_committee_index);
            attester.committee = static_cast<std::uint8_t>(duty.committee_index.value);
            attester.suspended = note_suspension(duty);
        }
    }
    void add(std::span<const beacon::ProposerDuty> proposers) {
        const auto duty = std::ranges::find(proposers, slot_, &beacon::ProposerDuty::slot);
        // The genesis block has no proposer.
        if (duty != proposers.end() && slot_.value > 0 && is_ours(*duty))
            due.proposer = DueValidator{duty->validator_index, note_suspension(*duty)};
    }
    void add(std::span<const beacon::SyncDuty> members, bool known_to_sign) {
        for (const beacon::SyncDuty& member : members) {
            if (!known_to_sign && !is_ours(member)) continue;
            for (const std::uint64_t position : member.positions) {
                if (position > UINT16_MAX) continue;
                due.sync_seats.push_back(
                    {member.validator_index, static_cast<std::uint16_t>(position), note_suspension(member)});
            }
        }
    }
    void add(std::span<const beacon::PtcDuty> members) {
        for (const beacon::PtcDuty& member : members) {
            if (member.slot == slot_ && is_ours(member))
                due.payload_attesters.push_back({member.validator_index, note_suspension(member)});
        }
    }

    DueInSlot due;

private:
    const ValidatorSet& validators_;
    const Suspensions& suspensions_;
    Slot slot_;

    template <class Duty>
    [[nodiscard]] bool is_ours(const Duty& duty) const {
        const auto found = validators_.active_on_chain().find(duty.key);
        return found != validators_.active_on_chain().end() && found->second == duty.validator_index;
    }
    template <class Duty>
    [[nodiscard]] bool note_suspension(const Duty& duty) {
        if (!suspensions_.covers(duty.validator_index, slot_)) return false;
        const auto absent = validators_.absent().find(duty.key);
        if (absent != validators_.absent().end() && absent->second != duties::Absence::kNoHistory)
            due.without_key.push_back(duty.validator_index);
        return true;
    }
};

}  // namespace

DutyRecorder::DutyRecorder(duties::DutyParts parts, Sources sources, RecordHooks hooks, Duration call_timeout)
    : parts_{std::move(parts)},
      sources_{std::move(sources)},
      hooks_{std::move(hooks)},
      call_timeout_{call_timeout},
      record_{parts_.nodes.spec().slots_per_epoch()},
      window_{parts_.nodes.spec().slots_per_epoch()} {}

void DutyRecorder::follow(TaskGroup& background) {
    background.spawn("record of duties", run());
    background.spawn("duties for the record", fetch_missing());
}

void DutyRecorder::begin_slot(Slot slot) {
    // Such a slot passed long ago. Its misses have been counted, or precede the installation.
    if (is_long_past(slot, parts_.nodes)) return;
    record_.begin_slot(slot, sources_.on_duty());
    note_suspensions(slot);
}

void DutyRecorder::note_suspensions(Slot slot) {
    suspensions_.note(slot, suspended_indices(sources_.validators), sources_.validators.active_on_chain().size());
}

bool DutyRecorder::sees_chain() const {
    return parts_.nodes.fit_count() > 0 && !OutcomeChecks::head_is_old({now(), true, sources_.heads.head_slot()});
}

RecordContext DutyRecorder::context() const { return {now(), sources_.on_duty(), sees_chain(), sources_.has_dv_peers}; }

bool DutyRecorder::head_has_reached(Epoch epoch) const {
    return parts_.nodes.fit_count() > 0 && parts_.epoch_of(sources_.heads.head_slot().value_or(Slot{})) >= epoch;
}

void DutyRecorder::on_published(const ethereum::AttestationData& data, const std::vector<beacon::AttesterDuty>& published) {
    add_duties_before_report(data.slot);
    record_.on_published(data, published);
}

void DutyRecorder::on_report(const duties::SlotReport& report, const std::function<bool(Check)>& fails) {
    add_duties_before_report(report.slot);
    record_.on_report(
        report, [&](duties::MissedReason reason) { return window_.classify(report, reason, fails); }, context());
    if (!report.only_decided) evaluate();
}

void DutyRecorder::on_report(const duties::DutyReport& report) {
    record_.on_report(report, context());
    if (!report.missed.empty()) evaluate();
}

// An attempt may come before the slot's update, or be for a validator that has only just become active.
void DutyRecorder::add_duties_before_report(Slot slot) {
    const std::pair basis{slot, sources_.duties.attester_duties().book().version(parts_.epoch_of(slot))};
    if (std::exchange(last_added_, basis) == basis) return;
    check_bases();
    add_known_duties(slot);
}

Task<void> DutyRecorder::run() {
    for (;;) {
        co_await sources_.blocks.next_blocks();
        if (!parts_.before_genesis()) update();
    }
}

void DutyRecorder::update() {
    const Slot current = now();
    if (parts_.nodes.fit_count() == 0) record_.explain_unsigned(current, duties::MissedReason::kTooFewNodes);
    if (sources_.is_holding()) record_.explain_unsigned(current, duties::MissedReason::kChainSplit);
    note_suspensions(current);
    follow_chain();
    check_bases();
    for (const auto& [slot, record] : record_.slots()) {
        if (slot == current || (!record.duties_known() && !record.is_final())) add_known_duties(slot);
    }
    const bool was_included = record_.first_included().has_value();
    const FinalResults results = record_.update(sources_.blocks.book(), context());
    request_blocks();
    evaluate();
    if (const std::optional<IncludedAttestation>& first = record_.first_included(); first && !was_included) {
        log_info("The first attestation since startup is in the chain: slot {}, {}, included in the block of slot {}",
                 first->slot.value, count_text(first->validators, "validator", "validators"), first->block_slot.value);
    }
    pass_on(results);
    updated_.notify_all();
}

void DutyRecorder::follow_chain() {
    const std::optional<Slot> fork = chain_.follow(sources_.blocks.book().roots());
    chain_.forget_before(now() - std::min(now().value, DutyRecord::kSlotsKept));
    if (!fork) return;
    log_info("The beacon nodes have changed to another branch; the results of duties since slot {} are read again",
             fork->value);
    record_.reopen_after(*fork);
    sources_.blocks.drop_tallies_after(*fork);
    for (auto& [epoch, basis] : bases_) {
        if (epoch > parts_.epoch_of(*fork))
            basis = {.dependent_root = basis.dependent_root, .confirmed = basis.confirmed, .reorged = true};
    }
    if (hooks_.on_reorg) hooks_.on_reorg(*fork);
}

void DutyRecorder::request_blocks() {
    const std::optional<Slot> open = record_.first_open();
    const std::optional<Slot> searched = chain_.needed_from();
    sources_.blocks.need_from(searched && (!open || *searched < *open) ? searched : open);
}

void DutyRecorder::evaluate() {
    const Slot current = now();
    window_.follow_clock(current);
    window_.update(record_.figures(window_.since()), current);
    findings_ = find_in_record(record_, current, sources_.on_duty() ? std::optional{window_.since()} : std::nullopt);
}

void DutyRecorder::pass_on(const FinalResults& results) const {
    for (const duties::DutyOutcome& outcome : results.outcomes) {
        log_outcome(outcome);
        if (hooks_.on_outcome) hooks_.on_outcome(outcome);
    }
    if (hooks_.on_repeated_outcome) std::ranges::for_each(results.repeated, hooks_.on_repeated_outcome);
    if (hooks_.on_inclusion) hooks_.on_inclusion(results.published);
    for (const auto& [epoch, report] : results.epochs) log_info("Inclusion: {}", describe(epoch, report));
}

void DutyRecorder::close() {
    for (const duties::DutyOutcome& outcome : record_.close()) {
        if (hooks_.on_outcome) hooks_.on_outcome(outcome);
    }
}

// A stuck node, or one on another branch, gives other duties than the chain has.
void DutyRecorder::check_bases() {
    if (record_.slots().empty()) return;
    const Epoch current = parts_.epoch_of(now());
    const Epoch first = parts_.epoch_of(record_.slots().begin()->first);
    std::erase_if(bases_, [&](const auto& entry) { return entry.first < first || entry.first > current; });
    for (auto& [epoch, basis] : bases_) {
        const bool is_reliable = basis.confirmed && !basis.reorged;
        if (epoch == current || is_reliable || basis.awaits_fetch || !head_has_reached(epoch + 1)) continue;
        basis.awaits_fetch = true;
        record_.doubt_duties(epoch);
    }
    const duties::DutyBook& book = sources_.duties.attester_duties().book();
    if (!book.knows(current) && !sources_.validators.active().empty()) return;
    Basis& basis = bases_[current];
    const std::optional<Root> root = book.knows(current) ? std::optional{book.dependent_root(current)} : basis.dependent_root;
    const bool moved = basis.dependent_root && root != basis.dependent_root;
    const bool confirms = !basis.confirmed && head_has_reached(current);
    if (moved) suspended_.reset();
    basis.dependent_root = root;
    basis.confirmed = basis.confirmed || confirms;
    if (!moved && !confirms) return;
    record_.doubt_duties(current);
    for (Slot slot = parts_.nodes.spec().first_slot(current); slot <= now(); ++slot) add_known_duties(slot);
}

bool DutyRecorder::knows_suspended(Epoch epoch) const {
    return sources_.validators.held_back() == 0 ||
           (suspended_ && suspended_->epoch == epoch && suspended_->validators_version == sources_.validators.version());
}

void DutyRecorder::add_known_duties(Slot slot) {
    const Epoch epoch = parts_.epoch_of(slot);
    const auto basis = bases_.find(epoch);
    if (basis == bases_.end() || basis->second.awaits_fetch || !record_.slots().contains(slot)) return;
    const ValidatorSet& validators = sources_.validators;
    const duties::DutyBook& book = sources_.duties.attester_duties().book();
    const bool has_attesters = validators.active().empty() || book.knows(epoch);
    const bool has_proposers = validators.active_on_chain().empty() || sources_.duties.outlook().knows(epoch);
    if (!has_attesters) return;
    const bool has_suspended = suspended_ && suspended_->epoch == epoch;
    // The engine may still lack the duties of a key that has just been released.
    const bool complete = validators.known() && has_proposers && knows_suspended(epoch) &&
                          (validators.active().empty() || book.asked_for_all(epoch, validators.active()));
    add_duties(slot, has_suspended ? &*suspended_ : nullptr, true, complete);
    // An epoch's shuffling is fixed once the chain has reached the epoch before it.
    const bool head_is_too_old = parts_.epoch_of(sources_.heads.head_slot().value_or(slot)) + 1 < epoch;
    if (!basis->second.confirmed && (head_is_too_old || epoch < parts_.epoch_of(now()))) record_.doubt_duties(slot);
}

// A validator may be in both sources if it was suspended earlier in the epoch. The record takes it once.
void DutyRecorder::add_duties(Slot slot, const Fetched* fetched, bool from_engine, bool complete) {
    const Epoch epoch = parts_.epoch_of(slot);
    const duties::SyncMembers& members = sources_.duties.sync_members();
    // The next slot's committee signs.
    const Epoch sync_epoch = parts_.epoch_of(slot + 1);
    DueBuilder builder{sources_.validators, suspensions_, slot};
    if (members.exist()) builder.add(members.at(sync_epoch), true);
    if (from_engine) {
        const std::vector<beacon::AttesterDuty> attesters = sources_.duties.attester_duties().book().at(slot);
        record_.learn_committees(attesters);
        builder.add(attesters, true);
        builder.add(sources_.duties.outlook().all(epoch).duties);
        builder.add(sources_.duties.payload_duties().members_at(slot));
    }
    if (fetched != nullptr) {
        const std::span attesters{std::ranges::lower_bound(fetched->attesters, slot, {}, &beacon::AttesterDuty::slot),
                                  std::ranges::upper_bound(fetched->attesters, slot, {}, &beacon::AttesterDuty::slot)};
        record_.learn_committees(attesters);
        builder.add(attesters, false);
        builder.add(fetched->proposers);
        builder.add(fetched->payload_attesters);
        if (members.exist() && members.first_of_period(sync_epoch) == members.first_of_period(epoch))
            builder.add(fetched->sync_members, false);
    }
    builder.due.complete = complete;
    record_.add_due(slot, std::move(builder.due));
}

Task<void> DutyRecorder::fetch_missing() {
    for (;;) {
        co_await updated_.wait();
        co_await fetch_suspended();
        for (std::optional<Epoch> epoch = incomplete_past_epoch(); epoch;) {
            co_await fetch_past(*epoch);
            // After a failure, the next attempt comes a slot later.
            const std::optional<Epoch> next = incomplete_past_epoch();
            epoch = next == epoch ? std::nullopt : next;
        }
        co_await look_back();
        request_blocks();
    }
}

// The newest first: nodes are likelier to have its state.
std::optional<Epoch> DutyRecorder::incomplete_past_epoch() const {
    for (auto entry = record_.slots().rbegin(); entry != record_.slots().rend(); ++entry) {
        const Epoch epoch = parts_.epoch_of(entry->first);
        if (entry->second.duties_known() || entry->second.is_final() || !head_has_reached(epoch + 1)) continue;
        const auto basis = bases_.find(epoch);
        if (basis == bases_.end() || basis->second.failed_fetches < kFailedFetchesMax) return epoch;
    }
    return std::nullopt;
}

Task<void> DutyRecorder::fetch_suspended() {
    const Epoch epoch = parts_.epoch_of(now());
    if (suspended_ && suspended_->epoch != epoch) suspended_.reset();
    if (knows_suspended(epoch) || !head_has_reached(epoch)) co_return;
    std::vector<ValidatorIndex> indices = suspended_indices(sources_.validators);
    std::optional<Fetched> fetched = co_await fetch(epoch, std::move(indices));
    if (!fetched) co_return;
    suspended_ = std::move(fetched);
    note_suspensions(now());
    for (const auto& [slot, record] : record_.slots()) {
        if (parts_.epoch_of(slot) == epoch && !record.duties_known()) add_known_duties(slot);
    }
    evaluate();
}

Task<void> DutyRecorder::fetch_past(Epoch epoch) {
    Result<beacon::ProposerDuties> proposers =
        co_await parts_.nodes.proposer_duties(epoch, parts_.clock.steady() + call_timeout_);
    std::vector<ValidatorIndex> indices = duties::sorted_indices(sources_.validators.active_on_chain());
    std::optional<Fetched> fetched = Fetched{epoch};
    if (!indices.empty()) fetched = co_await fetch(epoch, std::move(indices));
    Basis& basis = bases_[epoch];
    if (!fetched || !proposers) ++basis.failed_fetches;
    if (!fetched) co_return;
    basis.confirmed = true;
    const bool complete = proposers.has_value();
    if (complete) fetched->proposers = std::move(proposers).value().duties;
    for (const auto& [slot, record] : record_.slots()) {
        if (parts_.epoch_of(slot) == epoch && !record.duties_known()) add_duties(slot, &*fetched, false, complete);
    }
}

// Only the attester duties are required: nodes serve the others for fewer epochs.
Task<std::optional<DutyRecorder::Fetched>> DutyRecorder::fetch(Epoch epoch, std::vector<ValidatorIndex> indices) {
    const SteadyTime deadline = parts_.clock.steady() + call_timeout_;
    Fetched fetched{epoch, sources_.validators.version()};
    Result<beacon::AttesterDuties> attesters =
        co_await parts_.nodes.first(&beacon::BeaconNode::attester_duties, deadline, epoch, indices);
    if (!attesters) {
        log_debug("Cannot fetch the attester duties of epoch {} for the record: {}", epoch.value, attesters.error().message);
        co_return std::nullopt;
    }
    fetched.attesters = std::move(attesters).value().duties;
    std::ranges::sort(fetched.attesters, {}, &beacon::AttesterDuty::slot);
    const duties::SyncMembers& members = sources_.duties.sync_members();
    if (members.exist() && (sources_.validators.held_back() > 0 || !members.known(epoch))) {
        Result<std::vector<beacon::SyncDuty>> sync =
            co_await parts_.nodes.first(&beacon::BeaconNode::sync_duties, deadline, epoch, indices);
        if (sync) fetched.sync_members = std::move(sync).value();
    }
    if (epoch == parts_.epoch_of(now()) && parts_.nodes.spec().fork_at(epoch).name >= ethereum::ForkName::kGloas) {
        Result<beacon::PtcDuties> payload =
            co_await parts_.nodes.first(&beacon::BeaconNode::ptc_duties, deadline, epoch, indices);
        if (payload) fetched.payload_attesters = std::move(payload).value().duties;
    }
    co_return fetched;
}

// A block may have been due while no instance ran, or the previous process may have ended before it knew of the loss.
Task<void> DutyRecorder::look_back() {
    if (looked_back_ || !hooks_.is_unreported || record_.slots().empty()) co_return;
    const Slot start = record_.slots().begin()->first;
    const Epoch last = parts_.epoch_of(start);
    if (!head_has_reached(last) || !sources_.validators.known()) co_return;
    looked_back_ = true;
    for (Epoch epoch{last.value - std::min<std::uint64_t>(last.value, 1)}; epoch <= last; ++epoch) {
        std::vector<Slot> slots;
        for (Slot slot = parts_.nodes.spec().first_slot(epoch); slot < start && parts_.epoch_of(slot) == epoch; ++slot) {
            if (hooks_.is_unreported(slot)) slots.push_back(slot);
        }
        if (slots.empty()) continue;
        const Result<beacon::ProposerDuties> proposers =
            co_await parts_.nodes.proposer_duties(epoch, parts_.clock.steady() + call_timeout_);
        if (!proposers) continue;
        for (const Slot slot : slots) {
            DueBuilder builder{sources_.validators, suspensions_, slot};
            builder.add(proposers.value().duties);
            if (builder.due.proposer) record_.add_earlier_proposal(slot, builder.due.proposer->validator);
        }
    }
}

std::string describe(Epoch epoch, const InclusionReport& report) {
    const auto next = report.included.find(1);
    const std::size_t in_next_slot = next == report.included.end() ? 0 : next->second;
    std::string text =
        "epoch " + to_string(epoch) + ": " + share_text(report.due - report.missed - report.unknown, report.due) +
        " attestations are in the chain, " + std::to_string(in_next_slot) + " of them in the next slot; head correct " +
        share_text(report.head_right, report.head_right + report.head_wrong) + ", target correct " +
        share_text(report.target_right, report.target_right + report.target_wrong);
    if (report.unknown > 0) text += "; the inclusion of " + std::to_string(report.unknown) + " is unknown";
    const std::size_t blocks = report.blocks_in_chain + report.blocks_missing;
    if (blocks > 0) text += "; " + share_text(report.blocks_in_chain, blocks) + " blocks are in the chain";
    if (report.payloads_skipped > 0) text += ", " + std::to_string(report.payloads_skipped) + " without their payload";
    return text;
}

}  // namespace holdfast::validator
