#include "shared/validator/validator_watch.hpp"

#include <algorithm>
#include <ranges>
#include <utility>

#include "shared/base/log.hpp"
#include "shared/base/text.hpp"
#include "shared/base/tick.hpp"
#include "shared/duties/validator_names.hpp"

namespace holdfast::validator {

namespace {

constexpr std::size_t kUnknownKeysLoggedMax = 20;

std::string name_validators(const std::vector<ValidatorIndex>& indices) {
    duties::ValidatorNames names;
    for (const ValidatorIndex index : indices) names.add(index);
    return names.text();
}

}  // namespace

Task<Result<void>> ValidatorWatch::find(SteadyTime deadline, Duration retry) {
    std::optional<SteadyTime> logged;
    for (;;) {
        const Result<void> found = co_await refresh();
        if (found || parts_.clock.steady() + retry >= deadline) co_return found;
        if (!logged || parts_.clock.steady() >= *logged + parts_.nodes.spec().slot_duration()) {
            logged = parts_.clock.steady();
            log_warn("Cannot look up the validators yet: {}", found.error().message);
        }
        co_await sleep_for(parts_.clock, retry);
    }
}

// Once an epoch, when its first block is out; while something is open in each slot.
Task<void> ValidatorWatch::run(bool is_due) {
    const ethereum::ChainSpec spec = parts_.nodes.spec();
    const auto quiet = [&](Epoch epoch) {
        return parts_.slots.start_of(spec.first_slot(epoch)) + spec.slot_duration() * 3 / 4;
    };
    for (;;) {
        const WallTime now = parts_.clock.now();
        const Epoch epoch = current_epoch();
        const bool at_once = std::exchange(is_due, false);
        const WallTime next_slot = parts_.slots.start_of(parts_.slots.slot_at(now) + 1) + spec.slot_duration() * 3 / 4;
        const WallTime next = lookup_.needs_retry() ? next_slot : quiet(now < quiet(epoch) ? epoch : epoch + 1);
        if (!at_once) co_await wait_for_keys(next);
        for (;;) {
            const Result<void> done = co_await refresh();
            if (done) break;
            log_warn("Cannot look up the validators: {}", done.error().message);
            co_await sleep_for(parts_.clock, spec.slot_duration());
        }
    }
}

void ValidatorWatch::look_at_keys() {
    keys_changed_ = true;
    keys_.notify_all();
}

// Or until others are ours. In short pieces: the wall clock may be set meanwhile.
Task<void> ValidatorWatch::wait_for_keys(WallTime until) {
    constexpr Duration kPiece = std::chrono::seconds{1};
    const SteadyTime last = parts_.clock.steady_at(until) + kPiece;
    while (!keys_changed_ && parts_.clock.now() < until && parts_.clock.steady() < last) {
        co_await keys_.wait_until(parts_.clock,
                                  std::min(parts_.clock.steady_at(until), next_aligned_tick(parts_.clock.steady(), kPiece)));
    }
    keys_changed_ = false;
}

Task<Result<void>> ValidatorWatch::refresh() {
    take_keys_();
    const Result<ValidatorLookup::Found> found = co_await lookup_.look_up(validators_, current_epoch());
    if (!found) co_return found.error();
    std::vector<beacon::Validator> said = found.value().slashed;
    std::ranges::copy(found.value().validators, std::back_inserter(said));
    safety_.on_validators(said);
    const std::string before = validators_.known() ? describe(validators_) : "";
    if (validators_.apply(found.value().validators)) on_change_();
    safety_.on_inactive(lookup_.inactive(validators_));
    updated_ = parts_.clock.now();
    const std::string after = describe(validators_);
    if (after != before) {
        log_info("Validators: {}: {}", count_text(validators_.keys().size(), "key"), after);
        const std::vector<PublicKey> unknown = validators_.unknown();
        for (const PublicKey& key : unknown | std::views::take(kUnknownKeysLoggedMax))
            log_warn("Key {} is not a validator on this chain; `holdfast validators` shows whether its deposit is queued",
                     to_hex(key));
        if (unknown.size() > kUnknownKeysLoggedMax)
            log_warn("{} not on this chain either",
                     count_text(unknown.size() - kUnknownKeysLoggedMax, "more key is", "more keys are"));
    }
    log_exits();
    co_return success();
}

// Once when it is known, and once when they have left.
void ValidatorWatch::log_exits() {
    std::map<Epoch, std::vector<ValidatorIndex>> leaving;
    for (const auto& [key, epoch] : validators_.leaving()) {
        if (logged_exits_.insert_or_assign(key, epoch).second) leaving[epoch].push_back(validators_.active_on_chain().at(key));
    }
    for (const auto& [epoch, indices] : leaving) {
        log_info("Exiting: {}; duties continue until epoch {} begins, or longer in a sync committee; see `holdfast validators`",
                 name_validators(indices), epoch.value);
    }
    std::vector<ValidatorIndex> left;
    std::erase_if(logged_exits_, [this, &left](const auto& entry) {
        if (validators_.active_on_chain().contains(entry.first)) return false;
        const std::optional<beacon::Validator> validator = validators_.find(entry.first);
        if (validator) left.push_back(validator->index);
        return true;
    });
    if (!left.empty()) log_info("Exited: {}; no further attestations or blocks are due", name_validators(left));
}

void ValidatorWatch::begin_epoch(Epoch epoch) {
    if (!validators_.begin_epoch(epoch)) return;
    on_change_();
    log_exits();
}

}  // namespace holdfast::validator
