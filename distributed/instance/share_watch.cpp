#include "distributed/instance/share_watch.hpp"

#include <algorithm>
#include <utility>

#include "distributed/dkg/added_validators.hpp"
#include "distributed/reshare/past_shares.hpp"
#include "shared/base/log.hpp"
#include "shared/protection/admin/import_check.hpp"

namespace holdfast::distributed {

namespace {

// A slashed validator stays halted, and its attestations no longer count.
bool needs_signatures(const beacon::Validator& validator) {
    return validator.status.starts_with("active") && validator.status != "active_slashed";
}

}  // namespace

Task<ShareWatch::State> ShareWatch::look() {
    auto work = [&folder = deps_.folder] { return std::pair{has_stopped(folder), read_added_validators(folder.path)}; };
    auto on_disk = co_await deps_.workers.run(std::move(work));
    const Result<bool>& has_receipt = on_disk.first;
    State state;
    std::vector<PublicKey> missing = std::move(on_disk.second);
    bool all_halted = true;
    bool some_halted = false;
    const std::vector<DistributedValidator>& all = deps_.folder.lock.validators;
    for (std::size_t i = 0; i < all.size(); ++i) {
        const PublicKey& key = all[i].key;
        const bool halted = deps_.quorum.is_halted(key);
        all_halted = all_halted && halted;
        if (!std::ranges::binary_search(deps_.validators.keys(), key)) missing.push_back(key);
        const std::optional<beacon::Validator> known = deps_.validators.find(key);
        if (!known || !needs_signatures(*known)) continue;
        some_halted = some_halted || halted;
        state.validators_in_use = i + 1;
    }
    if (has_receipt && has_receipt.value() && !all_halted) co_await halt_shares();
    // The halts count too, because the stop receipt may be on another machine.
    if (!has_receipt || has_receipt.value() || all_halted) {
        state.obstacles.add(Obstacle::kStopped);
        co_return state;
    }
    const protection::ChainTime now = protection::chain_time_at(deps_.cluster.chain, deps_.clock.now());
    co_await check_missing(std::move(missing), now.epoch);
    if (some_halted) state.obstacles.add(Obstacle::kHalts);
    if (missing_are_active_) state.obstacles.add(Obstacle::kMissingShares);
    co_return state;
}

// `stop` may have halted them at other protectors than this instance's, and the receipt lets the new shares sign.
Task<void> ShareWatch::halt_shares() {
    std::vector<PublicKey> keys;
    keys.reserve(deps_.folder.lock.validators.size());
    for (const DistributedValidator& validator : deps_.folder.lock.validators) keys.push_back(validator.key);
    const SteadyTime deadline = deps_.clock.steady() + deps_.nodes.spec().slot_duration() / 2;
    const Result<void> halted = co_await deps_.quorum.halt(protection::HaltReason::kReplaced, std::move(keys), deadline);
    if (!halted) log_error("Cannot halt the stopped shares; retrying in the next slot: {}", halted.error().message);
}

// The engine looks up only the validators whose shares it has. Those of exited validators may be deleted.
Task<void> ShareWatch::check_missing(std::vector<PublicKey> missing, Epoch epoch) {
    if (missing != missing_) {
        missing_ = missing;
        missing_checked_.reset();
        missing_are_active_ = !missing.empty();  // until a beacon node says otherwise
    }
    if (missing.empty() || missing_checked_ == epoch) co_return;
    const auto found = co_await deps_.nodes.validators(std::move(missing), deps_.nodes.spec().slot_duration() / 2);
    if (!found) co_return;
    missing_checked_ = epoch;
    missing_are_active_ = std::ranges::any_of(found.value(), needs_signatures);
}

}  // namespace holdfast::distributed
