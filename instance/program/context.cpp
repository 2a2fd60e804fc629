#include "instance/program/context.hpp"

#include <utility>

#include "instance/config/cluster_tls.hpp"
#include "shared/base/systemd.hpp"

namespace holdfast::instance {

Context::Context(Executor loop, Clock& system_clock, Settings given, std::unique_ptr<healthcheck::Role> own_role)
    : executor{std::move(loop)},
      settings{std::move(given)},
      registry{std::exchange(settings.initial_registry, {})},
      clock{system_clock, settings.threshold()},
      role{std::move(own_role)},
      notifications{executor,
                    clock,
                    metrics,
                    {settings.receivers, settings.ping_url},
                    {settings.instance, std::string{to_string(settings.part)}}},
      certificate_sync{executor, clock, certificate_files(settings)},
      cluster_http{net::make_http_client(executor, clock, client_options(settings, certificate_sync.certificates()))} {}

void Context::begin_step(std::string text) {
    step = std::move(text);
    step_reported = clock.steady();
    notify_status(step);
}

}  // namespace holdfast::instance
