#include "instance/program/key_runtime.hpp"

#include <string>
#include <utility>

#include "healthcheck/problems/disk_problems.hpp"
#include "instance/program/failover_runtime.hpp"
#include "shared/base/log.hpp"

namespace holdfast::instance {

KeyRuntime::KeyRuntime(Context& context)
    : context_{context},
      alarms_{context.settings, context.notifications},
      fee_watch_{{context.clock, context.files, context.settings, context.registry, alarms_, context.notifications}},
      signer_metrics_{context.metrics},
      follower_{context.executor, context.clock, context.files, context.settings, context.registry},
      received_{context.clock, context.settings, context.registry, follower_, [this] { configuration_.on_sources_changed(); }},
      comparison_{context.clock, *context.cluster_http, context.settings.primary_url, context.registry},
      exclusions_{context.clock,    *context.cluster_http, context.files,
                  context.settings, context.registry,      [this] { configuration_.on_sources_changed(); }},
      signer_{signer_dependencies()},
      watch_{{context.clock, context.files, context.settings, context.registry, signer_, context.connections, states_}},
      configuration_{context.settings, context.registry,    exclusions_,
                     signer_,          context.connections, [this] { on_configuration(); }} {}

SignerStackDependencies KeyRuntime::signer_dependencies() {
    return {.executor = context_.executor,
            .clock = context_.clock,
            .settings = context_.settings,
            .registry = context_.registry,
            .key_states = states_,
            .workers = context_.workers,
            .files = context_.files,
            .cluster_http = *context_.cluster_http,
            .signer_metrics = signer_metrics_,
            .engine_metrics = context_.engine_metrics,
            .background = context_.background,
            .connections = context_.connections,
            .on_step = [this](std::string step) { context_.begin_step(std::move(step)); },
            .on_keys = [this] { configuration_.on_keys(); },
            .on_settings =
                [this] {
                    configuration_.on_settings();
                    alarms_.update(signer_.managed()->stored_alarms());
                },
            .on_key_settings = [this] { configuration_.on_key_settings(); },
            .on_sources =
                [this] {
                    received_.wake();
                    exclusions_.publish();
                },
            .on_disabled_keys = [this](const std::string& json) { exclusions_.add(json); }};
}

Task<Result<void>> KeyRuntime::load(Extension& extension) {
    extension_ = &extension;
    const Result<void> opened = co_await signer_.load_managed();
    HOLDFAST_CO_TRY(opened);
    keymanager::Manager* const manager = signer_.managed() == nullptr ? nullptr : &signer_.managed()->manager();
    const Result<void> followed = co_await follower_.load(manager);
    HOLDFAST_CO_TRY(followed);
    co_await received_.load(manager);
    HOLDFAST_CO_TRY(exclusions_.load(manager));
    const Result<void> loaded = co_await signer_.load(extension, decrypting_.get_token());
    HOLDFAST_CO_TRY(loaded);
    co_await watch_.load();
    apply_key_list();
    configuration_.on_keys();
    const duties::ValidatorRegistry& registry = context_.registry;
    std::vector<PublicKey> known = signer_.validator_keys();
    for (const PublicKey& key : registry.excluded_keys()) known.push_back(registry.validator_key(key));
    const std::string unknown = registry.proposers().unknown_keys(known);
    if (!unknown.empty()) log_warn("proposer-settings: {}", unknown);
    co_return success();
}

void KeyRuntime::read_pending_changes() { context_.background.spawn("changes at the protectors", merge_pending_changes()); }

Task<void> KeyRuntime::merge_pending_changes() {
    if (ManagedKeys* managed = signer_.managed()) {
        managed->pending().start(context_.background);
        co_await managed->pending().wait_for_first_read();
        co_await received_.update();
    }
    pending_changes_read_ = true;
    configuration_.on_pending_changes_read();
    pending_changes_merged_.notify_all();
}

Task<Result<void>> KeyRuntime::wait_for_pending_changes(SteadyTime deadline) {
    bool in_time = true;
    while (!pending_changes_read_ && in_time) in_time = co_await pending_changes_merged_.wait_until(context_.clock, deadline);
    if (pending_changes_read_) co_return success();
    co_return failure(ErrorCode::kUnavailable, "no quorum of protectors has said whether the other instance has left changes");
}

void KeyRuntime::follow() {
    context_.background.spawn("excluded keys", exclusions_.run());
    context_.background.spawn("fee recipients", fee_watch_.run(signer_.managed()));
    context_.background.spawn("changed settings", configuration_.run(context_.clock));
    context_.background.spawn("received settings", received_.run());
    context_.background.spawn("expected keys", watch_.run());
    auto on_change = [this] {
        apply_key_list();
        configuration_.on_sources_changed();
    };
    context_.background.spawn("followed settings", follower_.run(std::move(on_change)));
}

void KeyRuntime::apply_key_list() {
    if (std::optional<std::set<PublicKey>> keys = follower_.take_key_list()) signer_.use_key_list(std::move(*keys));
}

void KeyRuntime::on_configuration() {
    if (context_.failover != nullptr) context_.failover->driver().use_configuration(configuration_.current());
    fee_watch_.on_change();
    if (extension_ != nullptr) extension_->on_configuration();
}

std::vector<validator::HealthCheck> KeyRuntime::checks() {
    std::vector<validator::HealthCheck> checks = follower_.checks();
    checks.push_back(worker_watch_.sample(context_.connections.nodes->spec().slot_duration()));
    watch_.add_checks(checks);
    if (signer_.managed() != nullptr) signer_.managed()->add_check(checks, context_.role->on_duty());
    if (!context_.settings.data_dir.empty()) checks.push_back(healthcheck::disk_check(context_.files.state()));
    return checks;
}

}  // namespace holdfast::instance
