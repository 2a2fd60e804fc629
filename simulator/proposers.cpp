#include "simulator/proposers.hpp"

#include <algorithm>
#include <optional>

#include "shared/base/random.hpp"
#include "simulator/digest.hpp"

namespace holdfast::sim {
namespace {

constexpr std::uint64_t kStrangers = 1000;

std::uint64_t number_of(const Root& root) {
    std::uint64_t number = 0;
    for (std::size_t i = 0; i < 8; ++i) number = (number << 8U) | root.bytes[i];
    return number;
}

// By a random number; nothing if there is none to draw.
std::optional<ValidatorIndex> one_of_ours(const ChainConfig& config, std::uint64_t number) {
    const IndexRange all = config.ours.count == 0 ? config.keyed() : config.ours;
    const std::uint64_t gap = std::clamp(config.not_ours.first, all.first, all.end());
    const std::uint64_t gap_length = std::clamp(config.not_ours.end(), all.first, all.end()) - gap;
    if (gap_length == all.count) return std::nullopt;
    const std::uint64_t index = all.first + number % (all.count - gap_length);
    return ValidatorIndex{index < gap ? index : index + gap_length};
}

}  // namespace

ValidatorIndex proposer_of(const ChainConfig& config, Slot slot, const Root& dependent_root, const ExitQueue& exits) {
    const std::uint64_t number = number_of(digest("proposer", {config.seed, slot.value}, dependent_root));
    const ValidatorIndex stranger{config.keyed().end() + number % kStrangers};
    const bool periodic = config.proposals_of_ours > 0 && slot.value % config.proposals_of_ours == 0;
    const bool ours = (periodic || config.slots_of_ours.contains(slot)) && slot >= config.start_slot;
    if (!ours || config.slots_of_others.contains(slot)) return stranger;
    const ValidatorIndex drawn = one_of_ours(config, number).value_or(stranger);
    return exits.is_active(drawn.value, config.epoch_of(slot)) ? drawn : stranger;
}

PublicKey key_of_stranger(ValidatorIndex index) {
    const Root first = digest("stranger", {index.value});
    const Root second = digest("stranger", {index.value}, first);
    PublicKey key;
    std::copy_n(first.bytes.begin(), 32, key.bytes.begin());
    std::copy_n(second.bytes.begin(), 16, key.bytes.begin() + 32);
    return key;
}

std::vector<ValidatorIndex> sync_committee(const ChainConfig& config, Epoch epoch, const ExitQueue& exits) {
    const std::uint64_t period = epoch.value / config.epochs_per_sync_period;
    SeededRandom random{number_of(digest("sync", {config.seed, period}))};
    std::vector<ValidatorIndex> members(config.sync_committee_size);
    for (ValidatorIndex& member : members)
        member = ValidatorIndex{config.first_index + random.below(config.validators + config.others)};
    for (std::uint64_t seat = 0; config.sync_seats && seat < members.size(); ++seat) {
        const bool ours = seat < *config.sync_seats;
        members[seat] = ValidatorIndex{ours ? config.first_index + seat % config.validators : config.keyed().end() + seat};
    }
    const Epoch selected{(std::max<std::uint64_t>(period, 1) - 1) * config.epochs_per_sync_period};
    for (std::uint64_t seat = 0; seat < members.size(); ++seat) {
        if (!exits.is_active(members[seat].value, selected)) members[seat] = ValidatorIndex{config.keyed().end() + seat};
    }
    return members;
}

}  // namespace holdfast::sim
