// The routes that only read: health, status, metrics, the pages, and what the other instance asks for.
#pragma once

#include "healthcheck/endpoint.hpp"
#include "instance/failover/presence.hpp"
#include "instance/program/monitoring_runtime.hpp"
#include "instance/validators/queue_cache.hpp"
#include "instance/validators/validator_pages.hpp"
#include "shared/page/error_page.hpp"
#include "shared/page/shared_page.hpp"

namespace holdfast::instance {

class ReadingRoutes {
public:
    // All must outlive the object.
    ReadingRoutes(Context& context, KeyRuntime& keys, DutyRuntime& duties, MonitoringRuntime& monitoring);

    // The object must outlive the router's requests.
    void add_to(healthcheck::Router& router);
    // Before the listeners close: ends the streams that wait for this process to exit.
    void end_streams() { presence_.end(); }
    // After they have closed.
    Task<void> stop();

private:
    Context& context_;
    KeyRuntime& keys_;
    DutyRuntime& duties_;
    MonitoringRuntime& monitoring_;
    Presence presence_;
    page::SharedPage status_page_;
    TaskGroup queue_tasks_;
    QueueCache queues_;
    ValidatorPages validator_pages_;

    [[nodiscard]] healthcheck::DocumentSources document_sources();
    [[nodiscard]] std::optional<page::QuietPeriod> quiet_period(WallTime when) const;
    [[nodiscard]] page::PageFrame page_frame(page::Section section, const std::string& path) const;
    Task<net::Reply> show_validators(net::ServerRequest request);
    Task<net::Reply> report_earnings(net::ServerRequest request);
};

}  // namespace holdfast::instance
