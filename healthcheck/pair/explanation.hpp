// The operator's text for a decision of the failover rules. Pure.
#pragma once

#include <string>

#include "healthcheck/pair/peer_watch.hpp"
#include "healthcheck/pair/reason.hpp"
#include "healthcheck/pair/view.hpp"

namespace holdfast::healthcheck {

// For a reason that moves nothing, it says why a suspected instance is not replaced. `preferred`: this is the primary.
[[nodiscard]] std::string explain(Reason reason, const PairView& view, const PeerWatch& watch, bool preferred);

[[nodiscard]] constexpr PairNames pair_names(bool preferred) {
    return preferred ? PairNames{"the primary", "the secondary"} : PairNames{"the secondary", "the primary"};
}

}  // namespace holdfast::healthcheck
