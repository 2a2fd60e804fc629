#include "instance/program/reading_routes.hpp"

#include <optional>
#include <string>
#include <utility>

#include "healthcheck/page/status_page.hpp"
#include "instance/failover/aggregators.hpp"
#include "instance/monitoring/stake_sources.hpp"
#include "instance/process/between_attestations.hpp"

namespace holdfast::instance {

ReadingRoutes::ReadingRoutes(Context& context, KeyRuntime& keys, DutyRuntime& duties, MonitoringRuntime& monitoring)
    : context_{context},
      keys_{keys},
      duties_{duties},
      monitoring_{monitoring},
      presence_{context.clock},
      status_page_{context.clock, [this] { return healthcheck::status_page(monitoring_.status()); },
                   [this] { return context_.connections.engine != nullptr && context_.connections.engine->in_haste(); },
                   [this](WallTime when) { return quiet_period(when); }},
      queue_tasks_{context.executor},
      queues_{context.clock, queue_tasks_,
              [this] { return queue_sources(monitoring_.parts(), context_.node_clients, duties_.configured_nodes().urls()); }},
      validator_pages_{context.clock,
                       stake_sources({context.registry, context.clock, queues_, [this] { return monitoring_.parts(); },
                                      [this] { return monitoring_.status(); }, [this] { return context_.connections.engine; },
                                      [this] { return context_.connections.nodes; }, [this] { return duties_.earnings(); }})} {}

void ReadingRoutes::add_to(healthcheck::Router& router) {
    namespace route = healthcheck::route;
    serve_documents(router, document_sources());
    router.add(route::kStatusPage, [this](const net::ServerRequest& request) { return status_page_.answer(request); });
    for (const healthcheck::Route& one : {route::kValidatorList, route::kValidatorPage}) {
        router.add(one, [this](net::ServerRequest& request) { return show_validators(std::move(request)); });
    }
    if (context_.settings.history > 0) {
        for (const healthcheck::Route& one : {route::kEarnings, route::kReport, route::kReportOfMany}) {
            router.add(one, [this](net::ServerRequest& request) { return report_earnings(std::move(request)); });
        }
    }
    serve_presence(router, [this](net::StreamWriter& writer) { return presence_.hold(writer); });
    serve_aggregators(router, [this](Epoch epoch) -> std::optional<std::string> {
        const validator::Engine* engine = context_.connections.engine;
        if (engine == nullptr || engine->duties() == nullptr) return std::nullopt;
        return render(engine->duties()->aggregators(epoch));
    });
    serve_registry(router, [this](const std::optional<PublicKey>& after) -> std::optional<std::string> {
        if (context_.connections.nodes == nullptr) return std::nullopt;
        return render_validators(context_.registry, after);
    });
}

Task<void> ReadingRoutes::stop() {
    queue_tasks_.cancel();
    co_await queue_tasks_.join();
}

healthcheck::DocumentSources ReadingRoutes::document_sources() {
    healthcheck::DocumentSources sources{[this] { return monitoring_.health(); }, [this] { return monitoring_.status(); },
                                         [this] { return monitoring_.render_metrics(); }};
    const Settings& settings = context_.settings;
    if (settings.ready_without_keys && !settings.keymanager_listen.empty()) {
        sources.awaits_keys = [this] {
            return context_.failover != nullptr && !context_.stopping && keys_.signer().guarded().key_count() == 0;
        };
    }
    if (settings.part != Part::kPrimary) return sources;
    sources.on_peer_redundancy = [this](healthcheck::Redundancy its) { monitoring_.on_peer_redundancy(its); };
    sources.on_peer_report = [this](const healthcheck::PairReport& its) { monitoring_.on_peer_report(its); };
    sources.own_report = [this] { return monitoring_.own_report(); };
    return sources;
}

std::optional<page::QuietPeriod> ReadingRoutes::quiet_period(WallTime when) const {
    const validator::Engine* engine = context_.connections.engine;
    if (engine == nullptr || engine->slots() == nullptr) return std::nullopt;
    return between_attestations(*engine->slots(), when);
}

page::PageFrame ReadingRoutes::page_frame(page::Section section, const std::string& path) const {
    const Settings& settings = context_.settings;
    return {settings.instance, "holdfast-" + std::string{to_string(settings.part)}, section, settings.history > 0,
            path.rfind('/') > 0 ? "../" : ""};
}

Task<net::Reply> ReadingRoutes::show_validators(net::ServerRequest request) {
    const bool is_page = request.parameter("form").value_or("page") == "page";
    const page::PageFrame frame = page_frame(page::Section::kValidators, request.path);
    net::HttpResponse response = co_await validator_pages_.answer(std::move(request));
    if (is_page) response = page::with_error_page(std::move(response), frame);
    co_return response;
}

Task<net::Reply> ReadingRoutes::report_earnings(net::ServerRequest request) {
    const bool is_page = request.parameter("form") == "page";
    const page::PageFrame frame = page_frame(page::Section::kEarnings, request.path);
    net::HttpResponse response = net::make_error(503, "starting: " + context_.step);
    if (duties_.earnings() != nullptr) response = co_await duties_.earnings()->answer(std::move(request));
    if (is_page) response = page::with_error_page(std::move(response), frame);
    co_return response;
}

}  // namespace holdfast::instance
