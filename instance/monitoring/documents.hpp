// What an instance says of itself, put together from its parts.
#pragma once

#include "healthcheck/clean_shutdowns.hpp"
#include "healthcheck/document.hpp"
#include "instance/config/settings.hpp"
#include "instance/failover/driver.hpp"
#include "instance/failover/peer.hpp"
#include "instance/monitoring/ha_metrics.hpp"
#include "instance/monitoring/upcoming_duties.hpp"
#include "instance/notify/events.hpp"
#include "shared/signing/remote/signer_state.hpp"

namespace holdfast::instance {

struct PeerReport {
    healthcheck::Redundancy redundancy{healthcheck::Redundancy::kUnknown};
    SteadyTime received{};
    std::optional<healthcheck::HealthSummary> health{};  // of a secondary
};

// Pointers are null until the start has come so far.
struct Parts {
    const Settings& settings;
    const duties::ValidatorRegistry& registry;
    const Clock& clock;
    const healthcheck::Role& role;
    const HaMetrics& metrics;
    healthcheck::Configuration configuration;
    WallTime started;
    std::string step;  // of the start
    UpcomingDutyCounter& coming;
    const Driver* driver{nullptr};
    const beacon::BeaconNodes* nodes{nullptr};
    const protection::QuorumClient* quorum{nullptr};
    const validator::Engine* engine{nullptr};
    const Peer* peer{nullptr};
    std::vector<signing::RemoteSignerState> remote_signers{};
    healthcheck::CertificateState certificate{};
    std::optional<healthcheck::RecentIncome> income{};
    PeerReport peer_report{};
    bool keys_removed{false};
    std::optional<healthcheck::OtherInstance> startup_other{};   // StartupPeer::other()
    std::optional<healthcheck::HealthSummary> startup_health{};  // StartupPeer::health()
    healthcheck::CleanShutdowns shutdowns{};
    healthcheck::StartFacts::Wait start_waits_for{};
    healthcheck::ProposerFacts proposers{};
    std::string unsafe_fee_recipient{};
    std::vector<healthcheck::Failure> absent_dv_peers{};
};

[[nodiscard]] healthcheck::Redundancy own_redundancy(const healthcheck::Coordinator& coordinator,
                                                     const validator::Engine& engine);
[[nodiscard]] healthcheck::MachineNames machine_names(const Settings& settings);
// For the service manager.
[[nodiscard]] std::string status_line(const Parts& parts);
[[nodiscard]] bool has_started(const Parts& parts);

[[nodiscard]] healthcheck::HealthDocument make_health(const Parts& parts);
// The part of the status from which the problems are found. It is cheap, whatever the number of validators.
[[nodiscard]] healthcheck::StatusDocument make_situation(const Parts& parts);
// Without the problems and the verdict, which ProblemWatch adds, and the restart advice, which depends on them.
[[nodiscard]] healthcheck::StatusDocument make_status(const Parts& parts);
// Nothing until the validators are known.
[[nodiscard]] std::optional<healthcheck::StakeSummary> make_stake(const Parts& parts);
[[nodiscard]] ValidatorFacts make_validator_facts(const Parts& parts, const healthcheck::HealthDocument& health);

}  // namespace holdfast::instance
