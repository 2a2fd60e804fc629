// Wires up holdfast-sidecar.
#pragma once

#include <memory>
#include <optional>
#include <stop_token>
#include <string>
#include <vector>

#include "shared/base/event_loop.hpp"
#include "shared/base/metrics.hpp"
#include "shared/base/program.hpp"
#include "shared/base/service_lifecycle.hpp"
#include "shared/base/task_group.hpp"
#include "shared/base/worker_pool.hpp"
#include "shared/net/http_client.hpp"
#include "shared/net/http_server.hpp"
#include "shared/page/shared_page.hpp"
#include "shared/signing/door.hpp"
#include "stakewise/common/deposit_lookup.hpp"
#include "stakewise/common/relayer_task.hpp"
#include "stakewise/sidecar/options.hpp"
#include "stakewise/sidecar/status.hpp"

namespace holdfast::sidecar {

class Program {
public:
    explicit Program(Options options);

    // Runs until a signal arrives or --check finishes, and returns the exit code. Errors are logged.
    int run();

private:
    Options options_;
    EventLoop loop_;
    Clock& clock_{loop_.clock()};
    Metrics metrics_;
    WorkerPool workers_;
    std::unique_ptr<net::HttpClient> relayer_client_;  // presents the client certificate
    std::unique_ptr<net::HttpClient> node_client_;
    std::stop_source loading_;
    std::unique_ptr<signing::SigningDoor> signer_;
    std::vector<stakewise::OwnShare> shares_;
    std::string node_;  // "node 3 of home"
    std::unique_ptr<stakewise::DepositLookup> deposits_;
    std::vector<std::unique_ptr<stakewise::RelayerTask>> relayers_;
    std::optional<page::SharedPage> page_;
    std::optional<net::HttpServer> health_server_;
    TaskGroup background_{loop_.executor()};
    ServiceLifecycle life_{loop_};

    Task<Result<void>> begin();
    Task<Result<void>> load();
    Task<Result<void>> check();
    Result<void> open_health();
    Task<void> close();
    [[nodiscard]] StatusSnapshot snapshot() const;
    Task<net::Reply> handle_health(net::ServerRequest request);
    void add_metrics();
};

}  // namespace holdfast::sidecar
