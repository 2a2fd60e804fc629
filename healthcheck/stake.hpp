// The totals over an instance's validators, as /status and the pages show them.
#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>

#include "shared/base/json_writer.hpp"
#include "shared/base/time.hpp"
#include "shared/base/types.hpp"
#include "shared/page/number_text.hpp"

namespace holdfast::healthcheck {

struct RecentIncome {
    std::int64_t gwei{0};     // rewards minus penalties
    std::uint64_t epochs{0};  // the length of the period
    std::uint64_t gaps{0};    // epochs of the period whose income is unknown
};

// The end of all duties.
struct DutiesEnd {
    WallTime end{};              // of the known duties
    bool sync_committee{false};  // the last of them is a sync committee's
    WallTime latest_end{};       // later than `end` while a validator may be in a sync committee that is not known yet
};

struct StakeSummary {
    // Validators by their Beacon API status; keys that are not on the chain count as "unknown", disabled keys as "disabled".
    std::map<std::string, std::size_t> by_status{};
    Gwei balance{};
    std::optional<WallTime> updated{};     // when a beacon node last reported the balances; empty until then
    bool stale{false};                     // no beacon node is usable, or the update of this epoch is overdue
    std::optional<RecentIncome> income{};  // empty until income is recorded
    page::Currency currency{};
    // The earliest scheduled activation. Set only while no validator is active_ongoing.
    std::optional<WallTime> first_activation{};
    // Set once every validator has an exit epoch. Keys without an index do not count, and may still be activated.
    std::optional<DutiesEnd> last_duty{};
};

// The coarse states by which validators are counted and filtered.
enum class StatusGroup : std::uint8_t { kActive, kPending, kExited, kSlashed, kUnknown, kDisabled };
inline constexpr std::array kStatusGroups{StatusGroup::kActive,  StatusGroup::kPending, StatusGroup::kExited,
                                          StatusGroup::kSlashed, StatusGroup::kUnknown, StatusGroup::kDisabled};
// `status` is a key of StakeSummary::by_status.
[[nodiscard]] StatusGroup group_of_status(std::string_view status);
// "active", "pending", "exited", "slashed", "unknown", "disabled".
[[nodiscard]] std::string_view to_string(StatusGroup group);

[[nodiscard]] std::size_t count_validators(const StakeSummary& stake, std::optional<StatusGroup> only = std::nullopt);
// Why balances and statuses may be out of date, as a sentence; empty if they are current.
[[nodiscard]] std::string staleness_text(const StakeSummary& stake, WallTime now);
// Writes the fields into the object that is open in `json`.
void write_stake_members(JsonWriter& json, const StakeSummary& stake);

}  // namespace holdfast::healthcheck
