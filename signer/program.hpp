// Wires holdfast-signer together. The health listener opens first. The signing port opens only after all keys are loaded,
// because clients treat a partial key list or an error as final.
#pragma once

#include <map>
#include <memory>
#include <optional>
#include <string>

#include "shared/base/event_loop.hpp"
#include "shared/base/log_throttle.hpp"
#include "shared/base/metrics.hpp"
#include "shared/base/program.hpp"
#include "shared/base/random.hpp"
#include "shared/base/service_lifecycle.hpp"
#include "shared/base/task_group.hpp"
#include "shared/base/worker_pool.hpp"
#include "shared/net/certificate_watch.hpp"
#include "shared/net/http_client.hpp"
#include "shared/net/http_server.hpp"
#include "shared/page/shared_page.hpp"
#include "shared/protection/admin/certificate_sync.hpp"
#include "shared/protection/http_quorum_client.hpp"
#include "shared/signing/folder_use.hpp"
#include "signer/access.hpp"
#include "signer/health.hpp"
#include "signer/key_ring.hpp"
#include "signer/options.hpp"
#include "signer/reports.hpp"
#include "signer/service.hpp"
#include "signer/signatures.hpp"

namespace holdfast::signer {

class Program {
public:
    explicit Program(Options options);

    // Runs until a signal arrives or --check finishes, and returns the exit code. Errors are logged.
    int run();

private:
    Options options_;
    EventLoop loop_;
    Clock& clock_{loop_.clock()};
    SystemRandom random_;
    Metrics metrics_;
    Reports reports_{metrics_, clock_};
    WorkerPool workers_;
    std::optional<signing::FolderUse> folder_use_;
    KeyRing keys_;
    Access access_;
    Decoder decoder_;
    protection::CertificateSync certificate_sync_;
    std::unique_ptr<net::HttpClient> http_;
    net::CertificateWatch cluster_certificates_;
    net::CertificateWatch server_certificates_;
    std::unique_ptr<protection::HttpQuorumClient> quorum_;
    std::optional<Signatures> signatures_;
    std::optional<Service> service_;
    std::optional<net::HttpServer> server_;
    std::optional<net::HttpServer> health_server_;
    page::SharedPage page_{clock_, [this] { return make_page(); }};
    ReloadSignal reload_signal_{loop_.executor()};
    TaskGroup background_{loop_.executor()};
    ServiceLifecycle life_{loop_};
    std::map<std::string, LogThrottle> refused_;  // by host

    Task<Result<void>> begin();
    Result<void> open_health();
    Result<void> make_quorum();
    Result<void> open_server();
    [[nodiscard]] net::HttpServerOptions server_options();
    [[nodiscard]] Result<void> print_check() const;
    Task<void> watch_members();
    Task<void> reload_on_signal();
    Task<void> close();
    [[nodiscard]] HealthFacts health() const;
    [[nodiscard]] page::Content make_page() const;
    Task<net::Reply> handle_health(net::ServerRequest request);
    void add_metrics();
};

}  // namespace holdfast::signer
