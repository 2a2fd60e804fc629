// A seeded simulation of a DV cluster that runs the production QBFT code. It injects message loss, duplication, delay and
// reordering, cut links, restarts with loss of state, and Byzantine peers during one slot. The faults then end, and later slots
// must reach a decision. run_world() reports the first violated property.
#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "distributed/qbft/qbft_instance.hpp"
#include "shared/base/random.hpp"

namespace holdfast::distributed::simulation {

enum class Scenario : std::uint8_t {
    kAllFaults,   // all faults at once
    kDeadNode,    // no network faults; one peer is down and all others suspect it
    kNoAgreement  // peers get arbitrary decisions, so only slashing protection keeps them safe
};

struct Outcome {
    // Starts with the violated property: "agreement", "validity", "slashing", "liveness" or "time". Empty if all hold.
    std::string failure;
    std::uint64_t messages{0};
    std::uint64_t decisions{0};
    std::uint64_t rounds{0};  // rounds needed for a decision after the faults ended
};

[[nodiscard]] Outcome run_world(std::uint64_t seed, Scenario scenario);

// Maps a number to a consensus value. 1 to 3 can be valid; kInvalidValue never is.
[[nodiscard]] Root value_of(std::uint64_t number);
inline constexpr std::uint64_t kInvalidValue = 4;

// A cheap substitute for a signature by `author`.
[[nodiscard]] std::vector<std::uint8_t> fake_signature(const QbftMessage& qbft_message, std::size_t author);

// All messages sent so far, which Byzantine peers replay and use in justifications.
using Log = std::vector<QbftMessage>;

// A random message from the Byzantine peer `settings.me`. Most are nearly valid, because any rule would reject plain garbage.
[[nodiscard]] QbftMessage make_byzantine_message(Random& random, const QbftSettings& settings, const Log& log,
                                                 std::uint64_t round_max);

}  // namespace holdfast::distributed::simulation
