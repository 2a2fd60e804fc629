// The consensus client and version that a simulated node imitates, such as "teku/25.9.0". quirks.hpp defines the effects.
#pragma once

#include <compare>
#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "shared/base/result.hpp"

namespace holdfast::sim {

// kNone is the simulator's default behaviour, which imitates no client.
enum class Client { kNone, kLighthouse, kPrysm, kTeku, kNimbus, kLodestar, kGrandine };

struct Release {
    std::uint32_t major{0};
    std::uint32_t minor{0};
    std::uint32_t patch{0};

    friend auto operator<=>(const Release&, const Release&) = default;
};

// Represents a future release that conforms to the specification.
inline constexpr Release kNextRelease{9999, 0, 0};

struct Build {
    Client client{Client::kNone};
    Release release;

    friend bool operator==(const Build&, const Build&) = default;
};

// Parses "lighthouse", "prysm", "teku", "nimbus", "lodestar" or "grandine" with an optional release, as in "teku/25.9.0". The
// default is the newest known release. For an unknown client, kInvalidArgument lists the valid names.
[[nodiscard]] Result<Build> parse_build(std::string_view text);
// Parses a comma-separated list of builds.
[[nodiscard]] Result<std::vector<Build>> parse_builds(std::string_view text);

// "teku/25.9.0"; empty for kNone.
[[nodiscard]] std::string to_string(const Build& build);
// The version string of GET /eth/v1/node/version.
[[nodiscard]] std::string version_text(const Build& build);

}  // namespace holdfast::sim
