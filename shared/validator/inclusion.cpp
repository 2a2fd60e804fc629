#include "shared/validator/inclusion.hpp"

#include <algorithm>
#include <utility>

#include "shared/base/bounded_sleep.hpp"
#include "shared/base/log.hpp"
#include "shared/base/tick.hpp"

namespace holdfast::validator {

namespace {

// A block that no node has (many don't keep the chain's first one) is asked for again after so many slots.
constexpr std::uint64_t kNobodyHasIt = 8;

}  // namespace

InclusionCheck::InclusionCheck(Clock& clock, beacon::BeaconNodes& nodes, const ethereum::SlotClock& slots, InclusionHooks hooks)
    : clock_{clock}, nodes_{nodes}, slots_{slots}, hooks_{std::move(hooks)}, book_{nodes.spec().slots_per_epoch()} {}

void InclusionCheck::expect(const ethereum::AttestationData& data, const std::vector<beacon::AttesterDuty>& duties) {
    book_.expect(data, duties);
}

void InclusionCheck::watch(Epoch epoch, std::vector<beacon::AttesterDuty> duties) {
    book_.watch(epoch, std::move(duties));
    presences_.insert_or_assign(epoch, std::nullopt);
}

std::optional<InclusionBook::Presence> InclusionCheck::presence(Epoch epoch) const {
    const auto found = presences_.find(epoch);
    return found == presences_.end() ? std::nullopt : found->second;
}

void InclusionCheck::end_watch(Epoch epoch) {
    book_.end_watch(epoch);
    presences_.erase(epoch);
}

void InclusionCheck::look_who_votes() {
    for (auto& [epoch, presence] : presences_) {
        if (!presence) presence = book_.presence(epoch);
    }
}

// Once a slot, when its own duties are done.
Task<void> InclusionCheck::run() {
    const Duration slot_duration = nodes_.spec().slot_duration();
    for (;;) {
        const Slot slot = slots_.slot_at(clock_.now());
        co_await sleep_until(clock_, at_slot_tick(clock_, slots_.start_of(slot) + slot_duration * 3 / 4, slot_duration));
        co_await fetch_missing();
        look_who_votes();
        book_.forget(slots_.slot_at(clock_.now()));
        count_votes(slots_.slot_at(clock_.now()));
        fetched_.notify_all();
        co_await sleep_until_at_most(clock_, slots_.start_of(slot + 1), slot_duration / 4);
    }
}

Task<void> InclusionCheck::fetch_missing() {
    for (;;) {
        const std::optional<Root> root = book_.missing_block();
        const Slot now = slots_.slot_at(clock_.now());
        if (!root || (*root == nobody_has_ && now < ask_again_)) co_return;
        const SteadyTime deadline = clock_.steady() + nodes_.spec().slot_duration() / 4;
        const Result<beacon::ChainBlock> block = co_await nodes_.first(&beacon::BeaconNode::block, deadline, to_hex(*root));
        if (!block) {
            if (block.error().code == ErrorCode::kNotFound) {
                nobody_has_ = *root;
                ask_again_ = now + kNobodyHasIt;
            }
            // Again in the next slot: newer ones come before it.
            log_debug("Cannot fetch block {}: {}", to_hex(*root), block.error().message);
            co_return;
        }
        book_.on_block(*root, block.value());
    }
}

// A few at most: what was left out while this machine slept comes later.
void InclusionCheck::count_votes(Slot now) {
    for (int slots = 0; slots < 3; ++slots) {
        const std::optional<EpochParticipation> epoch = book_.count_votes(now);
        if (epoch && hooks_.on_votes) hooks_.on_votes(*epoch);
    }
}

}  // namespace holdfast::validator
