// An instance from its start to its stop. Each part is built from those before it; this class only orders their steps.
#pragma once

#include <memory>

#include "instance/program/control_routes.hpp"
#include "instance/program/failover_runtime.hpp"
#include "instance/program/listeners.hpp"
#include "instance/program/reading_routes.hpp"
#include "instance/program/run.hpp"

namespace holdfast::instance {

class Program {
public:
    Program(Executor executor, Clock& clock, Settings settings, std::unique_ptr<healthcheck::Role> role,
            const ExtensionMaker& make_extension);

    // Runs until it is stopped, or until --check is done. Returns the exit code, after logging the reason for a failure.
    Task<int> run();
    // Ends run(). During the start it ends at once. Later it hands duty over, if the other instance can take it, and finishes
    // the duties of the current slot. A second call ends the wait for the handover.
    void request_stop();
    // Reads the certificate files again.
    void reload() { monitoring_.certificates().renew(context_.clock.now()); }

private:
    Context context_;
    KeyRuntime keys_{context_};
    std::unique_ptr<Extension> extension_;
    DutyRuntime duties_{context_, keys_, *extension_};
    MonitoringRuntime monitoring_{context_, keys_, duties_, *extension_, [this] { return reload_tls(); }};
    PeerEvidence evidence_{context_.clock, *context_.cluster_http, context_.connections};
    ReadingRoutes reading_routes_{context_, keys_, duties_, monitoring_};
    ControlRoutes control_routes_{context_, keys_, duties_, monitoring_, evidence_};
    std::unique_ptr<Listeners> listeners_;
    std::unique_ptr<FailoverRuntime> failover_;
    TaskGroup main_{context_.executor};
    bool listening_{false};
    Result<void> outcome_{success()};

    Task<void> work();
    Task<Result<void>> start_and_run();
    Result<void> listen();
    [[nodiscard]] Result<void> reload_tls();
    Task<Result<void>> start_duties();
    void start_failover();
    Task<void> give_up_start(SteadyTime deadline);
    Task<void> stop_engine();
    Task<void> close();
};

}  // namespace holdfast::instance
