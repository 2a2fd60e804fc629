// Which releases this one works with while they run. Stored data of all releases opens regardless.
#pragma once

#include <algorithm>
#include <array>
#include <string>
#include <string_view>

namespace holdfast {

// `version` is a peer's, such as "0.4.0+8e54cab". False for an empty text, and for any other that names no release before
// 0.5.0.
[[nodiscard]] inline bool is_unsupported_release(std::string_view version) {
    constexpr std::array<std::string_view, 4> kUnsupported{"0.1.", "0.2.", "0.3.", "0.4."};
    return std::ranges::any_of(kUnsupported, [version](std::string_view prefix) { return version.starts_with(prefix); });
}

// The refusal of such a peer. `version` is empty if only the form of its messages shows its age.
[[nodiscard]] inline std::string describe_unsupported_release(std::string_view peer, std::string_view version = {}) {
    const std::string runs = version.empty() ? "a release of Holdfast before 0.5.0" : "Holdfast " + std::string{version};
    return std::string{peer} + " runs " + runs + ", which this release refuses: upgrade it to 0.5.0 first";
}

}  // namespace holdfast
