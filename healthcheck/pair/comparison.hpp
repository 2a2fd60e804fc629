// Compares two running instances. The result does not depend on which of them computes it. Pure.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "shared/base/time.hpp"
#include "shared/validator/reports/progress.hpp"

namespace holdfast::healthcheck {

// An instance's own report for the comparison: `performance` in /healthz.
struct Performance {
    bool able{false};
    std::string losing_duties;  // name and detail of the first failing check with that impact, but see `execution_fault`
    std::string impaired;       // likewise; both are empty if there is none
    bool disputed{false};       // it refuses disputed checkpoints
    validator::Progress progress;
    bool some_included{false};  // since it went on duty; only for reports
    // The check `execution_clients` fails. Unlike other causes of lost duties, this one and its repair show on standby too.
    bool execution_fault{false};
    bool signer_refuses{false};  // the problem `signer_refuses`; not sent to the other instance
    friend bool operator==(const Performance&, const Performance&) = default;
};

// A respect in which an instance has been clearly worse than the other for longer than one slow request takes.
struct Deficit {
    enum class Kind : std::uint8_t { kNone, kBlocks, kKeys, kImpaired };
    Kind kind{Kind::kNone};
    std::string why;

    [[nodiscard]] bool exists() const { return kind != Kind::kNone; }
    // The instance misses duties, rather than performing them late.
    [[nodiscard]] bool misses_duties() const { return kind == Kind::kBlocks || kind == Kind::kKeys; }
};

// One instance, relative to the other.
struct Standing {
    Deficit deficit;
    std::string loses;  // Performance::losing_duties
    bool unable{false};
    bool included{false};  // Progress::included
    bool some_included{false};
    bool behind{false};      // it lacks blocks at this moment
    bool far_behind{false};  // eight of those are newer than its head, on whichever branch
    bool has_newer_head{false};
    bool late{false};                 // its beacon nodes miss attestation deadlines that the other's meet
    bool late_since_move{false};      // likewise, counting only the blocks that both have followed since duty last moved
    bool outdated{false};             // its fee recipients differ from the other's, and it cannot update them
    bool accepted{false};             // the branches differ, and the operator has accepted only this one
    bool execution_fault{false};      // Performance::execution_fault
    bool execution_suspected{false};  // Progress::execution_suspected
    bool block_refused{false};        // Progress::block_refused
    bool has_proposed{false};         // its head is its own block
    std::string
        shortfall{};  // it has fewer signable keys or blocks at this moment; unlike `deficit`, this need not have lasted
    bool signer_refuses{false};  // Performance::signer_refuses
};

struct Comparison {
    Standing ours;
    Standing peer;
    bool disputed{false};         // either instance disputes checkpoints
    bool across_branches{false};  // neither instance has had the other's current head
    std::string conflict;         // the branches have differed for longer than an ordinary reorg takes; empty otherwise
    bool both_stuck{false};       // neither instance has a recent head
    // The other instance does not respond, but its heartbeats say that it is able, and their heads were compared.
    bool by_heartbeats{false};

    [[nodiscard]] bool is_split() const { return across_branches || !conflict.empty(); }
};

// For messages: "the primary" and "the secondary".
struct PairNames {
    std::string_view ours;
    std::string_view peer;
};

class Comparer {
public:
    explicit Comparer(PairNames names) : names_{names} {}

    // `peer` is empty if nothing current is known of the other instance.
    [[nodiscard]] Comparison compare(const Performance& ours, const std::optional<Performance>& peer, Duration slot,
                                     std::uint64_t slots_per_epoch, SteadyTime now);
    // The blocks up to the next comparison do not count for Standing::late_since_move.
    void restart_lateness() { ours_.late_after = peer_.late_after = std::nullopt; }

private:
    // How long an instance has been worse.
    struct Timers {
        Deficit::Kind kind{Deficit::Kind::kNone};
        SteadyTime kind_since;
        std::optional<Root> lagging_head;  // it lacks a block on top of this one
        SteadyTime lagging_since;
        std::optional<Slot> late_after;

        [[nodiscard]] bool is_behind(const validator::Progress& follower, const validator::Progress& leader, Duration slot,
                                     SteadyTime now);
        [[nodiscard]] Deficit if_lasting(Deficit found, bool across_branches, Duration slot, SteadyTime now);
        void judge_lateness(const Performance& one, const Performance& other, bool interrupted, Standing& standing);
    };

    PairNames names_;
    Timers ours_;
    Timers peer_;
    Slot peer_head_{};
    // Kept until the branches join or one of them ends: the older head soon drops out of the range that the other reports.
    std::optional<SteadyTime> conflict_since_;
    std::string conflict_;

    void track_conflict(const validator::Progress& ours, const std::optional<Performance>& peer, Duration slot,
                        std::uint64_t slots_per_epoch, SteadyTime now);
};

}  // namespace holdfast::healthcheck
