#include "instance/distributed/share_watch.hpp"

#include <algorithm>
#include <utility>

#include "shared/base/log.hpp"
#include "shared/distributed/dkg/added_validators.hpp"
#include "shared/distributed/reshare/past_shares.hpp"
#include "shared/protection/import_check.hpp"

namespace holdfast::instance {

namespace {

// Records that are read per slot. An import or a new database blocks all shares alike; a single one is found in its turn.
constexpr std::size_t kRecordsPerSlot = 4;

// A slashed validator stays halted, and its attestations no longer count.
bool needs_signatures(const beacon::Validator& validator) {
    return validator.status.starts_with("active") && validator.status != "active_slashed";
}

// Whether a protector with this record refuses current duties that the share has not signed here. A floor has no signing root.
bool is_blocked(const protection::ValidatorRecord& record, const protection::ChainTime& now) {
    const auto& attestation = record.attestation;
    const auto& block = record.block;
    return (record.bound.is_set() && record.bound.target >= now.epoch) ||
           (attestation && attestation->signing_root.is_zero() && attestation->target >= now.epoch) ||
           (block && block->signing_root.is_zero() && block->slot >= now.slot);
}

}  // namespace

Task<ShareWatch::State> ShareWatch::look() {
    using distributed::Obstacle;
    auto work = [&folder = deps_.folder] {
        return std::pair{distributed::has_stopped(folder), distributed::read_added_validators(folder.path)};
    };
    auto on_disk = co_await deps_.workers.run(std::move(work));
    const Result<bool>& has_receipt = on_disk.first;
    State state;
    std::vector<PublicKey> missing = std::move(on_disk.second);
    std::vector<PublicKey> active_shares;
    bool all_halted = true;
    bool some_halted = false;
    const std::vector<distributed::DistributedValidator>& all = deps_.folder.lock.validators;
    for (std::size_t i = 0; i < all.size(); ++i) {
        const PublicKey& key = all[i].key;
        const bool halted = deps_.quorum.is_halted(key);
        all_halted = all_halted && halted;
        if (!std::ranges::binary_search(deps_.validators.keys(), key)) missing.push_back(key);
        const std::optional<beacon::Validator> known = deps_.validators.find(key);
        if (!known || !needs_signatures(*known)) continue;
        some_halted = some_halted || halted;
        active_shares.push_back(all[i].public_shares[deps_.folder.node]);
        state.validators_in_use = i + 1;
    }
    if (has_receipt && has_receipt.value() && !all_halted) co_await halt_shares();
    // The halts count too, because the stop receipt may be on another machine.
    if (!has_receipt || has_receipt.value() || all_halted) {
        state.obstacles.add(Obstacle::kStopped);
        co_return state;
    }
    const protection::ChainTime now = protection::chain_time_at(deps_.cluster.chain, deps_.clock.now());
    co_await check_records(std::move(active_shares), now);
    co_await check_missing(std::move(missing), now.epoch);
    if (some_halted) state.obstacles.add(Obstacle::kHalts);
    if (missing_are_active_) state.obstacles.add(Obstacle::kMissingShares);
    if (is_blocked_) state.obstacles.add(Obstacle::kRecords);
    co_return state;
}

// `stop` may have halted them at other protectors than this instance's, and the receipt lets the new shares sign.
Task<void> ShareWatch::halt_shares() {
    std::vector<PublicKey> keys;
    for (const distributed::DistributedValidator& validator : deps_.folder.lock.validators) keys.push_back(validator.key);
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

Task<void> ShareWatch::check_records(std::vector<PublicKey> shares, protection::ChainTime now) {
    std::vector<PublicKey> sample;
    for (std::size_t i = 0; i < std::min(kRecordsPerSlot, shares.size()); ++i)
        sample.push_back(shares[(next_sample_ + i) % shares.size()]);
    if (sample.empty()) {
        is_blocked_ = false;
        co_return;
    }
    auto call = protection::records_call(sample);
    protection::CallOptions options{.timeout = deps_.nodes.spec().slot_duration() / 2};
    const auto replies = co_await protectors_.send(std::move(call), std::move(options));
    // Too few protectors are an obstacle of their own.
    if (protection::count_ok(replies) < deps_.cluster.quorum) co_return;
    is_blocked_ = std::ranges::any_of(sample, [&](const PublicKey& share) {
        const auto would_approve = [&](const protection::Reply<protection::RecordList>& reply) {
            return reply.ok && std::ranges::none_of(reply.value, [&](const auto& entry) {
                       return entry.key == share && is_blocked(entry.record, now);
                   });
        };
        return static_cast<std::size_t>(std::ranges::count_if(replies, would_approve)) < deps_.cluster.quorum;
    });
    // A blocked sample is read again until the block ends.
    if (!is_blocked_) next_sample_ += kRecordsPerSlot;
}

}  // namespace holdfast::instance
