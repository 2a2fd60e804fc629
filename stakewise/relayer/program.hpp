// Wires up holdfast-relayer.
#pragma once

#include <map>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "shared/base/event_loop.hpp"
#include "shared/base/metrics.hpp"
#include "shared/base/program.hpp"
#include "shared/base/service_lifecycle.hpp"
#include "shared/base/task_group.hpp"
#include "shared/base/worker_pool.hpp"
#include "shared/net/certificate_watch.hpp"
#include "shared/net/http_client.hpp"
#include "shared/net/http_server.hpp"
#include "shared/page/shared_page.hpp"
#include "stakewise/relayer/chain.hpp"
#include "stakewise/relayer/manager.hpp"
#include "stakewise/relayer/options.hpp"
#include "stakewise/relayer/registry.hpp"
#include "stakewise/relayer/reports.hpp"
#include "stakewise/relayer/service.hpp"
#include "stakewise/relayer/status.hpp"
#include "stakewise/relayer/store.hpp"

namespace holdfast::relayer {

class Program {
public:
    explicit Program(Options options);

    // Runs until a signal arrives or --check finishes, and returns the exit code. Errors are logged.
    int run();

private:
    // Each text is empty if there is no such problem.
    struct VaultCheck {
        std::string unverified{"no response yet"};
        std::string not_a_vault;
        std::string manager;
        std::optional<std::string> fee_recipients;  // compared once, because a vault keeps its escrow
    };

    Options options_;
    EventLoop loop_;
    Clock& clock_{loop_.clock()};
    Metrics metrics_;
    Reports reports_{metrics_, clock_, options_.names};
    WorkerPool workers_;
    WorkerPool disk_{1};
    Registry registry_;
    std::optional<Store> store_;
    std::optional<Manager> manager_;
    std::unique_ptr<net::HttpClient> http_;
    net::CertificateWatch certificates_;
    std::optional<Chain> chain_;
    std::map<Address, VaultCheck> vaults_;  // by withdrawal address
    std::optional<Service> service_;
    std::optional<page::SharedPage> page_;
    std::optional<net::HttpServer> server_;
    std::optional<net::HttpServer> operator_server_;
    std::optional<net::HttpServer> health_server_;
    ReloadSignal reload_signal_{loop_.executor()};
    TaskGroup background_{loop_.executor()};
    ServiceLifecycle life_{loop_};

    Task<Result<void>> begin();
    Task<Result<void>> check();
    Result<void> open_manager();
    Result<void> load_state(StoredChain& chain);
    void make_chain(const StoredChain& stored);
    Result<void> open_servers();
    Result<void> open_operator_server();
    Result<void> reload_tls();
    // Updates vaults_, and returns whether every check has a result. A failed request leaves an earlier result unchanged.
    Task<bool> check_vaults();
    Task<Result<void>> check_vault(Address vault, VaultCheck& check);
    // Describes the validators that do not pay the vault's MEV escrow; empty if there are none.
    std::string compare_fee_recipients(const Address& vault, const Address& escrow);
    // For --check, the health and the status.
    [[nodiscard]] std::vector<std::string> vault_problems() const;
    Task<void> watch_vaults();
    Task<void> reload_on_signal();
    Task<void> close();
    [[nodiscard]] StatusSnapshot snapshot() const;
    Task<net::Reply> handle(net::ServerRequest request, Listener listener);
    Task<net::Reply> handle_health(net::ServerRequest request);
    void add_metrics();
};

}  // namespace holdfast::relayer
