// The parts of an instance that exist once its engine has started: the failover rules, the secondary's polls, and the
// operator's commands.
#pragma once

#include <memory>

#include "instance/failover/commands.hpp"
#include "instance/failover/driver.hpp"
#include "instance/failover/operator_overrides_file.hpp"
#include "instance/failover/peer.hpp"
#include "instance/failover/peer_evidence.hpp"
#include "instance/monitoring/documents.hpp"
#include "instance/monitoring/problem_watch.hpp"
#include "instance/notify/notifications.hpp"
#include "instance/registry/live_configuration.hpp"
#include "instance/signing/remote_signers.hpp"

namespace holdfast::instance {

class FailoverRuntime {
public:
    // All must outlive the object, and `background` must be joined before it is destroyed.
    struct Dependencies {
        Clock& clock;
        const Settings& settings;
        StateFiles& files;
        net::HttpClient& http;
        TaskGroup& background;
        healthcheck::Role& role;
        validator::Engine& engine;
        beacon::BeaconNodes& nodes;
        protection::QuorumClient& quorum;
        LiveConfiguration& configuration;
        RegistryComparison& comparison;
        PeerEvidence& evidence;
        PeerReport& peer_report;
        HaMetrics& metrics;
        Notifications& notifications;
        ProblemWatch& problems;
        ManagedKeys* managed;  // null without a data directory
        EngineDuty::BeforeDuty before_duty;
    };

    FailoverRuntime(const Dependencies& deps, EngineDuty::MoreChecks more_checks, EngineDuty::NeededHosts needed_hosts,
                    bool maybe_cloned);

    [[nodiscard]] Driver& driver() { return driver_; }
    // The secondary sends this with its polls.
    void share_health(std::function<healthcheck::HealthSummary()> source) { health_ = std::move(source); }
    // Null at the primary.
    [[nodiscard]] Peer* peer() const { return peer_.get(); }
    Task<Result<std::string>> command(healthcheck::CommandRequest request);
    // Secondary only.
    Task<void> drill(std::uint64_t slots, std::function<healthcheck::HealthDocument()> health, RemoteSigners signers,
                     net::StreamWriter& writer);
    // What this instance would attest in the current slot.
    [[nodiscard]] Task<Result<ethereum::AttestationData>> preview(Slot slot) const;

private:
    Dependencies deps_;
    OperatorOverridesFile orders_file_{deps_.settings, deps_.files};
    EngineDuty duty_;
    Driver driver_;
    std::function<healthcheck::HealthSummary()> health_;
    std::unique_ptr<Peer> peer_;
    std::unique_ptr<Commands> commands_;

    [[nodiscard]] DriverHooks make_hooks();
    void make_peer();
    void on_primary_polled(const healthcheck::PolledAnswer& answer);
};

}  // namespace holdfast::instance
