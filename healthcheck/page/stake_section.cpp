#include "healthcheck/page/stake_section.hpp"

#include <string_view>

#include "shared/base/time_text.hpp"
#include "shared/page/number_text.hpp"

namespace holdfast::healthcheck {

namespace {

struct StakeTile {
    std::string name{};
    std::string number{};
    std::string below{};
    bool good{true};
    std::string_view href{};
    std::string_view link{};
};

void write_stake_tile(page::Html& html, const StakeTile& tile) {
    html.element("li", {{"class", tile.good ? "tile" : "tile notice"}}, [&] {
        html.element("span", {{"class", "name"}}, tile.name);
        html.element("strong", {}, tile.number);
        html.element("span", {{"class", "faint"}}, tile.below);
        if (!tile.href.empty()) html.element("a", {{"href", tile.href}}, tile.link);
    });
}

StakeTile count_tile(const StakeSummary& stake, const StakeView& view) {
    StakeTile tile{"Validators", page::grouped_text(count_validators(stake))};
    for (const StatusGroup group : kStatusGroups) {
        const std::size_t count = count_validators(stake, group);
        if (count == 0) continue;
        tile.below += tile.below.empty() ? "" : ", ";
        tile.below += page::grouped_text(count) + " " + std::string{group_label(group)};
    }
    if (view.suspended > 0) tile.below += "; " + page::grouped_text(view.suspended) + " not signing";
    if (tile.below.empty()) tile.below = "no keys are loaded";
    tile.good = view.suspended == 0 && count_validators(stake, StatusGroup::kSlashed) == 0;
    if (view.links_to_list) {
        tile.href = "validators";
        tile.link = "List validators";
    }
    return tile;
}

StakeTile balance_tile(const StakeSummary& stake, const StakeView& view) {
    if (!stake.updated) return {"Total balance", "not known", "waiting for a beacon node", false};
    constexpr std::uint64_t kLargeGwei = 1'000'000'000'000;
    const int decimals = stake.balance.value >= kLargeGwei ? 2 : 4;
    return {"Total balance", stake.currency.text(static_cast<std::int64_t>(stake.balance.value), decimals),
            (stake.stale ? "stale: as of " : "as of ") + clock_text(*stake.updated, view.now) + " UTC", !stake.stale};
}

StakeTile income_tile(const StakeSummary& stake, const StakeView& view) {
    if (!view.has_earnings) return {"Income", "not recorded", "set --earnings-days to record it"};
    StakeTile tile{"Income", "none yet",           "an epoch's rewards are final two epochs later",
                   true,     "earnings?form=page", "Show earnings"};
    if (!stake.income) return tile;
    tile.number = income_text(stake.income->gwei, stake.currency);
    tile.name += ", last " + page::age_text(static_cast<std::int64_t>(stake.income->epochs) * view.epoch_duration);
    tile.below = "consensus layer only";
    if (stake.income->gaps > 0) tile.below += "; incomplete: no data for " + page::count_text(stake.income->gaps, "epoch");
    tile.good = stake.income->gwei >= 0 && stake.income->gaps == 0;
    return tile;
}

}  // namespace

std::string_view group_label(StatusGroup group) {
    return group == StatusGroup::kUnknown ? "without an index" : to_string(group);
}

std::string income_text(std::int64_t gwei, const page::Currency& currency) {
    constexpr std::int64_t kGweiPerEth = 1'000'000'000;
    return (gwei > 0 ? "+" : "") + currency.text(gwei, gwei >= kGweiPerEth || gwei <= -kGweiPerEth ? 4 : 6);
}

void write_stake(page::Html& html, const StakeSummary& stake, const StakeView& view) {
    html.element("section", {{"aria-labelledby", "stake"}}, [&] {
        html.element("h2", {{"id", "stake"}, {"class", "unseen"}}, "Stake");
        html.element("ul", {{"class", "tiles stake"}}, [&] {
            write_stake_tile(html, count_tile(stake, view));
            write_stake_tile(html, balance_tile(stake, view));
            write_stake_tile(html, income_tile(stake, view));
        });
    });
}

void write_staleness(page::Html& html, const StakeSummary& stake, WallTime now) {
    if (stake.stale) html.element("p", {{"class", "warning"}}, staleness_text(stake, now));
}

}  // namespace holdfast::healthcheck
