#include "protector/recovery/bootstrap_rules.hpp"

#include <algorithm>

#include "shared/protection/bound.hpp"
#include "shared/protection/rules.hpp"

namespace holdfast::protector {

BootstrapDecision decide_bootstrap(LocalData local, const std::vector<PeerReport>& peers) {
    using State = PeerReport::State;
    using Step = BootstrapDecision::Step;
    if (local == LocalData::kDatabase) return {Step::kOpen, "the database exists"};
    if (local == LocalData::kLost && peers.empty()) {
        return {
            Step::kWait,
            "the database is missing, and a single protector has no other copy. Restore protection.sqlite; or empty the data "
            "directory, restart, and import the slashing-protection data before a validator client starts"};
    }
    if (local == LocalData::kLost) return {Step::kRejoin, "the database is missing from the data directory"};
    const auto first = [&peers](State state) { return std::ranges::find(peers, state, &PeerReport::state); };
    // This process has approved nothing since the founder saw it, so it cannot have lost any record.
    if (const auto founder = first(State::kFounder); founder != peers.end()) {
        return {Step::kCreate, founder->name + " found that no protector has any records"};
    }
    if (const auto used = first(State::kHistory); used != peers.end()) {
        return {Step::kRejoin, used->name + " shows that the cluster is not new"};
    }
    std::string missing;
    for (const PeerReport& peer : peers) {
        if (peer.state == State::kUnknown) missing += (missing.empty() ? "" : "; ") + peer.name + ": " + peer.problem;
    }
    if (!missing.empty()) {
        return {Step::kWait, "no database exists, and all protectors must respond to confirm a new cluster (" + missing + ")"};
    }
    return {Step::kCreate,
            peers.empty() ? "this is the only protector, and it has no database" : "no protector has any records"};
}

bool shows_history(const protection::StatusAnswer& status) {
    return status.validators > 0 || status.tenure.generation > 0 || status.position.incarnation > 1 || !status.change.empty() ||
           status.state == "stale";
}

protection::RejoinPlan new_database_plan(const protection::ChainIdentity& chain, WallTime now) {
    protection::RejoinPlan plan;
    plan.position = {1, 0};
    if (in_force(protection::Rule::kNewDatabaseBounded)) plan.bound = protection::bound_at(chain, now);
    return plan;
}

protection::RejoinPlan new_cluster_plan(const protection::ChainIdentity& chain, WallTime now) {
    protection::RejoinPlan plan = new_database_plan(chain, now);
    if (now + chain.slot_duration < chain.genesis_time) return plan;
    const protection::ChainTime last = protection::latest_approvable(chain, now);
    // A floor of 0 means no floor.
    plan.floor = {std::max(last.epoch, Epoch{1}), std::max(last.slot, Slot{1})};
    return plan;
}

}  // namespace holdfast::protector
