#include "instance/notify/milestones.hpp"

#include <algorithm>
#include <string>

#include "shared/base/time_text.hpp"

namespace holdfast::instance {

namespace {

constexpr Duration kBatchInterval = std::chrono::hours{1};
constexpr std::size_t kNamedValidatorsMax = 5;

// "validator 7 exited in epoch 9", or "12 validators (1, 2, 3, 4, 5 and 7 more) exited in epochs 9 to 10"
std::string describe_batch(const std::vector<Milestone>& batch, const std::string& verb) {
    std::string names;
    for (std::size_t i = 0; i < std::min(batch.size(), kNamedValidatorsMax); ++i)
        names += (i == 0 ? "" : ", ") + std::to_string(batch[i].validator.value);
    if (batch.size() > kNamedValidatorsMax) names += " and " + std::to_string(batch.size() - kNamedValidatorsMax) + " more";
    const auto [first, last] = std::ranges::minmax(batch, {}, &Milestone::epoch);
    return (batch.size() == 1 ? "validator " + names : std::to_string(batch.size()) + " validators (" + names + ")") + " " +
           verb + (first.epoch == last.epoch ? " in epoch " : " in epochs " + std::to_string(first.epoch.value) + " to ") +
           std::to_string(last.epoch.value);
}

// "2026-11-21 10:30:00 UTC"
std::string milestone_time(WallTime when) {
    std::string text = time_text(when);
    std::ranges::replace(text, 'T', ' ');
    return text.substr(0, text.find('.')) + " UTC";
}

}  // namespace

void MilestoneBatches::skip_through(std::optional<Epoch> epoch) { through_ = std::max(through_, epoch); }

std::vector<Milestone> MilestoneBatches::take(std::vector<Milestone> recent, SteadyTime now) {
    std::erase_if(recent, [this](const Milestone& one) { return one.epoch <= through_; });
    if (recent.empty() || (last_batch_ && now - *last_batch_ < kBatchInterval)) return {};
    last_batch_ = now;
    through_ = std::ranges::max(recent, {}, &Milestone::epoch).epoch;
    return recent;
}

Notification activation_notice(const std::vector<Milestone>& batch) {
    return {"validator", Severity::kInfo, describe_batch(batch, "became active")};
}

Notification exit_notice(const std::vector<Milestone>& batch, WallTime now) {
    const WallTime end = std::ranges::max(batch, {}, &Milestone::duties_end).duties_end;
    const WallTime latest = std::ranges::max(batch, {}, &Milestone::latest_end).latest_end;
    std::string text = describe_batch(batch, "exited") + (batch.size() == 1 ? "; its" : "; their") + " last duty ";
    if (latest <= now) {
        text += "ended at " + milestone_time(end);
    } else if (latest == end) {
        text += "is in a sync committee and ends at " + milestone_time(end) + ". Keep Holdfast running until then";
    } else {
        text += "may be in a sync committee, and ends by " + milestone_time(latest) +
                ". Keep Holdfast running until `holdfast validators` says done";
    }
    return {"validator", Severity::kInfo, text};
}

}  // namespace holdfast::instance
