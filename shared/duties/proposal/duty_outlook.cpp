#include "shared/duties/proposal/duty_outlook.hpp"

#include <algorithm>
#include <iterator>
#include <utility>

#include "shared/base/log.hpp"

namespace holdfast::duties {

using beacon::ProposerDuties;
using beacon::ProposerDuty;

namespace {

Result<void> check(const ProposerDuties& duties, const ethereum::ChainSpec& spec) {
    const auto wrong =
        std::ranges::find_if(duties.duties, [&](const ProposerDuty& duty) { return spec.epoch_of(duty.slot) != duties.epoch; });
    if (wrong != duties.duties.end()) {
        return failure(ErrorCode::kMalformed, "slot " + to_string(wrong->slot) + " is outside the epoch");
    }
    const auto twice = std::ranges::adjacent_find(duties.duties, {}, &ProposerDuty::slot);
    if (twice == duties.duties.end()) return success();
    return failure(ErrorCode::kMalformed, "slot " + to_string(twice->slot) + " has two proposers");
}

// On the same block all nodes have the same proposers: what `duties` leaves out is taken from `before`.
void add_left_out(ProposerDuties& duties, const ProposerDuties& before) {
    if (duties.dependent_root != before.dependent_root) return;
    std::vector<ProposerDuty> all;
    // Of two with the same slot the one from the first range is taken.
    std::ranges::set_union(duties.duties, before.duties, std::back_inserter(all), {}, &ProposerDuty::slot, &ProposerDuty::slot);
    duties.duties = std::move(all);
}

}  // namespace

DutyOutlook::DutyOutlook(const DutyParts& parts, std::function<const Validators&()> validators, DutyOutlookOptions options)
    : DutyFetcher{parts, std::move(validators), options, "proposer duties"},
      on_change_{std::move(options.on_change)},
      only_ours_{options.only_ours} {}

Task<SteadyTime> DutyOutlook::update() {
    forget_before(current_epoch());
    const bool all = co_await ask_all();
    adjust_pause(all);
    co_return next_urgent_update(all);
}

void DutyOutlook::forget_before(Epoch epoch) {
    // The proposal of an epoch's last slot ends at the same moment, and must still find its duty.
    std::erase_if(known_, [epoch](const auto& entry) { return entry.first + 1 < epoch; });
    refetching_.forget_before(epoch);
    unknown_.forget_before(epoch);
    asked_all_.erase(asked_all_.begin(), asked_all_.lower_bound(epoch));
}

void DutyOutlook::on_head(const beacon::HeadEvent& event) { follow_head(event, !knows(current_epoch())); }

Result<void> DutyOutlook::put(ProposerDuties duties, bool confirm) {
    const Epoch epoch = duties.epoch;
    std::ranges::sort(duties.duties, {}, &ProposerDuty::slot);
    HOLDFAST_TRY(check(duties, parts_.nodes.spec()));
    const auto before = known_.find(epoch);
    if (before != known_.end()) add_left_out(duties, before->second.duties);
    const bool ahead = epoch > parts_.epoch_of(now());
    const bool may_change = parts_.nodes.spec().fork_at(epoch).name < ethereum::ForkName::kFulu;
    refetching_.known(epoch, duties.dependent_root);
    if (confirm) refetching_.schedule(epoch, parts_.clock.steady());
    known_.insert_or_assign(epoch, Known{std::move(duties), ahead && may_change, ++versions_});
    if (on_change_) on_change_();
    return success();
}

std::uint64_t DutyOutlook::version(Epoch epoch) const {
    const auto known = known_.find(epoch);
    return known == known_.end() ? 0 : known->second.version;
}

std::optional<ProposerDuty> DutyOutlook::proposer_at(Slot slot) const {
    // Nobody makes the first one: it is there from the beginning.
    if (slot == Slot{0}) return std::nullopt;
    const auto known = known_.find(parts_.epoch_of(slot));
    if (known == known_.end()) return std::nullopt;
    const auto duty = std::ranges::find(known->second.duties.duties, slot, &ProposerDuty::slot);
    if (duty == known->second.duties.duties.end()) return std::nullopt;
    const auto ours = validators_().find(duty->key);
    if (ours == validators_().end() || ours->second != duty->validator_index) return std::nullopt;
    return *duty;
}

ProposerDuties DutyOutlook::ours(Epoch epoch) const {
    ProposerDuties duties = all(epoch);
    std::erase_if(duties.duties, [this](const ProposerDuty& duty) { return !proposer_at(duty.slot); });
    return duties;
}

ProposerDuties DutyOutlook::all(Epoch epoch) const {
    const auto known = known_.find(epoch);
    return known == known_.end() ? ProposerDuties{epoch, {}, {}} : known->second.duties;
}

std::optional<Slot> DutyOutlook::next_proposal(Slot from) const {
    for (const auto& [epoch, known] : known_) {
        for (const ProposerDuty& duty : known.duties.duties) {
            if (duty.slot >= from && proposer_at(duty.slot)) return duty.slot;
        }
    }
    return std::nullopt;
}

bool DutyOutlook::needs(Epoch epoch) const {
    const auto known = known_.find(epoch);
    if (known == known_.end() || refetching_.due(epoch, parts_.clock.steady())) return true;
    return known->second.tentative && epoch <= parts_.epoch_of(now());
}

// Once, and once more in the last quarter of the epoch: not every node gives the next epoch's.
bool DutyOutlook::may_ask_next() const {
    const Slot slot = now();
    const Epoch epoch = parts_.epoch_of(slot);
    if (parts_.before_genesis()) return false;
    if (knows(epoch + 1)) return refetching_.due(epoch + 1, parts_.clock.steady());
    if (!tried_next_ || parts_.epoch_of(*tried_next_) != epoch) {
        return !tried_next_ || parts_.clock.steady() >= quiet_from(parts_);
    }
    const Slot last_quarter = parts_.nodes.spec().first_slot(epoch) + parts_.nodes.spec().slots_per_epoch() * 3 / 4;
    return *tried_next_ < last_quarter && slot >= last_quarter;
}

// False if something is missing that every node gives.
Task<bool> DutyOutlook::ask_all() {
    bool all = true;
    const Epoch epoch = parts_.epoch_of(now());
    if (needs(epoch)) all = co_await ask(epoch);
    // A try without a usable node would leave the next epoch's first proposals without preferences.
    if (may_ask_next() && parts_.nodes.fit_count() > 0) {
        tried_next_ = now();
        const bool known = co_await ask(parts_.epoch_of(now()) + 1);
        static_cast<void>(known);
    }
    for (const Epoch one : {epoch, epoch + 1}) {
        const auto asked = asked_all_.find(one);
        const bool this_slot = asked != asked_all_.end() && asked->second >= now();
        if (left_out(one) > 0 && !this_slot) co_await ask_others(one);
    }
    co_return all;
}

// How many slots of `epoch` have no proposer, if it is known. Nobody makes the block of slot 0, so it needs none.
std::size_t DutyOutlook::left_out(Epoch epoch) const {
    const auto known = known_.find(epoch);
    if (known == known_.end() || only_ours_) return 0;
    const std::size_t slots = parts_.nodes.spec().slots_per_epoch() - (epoch == Epoch{0} ? 1 : 0);
    return slots - std::min(slots, known->second.duties.duties.size());
}

Task<void> DutyOutlook::ask_others(Epoch epoch) {
    asked_all_.insert_or_assign(epoch, now());
    const SteadyTime deadline = parts_.clock.steady() + parts_.nodes.spec().slot_duration() / 4;
    const beacon::AskingPtr<ProposerDuties> asking = parts_.nodes.each(&beacon::BeaconNode::proposer_duties, deadline, epoch);
    while (left_out(epoch) > 0) {
        std::optional<beacon::NodeAnswer<ProposerDuties>> answer = co_await asking->next(deadline);
        if (!answer) break;
        if (!answer->result || answer->result.value().dependent_root != all(epoch).dependent_root) continue;
        ProposerDuties duties = std::move(answer->result).value();
        duties.epoch = epoch;
        const Result<void> taken = put(std::move(duties), false);
        if (!taken) log_debug("Cannot use the proposer duties of epoch {}: {}", epoch.value, taken.error().message);
    }
    tell(epoch);
}

// What the log should hear after an answer for this epoch; not every node gives the next one's.
void DutyOutlook::tell(Epoch epoch) {
    if (epoch > parts_.epoch_of(now())) return;
    const std::size_t without = left_out(epoch);
    if (without == 0) return unknown_.known(epoch);
    unknown_.missing(epoch, "no beacon node returned a proposer for " + std::to_string(without) + " of its slots");
}

std::string DutyOutlook::not_known() const {
    const Epoch epoch = parts_.epoch_of(now());
    const bool known = validators_().empty() || (knows(epoch) && left_out(epoch) == 0);
    return known ? "" : unknown_.message(epoch);
}

Task<bool> DutyOutlook::ask(Epoch epoch) {
    refetching_.asked(epoch, parts_.clock.steady());
    Result<ProposerDuties> answer = co_await parts_.nodes.proposer_duties(epoch, parts_.clock.steady() + options_.call_timeout);
    Result<void> taken = answer ? Result<void>{success()} : Result<void>{answer.error()};
    if (answer) {
        answer.value().epoch = epoch;
        taken = put(std::move(answer).value(), false);
    }
    if (taken) {
        asked_all_.erase(epoch);
        if (left_out(epoch) == 0) tell(epoch);
        co_return true;
    }
    // Not every node gives the next epoch's.
    const bool ahead = epoch > parts_.epoch_of(now());
    if (ahead) log_debug("Cannot fetch the proposer duties of epoch {}: {}", epoch.value, taken.error().message);
    if (!ahead) unknown_.missing(epoch, taken.error().message);
    // What is known stays in use meanwhile, but it must be asked for again.
    if (knows(epoch)) refetching_.schedule(epoch, parts_.clock.steady() + (ahead ? options_.retry_max : options_.retry_min));
    co_return false;
}

}  // namespace holdfast::duties
