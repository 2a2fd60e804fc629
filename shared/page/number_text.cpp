#include "shared/page/number_text.hpp"

#include <algorithm>
#include <array>
#include <cstdio>

namespace holdfast::page {

std::string age_text(Duration age) {
    const auto seconds = std::max<std::int64_t>(std::chrono::duration_cast<std::chrono::seconds>(age).count(), 0);
    constexpr std::int64_t kMinute = 60;
    constexpr std::int64_t kHour = 60 * kMinute;
    constexpr std::int64_t kDay = 24 * kHour;
    if (seconds < 2 * kMinute) return std::to_string(seconds) + " s";
    if (seconds < 2 * kHour) return std::to_string(seconds / kMinute) + " min";
    if (seconds < 2 * kDay) return std::to_string(seconds / kHour) + " h";
    return std::to_string(seconds / kDay) + " days";
}

std::string ms_text(double milliseconds) {
    std::array<char, 40> text{};
    std::snprintf(text.data(), text.size(), milliseconds < 10 ? "%.1f ms" : "%.0f ms", milliseconds);
    return text.data();
}

std::string eth_text(std::int64_t gwei, int decimals) {
    constexpr int kGweiDigits = 9;
    decimals = std::clamp(decimals, 1, kGweiDigits);
    std::uint64_t step = 1;
    for (int i = decimals; i < kGweiDigits; ++i) step *= 10;
    const std::uint64_t steps_per_eth = 1'000'000'000 / step;
    const std::uint64_t magnitude = gwei < 0 ? 0 - static_cast<std::uint64_t>(gwei) : static_cast<std::uint64_t>(gwei);
    const std::uint64_t steps = (magnitude + step / 2) / step;
    const std::string fraction = std::to_string(steps_per_eth + steps % steps_per_eth).substr(1);
    return (gwei < 0 && steps > 0 ? "-" : "") + grouped_text(steps / steps_per_eth) + "." + fraction;
}

Currency Currency::of_chain(const std::map<std::string, std::string>& spec) {
    const auto is_gnosis = [&spec](const char* name) {
        const auto found = spec.find(name);
        return found != spec.end() && (found->second == "gnosis" || found->second == "chiado");
    };
    return is_gnosis("PRESET_BASE") || is_gnosis("CONFIG_NAME") ? Currency{"GNO", 32} : Currency{};
}

std::string grouped_text(std::uint64_t number) {
    std::string text = std::to_string(number);
    for (std::size_t end = text.size(); end > 3; end -= 3) text.insert(end - 3, ",");
    return text;
}

std::string code_text(std::string_view code) {
    std::string text{code};
    std::ranges::replace(text, '_', ' ');
    return text;
}

}  // namespace holdfast::page
