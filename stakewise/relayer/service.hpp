// The relayer's API, in all three generations: for StakeWise's operator (/register, /fund, /withdraw, /consolidate, and the
// first generation's POST /validators) and for sidecars (GET /validators, /signatures, and the first generation's /exits and
// /exit-signature). Source: docs.stakewise.io and StakeWise's programs.
#pragma once

#include <map>
#include <memory>
#include <set>
#include <string>
#include <vector>

#include "shared/base/notifier.hpp"
#include "shared/base/worker_pool.hpp"
#include "shared/net/http_server.hpp"
#include "shared/net/listener_limits.hpp"
#include "stakewise/relayer/body.hpp"
#include "stakewise/relayer/chain.hpp"
#include "stakewise/relayer/intake.hpp"
#include "stakewise/relayer/manager.hpp"
#include "stakewise/relayer/operator_access.hpp"
#include "stakewise/relayer/registry.hpp"
#include "stakewise/relayer/reports.hpp"
#include "stakewise/relayer/store.hpp"

namespace holdfast::relayer {

struct ServiceDependencies {
    Executor executor;
    Clock& clock;
    const stakewise::Network& network;
    WorkerPool& workers;
    WorkerPool& disk;  // a single thread, the store's only user
    Store& store;
    Registry& registry;
    Chain& chain;
    const Manager& manager;
    Reports& reports;
    OperatorAccess access;
    bool reveal_exits{false};  // operators receive the full exit signature
};

class Service {
public:
    // The dependencies must outlive the object.
    explicit Service(ServiceDependencies deps)
        : deps_{std::move(deps)},
          intake_{{deps_.executor, deps_.clock, deps_.network, deps_.workers, deps_.disk, deps_.store, deps_.registry,
                   deps_.reports}} {}

    Task<net::Reply> handle(net::ServerRequest request, Listener listener);

    // Until cancelled: aggregates partial signatures and splits exits for the oracles.
    Task<void> work();
    // Until cancelled: updates the chain once a slot.
    Task<void> follow();
    // Until cancelled: checks the beacon nodes once a slot.
    Task<void> watch_beacon();
    // Completes waiting requests with what is ready; later ones do not wait.
    void stop();

private:
    ServiceDependencies deps_;
    Intake intake_;
    Notifier changed_;  // a validator was requested or became ready
    Notifier work_;     // there may be jobs
    Notifier follow_;   // triggers a chain update
    LogThrottle waiting_;
    net::LongPolls long_polls_{net::HttpServerOptions{}};
    std::map<std::string, SteadyTime> logged_refusals_;  // in the last minute
    bool stopping_{false};

    struct Registration;
    [[nodiscard]] net::HttpResponse info() const;

    Task<net::Reply> handle_operator_call(net::ServerRequest request, Listener listener);
    Task<net::Reply> run_operator_call(const std::string& path, std::string text);
    void log_refusal(const net::ServerRequest& request, const net::HttpResponse& response);
    Task<net::Reply> register_validators(std::string text);
    [[nodiscard]] net::HttpResponse refuse_registration(const Address& vault, const std::string& why);
    void report_outcome(const Address& vault, const std::vector<PublicKey>& keys, bool served);
    Task<Result<Chain::Head>> update_chain();
    Task<Result<void>> check_keys();
    Task<void> wait_for(const std::vector<PublicKey>& keys, Registration batch, SteadyTime deadline);
    [[nodiscard]] std::vector<PublicKey> ready(const std::vector<PublicKey>& keys, const Registration& batch) const;
    [[nodiscard]] net::HttpResponse registration(const std::vector<PublicKey>& keys, const Registration& batch,
                                                 const Chain::Head& head);
    void log_missing(const std::vector<PublicKey>& keys, std::size_t ready);
    Task<net::Reply> sign_for_vault(std::string call, std::string text);
    // Returns those of `keys` that the manager must not sign for.
    Task<Result<std::set<PublicKey>>> keys_outside_vault(Address vault, std::set<PublicKey> keys, std::string call);

    Task<net::Reply> prepare_exits(std::string text);  // POST /validators

    Task<net::Reply> list(bool exits_only);
    Task<net::Reply> receive_shares(net::ServerRequest request);
    Task<Result<void>> save_requests(std::vector<PublicKey> keys);
};

}  // namespace holdfast::relayer
