// Whether our sync committee messages reach the blocks, beside those of the other members. Each subcommittee is judged alone,
// because it has its own subnet and its own aggregators. No I/O.
#pragma once

#include <array>
#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "shared/duties/sync_committee/sync_members.hpp"
#include "shared/validator/reports/outcome.hpp"

namespace holdfast::validator {

class SyncOutcome {
public:
    static constexpr std::uint64_t kWindowSlots = 64;

    // We have published the messages of `slot` for these members, or failed to.
    void expect(Slot slot, const std::vector<beacon::SyncDuty>& members);
    // The sync committee bits of the chain's block in the slot after `slot`. A slot without such a block costs nothing.
    void on_aggregate(Slot slot, const std::vector<std::uint8_t>& bits);
    // Call once a slot.
    void update(Slot now);

    [[nodiscard]] SyncCounts counts() const;
    // Describes a continuing loss; empty if there is none.
    [[nodiscard]] const std::string& loss() const { return loss_; }

private:
    struct Entry {
        std::vector<std::uint64_t> seats{};
        std::array<SyncCounts, duties::kSyncSubcommittees> subcommittees{};
    };

    std::map<Slot, Entry> entries_;
    std::string loss_;

    // The counts of the slots that show a continuing loss.
    [[nodiscard]] std::optional<SyncCounts> find_loss(std::size_t subcommittee, Slot now) const;
};

}  // namespace holdfast::validator
