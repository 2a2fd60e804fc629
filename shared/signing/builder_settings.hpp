// The configured builders that beacon nodes ask for bids from Gloas on, with their terms. Amounts are in Gwei.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "shared/base/result.hpp"
#include "shared/base/types.hpp"

namespace holdfast::signing {

inline constexpr std::size_t kBuildersMax = 64;  // MAX_BUILDER_ENTRIES of the Beacon API

// An unset term is the key's.
struct ExternalBuilder {
    std::string url;
    std::vector<std::uint8_t> auth_data;                   // signed to authenticate requests, as agreed with the builder
    std::vector<PublicKey> keys{};                         // the keys whose bids are accepted; empty: any
    std::optional<std::uint64_t> max_execution_payment{};  // how much of a promised out-of-protocol payment counts
    std::optional<std::uint64_t> min_bid{};
    std::optional<std::uint64_t> boost_factor{};
    friend bool operator==(const ExternalBuilder&, const ExternalBuilder&) = default;
};

// A key's `builder_config`. Unset fields follow the general settings. It has no effect before Gloas.
struct BuilderSettings {
    std::optional<bool> enabled{};  // unset: the key's `builder` setting
    std::optional<std::uint64_t> min_bid{};
    std::optional<std::uint64_t> boost_factor{};
    std::optional<std::uint64_t> max_execution_payment{};
    std::optional<std::vector<ExternalBuilder>> builders{};

    // Fills the unset fields from `weaker`.
    void fill_up(const BuilderSettings& weaker);
    friend bool operator==(const BuilderSettings&, const BuilderSettings&) = default;
};

// A builder with default terms. Its auth data is the URL's host name in lower case, without the port; an IPv6 address is in its
// shortest form, in brackets. kInvalidArgument if the URL is invalid or too long. Specification: builder-specs,
// gloas/validator.md, get_default_auth_data.
[[nodiscard]] Result<ExternalBuilder> builder_at(std::string_view url);
// The value of --builder-urls: at most kBuildersMax URLs, or only "none" for an empty list. A repeated URL counts once.
[[nodiscard]] Result<std::vector<ExternalBuilder>> parse_builder_urls(const std::vector<std::string>& urls);

}  // namespace holdfast::signing
