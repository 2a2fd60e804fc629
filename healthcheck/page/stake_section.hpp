// The stake summary shown on the status page and above the validator list. Pure.
#pragma once

#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>

#include "healthcheck/stake.hpp"
#include "shared/page/html.hpp"

namespace holdfast::healthcheck {

struct StakeView {
    WallTime now;
    Duration epoch_duration{};
    std::size_t suspended{0};  // active on the chain, but not signing here
    bool has_earnings{false};
    bool links_to_list{false};
};

// Three tiles: the number of validators, their total balance, and their recent income.
void write_stake(page::Html& html, const StakeSummary& stake, const StakeView& view);
// Writes a warning if the balances are stale.
void write_staleness(page::Html& html, const StakeSummary& stake, WallTime now);
// "active", "not on chain" and so on.
[[nodiscard]] std::string_view group_label(StatusGroup group);
// "+0.002413 ETH".
[[nodiscard]] std::string income_text(std::int64_t gwei, const page::Currency& currency);

}  // namespace holdfast::healthcheck
