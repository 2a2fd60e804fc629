#include "shared/validator/reports/sync_outcome.hpp"

#include <algorithm>
#include <cmath>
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

}  // namespace

void SyncOutcome::expect(Slot slot, const std::vector<beacon::SyncDuty>& members) {
    Entry entry;
    for (const beacon::SyncDuty& member : members)
        entry.seats.insert(entry.seats.end(), member.positions.begin(), member.positions.end());
    std::ranges::sort(entry.seats);
    entries_.insert_or_assign(slot, std::move(entry));
}

void SyncOutcome::on_aggregate(Slot slot, const std::vector<std::uint8_t>& bits) {
    const auto found = entries_.find(slot);
    if (found == entries_.end()) return;
    Entry& entry = found->second;
    entry.subcommittees = {};
    const std::uint64_t seats = bits.size() * 8;
    for (std::uint64_t seat = 0; seat < seats; ++seat) {
        SyncCounts& counted = entry.subcommittees.at(seat * duties::kSyncSubcommittees / seats);
        const bool ours = std::ranges::binary_search(entry.seats, seat);
        ++(ours ? counted.due : counted.network_due);
        if ((bits[seat / 8] & (1U << (seat % 8))) != 0) ++(ours ? counted.included : counted.network_included);
    }
}

void SyncOutcome::update(Slot now) {
    std::erase_if(entries_, [now](const auto& entry) { return entry.first + kWindowSlots < now || entry.first > now; });
    loss_.clear();
    for (std::size_t subcommittee = 0; subcommittee < duties::kSyncSubcommittees && loss_.empty(); ++subcommittee) {
        if (const std::optional<SyncCounts> lost = find_loss(subcommittee, now))
            loss_ = "on subnet " + std::to_string(subcommittee) + ", only " + lost->text();
    }
}

SyncCounts SyncOutcome::counts() const {
    SyncCounts sum;
    for (const auto& [slot, entry] : entries_) {
        for (const SyncCounts& counted : entry.subcommittees) sum.add(counted);
    }
    return sum;
}

// Tests each span of blocks that ends with the latest loss. As with attestations, a loss is over when the good blocks since are
// more than twice as many as lay between two lossy ones.
std::optional<SyncCounts> SyncOutcome::find_loss(std::size_t subcommittee, Slot now) const {
    SyncCounts sum;
    double blocks = 0;
    double lost = 0;
    double expected = 0;
    std::optional<std::size_t> good_since;
    std::size_t gap = 0;
    std::size_t longest_gap = 0;
    for (auto entry = entries_.rbegin(); entry != entries_.rend() && gap < kQuietBlocks; ++entry) {
        const SyncCounts& here = entry->second.subcommittees.at(subcommittee);
        if (here.due == 0 || here.network_due == 0) continue;
        const double ours = loss_rate(here.due, here.included);
        const double usual = std::max(kToleratedLossRate, loss_rate(here.network_due, here.network_included));
        if (usual > kNetworkLossRateMax) continue;
        if (sum.due == 0 && entry->first + kQuietBlocks < now) break;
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

}  // namespace holdfast::validator
