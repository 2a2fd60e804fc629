// holdfast-protector put together: binds, opens (or rejoins), serves, and stops on SIGTERM after what it has begun.
#pragma once

#include <memory>
#include <optional>

#include "protector/data_directory.hpp"
#include "protector/membership.hpp"
#include "protector/options.hpp"
#include "protector/peers.hpp"
#include "protector/recovery/bootstrap.hpp"
#include "protector/recovery/membership_sync.hpp"
#include "protector/refusals.hpp"
#include "protector/rejoining.hpp"
#include "protector/service.hpp"
#include "protector/store.hpp"
#include "shared/base/event_loop.hpp"
#include "shared/base/metrics.hpp"
#include "shared/base/notifier.hpp"
#include "shared/base/program.hpp"
#include "shared/base/state_files.hpp"
#include "shared/base/task_group.hpp"
#include "shared/base/worker_pool.hpp"
#include "shared/net/certificate_watch.hpp"
#include "shared/net/http_client.hpp"
#include "shared/net/http_server.hpp"
#include "shared/page/shared_page.hpp"
#include "shared/protection/admin/certificate_sync.hpp"

namespace holdfast::protector {

class Daemon {
public:
    explicit Daemon(Options options);

    // Until a signal, or until it can't go on; the exit code. What went wrong is said on standard error.
    int run();

private:
    Options options_;
    EventLoop loop_;
    Clock& clock_{loop_.clock()};
    WorkerPool workers_{2};  // so that one import holds up no large JSON
    StateFiles files_{loop_.executor(), clock_};
    Metrics metrics_;
    Refusals refusals_{metrics_};
    net::CertificateWatch certificates_;
    protection::CertificateSync certificate_sync_{loop_.executor(), clock_, options_.tls};
    std::unique_ptr<net::HttpClient> http_;
    std::unique_ptr<Store> store_;
    std::optional<Membership> membership_;
    std::optional<Service> service_;
    std::optional<Peers> peers_;
    std::optional<MembershipSync> following_;
    std::optional<Rejoining> rejoining_;
    std::vector<protection::HaltRecord> copied_halts_;  // by a rejoin
    std::optional<Bootstrap> bootstrap_;
    page::SharedPage page_{clock_, [this] { return make_page(); }};
    net::HttpServer server_;
    std::optional<net::HttpServer> metrics_server_;
    StopSignal stop_signal_{loop_.executor()};
    ReloadSignal reload_signal_{loop_.executor()};
    TaskGroup background_{loop_.executor()};
    TaskGroup main_{loop_.executor()};
    Notifier ended_;
    std::optional<int> exit_code_;

    [[nodiscard]] Identity identity() const { return {options_.node_id, options_.cluster}; }
    Result<void> listen();
    Result<void> start(std::optional<protection::RejoinPlan> plan);
    void serve();
    void announce();
    void end(int code);
    [[nodiscard]] page::Content make_page() const;

    // Why there is no database yet.
    [[nodiscard]] std::string waiting_detail() const;
    [[nodiscard]] net::HttpResponse readiness() const;
    [[nodiscard]] DiskFault disk_fault() const;

    Task<void> live();
    Task<void> bootstrap();
    Task<void> rejoin();
    Task<void> wait_for_signal();
    Task<void> maintain();
    Task<void> watch_files(DatabaseFiles files);
    Task<void> reload_on_signal();
    Task<net::Reply> published_certificates();
    Task<net::Reply> answer(net::ServerRequest request);
    Task<net::Reply> answer_metrics(net::ServerRequest request);
};

}  // namespace holdfast::protector
