// A quorum client's view of each protector: whether it is available, and whether one may be stopped. Pure.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "shared/base/disk_state.hpp"
#include "shared/base/time.hpp"
#include "shared/protection/cluster.hpp"
#include "shared/protection/generation.hpp"
#include "shared/protection/verdict.hpp"

namespace holdfast::protection {

struct MemberStatus {
    std::string name;  // as in the cluster file
    std::string url;
    bool reachable{false};
    // Reports another chain or cluster, or a name that differs from the cluster file. Such a misconfiguration is permanent.
    bool foreign{false};
    std::string state;   // last reported (StatusAnswer::state); empty before the first response
    Tenure tenure;       // last reported as in force
    std::string detail;  // version and state, or why it is unreachable
    std::string twin;    // the address of another machine that uses its name
    Duration last_latency{};
    std::optional<SteadyTime> last_answer;
    // Since startup: verdicts per key, and requests without a usable response. `refused` does not include `fenced`.
    std::uint64_t approved{0};
    std::uint64_t refused{0};
    std::uint64_t fenced{0};
    std::uint64_t failed_requests{0};
    // After a rejoin, it refuses all attestations, or all blocks, until this time. Empty if it is not waiting.
    std::optional<WallTime> attests_from;
    std::optional<WallTime> proposes_from;
    // The last slot that it reported from its clock, and when. 0 if it has reported none, or its clock is before genesis.
    Slot slot;
    SteadyTime slot_reported_at;
    // Its clock is so far behind that it refuses current duties as lying in the future; see mark_slow_clocks().
    bool slow_clock{false};
    // It responds to heartbeats, but its last requests for approval timed out.
    bool unresponsive{false};
    // As last reported (StatusAnswer). A lockout does not affect attests(): only further requests show that it has ended.
    Bound restart_bound{};
    bool locked_out{false};
    // It would refuse the next attestation of a key that a quorum approves.
    bool dissents{false};
    // It runs, but its release is refused (release_check.hpp). It then counts as unreachable.
    bool unsupported_release{false};
    // As it last reported, if it still responds to heartbeats. For reports only.
    DiskFault disk{DiskFault::kNone};

    // It responds with verdicts and promises, although they may all be refusals.
    [[nodiscard]] bool decides() const {
        return reachable && !foreign && state != "starting" && state != "stale" && state != "stalled";
    }
    [[nodiscard]] bool attests() const { return decides() && !attests_from; }
    // It approves any attestation or block that its records allow.
    [[nodiscard]] bool votes() const { return attests() && !proposes_from && !locked_out; }
};

// Derives `attests_from` and `proposes_from` from `floor` at `now`.
void apply_floor(MemberStatus& member, const Floor& floor, const ChainIdentity& chain, WallTime now);

// Sets `slow_clock` for protectors whose clocks are two epochs or more behind the median. With an even number of clocks, the
// later of the two middle ones counts.
void mark_slow_clocks(std::vector<MemberStatus>& members, const ChainIdentity& chain);

// Whether an available protector can be stopped without losing the quorum.
struct Spare {
    bool one_may_stop{false};
    // If not: when enough rejoined protectors become available to spare one, or to complete the cluster. Empty if unknown.
    std::optional<WallTime> from;
};
[[nodiscard]] Spare find_spare(const std::vector<MemberStatus>& members, std::size_t quorum);

// The protectors that would not approve a current duty, as "p2, p3". Empty if there are none.
[[nodiscard]] std::string unavailable_names(const std::vector<MemberStatus>& members);

}  // namespace holdfast::protection
