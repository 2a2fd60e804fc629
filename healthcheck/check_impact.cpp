#include "healthcheck/check_impact.hpp"

#include <algorithm>
#include <array>

namespace holdfast::healthcheck {

namespace {

struct CheckRow {
    std::string_view name;
    Impact full;
    Impact partial;  // HealthCheck::moves_duty is false
    bool fails_health{false};
};

constexpr std::array kCheckRows{
    CheckRow{"beacon_nodes", Impact::kUnable, Impact::kImpaired},
    CheckRow{"protectors", Impact::kUnable, Impact::kWarning, true},  // partial: only blocks lack a quorum
    CheckRow{"signer", Impact::kUnable, Impact::kUnable},
    CheckRow{"remote_signers", Impact::kUnable, Impact::kWarning},  // partial: some keys; their number is compared
    CheckRow{"duties", Impact::kUnable, Impact::kImpaired},         // partial: only the next epoch's are unknown
    CheckRow{"duty_loop", Impact::kUnable, Impact::kUnable},
    CheckRow{"forks", Impact::kUnable, Impact::kWarning},  // partial: the fork is still ahead

    CheckRow{"last_duties", Impact::kLosesDuties, Impact::kLosesDuties},
    CheckRow{"inclusion", Impact::kLosesDuties, Impact::kLosesDuties},
    CheckRow{"clock", Impact::kLosesDuties, Impact::kWarning},     // partial: duties use a corrected clock
    CheckRow{"head_events", Impact::kImpaired, Impact::kWarning},  // partial: only spare nodes send none
    CheckRow{"proposals", Impact::kImpaired, Impact::kImpaired},
    // One instance cannot distinguish a stuck node from empty slots. The two instances' heads are compared instead.
    CheckRow{"chain_head", Impact::kWarning, Impact::kWarning, true},
    CheckRow{"missed_attestations", Impact::kWarning, Impact::kWarning},
    CheckRow{"sync_committee", Impact::kWarning, Impact::kWarning},
    CheckRow{"all_duties", Impact::kWarning, Impact::kWarning},
    CheckRow{"preparation", Impact::kWarning, Impact::kWarning},
    CheckRow{"proposer_settings", Impact::kWarning, Impact::kWarning},
    CheckRow{"validators", Impact::kWarning, Impact::kWarning},
    CheckRow{"cluster_nodes", Impact::kWarning, Impact::kWarning},
    CheckRow{"standby", Impact::kWarning, Impact::kWarning},
    CheckRow{"missing_keys", Impact::kWarning, Impact::kWarning},
    CheckRow{"alarm", Impact::kWarning, Impact::kWarning},
    CheckRow{"keymanager", Impact::kWarning, Impact::kWarning},
    CheckRow{"data_dir", Impact::kWarning, Impact::kWarning},

    CheckRow{"checkpoints", Impact::kSafetyStop, Impact::kSafetyStop, true},
    CheckRow{"locked_out", Impact::kSafetyStop, Impact::kSafetyStop, true},
    CheckRow{"halts", Impact::kSafetyStop, Impact::kSafetyStop, true},  // partial: only some validators
    CheckRow{"configuration", Impact::kSafetyStop, Impact::kWarning},   // partial: it blocks no takeover
    CheckRow{"refusals", Impact::kSafetyStop, Impact::kSafetyStop},
    CheckRow{"pair_chain", Impact::kSafetyStop, Impact::kSafetyStop},
    CheckRow{"doppelganger", Impact::kSafetyStop, Impact::kSafetyStop},
    CheckRow{"slashing", Impact::kSafetyStop, Impact::kSafetyStop},
};

}  // namespace

Impact impact_of(const validator::HealthCheck& check) {
    if (check.safety_stop) return Impact::kSafetyStop;
    const auto* row = std::ranges::find(kCheckRows, check.name, &CheckRow::name);
    if (row == kCheckRows.end()) return check.moves_duty ? Impact::kUnable : Impact::kWarning;
    return check.moves_duty ? row->full : row->partial;
}

bool has_full_impact(std::string_view check, Impact impact) {
    const auto* row = std::ranges::find(kCheckRows, check, &CheckRow::name);
    return row != kCheckRows.end() && (row->full == impact || impact == Impact::kSafetyStop);
}

bool fails_health(std::string_view check, bool partial) {
    // A halted key that was moved elsewhere must not take the instance out of a load balancer.
    if (partial && (check == "halts" || check == "protectors")) return false;
    const auto* row = std::ranges::find(kCheckRows, check, &CheckRow::name);
    return row != kCheckRows.end() && row->fails_health;
}

std::string_view class_of(Impact impact) {
    if (impact == Impact::kUnable) return "unable";
    return impact == Impact::kSafetyStop ? "safety_stop" : "degraded";
}

}  // namespace holdfast::healthcheck
