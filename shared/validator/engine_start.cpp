// How the engine comes to know its validators, at the start and later, and what it keeps of that over a restart.
#include <algorithm>
#include <iterator>
#include <utility>

#include "shared/base/bounded_sleep.hpp"
#include "shared/base/log.hpp"
#include "shared/base/text.hpp"
#include "shared/base/tick.hpp"
#include "shared/distributed/node.hpp"
#include "shared/duties/validator_names.hpp"
#include "shared/validator/engine.hpp"

namespace holdfast::validator {

namespace {

std::string name_validators(const std::vector<ValidatorIndex>& indices) {
    duties::ValidatorNames names;
    for (const ValidatorIndex index : indices) names.add(index);
    return names.text();
}

}  // namespace

Task<Result<void>> Engine::start(SteadyTime deadline) {
    slots_.emplace(nodes_.spec(), nodes_.genesis().time);
    HOLDFAST_CO_TRY(check_fork());
    nodes_.start();
    co_await quorum_.refresh(clock_.steady() + options_.call_timeout);
    for (const protection::MemberStatus& member : quorum_.members()) {
        if (!member.votes()) log_warn("Protector {} ({}): {}", member.name, member.url, member.detail);
    }
    make_safety();
    std::optional<KeptDuties> kept = co_await load_kept();
    if (!kept) {
        const Result<void> found = co_await find_validators(deadline);
        HOLDFAST_CO_TRY(found);
    }
    co_await safety_->begin(std::min(deadline, clock_.steady() + options_.read_records));
    make_duties();
    if (kept) duties_->restore(std::move(*kept));
    co_return success();
}

// What an earlier run knew, if it is of any use now.
Task<std::optional<KeptDuties>> Engine::load_kept() {
    std::vector<PublicKey> keys = validators_.keys();
    std::optional<KeptDuties> kept = co_await cache_.load(nodes_.genesis().validators_root, std::move(keys));
    if (!kept || !kept->has(current_epoch())) co_return std::nullopt;
    validators_.apply(kept->validators);
    validators_kept_ = true;
    log_info("Loaded the validators and duties of epoch {} from the duty cache: {}", current_epoch().value,
             describe(validators_));
    co_return kept;
}

Result<void> Engine::check_fork() const {
    const Epoch epoch = nodes_.spec().epoch_of(slots_->slot_at(clock_.now()));
    const ethereum::ForkName fork = nodes_.spec().fork_at(epoch).name;
    if (fork >= ethereum::ForkName::kElectra) return success();
    return failure(ErrorCode::kInvalidArgument, "the chain is at fork " + std::string{ethereum::to_string(fork)} +
                                                    ", but Holdfast requires electra or later");
}

Task<Result<void>> Engine::find_validators(SteadyTime deadline) {
    for (;;) {
        const Result<void> found = co_await refresh_validators();
        if (found || clock_.steady() + options_.retry >= deadline) co_return found;
        log_warn("Cannot look up the validators yet: {}", found.error().message);
        co_await sleep_for(clock_, options_.retry);
    }
}

// Signers may have got others since the last look.
void Engine::take_keys() {
    const ValidatorSet::KeyChange change = validators_.use_keys(door_.keys());
    if (change.empty()) return;
    log_info("Keys changed: {} added, {} removed, {} in total", change.added.size(), change.removed.size(),
             validators_.keys().size());
    quorum_.note_keys(validators_.keys(), clock_.steady());
    safety_->on_keys(change);
    on_validators_changed();
    if (hooks_.on_keys) hooks_.on_keys();
}

Task<Result<void>> Engine::refresh_validators() {
    take_keys();
    const Result<ValidatorLookup::Found> found = co_await lookup_.look_up(validators_, current_epoch());
    if (!found) co_return found.error();
    std::vector<beacon::Validator> said = found.value().slashed;
    std::ranges::copy(found.value().validators, std::back_inserter(said));
    safety_->on_validators(said);
    const std::string before = validators_.known() ? describe(validators_) : "";
    if (validators_.apply(found.value().validators) && duties_) duties_->on_validators_changed();
    safety_->on_inactive(lookup_.inactive(validators_));
    validators_updated_ = clock_.now();
    const std::string after = describe(validators_);
    if (after != before) {
        log_info("Validators: {}: {}", count_text(validators_.keys().size(), "key"), after);
        for (const PublicKey& key : validators_.unknown()) log_warn("Key {} is not a validator on this chain", to_hex(key));
    }
    tell_of_exits();
    co_return success();
}

// Once when it is known, and once when they have left.
void Engine::tell_of_exits() {
    std::map<Epoch, std::vector<ValidatorIndex>> leaving;
    for (const auto& [key, epoch] : validators_.leaving()) {
        if (said_leaving_.insert_or_assign(key, epoch).second) leaving[epoch].push_back(validators_.active_on_chain().at(key));
    }
    for (const auto& [epoch, indices] : leaving) {
        log_info("Exiting: {}; duties continue until epoch {} begins, so keep the keys loaded until then",
                 name_validators(indices), epoch.value);
    }
    std::vector<ValidatorIndex> left;
    std::erase_if(said_leaving_, [this, &left](const auto& entry) {
        if (validators_.active_on_chain().contains(entry.first)) return false;
        const std::optional<beacon::Validator> validator = validators_.find(entry.first);
        if (validator) left.push_back(validator->index);
        return true;
    });
    if (!left.empty()) log_info("Exited: {}; no further attestations or blocks are due", name_validators(left));
}

duties::DutyParts Engine::parts() {
    return {executor_, clock_, nodes_,  *slots_,
            gate_,     door_,  quorum_, [this](const PublicKey& key) { return door_.may_sign(key); }};
}

void Engine::make_safety() {
    InclusionHooks inclusion;
    inclusion.on_slot = hooks_.on_inclusion;
    inclusion.on_votes = hooks_.on_votes;
    EngineSafetyOptions options = options_.safety;
    quorum_.note_keys(validators_.keys(), clock_.steady());
    options.slashing.records = options.doppelganger.records;
    options.halts.data_dir = options_.data_dir;
    options.halts.disk_threads = options_.disk_threads;
    safety_ = std::make_unique<EngineSafety>(
        parts(), quorum_, validators_, [this] { on_validators_changed(); }, options, std::move(inclusion));
    validators_.hold_back([this](const PublicKey& key) { return safety_->allows(key); });
}

// Others of them may sign than before.
void Engine::on_validators_changed() {
    if (validators_.look_again() && duties_) duties_->on_validators_changed();
}

void Engine::make_duties() {
    const auto observer = [this](const duties::SlotReport& report) { on_report(report); };
    const EngineDutiesObservers observers{observer, [this](const duties::DutyReport& report) { on_duty_report(report); }};
    duties_ = std::make_unique<EngineDuties>(parts(), quorum_, validators_, options_.proposers,
                                             EngineDutiesOptions{options_.attestation, options_.proposal, options_.call_timeout,
                                                                 hooks_.ask_who_aggregates, options_.covalidator},
                                             observers);
    duties_->attestation().publisher().tell_of_published(
        [this](const ethereum::AttestationData& data, const std::vector<beacon::AttesterDuty>& duties) {
            safety_->on_published(data, duties);
        });
    takeover_ = std::make_unique<Takeover>(
        clock_, nodes_, *slots_, duties_->attestation(), quorum_,
        [this]() -> const Takeover::Validators& { return validators_.active(); }, observer, options_.old_votes_max);
    checks_ = std::make_unique<EngineChecks>(
        EngineChecks::Parts{clock_, nodes_, *slots_, quorum_, door_, validators_, *duties_, hooks_.clock_trouble});
    heads_ = std::make_unique<RecentHeads>(clock_, nodes_, *slots_, [this](std::size_t node, const beacon::HeadEvent& head) {
        safety_->inclusion().on_head(node, head);
    });
    outcomes_ = std::make_unique<OutcomeChecks>(nodes_.spec().slots_per_epoch());
    preview_ = std::make_unique<PreviewWatch>(parts(), quorum_, validators_, duties_->attestation(), [this] {
        const std::vector<RecentHead> heads = heads_->all();
        return heads.empty() ? Root{} : heads.front().root;
    });
}

void Engine::look_at_keys() {
    keys_changed_ = true;
    keys_.notify_all();
}

// Or until others are ours. In short pieces: the wall clock may be set meanwhile.
Task<void> Engine::wait_for_keys(WallTime until) {
    constexpr Duration kPiece = std::chrono::seconds{1};
    const SteadyTime last = clock_.steady_at(until) + kPiece;
    while (!keys_changed_ && clock_.now() < until && clock_.steady() < last) {
        co_await keys_.wait_until(clock_, std::min(clock_.steady_at(until), next_aligned_tick(clock_.steady(), kPiece)));
    }
    keys_changed_ = false;
}

// Once an epoch, when its first block is out; while something is open in each slot.
Task<void> Engine::watch_validators() {
    const ethereum::ChainSpec spec = nodes_.spec();
    const auto quiet = [&](Epoch epoch) { return slots_->start_of(spec.first_slot(epoch)) + spec.slot_duration() * 3 / 4; };
    for (;;) {
        const WallTime now = clock_.now();
        const Epoch epoch = current_epoch();
        const bool at_once = std::exchange(validators_kept_, false);
        const WallTime next_slot = slots_->start_of(slots_->slot_at(now) + 1) + spec.slot_duration() * 3 / 4;
        const WallTime next = lookup_.needs_retry() ? next_slot : quiet(now < quiet(epoch) ? epoch : epoch + 1);
        if (!at_once) co_await wait_for_keys(next);
        for (;;) {
            const Result<void> done = co_await refresh_validators();
            if (done) break;
            log_warn("Cannot look up the validators: {}", done.error().message);
            co_await sleep_for(clock_, spec.slot_duration());
        }
    }
}

// At the end of each slot in which something has changed.
Task<void> Engine::keep_duties() {
    std::string written;
    for (;;) {
        const WallTime next = slots_->start_of(slots_->slot_at(clock_.now()) + 1);
        co_await sleep_until(clock_, next - nodes_.spec().slot_duration() / 8);
        std::string state = duties_->fingerprint() + describe(validators_);
        if (validators_.known() && state != written) {
            KeptDuties duties = duties_->kept();
            duties.chain = nodes_.genesis().validators_root;
            duties.validators = validators_.on_chain();
            std::vector<PublicKey> keys = validators_.keys();
            co_await cache_.store(std::move(duties), std::move(keys));
            written = std::move(state);
        }
        co_await sleep_until_at_most(clock_, next, nodes_.spec().slot_duration());
    }
}

}  // namespace holdfast::validator
