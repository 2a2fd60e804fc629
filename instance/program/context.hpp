// What all parts of an instance share. It has no logic of its own. I/O thread only.
#pragma once

#include <memory>
#include <string>

#include "healthcheck/role.hpp"
#include "instance/config/settings.hpp"
#include "instance/nodes/connections.hpp"
#include "instance/nodes/node_clients.hpp"
#include "instance/notify/notifications.hpp"
#include "shared/base/metrics.hpp"
#include "shared/base/random.hpp"
#include "shared/base/state_files.hpp"
#include "shared/base/task_group.hpp"
#include "shared/base/worker_pool.hpp"
#include "shared/protection/admin/certificate_sync.hpp"
#include "shared/validator/clock/checked_clock.hpp"
#include "shared/validator/engine_metrics.hpp"

namespace holdfast::instance {

class FailoverRuntime;

struct Context {
    Context(Executor loop, Clock& system_clock, Settings given, std::unique_ptr<healthcheck::Role> own_role);

    Executor executor;
    Settings settings;
    duties::ValidatorRegistry registry;
    validator::CheckedClock clock;
    std::unique_ptr<healthcheck::Role> role;
    Metrics metrics;
    validator::EngineMetrics engine_metrics{metrics};
    SystemRandom random;
    WorkerPool workers{settings.threads()};  // for computation only: file access could block signing
    StateFiles files{executor, clock};
    NodeClients node_clients{executor, clock, metrics};
    Notifications notifications;
    protection::CertificateSync certificate_sync;
    std::unique_ptr<net::HttpClient> cluster_http;  // to protectors and the other instance
    TaskGroup background{executor};                 // cancelled and joined before any part is destroyed

    // How far the instance has come.
    std::string step{"starting"};
    SteadyTime step_reported{clock.steady()};
    Connections connections;
    FailoverRuntime* failover{nullptr};  // null during the start
    bool stopping{false};

    // Reports the next step of the start, or progress within one.
    void begin_step(std::string text);
    [[nodiscard]] Duration start_limit() const {
        return std::chrono::seconds{static_cast<std::int64_t>(settings.start_timeout)};
    }
};

}  // namespace holdfast::instance
