// What a client of the quorum knows of one protector, who of them votes, and whether one of them may be stopped. Pure.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "shared/base/time.hpp"
#include "shared/protection/cluster.hpp"
#include "shared/protection/generation.hpp"
#include "shared/protection/verdict.hpp"

namespace holdfast::protection {

struct MemberStatus {
    std::string name;  // as in the cluster file
    std::string url;
    bool reachable{false};
    // Says that it belongs to another chain or cluster, or has another name than the cluster file gives it: a mistake that
    // stays.
    bool foreign{false};
    std::string state;   // as it last said (StatusAnswer::state); empty: not asked yet
    Tenure tenure;       // in force there, as it last said
    std::string detail;  // version and state, or why it can't be reached
    std::string twin;    // another machine runs under its name: where
    Duration last_latency{};
    std::optional<SteadyTime> last_answer;
    // Verdicts counted by key, and requests that brought no usable answer, since the start. `fenced` are not in `refused`.
    std::uint64_t approved{0};
    std::uint64_t refused{0};
    std::uint64_t fenced{0};
    std::uint64_t failed_requests{0};
    // A member that has rejoined refuses every attestation, and every block, until then. Nothing: it doesn't, or no longer.
    std::optional<WallTime> attests_from;
    std::optional<WallTime> proposes_from;
    // The slot that it last said its clock to show, and when; 0: it hasn't, or the chain hasn't begun there.
    Slot slot;
    SteadyTime slot_told;
    // By that clock what is due now lies in the future, and it refuses: see mind_clocks().
    bool slow_clock{false};
    // It responds to heartbeats, but its last requests for approval timed out.
    bool unresponsive{false};

    // It answers with verdicts and promises, though they may all be no.
    [[nodiscard]] bool decides() const {
        return reachable && !foreign && state != "starting" && state != "stale" && state != "stalled";
    }
    [[nodiscard]] bool attests() const { return decides() && !attests_from; }
    // It approves whatever may be signed, as far as its records allow.
    [[nodiscard]] bool votes() const { return attests() && !proposes_from; }
};

// Sets `attests_from` and `proposes_from` as they follow from `floor` at `now`.
void mind_floor(MemberStatus& member, const Floor& floor, const ChainIdentity& chain, WallTime now);

// Sets `slow_clock` of those whose clocks are two epochs or more behind what most of them show; where
// as many show one time as another, behind the later one.
void mind_clocks(std::vector<MemberStatus>& members, const ChainIdentity& chain);

// May one of the protectors that vote be stopped, with a quorum left?
struct Spare {
    bool one_may_stop{false};
    // If not: when as many vote as ever can, because members that have rejoined vote again by then. Nothing: that isn't known.
    std::optional<WallTime> from;
};
[[nodiscard]] Spare find_spare(const std::vector<MemberStatus>& members, std::size_t quorum);

// "p2, p3": those that don't vote, or only on what is long over; empty if there is none.
[[nodiscard]] std::string names_without_vote(const std::vector<MemberStatus>& members);

}  // namespace holdfast::protection
