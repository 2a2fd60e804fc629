#include "healthcheck/last_duty_text.hpp"

#include <optional>

#include "shared/base/time_text.hpp"
#include "shared/page/number_text.hpp"

namespace holdfast::healthcheck {

namespace {

std::optional<WallTime> plausible_start(Epoch epoch, const EpochDates& dates) {
    if (epoch.value > static_cast<std::uint64_t>(std::chrono::days{36'500} / dates.epoch_duration)) return std::nullopt;
    return dates.genesis + static_cast<std::int64_t>(epoch.value) * dates.epoch_duration;
}

}  // namespace

std::string EpochDates::date(Epoch epoch, DateOf kind) const {
    const std::optional<WallTime> start = plausible_start(epoch, *this);
    if (!start) return "epoch " + to_string(epoch);
    const std::string text =
        time_text(kind == DateOf::kStart ? *start : WallTime{std::chrono::ceil<std::chrono::minutes>(*start)});
    return text.substr(0, 10) + " " + text.substr(11, 5) + " UTC";
}

std::string EpochDates::date_in_full(Epoch epoch, DateOf kind) const {
    const std::optional<WallTime> start = plausible_start(epoch, *this);
    return date(epoch, kind) + (start ? " (epoch " + to_string(epoch) + ", in " + page::age_text(*start - now) + ")" : "");
}

std::string last_duty_text(const validator::LastDuty& last, Epoch now, const EpochDates& dates) {
    if (last.done(now)) return "Its last duty has ended, and its key can be removed.";
    std::string text;
    if (last.end > now) {
        text = std::string{last.sync_committee ? "It was selected for a sync committee, so its last " : "Its last "} +
               (last.certain() ? "" : "known ") + "duty ends at " + dates.date_in_full(last.end) + ". ";
    }
    if (last.certain()) return text + "Keep it running until then.";
    text += "It may still have to serve in a sync committee until " + dates.date(last.latest_end);
    if (now > last.known_from) return text + "; its membership is not known. Keep it running.";
    return text + "; that will be known at " + dates.date(last.known_from + 1) + ". Keep it running.";
}

}  // namespace holdfast::healthcheck
