// Decides when a protector's own records may be incomplete (shared/protection/bound.hpp). Positions (protection/position.hpp)
// expose an old copy only to protectors that kept running; copies that are restored together agree with each other. So every
// start is in doubt until N - Q + 1 others confirm it, and so is a gap of more than an epoch, which a stored "alive" timestamp
// reveals. Meanwhile that moment is its restart bound, which is stored if too few confirm. A sole protector is in doubt only
// after a gap. Pure.
#pragma once

#include <cstddef>
#include <optional>
#include <set>
#include <string>

#include "protector/chain_clock.hpp"
#include "shared/base/time.hpp"
#include "shared/protection/cluster.hpp"
#include "shared/protection/verdict.hpp"

namespace holdfast::protector {

class Continuity {
public:
    // `alive` is the database's stored timestamp; empty if the database is new or has none. `started` is the current time.
    Continuity(const protection::Cluster& cluster, std::optional<WallTime> alive, SteadyTime started);

    // Call at least once a second, and before each verdict. A wall clock that was temporarily wrong, at startup or later, has
    // no lasting effect.
    void update(WallTime now, SteadyTime steady);
    // As of the last update(): there was a start or a gap, and too few other protectors have confirmed this database.
    [[nodiscard]] bool interrupted() const { return noticed_.has_value(); }
    // The timestamp to store at `now`; empty while the database or the clock is in doubt.
    [[nodiscard]] std::optional<WallTime> alive(WallTime now) const;
    // An instance reported this head. If it is ahead of the clock, the clock is slow, and chain time is used for a while.
    void on_chain_head(Slot head, WallTime now, SteadyTime steady);
    // The last epoch and slot that may be approved now: those of the next slot.
    [[nodiscard]] protection::ChainTime latest(WallTime now, SteadyTime steady) const;
    // The bound for a doubt that arose `age` ago.
    [[nodiscard]] protection::Bound bound_at(WallTime now, SteadyTime steady, Duration age = {}) const;
    // While interrupted, the bound of the interruption according to the current clock. Otherwise none.
    [[nodiscard]] protection::Bound pending(WallTime now, SteadyTime steady) const;
    // The highest bounds of the protectors that have confirmed this one: they may have been restored with it.
    [[nodiscard]] protection::Bound inherited() const { return inherited_; }
    [[nodiscard]] protection::Bound inherited_restart() const { return inherited_restart_; }

    // Another protector, with no doubt of its own and a correct clock, has seen no later position of ours than the current one.
    void vouched_by(const std::string& member, const protection::Bound& loss, const protection::Bound& restart = {});
    [[nodiscard]] bool is_vouched_by(const std::string& member) const { return vouchers_.contains(member); }
    // Call when the bound has passed and is on disk, or when the operator states that the database was not restored.
    void settle() { vouched_ = true; }
    // Call when they are on disk, or the operator has lowered or ended the bounds.
    void forget_inherited() { inherited_ = inherited_restart_ = {}; }

private:
    struct Moment {
        WallTime wall;
        SteadyTime steady;
    };

    protection::ChainIdentity identity_;
    ChainClock chain_;
    Duration gap_max_;
    std::size_t needed_;
    std::optional<Moment> alive_;
    std::optional<Moment> chain_time_;  // from the last head that was ahead of the clock
    std::optional<SteadyTime> noticed_;
    std::optional<SteadyTime> behind_since_;  // since when the wall clock has been implausibly early
    std::set<std::string> vouchers_;
    protection::Bound inherited_{};
    protection::Bound inherited_restart_{};
    bool vouched_{false};
    bool start_unconfirmed_;

    [[nodiscard]] WallTime corrected(WallTime now, SteadyTime steady) const;
};

}  // namespace holdfast::protector
