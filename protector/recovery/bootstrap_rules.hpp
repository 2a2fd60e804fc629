// How --bootstrap starts a protector: open its database, rejoin, create the database of a new cluster, or wait. Pure.
//
// A cluster is new only if every other protector confirms it. A quorum is not enough: the protectors that respond may all have
// lost their volumes, and the missing one may hold the last copy of the slashing-protection data.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "shared/base/time.hpp"
#include "shared/protection/cluster.hpp"
#include "shared/protection/messages.hpp"
#include "shared/protection/rejoin.hpp"

namespace holdfast::protector {

enum class LocalData : std::uint8_t {
    kNone,
    kDatabase,
    kLost,  // no database, but the directory shows that it had one
};

struct PeerReport {
    enum class State : std::uint8_t {
        kUnknown,  // no usable response
        kEmpty,    // has no database, and knows of no history
        kUnused,   // has a database that no validator client has used, and has never seen this protector with one
        kHistory,  // has records, or has seen this protector with a database
        kFounder,  // found the cluster new while this same process was waiting without a database
    };
    std::string name;
    State state{State::kUnknown};
    std::string problem{};  // with kUnknown
};

struct BootstrapDecision {
    enum class Step : std::uint8_t { kOpen, kRejoin, kCreate, kWait };
    Step step{Step::kWait};
    std::string reason{};
};

// `peers`: one report for each other protector in the cluster.
[[nodiscard]] BootstrapDecision decide_bootstrap(LocalData local, const std::vector<PeerReport>& peers);

// Whether this status shows that the protector's cluster is not new.
[[nodiscard]] bool shows_history(const protection::StatusAnswer& status);

// The contents of a database that --init creates: the bound of `now`, because earlier databases may have been lost.
[[nodiscard]] protection::RejoinPlan new_database_plan(const protection::ChainIdentity& chain, WallTime now);

// The same for --bootstrap. The loss of all volumes looks like a new cluster, so its floor covers everything
// that a protector can have approved until `now`: the next slot and its epoch.
[[nodiscard]] protection::RejoinPlan new_cluster_plan(const protection::ChainIdentity& chain, WallTime now);

}  // namespace holdfast::protector
