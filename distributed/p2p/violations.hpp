// Protocol violations by peers, such as equivocation or invalid partial signatures. All are counted. The first is logged at
// once and later ones in a periodic summary, so that a peer cannot fill the disk. Pure except for the counters.
#pragma once

#include <cstddef>
#include <map>
#include <optional>
#include <string>
#include <utility>

#include "distributed/transport.hpp"
#include "shared/base/metrics.hpp"
#include "shared/base/time.hpp"

namespace holdfast::distributed {

class Violations {
public:
    static constexpr Duration kPause = std::chrono::minutes{10};

    Violations(Metrics& metrics, std::size_t nodes);

    // Returns the message to log now, if any.
    [[nodiscard]] std::optional<std::string> note(std::size_t node, Violation violation, std::size_t times,
                                                  const std::string& detail, SteadyTime now);

private:
    struct Tally {
        explicit Tally(Counter of) : all{of} {}
        Counter all;
        std::size_t unlogged{0};
        std::optional<SteadyTime> logged_at;
    };
    std::map<std::pair<std::size_t, Violation>, Tally> tallies_;
};

}  // namespace holdfast::distributed
