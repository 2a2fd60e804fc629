#include "shared/duties/attestation/attester_duties.hpp"

#include <algorithm>
#include <utility>

#include "shared/base/log.hpp"
#include "shared/base/text.hpp"

namespace holdfast::duties {

using beacon::AttesterDuties;
using beacon::AttesterDuty;
using beacon::BeaconNode;
using beacon::CommitteeSubscription;

namespace {

// Aggregators of slots so near are told of at once, others together with what is sent next.
constexpr std::uint64_t kNearSlots = 2;
// From this slot of an epoch on a validator without a duty is one that nodes have left out. Those that were active until the
// epoch's start are known to have left by then.
constexpr std::uint64_t kEveryoneHasOne = 2;
constexpr std::size_t kNamedRootsMax = 64;

// How much later than the first node another one may import a block.
Duration import_lag_max(const DutyParts& parts) { return parts.nodes.spec().slot_duration() / 12; }

}  // namespace

AttesterDutiesService::AttesterDutiesService(const DutyParts& parts, std::function<const Validators&()> validators,
                                             AttesterDutiesOptions options)
    : DutyFetcher{parts, std::move(validators), options, "attester duties"}, book_{parts.nodes.spec().slots_per_epoch()} {}

Task<SteadyTime> AttesterDutiesService::update() {
    // An attestation that finds no data ends with its slot, and its duties are then reported as missed.
    forget_before(parts_.epoch_of(Slot{now().value - std::min<std::uint64_t>(now().value, 1)}));
    const bool all = co_await fetch_all();
    if (!looked_ && parts_.policy.keep_previous_epoch) co_await fetch_last();
    looked_ = true;
    adjust_pause(all);
    co_await tell_aggregators();
    co_return next_urgent_update(all);
}

void AttesterDutiesService::forget_before(Epoch epoch) {
    const bool keeps_last = parts_.policy.keep_previous_epoch && epoch.value > 0;
    book_.forget_before(keeps_last ? Epoch{epoch.value - 1} : epoch);
    refetching_.forget_before(epoch);
    unknown_.forget_before(epoch);
    complete_.erase(complete_.begin(), complete_.lower_bound(epoch));
    fetched_.erase(fetched_.begin(), fetched_.lower_bound(epoch));
    left_out_.erase(left_out_.begin(), left_out_.lower_bound(epoch));
    asked_all_.erase(asked_all_.begin(), asked_all_.lower_bound(epoch));
}

Task<void> AttesterDutiesService::fetch_last() {
    const Epoch now_on = parts_.epoch_of(now());
    if (now_on.value == 0 || parts_.before_genesis()) co_return;
    const Epoch last{now_on.value - 1};
    const Validators asked = validators_();
    std::vector<ValidatorIndex> indices = sorted_indices(asked);
    const SteadyTime deadline = parts_.clock.steady() + options_.call_timeout;
    Result<AttesterDuties> duties =
        co_await parts_.nodes.first(&BeaconNode::attester_duties, deadline, last, std::move(indices));
    Result<void> taken = duties ? Result<void>{success()} : Result<void>{duties.error()};
    if (duties) {
        duties.value().epoch = last;
        taken = book_.put(std::move(duties).value(), asked);
    }
    if (!taken) log_debug("Cannot fetch the attester duties of the previous epoch: {}", taken.error().message);
}

Task<bool> AttesterDutiesService::fetch_all() {
    bool all = true;
    // The next epoch may be asked for while this one fails: each is worth having.
    const std::vector<Epoch> epochs = parts_.epochs_ahead();
    for (const Epoch epoch : epochs) {
        if (needs(epoch)) {
            const bool fetched = co_await fetch(epoch);
            all = all && fetched;
        }
        if (needs_others(epoch)) co_await ask_others(epoch);
    }
    co_return all;
}

bool AttesterDutiesService::on_head(const beacon::HeadEvent& event) {
    const bool moved = follow_head(event, !book_.knows(current_epoch()));
    note_named(event.block, parts_.epoch_of(event.slot), event.previous_duty_dependent_root);
    note_named(event.block, parts_.epoch_of(event.slot) + 1, event.current_duty_dependent_root);
    return moved;
}

void AttesterDutiesService::note_named(const Root& block, Epoch epoch, const Root& dependent_root) {
    if (dependent_root.is_zero()) return;
    SteadyTime since = parts_.clock.steady();
    for (const Named& named : named_) {
        if (named.epoch != epoch || named.dependent_root != dependent_root) continue;
        if (named.block == block) return;
        since = named.since;
    }
    named_.push_back({block, epoch, dependent_root, since});
    if (named_.size() > kNamedRootsMax) named_.pop_front();
}

// Duties that were fetched after the root was first named are the best there is, even if they name another: some nodes' events
// and responses never match. But if they depend on a root that heads named before, the responding node may only be late in
// importing the new branch, so it gets some time.
bool AttesterDutiesService::is_void(Epoch epoch, const Root& block) const {
    const Root known = book_.dependent_root(epoch);
    if (known.is_zero()) return false;
    const auto fetched = fetched_.find(epoch);
    const bool of_other_branch =
        std::ranges::any_of(named_, [&](const Named& named) { return named.epoch == epoch && named.dependent_root == known; });
    const Duration lag = of_other_branch && parts_.nodes.count() > 1 ? import_lag_max(parts_) : Duration{};
    return std::ranges::any_of(named_, [&](const Named& named) {
        const bool fetched_since = fetched != fetched_.end() && fetched->second >= named.since + lag;
        return named.block == block && named.epoch == epoch && named.dependent_root != known && !fetched_since;
    });
}

Task<bool> AttesterDutiesService::wait_until_valid(Epoch epoch, Root block, SteadyTime until) {
    if (validators_().empty() || !is_void(epoch, block)) co_return true;
    Duration pause{};
    while (is_void(epoch, block) && parts_.clock.steady() < until) {
        if (fetching_ != epoch) refetching_.schedule(epoch, parts_.clock.steady() + pause);
        pause = import_lag_max(parts_) / 4;
        wake();
        co_await changed_.wait_until(parts_.clock, until);
    }
    co_return !is_void(epoch, block);
}

void AttesterDutiesService::on_validators_changed() {
    changed();
    wake();
}

// Some may have been held back while their duties were asked for.
void AttesterDutiesService::changed() {
    book_.keep_only(validators_());
    complete_.clear();
    left_out_.clear();
    const Epoch epoch = parts_.epoch_of(now());
    for (const Epoch of : {epoch, epoch + 1}) {
        if (!book_.asked_for_all(of, validators_())) continue;
        complete_.insert(of);
        left_out_[of] = book_.without_duty(of, validators_());
    }
    changed_.notify_all();
    if (hooks_.on_change) hooks_.on_change();
}

void AttesterDutiesService::on_aggregators_known(Slot slot) {
    aggregators_known_.insert(slot);
    if (slot <= now() + kNearSlots) wake();
}

Result<void> AttesterDutiesService::put(AttesterDuties duties, bool confirm) {
    const Epoch epoch = duties.epoch;
    HOLDFAST_TRY(book_.put(std::move(duties), validators_()));
    refetching_.known(epoch, book_.dependent_root(epoch));
    if (confirm) refetching_.schedule(epoch, parts_.clock.steady());
    changed();
    return success();
}

bool AttesterDutiesService::needs(Epoch epoch) const {
    if (validators_().empty()) return false;
    if (refetching_.due(epoch, parts_.clock.steady())) return true;
    if (complete_.contains(epoch)) return false;
    // At the start both are wanted at once; later on the next epoch's can wait until this one's first block is out.
    const bool waits = epoch > parts_.epoch_of(now()) && looked_;
    return !waits || parts_.clock.steady() >= quiet_from(parts_);
}

Task<bool> AttesterDutiesService::fetch(Epoch epoch) {
    const bool again = book_.knows(epoch);
    const Validators asked = validators_();
    std::vector<ValidatorIndex> indices = sorted_indices(asked);
    const SteadyTime deadline = parts_.clock.steady() + options_.call_timeout;
    const SteadyTime begun = parts_.clock.steady();
    refetching_.asked(epoch, begun);
    fetching_ = epoch;
    Result<AttesterDuties> duties =
        co_await parts_.nodes.first(&BeaconNode::attester_duties, deadline, epoch, std::move(indices));
    fetching_.reset();
    Result<void> taken = duties ? Result<void>{success()} : Result<void>{duties.error()};
    if (duties) {
        duties.value().epoch = epoch;
        taken = book_.put(std::move(duties).value(), asked);
    }
    if (!taken) {
        unknown_.missing(epoch, taken.error().message);
        // What is known stays in use meanwhile, but it must be fetched again.
        if (again) refetching_.schedule(epoch, parts_.clock.steady() + options_.retry_min);
        co_return false;
    }
    refetching_.known(epoch, book_.dependent_root(epoch));
    fetched_.insert_or_assign(epoch, begun);
    asked_all_.erase(epoch);
    changed();
    tell(epoch);
    log_info("Attester duties of epoch {}: {} of {} validators{}", epoch.value, book_.count(epoch), asked.size(),
             again ? " (refetched)" : "");
    co_await subscribe(epoch);
    co_return true;
}

bool AttesterDutiesService::needs_others(Epoch epoch) const {
    const auto left_out = left_out_.find(epoch);
    if (left_out == left_out_.end() || left_out->second.empty()) return false;
    const auto asked = asked_all_.find(epoch);
    return asked == asked_all_.end() || asked->second < now();
}

Task<void> AttesterDutiesService::ask_others(Epoch epoch) {
    asked_all_.insert_or_assign(epoch, now());
    const Validators left_out = left_out_[epoch];
    std::vector<ValidatorIndex> indices = sorted_indices(left_out);
    const SteadyTime deadline = parts_.clock.steady() + parts_.nodes.spec().slot_duration() / 4;
    const beacon::AskingPtr<AttesterDuties> asking =
        parts_.nodes.each(&BeaconNode::attester_duties, deadline, epoch, std::move(indices));
    bool more = false;
    while (!book_.without_duty(epoch, left_out).empty()) {
        std::optional<beacon::NodeAnswer<AttesterDuties>> answer = co_await asking->next(deadline);
        if (!answer) break;
        if (!answer->result || answer->result.value().duties.empty()) continue;
        AttesterDuties duties = std::move(answer->result).value();
        duties.epoch = epoch;
        // On another block they have other duties, and so have all that are known.
        if (duties.dependent_root != book_.dependent_root(epoch)) continue;
        const Result<void> taken = book_.put(std::move(duties), left_out);
        more = more || taken.has_value();
    }
    if (more) {
        changed();
        log_info("Attester duties of epoch {}: {} of {} validators, including those that one beacon node had omitted",
                 epoch.value, book_.count(epoch), validators_().size());
        co_await subscribe(epoch);
    }
    tell(epoch);
}

// What the log should hear after an answer.
void AttesterDutiesService::tell(Epoch epoch) {
    std::string none = who_has_none(epoch);
    if (!none.empty()) {
        unknown_.missing(epoch, std::move(none));
    } else if (complete(epoch) && left_out_[epoch].empty()) {
        unknown_.known(epoch);
    }
}

// Empty before it can be told, and for the next epoch.
std::string AttesterDutiesService::who_has_none(Epoch epoch) const {
    const auto left_out = left_out_.find(epoch);
    if (left_out == left_out_.end() || left_out->second.empty()) return "";
    if (now() < parts_.nodes.spec().first_slot(epoch) + kEveryoneHasOne) return "";
    return "no beacon node returned a duty for " + std::to_string(left_out->second.size()) + " of " +
           count_text(validators_().size(), "active validator");
}

std::string AttesterDutiesService::not_known() const {
    const Epoch epoch = parts_.epoch_of(now());
    if (validators_().empty()) return "";
    if (!complete(epoch)) return unknown_.message(epoch);
    const std::string none = who_has_none(epoch);
    return none.empty() ? "" : "attester duties of epoch " + to_string(epoch) + " are not known: " + none;
}

CommitteeSubscription AttesterDutiesService::subscription(const AttesterDuty& duty) const {
    const bool aggregates = hooks_.aggregates && hooks_.aggregates(duty);
    return {duty.validator_index, duty.committee_index, duty.committees_at_slot, duty.slot, aggregates};
}

std::vector<CommitteeSubscription> AttesterDutiesService::subscriptions() const {
    std::vector<CommitteeSubscription> subscriptions;
    const Epoch epoch = parts_.epoch_of(now());
    for (const Epoch one : {epoch, epoch + 1}) {
        for (const AttesterDuty& duty : book_.all(one).duties) {
            if (duty.slot > now()) subscriptions.push_back(subscription(duty));
        }
    }
    return subscriptions;
}

Task<void> AttesterDutiesService::subscribe(Epoch epoch) {
    std::vector<CommitteeSubscription> subscriptions;
    // Some nodes refuse the whole list for one slot that is over.
    for (const AttesterDuty& duty : book_.all(epoch).duties) {
        if (duty.slot >= now()) subscriptions.push_back(subscription(duty));
    }
    co_await send(std::move(subscriptions));
}

// A node collects the votes of a committee only where somebody aggregates.
Task<void> AttesterDutiesService::tell_aggregators() {
    std::vector<CommitteeSubscription> subscriptions;
    for (const Slot slot : std::exchange(aggregators_known_, {})) {
        if (slot < now()) continue;
        for (const AttesterDuty& duty : book_.at(slot)) {
            const CommitteeSubscription one = subscription(duty);
            if (one.is_aggregator) subscriptions.push_back(one);
        }
    }
    co_await send(std::move(subscriptions));
}

Task<void> AttesterDutiesService::send(std::vector<CommitteeSubscription> subscriptions) {
    if (subscriptions.empty()) co_return;
    const SteadyTime deadline = parts_.clock.steady() + options_.call_timeout;
    const Result<void> sent = co_await parts_.nodes.tell(&BeaconNode::subscribe_committees, deadline, std::move(subscriptions));
    if (!sent) log_warn("Cannot subscribe to attestation committees: {}", sent.error().message);
}

}  // namespace holdfast::duties
