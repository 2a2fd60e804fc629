#include "protector/recovery/continuity.hpp"

#include <algorithm>

#include "shared/protection/bound.hpp"
#include "shared/protection/quorum_overlap.hpp"
#include "shared/protection/rejoin.hpp"
#include "shared/protection/rules.hpp"

namespace holdfast::protector {

using protection::Rule;

namespace {

// Timestamps are stored in whole seconds, and a restart takes a moment.
constexpr Duration kTimestampSlack = std::chrono::seconds{2};

}  // namespace

Continuity::Continuity(const protection::Cluster& cluster, std::optional<WallTime> alive, SteadyTime started)
    : identity_{cluster.chain},
      chain_{cluster.chain},
      gap_max_{static_cast<std::int64_t>(cluster.chain.slots_per_epoch) * cluster.chain.slot_duration + kTimestampSlack},
      needed_{protection::blocking_set_size(cluster.members.size(), cluster.quorum)},
      start_unconfirmed_{alive.has_value() && cluster.members.size() > 1 && in_force(Rule::kUnconfirmedStartBounded)} {
    if (start_unconfirmed_) noticed_ = started;
    if (alive) alive_ = Moment{*alive, started};
}

void Continuity::update(WallTime now, SteadyTime steady) {
    const WallTime expected = alive_ ? alive_->wall + (steady - alive_->steady) : now;
    // A machine may boot in 1970 and synchronize its clock a minute later. An offset that persists is accepted as correct.
    if (now + gap_max_ < expected) {
        if (!behind_since_) behind_since_ = steady;
        if (steady - *behind_since_ < gap_max_) return;
    }
    if ((start_unconfirmed_ || (now > expected + gap_max_ && in_force(Rule::kGapBounded))) && !vouched_) {
        if (!noticed_) noticed_ = steady;
        behind_since_.reset();
        return;
    }
    alive_ = Moment{now, steady};
    noticed_.reset();
    behind_since_.reset();
    vouchers_.clear();
    vouched_ = false;
    start_unconfirmed_ = false;
}

std::optional<WallTime> Continuity::alive(WallTime now) const {
    return noticed_ || behind_since_ ? std::nullopt : std::optional{now};
}

void Continuity::on_chain_head(Slot head, WallTime now, SteadyTime steady) {
    if (head > chain_.at(now).slot + protection::kMarginSlots || head.value == 0) return;
    if (chain_.start_of(head) > corrected(now, steady) - chain_.slot_duration() && chain_.start_of(head) > now) {
        chain_time_ = Moment{std::max(chain_.start_of(head), corrected(now, steady)), steady};
    }
}

WallTime Continuity::corrected(WallTime now, SteadyTime steady) const {
    if (!chain_time_ || steady - chain_time_->steady > gap_max_) return now;
    return std::max(now, chain_time_->wall + (steady - chain_time_->steady));
}

protection::ChainTime Continuity::latest(WallTime now, SteadyTime steady) const {
    return protection::latest_approvable(identity_, corrected(now, steady));
}

protection::Bound Continuity::bound_at(WallTime now, SteadyTime steady, Duration age) const {
    return protection::bound_at(identity_, corrected(now, steady) - age);
}

protection::Bound Continuity::pending(WallTime now, SteadyTime steady) const {
    return noticed_ ? bound_at(now, steady, steady - *noticed_) : protection::Bound{};
}

void Continuity::vouched_by(const std::string& member, const protection::Bound& loss, const protection::Bound& restart) {
    if (!interrupted()) return;
    if (in_force(Rule::kPeerBoundInherited)) {
        inherited_ = std::max(inherited_, loss);
        inherited_restart_ = std::max(inherited_restart_, restart);
    }
    vouchers_.insert(member);
    vouched_ = vouched_ || vouchers_.size() >= needed_;
}

}  // namespace holdfast::protector
