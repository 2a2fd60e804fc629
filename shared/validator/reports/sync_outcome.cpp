#include "shared/validator/reports/sync_outcome.hpp"

#include <algorithm>
#include <cmath>
#include <optional>
#include <utility>

namespace holdfast::validator {

namespace {

// A healthy member may lose this share, even if the others lose nothing: its node sees some blocks just after the deadline.
constexpr double kToleratedLossRate = 0.15;
// If the others lose more, the block was late or its aggregate poor, and it says nothing about our messages.
constexpr double kNetworkLossRateMax = 0.75;
// A loss counts if it is less likely than this at the others' rate. A total loss on a healthy chain takes eight blocks.
constexpr double kChanceMax = 1e-6;
// So many blocks without a loss separate two faults. So many slots without a judged block end one, as when the seat has ended.
constexpr std::size_t kQuietBlocks = 8;

double loss_rate(std::size_t due, std::size_t included) {
    return static_cast<double>(due - included) / static_cast<double>(due);
}

// The Chernoff bound for losing `lost` of `blocks` where `expected` is the mean. Our members sign alike, so a block is one
// trial.
double chance_of_loss(double blocks, double lost, double expected) {
    if (lost <= expected) return 1;
    return std::pow(expected / lost, lost) *
           (lost < blocks ? std::pow((blocks - expected) / (blocks - lost), blocks - lost) : 1);
}

bool is_in_sync_window(Slot slot, Slot now) { return slot <= now && now <= slot + kSyncWindowSlots; }

// Tests each span of blocks that ends with the latest loss. As with attestations, a loss is over when the good blocks since are
// more than twice as many as lay between two lossy ones.
std::optional<SyncCounts> find_subnet_loss(std::span<const SlotFigures> slots, std::size_t subcommittee, Slot now) {
    SyncCounts sum;
    double blocks = 0;
    double lost = 0;
    double expected = 0;
    std::optional<std::size_t> good_since;
    std::size_t gap = 0;
    std::size_t longest_gap = 0;
    for (auto entry = slots.rbegin(); entry != slots.rend() && gap < kQuietBlocks; ++entry) {
        const SyncCounts& here = entry->tried_sync.at(subcommittee);
        if (!is_in_sync_window(entry->slot, now) || here.due == 0 || here.network_due == 0) continue;
        const double ours = loss_rate(here.due, here.included);
        const double usual = std::max(kToleratedLossRate, loss_rate(here.network_due, here.network_included));
        if (usual > kNetworkLossRateMax) continue;
        if (sum.due == 0 && entry->slot + kQuietBlocks < now) break;
        sum.add(here);
        if (ours <= usual) {
            ++gap;
        } else if (good_since) {
            longest_gap = std::max(longest_gap, std::exchange(gap, 0));
        } else {
            good_since = std::exchange(gap, 0);
        }
        if (!good_since) continue;
        blocks += 1;
        lost += ours;
        expected += usual;
        if (*good_since <= 2 * longest_gap && chance_of_loss(blocks, lost, expected) < kChanceMax) return sum;
    }
    return std::nullopt;
}

}  // namespace

SyncCounts count_sync_messages(std::span<const SlotFigures> slots, Slot now) {
    SyncCounts sum;
    for (const SlotFigures& slot : slots) {
        if (is_in_sync_window(slot.slot, now)) sum.add(slot.sync);
    }
    return sum;
}

std::string find_sync_loss(std::span<const SlotFigures> slots, Slot now) {
    for (std::size_t subcommittee = 0; subcommittee < duties::kSyncSubcommittees; ++subcommittee) {
        if (const std::optional<SyncCounts> lost = find_subnet_loss(slots, subcommittee, now))
            return "on subnet " + std::to_string(subcommittee) + ", only " + lost->text();
    }
    return {};
}

}  // namespace holdfast::validator
