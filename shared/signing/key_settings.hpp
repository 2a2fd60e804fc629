// The block proposal settings that are configured for one key.
#pragma once

#include <cstdint>
#include <optional>
#include <string_view>

#include "shared/base/result.hpp"
#include "shared/base/types.hpp"
#include "shared/signing/builder_settings.hpp"

namespace holdfast::signing {

// The boost factor that always selects the builder's block. With 100 the bid counts at face value; with 0 the builder's block
// is only a fallback.
inline constexpr std::uint64_t kBuilderAlways = ~std::uint64_t{0};

// The operator's decision between a configured gas limit and the chain's schedule.
enum class GasLimitSource : std::uint8_t { kSchedule, kConfigured };
// "schedule" or "configured".
[[nodiscard]] std::string_view to_string(GasLimitSource source);
[[nodiscard]] Result<GasLimitSource> parse_gas_limit_source(std::string_view text);

struct KeySettings {
    std::optional<Address> fee_recipient{};
    std::optional<std::uint64_t> gas_limit{};
    std::optional<Root> graffiti{};  // 32 bytes, padded with zeros
    std::optional<bool> builder{};   // register with builders and use their blocks
    std::optional<std::uint64_t> builder_boost_factor{};
    std::optional<BuilderSettings> builder_config{};
    std::optional<bool> strict_fee_recipient{};        // propose no block that pays another address
    std::optional<GasLimitSource> gas_limit_source{};  // only among the defaults

    [[nodiscard]] bool empty() const { return *this == KeySettings{}; }
    // Fills the unset fields from `weaker`.
    void fill_up(const KeySettings& weaker);
    friend bool operator==(const KeySettings&, const KeySettings&) = default;
};

// Like ethereum::parse_address, but also returns kInvalidArgument for the zero address.
[[nodiscard]] Result<Address> parse_fee_recipient(std::string_view text);
// At most 32 bytes of UTF-8.
[[nodiscard]] Result<Root> parse_graffiti(std::string_view text);

}  // namespace holdfast::signing
