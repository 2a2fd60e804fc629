// Collects what an instance reports of itself and of the other instance: health, status, problems and metrics. It works from
// the first moment of a start, which may wait or fail for ever.
#pragma once

#include <functional>
#include <string>

#include "instance/failover/startup_peer.hpp"
#include "instance/monitoring/problem_watch.hpp"
#include "instance/monitoring/shutdown_watch.hpp"
#include "instance/process/process_metrics.hpp"
#include "instance/process/service_manager.hpp"
#include "instance/program/duty_runtime.hpp"
#include "shared/net/certificate_watch.hpp"

namespace holdfast::instance {

class MonitoringRuntime {
public:
    // The references must outlive the object. `reload_tls` makes the listeners use renewed certificates.
    MonitoringRuntime(Context& context, KeyRuntime& keys, DutyRuntime& duties, Extension& extension,
                      std::function<Result<void>()> reload_tls);

    // Before anything that can fail.
    void watch_problems();
    // Once the keys are loaded.
    void watch_process();
    // Tells the other instance and the operator. `is_listening`: the listeners had opened.
    Task<void> report_failed_start(Error error, bool is_listening);

    [[nodiscard]] Parts parts();
    [[nodiscard]] healthcheck::HealthDocument health() { return make_health(parts()); }
    [[nodiscard]] healthcheck::StatusDocument status();
    [[nodiscard]] std::string render_metrics();

    // At the primary: what the secondary sends with a poll, and the response.
    void on_peer_redundancy(healthcheck::Redundancy redundancy);
    void on_peer_report(const healthcheck::PairReport& report);
    [[nodiscard]] healthcheck::PairReport own_report() const;

    [[nodiscard]] HaMetrics& ha_metrics() { return ha_metrics_; }
    [[nodiscard]] ProblemWatch& problems() { return problems_; }
    [[nodiscard]] PeerReport& peer_report() { return peer_report_; }
    [[nodiscard]] ShutdownWatch& shutdowns() { return shutdowns_; }
    [[nodiscard]] net::CertificateWatch& certificates() { return certificates_; }
    [[nodiscard]] ServiceManager& service_manager() { return service_manager_; }

private:
    Context& context_;
    KeyRuntime& keys_;
    DutyRuntime& duties_;
    Extension& extension_;
    WallTime started_;
    HaMetrics ha_metrics_;
    ProcessMetrics process_metrics_;
    ProblemWatch problems_;
    StartupPeer startup_peer_;
    PeerReport peer_report_;
    ShutdownWatch shutdowns_;
    UpcomingDutyCounter upcoming_;
    net::CertificateWatch certificates_;
    ServiceManager service_manager_;

    [[nodiscard]] StartupPeer::Exchange startup_exchange();
};

}  // namespace holdfast::instance
