#include "instance/earnings/duty_miss.hpp"

#include <spdlog/fmt/fmt.h>

#include <algorithm>
#include <limits>

#include "shared/base/text.hpp"
#include "shared/page/number_text.hpp"

namespace holdfast::instance {

DutyMiss to_miss(const duties::DutyOutcome& outcome, Epoch epoch) {
    constexpr std::size_t kDetailBytesMax = 200;
    return {epoch,
            outcome.slot,
            std::string{duties::to_string(outcome.kind)},
            std::string{outcome.reason ? duties::code_of(*outcome.reason) : ""},
            shortened(outcome.detail, kDetailBytesMax),
            outcome.validators,
            outcome.validators.empty() ? outcome.count : 0};
}

std::string reason_text(std::string_view reason) {
    if (reason.empty()) return "no reason was recorded, as when this instance is not running";
    const auto reasons = duties::missed_reasons();
    const auto found = std::ranges::find(reasons, reason, &duties::MissedReasonText::code);
    return found == reasons.end() ? page::code_text(reason) : std::string{found->summary};
}

std::string duty_text(std::string_view duty) {
    std::string text{duty};
    std::ranges::replace(text, '-', ' ');
    return text;
}

void write_reason_members(JsonWriter& json, std::string_view duty, std::string_view reason) {
    json.member("duty", duty);
    json.member("reason", reason.empty() ? std::nullopt : std::optional{reason});
    json.member("reason_text", reason_text(reason));
}

void write_miss_members(JsonWriter& json, const DutyMiss& miss) {
    json.member("epoch", miss.epoch);
    json.member("slot", miss.slot);
    write_reason_members(json, miss.duty, miss.reason);
    json.member("detail", miss.detail.empty() ? std::nullopt : std::optional{miss.detail});
}

std::string block_value_text(beacon::Wei value, bool gnosis) {
    const beacon::Wei gwei = std::min<beacon::Wei>(value / 1'000'000'000, std::numeric_limits<std::int64_t>::max() / 2);
    return page::eth_text(static_cast<std::int64_t>(gwei), 6) + (gnosis ? " xDAI" : " ETH");
}

std::string wei_digits(beacon::Wei value) { return fmt::format("{}", value); }

}  // namespace holdfast::instance
