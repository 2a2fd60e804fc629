#include "instance/program/duty_runtime.hpp"

#include <algorithm>
#include <string>
#include <utility>

#include "instance/config/engine_options.hpp"
#include "instance/failover/machine_identity.hpp"
#include "instance/program/failover_runtime.hpp"
#include "shared/base/file.hpp"
#include "shared/base/log.hpp"
#include "shared/base/systemd.hpp"
#include "shared/base/text.hpp"
#include "shared/protection/reports/foreign_members.hpp"
#include "shared/validator/cluster_chain.hpp"

namespace holdfast::instance {

DutyRuntime::DutyRuntime(Context& context, KeyRuntime& keys, Extension& extension)
    : context_{context},
      keys_{keys},
      extension_{extension},
      configured_nodes_{{context.executor, context.clock, context.settings, context.node_clients, context.workers,
                         context.files, context.engine_metrics, context.notifications,
                         [&keys] { keys.configuration().on_keys(); }}} {}

void DutyRuntime::create_nodes() {
    nodes_ = configured_nodes_.create();
    context_.connections.nodes = nodes_.get();
}

Result<protection::QuorumClient*> DutyRuntime::create_quorum() {
    const Settings& settings = context_.settings;
    const Result<void> same_chain = validator::check_same_chain(settings.cluster->chain, nodes_->genesis(), nodes_->spec());
    // The slashing-protection data is of another chain. Only --require-history makes that final.
    if (!same_chain && settings.require_history && !settings.check) start_refused_ = true;
    HOLDFAST_TRY(same_chain);
    protection::HttpQuorumOptions options;
    options.cluster = *settings.cluster;
    options.instance = settings.instance;
    options.ordered = options.cluster.mode == protection::Mode::kShared;
    options.on_latency = [this](const std::string& member, Duration latency) {
        context_.engine_metrics.on_protector_latency(member, latency);
    };
    options.on_certificates = [this](const std::string& url, const std::string& tag) {
        context_.certificate_sync.on_tag(url, tag);
    };
    HOLDFAST_TRY(quorum_, protection::HttpQuorumClient::create(context_.executor, context_.clock, context_.random,
                                                               *context_.cluster_http, std::move(options)));
    HOLDFAST_TRY(load_authorities());
    context_.connections.quorum = quorum_.get();
    return quorum_.get();
}

Result<void> DutyRuntime::load_authorities() {
    constexpr std::size_t kAuthoritiesBytesMax = 1U << 20U;
    if (!quorum_ || !context_.settings.cluster->tls()) return success();
    HOLDFAST_TRY(std::string text, read_file(context_.settings.tls_files().ca_file, kAuthoritiesBytesMax));
    quorum_->set_authorities(std::move(text));
    return success();
}

Task<Result<void>> DutyRuntime::start(SteadyTime deadline) {
    const Settings& settings = context_.settings;
    context_.begin_step("waiting for beacon nodes");
    const Result<void> connected = co_await nodes_->connect(settings.threshold(), deadline);
    HOLDFAST_CO_TRY(connected);
    HOLDFAST_CO_TRY(create_quorum());
    const Result<void> extended = co_await extension_.on_connected(deadline);
    HOLDFAST_CO_TRY(extended);
    create_engine();
    context_.begin_step("looking up the validators");
    const Result<void> started = co_await engine_->start(deadline);
    HOLDFAST_CO_TRY(started);
    extension_.on_engine_started();
    const std::vector<PublicKey> validators = engine_->validators().keys();
    const Result<void> remembered = co_await extension_.check_history(validators, deadline);
    HOLDFAST_CO_TRY(remembered);
    const Result<void> complete = co_await check_required_history(deadline);
    HOLDFAST_CO_TRY(complete);
    HOLDFAST_CO_TRY(protection::check_foreign_members(quorum_->members(), quorum_->quorum()));
    const Result<void> serving = co_await extension_.start_services();
    HOLDFAST_CO_TRY(serving);
    log_info("initialized: {}, {} (threshold {}), {} (quorum {})", count_text(keys_.signer().guarded().key_count(), "key"),
             count_text(nodes_->size(), "beacon node"), settings.threshold(),
             count_text(settings.cluster->members.size(), "protector"), settings.cluster->quorum);
    co_return success();
}

Task<void> DutyRuntime::stop() {
    if (nodes_) co_await nodes_->stop();
    if (quorum_) co_await quorum_->stop();
    if (earnings_) co_await earnings_->stop();
}

HistoryCheckInput DutyRuntime::history_input(std::vector<PublicKey> keys) {
    return {context_.settings, context_.registry, context_.clock, *context_.cluster_http,
            *nodes_,           context_.files,    seen_signing_,  std::move(keys)};
}

Task<Result<void>> DutyRuntime::check_required_history(SteadyTime deadline) {
    if (!context_.settings.require_history) co_return success();
    context_.begin_step("checking the slashing-protection data");
    const SignerStack& signer = keys_.signer();
    HistoryCheckInput input = history_input(signer.validator_keys());
    input.all_keys_known = std::ranges::all_of(signer.remote_signers().states(), &signing::RemoteSignerState::reachable);
    const Result<KeysWithoutHistory> result = co_await require_history(std::move(input), deadline);
    start_refused_ = !result && result.error().code == ErrorCode::kRefused;
    if (!result) co_return result.error();
    const KeysWithoutHistory& stopped = result.value();
    if (stopped.empty()) co_return success();
    log_error("Stopped {}; the others sign: {}", count_text(stopped.size(), "key"), stopped.begin()->second);
    keys_.watch().set_without_history(stopped);
    context_.background.spawn("missing history", await_history(stopped));
    co_return success();
}

Task<void> DutyRuntime::await_history(KeysWithoutHistory stopped) {
    const ethereum::ChainSpec spec = nodes_->spec();
    const Duration epoch = spec.slot_duration() * static_cast<std::int64_t>(spec.slots_per_epoch());
    while (!stopped.empty()) {
        co_await sleep_for(context_.clock, epoch);
        std::vector<PublicKey> keys;
        for (const auto& [key, reason] : stopped) keys.push_back(key);
        HistoryCheckInput input = history_input(std::move(keys));
        input.repeated = true;
        Result<KeysWithoutHistory> result = co_await require_history(std::move(input), context_.clock.steady() + epoch);
        if (!result) continue;
        if (result.value().size() < stopped.size()) {
            log_info("The slashing-protection data of {} is complete now",
                     count_text(stopped.size() - result.value().size(), "key"));
        }
        stopped = std::move(result).value();
        keys_.watch().set_without_history(stopped);
    }
}

void DutyRuntime::create_engine() {
    validator::EngineOptions options = engine_options(context_.settings, context_.registry, context_.workers, context_.files);
    options.safety.doppelganger.records = quorum_.get();
    options.safety.doppelganger.maybe_cloned = maybe_cloned_ = may_be_clone(context_.settings, context_.clock.now());
    options.peers = extension_.peers();
    validator::EngineHooks hooks;
    add_observers(hooks);
    add_sources(hooks);
    if (context_.settings.history > 0) add_earnings(hooks);
    signing::SigningDoor& signer = extension_.make_duty_signer(keys_.signer().guarded());
    engine_ = std::make_unique<validator::Engine>(context_.executor, context_.clock, *nodes_, signer,
                                                  extension_.approver(*quorum_), options, std::move(hooks));
    context_.connections.engine = engine_.get();
    if (!earnings_) return;
    context_.background.spawn("earnings", earnings_->run());
    context_.background.spawn("history of duties", earnings_->store_outcomes());
}

// What the engine tells the instance.
void DutyRuntime::add_observers(validator::EngineHooks& hooks) {
    hooks.on_report = [this](const duties::SlotReport& report) { context_.engine_metrics.on_report(report); };
    hooks.on_duty = [this](const duties::DutyReport& report) { context_.engine_metrics.on_duty(report); };
    hooks.on_outcome = [this](const duties::DutyOutcome& outcome) {
        context_.engine_metrics.on_outcome(outcome);
        context_.notifications.on_outcome(outcome);
        if (earnings_) earnings_->on_outcome(outcome);
    };
    hooks.on_reorg = [this](Slot fork) {
        if (earnings_) earnings_->on_reorg(fork);
    };
    hooks.on_repeated_outcome = [this](const duties::DutyOutcome& outcome) {
        if (earnings_) earnings_->on_outcome(outcome);
    };
    hooks.on_event = [this](const beacon::NodeEventAt& at, const std::optional<Duration>& into_slot) {
        context_.engine_metrics.on_event(at, into_slot);
        const auto* head = std::get_if<beacon::HeadEvent>(&at.event);
        if (head == nullptr || !nodes_->fit(at.node)) return;
        const std::string news = context_.clock.on_block(at.node, head->slot, *engine_->slots(), at.received);
        if (!news.empty()) log_line(context_.clock.problem().empty() ? LogLevel::kInfo : LogLevel::kError, news);
    };
    hooks.on_inclusion = [this](const validator::InclusionReport& report) { context_.engine_metrics.on_inclusion(report); };
    hooks.on_turn = [this] {
        notify_watchdog();
        extension_.on_turn();
    };
    hooks.on_keys = [this] { keys_.configuration().on_keys(); };
}

// What the engine asks the instance.
void DutyRuntime::add_sources(validator::EngineHooks& hooks) {
    const duties::ValidatorRegistry& registry = context_.registry;
    const SignerStack& signer = keys_.signer();
    hooks.is_enabled = [&registry](const PublicKey& key) { return registry.may_sign(registry.share_key(key)); };
    if (context_.settings.cluster_node.empty())
        hooks.absent_keys = [this](const std::vector<PublicKey>& loaded) { return keys_.watch().on_loaded(loaded); };
    hooks.is_unreported = [this](Slot slot) { return context_.notifications.is_unreported(slot); };
    hooks.clock_trouble = [this] { return context_.clock.problem(); };
    hooks.signers = [this, &signer] { return signer.remote_signers().check(signer.guarded(), context_.role->on_duty()); };
    hooks.unsignable_keys = [&signer, &registry] {
        std::vector<PublicKey> keys = signer.remote_signers().unsignable_keys();
        for (PublicKey& key : keys) key = registry.validator_key(key);
        return keys;
    };
    hooks.well = [this] { return context_.failover != nullptr && context_.failover->driver().coordinator().well(); };
    if (context_.settings.part == Part::kSecondary) {
        hooks.ask_who_aggregates = [this](Epoch epoch) { return context_.failover->peer()->aggregators(epoch); };
    }
}

void DutyRuntime::add_earnings(validator::EngineHooks& hooks) {
    auto validators = [this]() -> const validator::ValidatorSet& { return engine_->validators(); };
    Earnings::Dependencies deps{context_.executor, context_.clock, *nodes_, std::move(validators)};
    deps.disk = [this] { return context_.files.state(); };
    earnings_ = std::make_unique<Earnings>(std::move(deps), context_.settings.data_dir + "/earnings.sqlite",
                                           std::chrono::days{static_cast<int>(context_.settings.history)});
    hooks.on_votes = [this](const validator::EpochParticipation& votes) { earnings_->on_participation(votes); };
}

}  // namespace holdfast::instance
