// The status of a healthy pair in the middle of an epoch, with one example of everything that the page shows.
#pragma once

#include "healthcheck/document.hpp"
#include "healthcheck/problems/own_problems.hpp"

namespace holdfast::healthcheck {

inline protection::MemberStatus some_protector(const std::string& name, Duration latency) {
    protection::MemberStatus member;
    member.name = name;
    member.reachable = true;
    member.state = "voting";
    member.last_latency = latency;
    member.last_answer = SteadyTime{std::chrono::seconds{49}};
    return member;
}

inline SlotOutcome some_outcome(std::uint64_t slot, std::size_t due, std::size_t attested) {
    SlotOutcome outcome;
    outcome.slot = Slot{slot};
    outcome.epoch = Epoch{slot / 8};
    outcome.due = due;
    outcome.attested = attested;
    outcome.performed = true;
    return outcome;
}

inline StatusDocument some_status() {
    using std::chrono::milliseconds;
    using std::chrono::seconds;
    StatusDocument status;
    status.now = WallTime{seconds{1'795'257'000}};
    status.steady_now = SteadyTime{seconds{50}};
    status.health.role = "primary";
    status.health.instance = "alpha";
    status.health.state = status.health.rules_state = "on_duty";
    status.health.reason = "no other instance performs";
    status.health.since = status.now - seconds{300};
    status.health.healthy = status.health.on_duty = status.health.ready = true;
    status.health.signing = true;
    status.health.signing_text = "yes, by alpha, for 4 active validators";
    status.health.configuration.version = "0.1.0";
    status.health.checks = {{"beacon_nodes", true, status.now, "2 of 2 fit, 1 needed", true, true},
                            {"clock", true, status.now, "in the nodes' slot", true, true}};
    status.other = OtherInstance{"beta", true, false, true};
    status.decision_if_stuck = Reason::kBehind;
    status.seen = "beta was last seen 0.2 s ago, off duty and ready";
    status.slot = Slot{42};
    status.epoch = Epoch{5};
    status.slots_per_epoch = 8;
    status.slot_duration = seconds{12};
    status.protectors = {some_protector("p1", milliseconds{5}), some_protector("p2", milliseconds{2}),
                         some_protector("p3", milliseconds{90})};
    status.quorum = 2;
    status.beacon_nodes = {{0, "http://127.0.0.1:5052", beacon::Fitness::kFit, "", Slot{42}, 100, "Lighthouse/v8.0.1"},
                           {1, "http://10.0.0.2:5051", beacon::Fitness::kFit, "", Slot{41}, 90, "teku/v25.9.0/linux"}};
    status.threshold = 1;
    status.slots = {some_outcome(41, 4, 4), some_outcome(39, 4, 4), some_outcome(33, 4, 4)};
    status.slots[0].block_due = status.slots[0].block_done = true;
    status.awake = {{Slot{20}, Slot{42}}};
    status.coming = {{Slot{43}, 4, false}, {Slot{46}, 0, true}};
    status.restart.safe_now = true;
    status.restart.safe_for = seconds{840};
    status.restart.sentence = "safe now: another instance is on duty or ready to take over";
    status.restart.next_proposal = Slot{46};
    status.restart.next_attestation = Slot{43};
    status.changes = {{status.now - seconds{300}, {"standby", "on_duty", "no other instance performs"}}};
    return status;
}

// The primary of a pair that `holdfast setup` has installed, with one beacon node.
inline StatusDocument installed_status() {
    StatusDocument status = some_status();
    protection::Cluster cluster;
    cluster.members = {{"p1", "https://a:1"}, {"p2", "https://b:1"}, {"p3", "https://c:1"}};
    status.machines = MachineNames{cluster};
    status.health.instance = "primary";
    status.other = OtherInstance{"secondary", true, false, true};
    status.beacon_nodes.resize(1);
    return status;
}

// A single machine whose instance is loading its keys.
inline StatusDocument starting_status() {
    StatusDocument status;
    status.health.role = status.health.instance = "primary";
    status.health.state = "starting";
    status.threshold = 1;
    status.facts.start.emplace();
    return status;
}

// All other checks pass.
inline void fail_checks(StatusDocument& status, std::initializer_list<Check> ids) {
    std::vector<validator::HealthCheck> samples;
    for (const Check id : ids) samples.push_back({id, false, "why"});
    Checks checks{1, 1};
    checks.sample(samples, {});
    status.health.checks = checks.all();
    classify_checks(status.health, status.beacon_nodes, status.now, std::chrono::seconds{96});
}

inline void stop_node(StatusDocument& status) {
    status.beacon_nodes.front().fitness = beacon::Fitness::kUnreachable;
    fail_checks(status, {Check::kBeaconNodes, Check::kHeadEvents});
}

}  // namespace holdfast::healthcheck
