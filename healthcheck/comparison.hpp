// Compares two live instances. The secondary does this with each poll, because only it sees both. Pure.
#pragma once

#include <cstdint>
#include <optional>
#include <string>

#include "shared/base/time.hpp"
#include "shared/validator/reports/progress.hpp"

namespace holdfast::healthcheck {

// An instance's own report for the comparison: `performance` in /healthz.
struct Performance {
    bool able{false};
    std::string losing_duties;  // name and detail of the first failing check with that impact; empty if none
    std::string impaired;       // likewise
    bool disputed{false};       // it refuses disputed checkpoints
    validator::Progress progress;
    friend bool operator==(const Performance&, const Performance&) = default;
};

// A respect in which one instance has been clearly better than the other for longer than one slow request takes.
struct Advantage {
    enum class Kind : std::uint8_t { kNone, kHead, kKeys, kNotImpaired };
    Kind kind{Kind::kNone};
    std::string why;

    [[nodiscard]] bool exists() const { return kind != Kind::kNone; }
    // The other instance misses duties, rather than performing them late.
    [[nodiscard]] bool misses_duties() const { return kind == Kind::kHead || kind == Kind::kKeys; }
};

struct Comparison {
    Advantage ours_is_better;
    Advantage peer_is_better;
    std::string we_lose;  // Performance::losing_duties
    std::string peer_loses;
    bool we_are_unable{false};
    bool we_are_behind{false};  // currently
    bool peer_is_behind{false};
    // The heads are currently on different branches, or an instance disputes checkpoints. Neither counts as better.
    bool diverged{false};
    std::string conflict;  // the branches have differed for longer than an ordinary reorg takes; empty otherwise
    bool ours_included{false};
    bool peer_included{false};
    // The other instance does not respond, and its heartbeats at the protectors were compared instead.
    bool by_heartbeats{false};
    // While the branches differ: the other instance's head, to be looked up in our chain (Progress::verified).
    std::optional<validator::RecentHead> unknown_head{};
    // Its beacon nodes miss attestation deadlines that ours meet. A standby has no outcome that would show this.
    bool peer_is_late{false};
    // Neither instance has a recent head.
    bool both_stuck{false};

    // If true, there is no reason to hand duty back to the other instance.
    [[nodiscard]] bool peer_is_worse() const {
        return ours_is_better.exists() || peer_is_late || !conflict.empty() || (!peer_loses.empty() && we_lose.empty());
    }
};

class Comparer {
public:
    // `peer` is empty if the other instance did not respond, is starting, or is an older version.
    [[nodiscard]] Comparison compare(const Performance& ours, const std::optional<Performance>& peer, Duration slot,
                                     std::uint64_t slots_per_epoch, SteadyTime now);

private:
    struct Held {
        Advantage::Kind kind{Advantage::Kind::kNone};
        SteadyTime since;
    };

    // Since when an instance has lacked a block on top of `head`.
    struct Lag {
        std::optional<Root> head;
        SteadyTime since;
    };

    Held ours_;
    Held peer_;
    Lag our_lag_;
    Lag peer_lag_;
    std::optional<validator::RecentHead> peer_head_;
    // Kept until the branches join or one of them ends: the older head soon drops out of the range that the other reports.
    std::optional<SteadyTime> conflict_since_;
    std::string conflict_;

    void track_conflict(const validator::Progress& ours, const std::optional<Performance>& peer, std::uint64_t slots_per_epoch,
                        SteadyTime now);
    [[nodiscard]] static bool is_behind(const validator::Progress& leader, const validator::Progress& follower, Lag& lag,
                                        Duration slot, SteadyTime now);
    [[nodiscard]] static Advantage hold(Advantage found, Held& held, Duration slot, SteadyTime now);
};

}  // namespace holdfast::healthcheck
