#include "healthcheck/stake.hpp"

#include "shared/base/time_text.hpp"

namespace holdfast::healthcheck {

StatusGroup group_of_status(std::string_view status) {
    if (status.ends_with("_slashed")) return StatusGroup::kSlashed;
    if (status.starts_with("active")) return StatusGroup::kActive;
    if (status.starts_with("pending")) return StatusGroup::kPending;
    if (status.starts_with("exited") || status.starts_with("withdrawal")) return StatusGroup::kExited;
    return status == "disabled" ? StatusGroup::kDisabled : StatusGroup::kUnknown;
}

std::string_view to_string(StatusGroup group) {
    switch (group) {
        case StatusGroup::kActive: return "active";
        case StatusGroup::kPending: return "pending";
        case StatusGroup::kExited: return "exited";
        case StatusGroup::kSlashed: return "slashed";
        case StatusGroup::kDisabled: return "disabled";
        case StatusGroup::kUnknown: break;
    }
    return "unknown";
}

std::size_t count_validators(const StakeSummary& stake, std::optional<StatusGroup> only) {
    std::size_t sum = 0;
    for (const auto& [status, count] : stake.by_status) {
        if (!only || group_of_status(status) == *only) sum += count;
    }
    return sum;
}

std::string staleness_text(const StakeSummary& stake, WallTime now) {
    if (!stake.stale) return {};
    if (!stake.updated) return "Balances are not known yet: no beacon node has reported them since the start.";
    return "Balances and statuses are stale: no synced beacon node responds. They were last updated at " +
           clock_text(*stake.updated, now) + " UTC.";
}

void write_stake_members(JsonWriter& json, const StakeSummary& stake) {
    json.count("validators", count_validators(stake));
    json.object("by_status", [&] {
        for (const auto& entry : stake.by_status) json.count(entry.first, entry.second);
    });
    json.member("balance_gwei", stake.updated ? std::optional{stake.balance} : std::nullopt);
    json.member("unit", stake.currency.unit);
    json.count("unit_scale", static_cast<std::uint64_t>(stake.currency.scale));
    json.member("updated", stake.updated);
    json.member("stale", stake.stale);
    json.member("first_activation", stake.first_activation);
    if (stake.last_duty) {
        json.object("last_duty", [&] {
            json.member("end", stake.last_duty->end);
            json.member("sync_committee", stake.last_duty->sync_committee);
            json.member("latest_end", stake.last_duty->latest_end);
        });
    } else {
        json.null("last_duty");
    }
    if (!stake.income) return json.null("income");
    json.object("income", [&] {
        json.member("gwei", std::to_string(stake.income->gwei));
        json.count("epochs", stake.income->epochs);
        json.count("gaps", stake.income->gaps);
    });
}

}  // namespace holdfast::healthcheck
