// The pair as one instance sees it at one moment: the only input of the failover rules. It has the same form at both roles.
#pragma once

#include "healthcheck/pair/comparison.hpp"

namespace holdfast::healthcheck {

// What this instance is doing, and what it was told to do.
struct OwnState {
    bool on_duty{false};    // also during a handover, until the other instance has fenced this one
    bool starting{false};   // it is preferred, and has not yet found out who is on duty
    bool acquiring{false};  // it has asked the protectors for a generation
    bool handing_over{false};
    bool drained{false};
    bool handover_expired{false};
    bool handover_backoff{false};  // a handover has failed recently
    bool fenced{false};
    bool stopping{false};
    bool may_stop{false};
    bool shared_mode{false};
    bool ready{false};
    bool told_to_take{false};
    bool told_to_hand_over{false};
};

// The other instance, by the polls and by the heartbeats at a quorum of protectors.
struct PeerState {
    bool responds_on_duty{false};  // a poll says so
    bool on_duty{false};           // a poll or a heartbeat says so
    bool comparable{false};        // it is on duty and able, so the comparison decides
    bool ready{false};             // it would take over at once
    bool ended{false};
    bool asks_for_duty{false};
    bool handed_over{false};
    bool suspected{false};  // it has not appeared on duty and able for the configured time
    bool failed{false};     // the protectors confirm the suspicion
    bool unhealthy{false};  // it has failed but is running, and its heartbeats do not say why
    bool in_start_grace{false};
    bool nobody_on_duty{false};
    bool generation_is_ours{false};
};

// What earlier moves of duty permit.
struct Precedents {
    bool may_try{true};  // the backoff has passed
    // The standby lost duties when it was last on duty, so merely looking better does not win duty back.
    bool standby_failed{false};
    bool both_tried{false};
    bool keys_differed_in_try{false};
    bool impairment_accepted{false};  // the instance on duty was already impaired when it got duty
    bool failback_due{false};
    bool last_try_on_one_branch{false};  // its backoff says nothing about which branch is better
    bool both_refused{false};            // the nodes of both instances have recently refused the same block
};

struct PairView {
    OwnState own;
    PeerState peer;
    const Comparison& comparison;
    Precedents past;
    bool paused{false};
    bool branch_chosen{false};  // the instance on duty must stay on its branch
    // This instance acts on the comparison. That is the standby, if the polls carry state both ways. Otherwise only the
    // instance that polls has all the facts, so it acts on duty too.
    bool acts_on_comparison{false};
    bool informed{false};  // Role::informed()

    // The instance on duty, or the one that should be.
    [[nodiscard]] const Standing& active() const { return own.on_duty ? comparison.ours : comparison.peer; }
    [[nodiscard]] const Standing& standby() const { return own.on_duty ? comparison.peer : comparison.ours; }
};

}  // namespace holdfast::healthcheck
