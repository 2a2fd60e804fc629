#include "distributed/instance/node_extension.hpp"

#include <optional>
#include <utility>

#include "distributed/partial_signatures/charon_signer.hpp"
#include "shared/base/log.hpp"

namespace holdfast::distributed {

std::unique_ptr<signing::SigningDoor> NodeExtension::make_backend() {
    if (context_.settings.clients_listen.empty()) return nullptr;
    return runtime_->make_client_signer(context_.settings.cluster->chain.slot_duration);
}

signing::SigningDoor& NodeExtension::make_duty_signer(signing::GuardedSigner& guarded) {
    if (runtime_) return runtime_->threshold_signer();
    IndexOf index_of = [this](const PublicKey& key) -> std::optional<ValidatorIndex> {
        const auto validator = context_.connections.engine->validators().find(key);
        return validator ? std::optional{validator->index} : std::nullopt;
    };
    charon_signer_ = std::make_unique<CharonSigner>(guarded, *context_.connections.nodes, context_.clock, std::move(index_of));
    return *charon_signer_;
}

signing::SigningDoor& NodeExtension::exit_signer(signing::GuardedSigner& guarded) {
    if (runtime_ && context_.connections.engine != nullptr) return runtime_->threshold_signer();
    return guarded;
}

std::vector<PublicKey> NodeExtension::validator_keys(std::vector<PublicKey> loaded) const {
    if (runtime_) return runtime_->keys().validator_keys_of(loaded);
    return loaded;
}

Task<Result<void>> NodeExtension::open() {
    const instance::Settings& settings = context_.settings;
    if (settings.cluster_node.empty()) co_return success();
    context_.begin_step("verifying the DV cluster lock");
    DistributedDependencies deps{context_.executor, context_.clock,         context_.workers, context_.random,
                                 context_.metrics,  *context_.cluster_http, *settings.cluster};
    Result<std::unique_ptr<DistributedRuntime>> opened =
        co_await DistributedRuntime::open(settings.cluster_node, std::move(deps));
    if (!opened) co_return with_context("dv-node-dir", opened.error());
    runtime_ = std::move(opened).value();
    RegistrationFollower::Dependencies followed{context_.clock,        settings,
                                                context_.registry,     runtime_->folder(),
                                                runtime_->transport(), [this] { keys_.configuration().on_sources_changed(); }};
    registrations_ = std::make_unique<RegistrationFollower>(std::move(followed));
    const Result<void> loaded = co_await registrations_->load();
    if (!loaded) co_return with_context("dv-node-dir", loaded.error());
    keys_.follower().report_on(registrations_->state());
    co_return success();
}

void NodeExtension::on_configuration() {
    std::string warning = ineffective_settings_warning(context_.registry);
    if (!warning.empty() && warning != ineffective_warning_) log_warn("{}", warning);
    ineffective_warning_ = std::move(warning);
}

Task<Result<void>> NodeExtension::on_connected(SteadyTime deadline) {
    if (!runtime_) co_return success();
    const Result<void> known = co_await runtime_->check_reshared_history(deadline);
    HOLDFAST_CO_TRY(known);
    const instance::Connections& connections = context_.connections;
    co_return runtime_->begin(connections.nodes->genesis(), connections.nodes->spec(), keys_.signer().guarded(),
                              *connections.quorum);
}

protection::QuorumClient& NodeExtension::approver(protection::QuorumClient& quorum) {
    return runtime_ ? runtime_->quorum() : quorum;
}

validator::AgreementPeers* NodeExtension::peers() { return runtime_ ? &runtime_->peers() : nullptr; }

void NodeExtension::on_engine_started() {
    if (!runtime_) return;
    const instance::Connections& connections = context_.connections;
    context_.background.spawn("key shares",
                              runtime_->watch_shares(*connections.nodes, *connections.engine, context_.registry.proposers()));
}

Task<Result<void>> NodeExtension::check_history(const std::vector<PublicKey>& validators, SteadyTime deadline) {
    const ShareKeys* shares = nullptr;
    if (runtime_) {
        shares = &runtime_->keys();
        const Result<void> past = co_await runtime_->check_reshared_history(deadline);
        HOLDFAST_CO_TRY(past);
    }
    ShareHistory history{context_.clock, *context_.cluster_http, *context_.settings.cluster};
    co_return co_await history.check_active_validators(*context_.connections.nodes, validators, shares, deadline);
}

Task<Result<void>> NodeExtension::start_services() {
    if (!runtime_) co_return success();
    const instance::Settings& settings = context_.settings;
    if (!settings.clients_listen.empty()) {
        auto ours = [this] { return context_.connections.engine->validators().with_index(); };
        HOLDFAST_CO_TRY(runtime_->serve_clients(settings.clients_listen, *context_.connections.nodes,
                                                context_.node_clients.node_endpoints(settings), std::move(ours),
                                                context_.registry.proposers().agreed));
    }
    context_.background.spawn("builder registrations", registrations_->run());
    co_return success();
}

void NodeExtension::on_turn() {
    if (runtime_) runtime_->set_on_duty(context_.connections.engine->gate_open(), context_.connections.quorum->generation());
}

Task<void> NodeExtension::stop() {
    if (runtime_) co_await runtime_->stop();
}

std::vector<healthcheck::Failure> NodeExtension::absent_peers() const {
    std::vector<healthcheck::Failure> absent;
    if (!runtime_ || runtime_->node() == nullptr) return absent;
    const DistributedNode::Availability availability = runtime_->node()->availability();
    absent.reserve(availability.unavailable.size());
    for (const auto& [node, why] : availability.unavailable) absent.push_back({std::to_string(node), why});
    return absent;
}

}  // namespace holdfast::distributed
