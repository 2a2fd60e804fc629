// The choice that two beacon nodes need. Other clients read "A,B" as "A, or else B"; the default threshold needs both.
#pragma once

#include <cstddef>
#include <cstdint>
#include <string>

#include "cli/prompter.hpp"
#include "shared/base/config.hpp"

namespace holdfast::cli {

inline constexpr const char* kThresholdOption = "attestation-threshold";
inline constexpr const char* kTwoNodesProblem =
    "two beacon nodes without a chosen threshold: both are required, so the failure of either stops this instance";
inline constexpr const char* kTwoNodesChoice =
    "--attestation-threshold 1 makes either node enough (fallback); 2 keeps requiring both (agreement)";

// 0 in `threshold`: not given.
void declare_threshold(OptionSet& set, std::uint64_t& threshold);
// Returns `given`. For two nodes without it, asks; if that is not possible, warns and returns 0. Fails with kInvalidArgument if
// `given` exceeds the number of nodes.
[[nodiscard]] Result<std::uint64_t> choose_threshold(std::size_t nodes, std::uint64_t given, const Prompter& prompter);
// 0 if the options set none.
[[nodiscard]] std::uint64_t threshold_in(const OptionValues& options);
[[nodiscard]] OptionValue threshold_value(std::uint64_t threshold);

}  // namespace holdfast::cli
