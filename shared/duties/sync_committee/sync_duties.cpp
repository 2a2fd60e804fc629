#include "shared/duties/sync_committee/sync_duties.hpp"

#include <algorithm>
#include <utility>

#include "shared/base/log.hpp"

namespace holdfast::duties {

using beacon::BeaconNode;
using beacon::SyncDuty;

namespace {

// Subscribe this many epochs before the next period: nodes need time to find peers.
constexpr std::uint64_t kSubscribeAhead = 2;

std::uint64_t period_epochs(const ethereum::ChainSpec& spec) {
    const Result<std::uint64_t> epochs = spec.number("EPOCHS_PER_SYNC_COMMITTEE_PERIOD");
    return epochs ? epochs.value() : 0;
}

}  // namespace

SyncDutiesService::SyncDutiesService(const DutyParts& parts, std::function<const Validators&()> validators,
                                     SyncDutiesOptions options)
    : DutyFetcher{parts, std::move(validators), options, "sync committee duties"},
      members_{period_epochs(parts.nodes.spec()), parts.nodes.types()->preset().sync_committee_size} {}

Task<void> SyncDutiesService::run() {
    if (members_.exist()) co_await DutyFetcher::run();
}

// Refetches are scheduled under the first epoch of a period.
Task<SteadyTime> SyncDutiesService::update() {
    const Epoch now = current_epoch();
    members_.forget_before(now);
    refetching_.forget_before(members_.first_of_period(now));
    unknown_.forget_before(now);
    bool all = co_await ask(now);
    if (subscribed_ != now || members_changed_) {
        members_changed_ = false;
        const bool sent = co_await subscribe(now);
        if (sent) subscribed_ = now;
        members_changed_ = members_changed_ || !sent;
        all = all && sent;
    }
    adjust_pause(all);
    co_return next_mid_slot_update(all, options_.retry_min);
}

void SyncDutiesService::on_validators_changed() {
    members_.keep_only(validators_());
    if (members_.exist()) {
        const Epoch now = current_epoch();
        refetching_.schedule(members_.first_of_period(now), parts_.clock.steady());
        if (!parts_.before_genesis()) refetching_.schedule(members_.next_period(now), parts_.clock.steady());
    }
    wake();
}

bool SyncDutiesService::needs(Epoch first) const {
    return !refetching_.ever_asked(first) || refetching_.due(first, parts_.clock.steady());
}

// False if the current committee, which every node should know, is still missing.
Task<bool> SyncDutiesService::ask(Epoch now) {
    if (validators_().empty()) co_return true;
    const Epoch first = members_.first_of_period(now);
    if (needs(first)) {
        const bool known = co_await ask_period(first, now);
        if (!known && !members_.complete(now)) co_return false;
    }
    const Epoch next = members_.next_period(now);
    if (!parts_.before_genesis() && needs(next)) {
        const bool known = co_await ask_period(next, now);
        static_cast<void>(known);
    }
    co_return true;
}

// Fetches one period's duties and schedules the refetch.
Task<bool> SyncDutiesService::ask_period(Epoch first, Epoch now) {
    refetching_.asked(first, parts_.clock.steady());
    const Result<void> known = co_await ask_nodes(first, now);
    const bool current = first <= now;
    if (known && current) unknown_.known(now);
    if (!known && current && !members_.complete(now)) unknown_.missing(now, known.error().message);
    if (!known)
        log_debug("Cannot fetch the sync committee duties of the period starting at epoch {}: {}", first.value,
                  known.error().message);
    // Refetch after the next epoch's first block, or sooner if a current or imminent committee is unknown.
    const ethereum::ChainSpec spec = parts_.nodes.spec();
    SteadyTime again = parts_.start_of(spec.first_slot(now + 1)) + spec.slot_duration() * 3 / 4;
    const bool urgent = !known && first <= now + 1 && !members_.complete(first);
    if (urgent) again = parts_.clock.steady() + (current ? pause_ : spec.slot_duration());
    refetching_.schedule(first, again);
    co_return known.has_value();
}

// Members take effect as soon as one node has returned them.
Task<Result<void>> SyncDutiesService::ask_nodes(Epoch first, Epoch now) {
    const Validators asked = validators_();
    // Request the current committee by the current epoch: a node may no longer know the first epoch of a long period.
    const Epoch epoch = std::max(first, now);
    SteadyTime until = parts_.clock.steady() + options_.call_timeout;
    const auto asking = parts_.nodes.each(&BeaconNode::sync_duties, until, epoch, sorted_indices(asked));
    std::vector<std::vector<SyncDuty>> responses;
    std::string why;
    bool changed = false;
    for (;;) {
        std::optional<beacon::NodeAnswer<std::vector<SyncDuty>>> response = co_await asking->next(until);
        if (!response) break;
        Result<std::vector<SyncDuty>> duties = std::move(response->result);
        if (duties) duties = members_.check(std::move(duties).value(), asked);
        if (!duties) {
            if (why.empty()) why = duties.error().message;
            continue;
        }
        responses.push_back(std::move(duties).value());
        std::vector<SyncDuty> members = members_of_all(responses);
        // An empty list is trusted only after all nodes have responded. Otherwise slow nodes are heard in the next epoch.
        if (!members.empty()) until = std::min(until, parts_.clock.steady() + parts_.nodes.spec().slot_duration() / 4);
        const bool other = members_.put(first, now, asked, std::move(members));
        changed = changed || other;
    }
    if (responses.empty()) co_return failure(ErrorCode::kUnavailable, why.empty() ? "no beacon node responded" : why);
    // Some validators may have been suspended in the meantime.
    members_.keep_only(validators_());
    if (!changed) co_return success();
    members_changed_ = true;
    log_info("Sync committee of epochs {} to {}: {} of {} validators", first.value, members_.next_period(first).value - 1,
             members_.at(first).size(), asked.size());
    co_return success();
}

std::string SyncDutiesService::not_known() const {
    const Epoch now = current_epoch();
    return validators_().empty() || members_.complete(now) ? "" : unknown_.message(now);
}

std::vector<beacon::SyncSubscription> SyncDutiesService::subscriptions() const {
    if (!members_.exist()) return {};
    const Epoch now = current_epoch();
    const Epoch next = members_.next_period(now);
    std::vector<beacon::SyncSubscription> subscriptions;
    const auto add = [&subscriptions](const std::vector<SyncDuty>& members, Epoch until) {
        for (const SyncDuty& member : members) subscriptions.push_back({member.validator_index, member.positions, until});
    };
    add(members_.at(now), next);
    if (now + kSubscribeAhead >= next) add(members_.at(next), members_.next_period(next));
    return subscriptions;
}

Task<bool> SyncDutiesService::subscribe(Epoch now) {
    std::vector<beacon::SyncSubscription> subscriptions = this->subscriptions();
    if (subscriptions.empty()) co_return true;
    const SteadyTime deadline = parts_.clock.steady() + options_.call_timeout;
    const Result<void> sent =
        co_await parts_.nodes.tell(&BeaconNode::subscribe_sync_committees, deadline, std::move(subscriptions));
    if (!sent) log_warn("Cannot subscribe to sync committees in epoch {}: {}", now.value, sent.error().message);
    co_return sent.has_value();
}

}  // namespace holdfast::duties
