#include "simulator/committees.hpp"

#include <algorithm>
#include <limits>
#include <utility>

#include "shared/base/assert.hpp"
#include "shared/base/random.hpp"
#include "simulator/digest.hpp"

namespace holdfast::sim {
namespace {

constexpr std::uint32_t kNoPlace = std::numeric_limits<std::uint32_t>::max();

// `count` different places below `active`, in ascending order.
std::vector<std::uint32_t> draw_places(std::size_t count, std::uint64_t active, Random& random) {
    std::vector<std::uint32_t> places(count);
    for (std::uint32_t& place : places) place = static_cast<std::uint32_t>(random.below(active - count + 1));
    std::ranges::sort(places);
    for (std::uint32_t i = 0; i < count; ++i) places[i] += i;
    return places;
}

}  // namespace

Committees::Committees(const ChainConfig& config, Epoch epoch, const Root& dependent_root, const std::set<std::uint64_t>& left)
    : first_slot_{config.first_slot(epoch)},
      slots_{config.slots_per_epoch},
      keyed_{config.keyed()},
      active_{config.validators - left.size() + config.others_in(epoch)},
      per_slot_{std::clamp<std::uint64_t>(active_ / slots_ / config.target_committee_size, 1, config.max_committees_per_slot)},
      places_(config.validators, kNoPlace) {
    for (std::uint64_t validator = keyed_.first; validator < keyed_.end(); ++validator) {
        if (!left.contains(validator)) shuffled_.push_back(static_cast<std::uint32_t>(validator));
    }
    SeededRandom random{draw("shuffle", {config.seed, epoch.value}, dependent_root)};
    for (std::size_t i = shuffled_.size(); i > 1; --i) std::swap(shuffled_[i - 1], shuffled_[random.below(i)]);
    const std::vector<std::uint32_t> places = draw_places(shuffled_.size(), active_, random);
    for (std::size_t i = 0; i < shuffled_.size(); ++i) places_[shuffled_[i] - keyed_.first] = places[i];
}

std::uint64_t Committees::start(std::uint64_t number) const { return active_ * number / (slots_ * per_slot_); }

bool Committees::has(ValidatorIndex validator) const {
    HOLDFAST_ASSERT(keyed_.contains(validator.value));
    return place_of(validator.value) != kNoPlace;
}

Duty Committees::duty(ValidatorIndex validator) const {
    HOLDFAST_ASSERT(has(validator));
    const std::uint64_t place = place_of(validator.value);
    // The inverse of start() up to rounding; the loop corrects that.
    std::uint64_t number = place * slots_ * per_slot_ / active_;
    while (start(number + 1) <= place) ++number;
    return {first_slot_ + number / per_slot_, CommitteeIndex{number % per_slot_}, start(number + 1) - start(number), per_slot_,
            place - start(number)};
}

std::span<const std::uint32_t> Committees::attesters(Slot slot) const {
    HOLDFAST_ASSERT(slot >= first_slot_ && slot - first_slot_ < slots_);
    const std::uint64_t number = (slot - first_slot_) * per_slot_;
    const auto from = [this](std::uint64_t place) {
        return std::ranges::partition_point(shuffled_, [&](std::uint32_t validator) { return place_of(validator) < place; });
    };
    return {from(start(number)), from(start(number + per_slot_))};
}

std::uint64_t Committees::length(Slot slot, CommitteeIndex committee) const {
    const std::uint64_t number = (slot - first_slot_) * per_slot_ + committee.value;
    return start(number + 1) - start(number);
}

}  // namespace holdfast::sim
