#include "instance/signing/signer_stack.hpp"

#include <algorithm>
#include <utility>

#include "instance/nodes/measured.hpp"
#include "shared/base/log.hpp"
#include "shared/base/systemd.hpp"
#include "shared/base/text.hpp"
#include "shared/signing/guarded_signer.hpp"
#include "shared/signing/keystore_progress.hpp"

namespace holdfast::instance {

namespace {

using SignerPointer = std::unique_ptr<signing::SigningDoor>;

// How long startup waits for remote signers if there are other keys.
constexpr Duration kOptionalSignerWait = std::chrono::seconds{5};
constexpr Duration kStartMargin = std::chrono::seconds{2};

// Signs only with keys that the registry allows. A key that is disabled after the start is no longer listed either, so that its
// duties do not count as missed.
class RegistryGuard final : public signing::GuardedSigner {
public:
    RegistryGuard(signing::SigningDoor& backends, const duties::ValidatorRegistry& registry)
        : GuardedSigner{backends, [&registry](const PublicKey& key) { return registry.may_sign(key); }}, registry_{registry} {}

    [[nodiscard]] std::vector<PublicKey> keys() const override {
        std::vector<PublicKey> all = GuardedSigner::keys();
        std::erase_if(
            all, [this](const PublicKey& key) { return registry_.is_disabled(key) || registry_.is_excluded_by_peer(key); });
        return all;
    }
    [[nodiscard]] std::size_t key_count() const override {
        const bool all = registry_.disabled_keys().empty() && !registry_.has_peer_exclusions();
        return all ? GuardedSigner::key_count() : keys().size();
    }

private:
    const duties::ValidatorRegistry& registry_;
};

}  // namespace

Task<Result<void>> SignerStack::load(SignerLayers& layers, std::stop_token stop) {
    layers_ = &layers;
    const Settings& settings = deps_.settings;
    Result<signing::LoadedKeys> loaded = co_await load_keystores(std::move(stop));
    if (!loaded) co_return loaded.error();
    SignerPointer remote;
    if (!settings.remote_signers.empty()) {
        std::vector<PublicKey> local = loaded.value().keys;
        Result<SignerPointer> connected = co_await connect_signers(std::move(local));
        HOLDFAST_CO_TRY(remote, std::move(connected));
    }
    if (SignerPointer added = layers.make_backend()) {
        remote = std::move(added);
        has_added_backend_ = true;
    }
    backends_ =
        std::make_unique<CountedDoor>(join_backends(std::move(loaded).value(), std::move(remote)), deps_.engine_metrics);
    guarded_ = std::make_unique<RegistryGuard>(*backends_, deps_.registry);
    co_return success();
}

SignerPointer SignerStack::join_backends(signing::LoadedKeys loaded, SignerPointer remote) {
    ManagedBackends backends;
    const auto join = [&backends](SignerPointer first, SignerPointer second) -> SignerPointer {
        if (!second) return first;
        auto both = std::make_unique<signing::CombinedSigner>(std::move(first), std::move(second));
        backends.joints.push_back(both.get());
        return both;
    };
    auto local = std::make_unique<signing::LocalDoor>(std::move(loaded), deps_.workers,
                                                      signing::arithmetic_for(deps_.settings.unaudited_arithmetic));
    backends.local = local.get();
    if (managed_) {
        auto added =
            std::make_unique<signing::AddedSigners>([this](const std::string& url) { return managed_->make_signer(url); });
        backends.added = added.get();
        remote = join(std::move(added), std::move(remote));
    }
    SignerPointer all = join(std::move(local), std::move(remote));
    if (managed_) managed_->attach(std::move(backends));
    return all;
}

RemoteSigners SignerStack::remote_signers() const {
    if (managed_) return managed_->remote_signers();
    return {remote_, nullptr, [this](const PublicKey& key) { return !deps_.registry.may_sign(key); }};
}

std::vector<PublicKey> SignerStack::validator_keys() const { return layers_->validator_keys(guarded_->keys()); }

std::vector<signing::KeystoreFault> SignerStack::keystore_faults() const {
    std::vector<signing::KeystoreFault> faults = folder_faults_;
    if (!managed_) return faults;
    for (const auto& [key, reason] : managed_->manager().damaged_keystores()) faults.push_back({key, reason});
    return faults;
}

void SignerStack::update_registry() const {
    if (remote_ != nullptr) deps_.registry.set_remote_keys(remote_->keys());
    if (has_added_backend_) deps_.registry.set_remote_keys(backends_->keys());
}

void SignerStack::use_key_list(std::set<PublicKey> keys) {
    if (remote_ == nullptr) return;
    std::vector<PublicKey> removed = remote_->keys();
    std::erase_if(removed, [&keys](const PublicKey& key) { return keys.contains(key); });
    deps_.registry.add_unlisted_keys(removed);
    remote_->name(std::move(keys));
}

SignerHooks SignerStack::signer_hooks() {
    SignerHooks hooks;
    hooks.chain = [this]() -> std::optional<signing::SignedChain> {
        if (deps_.connections.quorum == nullptr) return std::nullopt;
        beacon::BeaconNodes& nodes = *deps_.connections.nodes;
        return signing::SignedChain{nodes.spec(), nodes.genesis(), nodes.types()};
    };
    hooks.may_probe = [this](const PublicKey& key) { return deps_.registry.may_sign(key); };
    hooks.is_suspended = [this](const PublicKey& key) {
        const validator::Engine* engine = deps_.connections.engine;
        return engine == nullptr || engine->safety() == nullptr || !engine->safety()->allows(deps_.registry.validator_key(key));
    };
    hooks.is_active = [this](const PublicKey& key) {
        const validator::Engine* engine = deps_.connections.engine;
        if (engine == nullptr || !engine->validators().known()) return true;
        return engine->has_duties(deps_.registry.validator_key(key));
    };
    hooks.lacks_keys = [this] {
        return std::ranges::any_of(deps_.key_states.missing(),
                                   [](const auto& entry) { return entry.second.remote && !entry.second.loaded; });
    };
    return hooks;
}

Task<Result<void>> SignerStack::load_managed() {
    if (deps_.settings.data_dir.empty()) co_return success();
    ManagedKeysHooks hooks;
    hooks.engine = [this] { return deps_.connections.engine; };
    hooks.nodes = [this] { return deps_.connections.nodes; };
    hooks.quorum = [this] { return deps_.connections.quorum; };
    hooks.signer = [this] { return guarded_ ? &layers_->exit_signer(*guarded_) : nullptr; };
    hooks.remote = [this] { return remote_; };
    hooks.expected = [this](const PublicKey& key) { return deps_.key_states.find(key); };
    hooks.on_keys = deps_.on_keys;
    hooks.on_settings = deps_.on_settings;
    hooks.on_key_settings = deps_.on_key_settings;
    hooks.on_sources = deps_.on_sources;
    hooks.on_disabled_keys = deps_.on_disabled_keys;
    hooks.signers = signer_hooks();
    managed_ =
        std::make_unique<ManagedKeys>(deps_.executor, deps_.clock, deps_.settings, deps_.registry, deps_.cluster_http,
                                      deps_.workers, deps_.files, deps_.signer_metrics, deps_.background, std::move(hooks));
    co_return co_await managed_->begin();
}

Task<Result<signing::LoadedKeys>> SignerStack::load_keystores(std::stop_token stop) {
    const Settings& settings = deps_.settings;
    if (settings.keystores.empty()) co_return signing::LoadedKeys{};
    std::string what{"decrypting keystores"};
    deps_.on_step(what);
    signing::KeystoreSource source{settings.keystores, settings.passwords, settings.password_file,
                                   settings.threads(), std::move(stop),    deps_.registry.excluded_keys(),
                                   deps_.clock.now()};
    if (!settings.data_dir.empty()) source.opened = settings.data_dir + "/opened-keystores";
    source.only_read = settings.check;
    // A DV node has no check that would report a missing share.
    source.skips_faults = !settings.check && settings.cluster_node.empty();
    source.history = {settings.data_dir, {}, settings.proposer_settings};
    const bool needs_no_keystore =
        !settings.remote_signers.empty() || (managed_ && (!settings.keymanager_listen.empty() || settings.ready_without_keys ||
                                                          managed_->has_keys() || managed_->has_deleted_keys()));
    source.may_be_empty = needs_no_keystore || !deps_.registry.disabled_keys().empty();
    if (!settings.check) {
        const bool shared = settings.cluster->mode == protection::Mode::kShared;
        const signing::FolderUser user = shared ? signing::FolderUser::kSharedCluster : signing::FolderUser::kFencedCluster;
        folder_use_ = std::make_unique<signing::FolderUse>(settings.keystores, user);
        std::string conflict = folder_use_->conflict();
        if (!conflict.empty()) co_return failure(ErrorCode::kRefused, std::move(conflict));
    }
    std::function<void(std::string)> on_step = deps_.on_step;
    Result<signing::KeystoreLoad> result = co_await signing::load_with_progress(deps_.clock, deps_.workers, std::move(source),
                                                                                std::move(what), std::move(on_step));
    if (!result) co_return result.error();
    signing::KeystoreLoad load = std::move(result).value();
    // With nothing else to sign with, a failed start is better, because the service manager repeats it.
    const bool has_other_sources = !settings.remote_signers.empty() || (managed_ && managed_->has_keys());
    if (load.loaded.keys.empty() && !load.faults.empty() && !has_other_sources) {
        std::string reasons;
        for (const signing::KeystoreFault& fault : load.faults) reasons += (reasons.empty() ? "" : "\n") + fault.reason;
        co_return failure(ErrorCode::kInvalidArgument, std::move(reasons));
    }
    if (!needs_no_keystore && load.loaded.keys.empty() && load.unused_keystores.empty() && load.disabled.empty())
        co_return failure(ErrorCode::kNotFound, "no keystore (*.json) in " + settings.keystores);
    signing::log_load(load);
    if (!load.settings.empty()) log_info("Using settings from the key folder for {}", count_text(load.settings.size(), "key"));
    deps_.registry.add_folder(load);
    folder_faults_ = std::move(load.faults);
    co_return std::move(load.loaded);
}

Task<Result<SignerPointer>> SignerStack::connect_signers(std::vector<PublicKey> local) {
    const Settings& settings = deps_.settings;
    deps_.on_step("listing the keys of the remote signers");
    std::unique_ptr<signing::RemoteSignerPool> remote = make_remote_backend(
        deps_.executor, deps_.clock, deps_.workers, settings, deps_.registry, local, deps_.signer_metrics, signer_hooks());
    const Duration start_limit = std::chrono::seconds{static_cast<std::int64_t>(settings.start_timeout)};
    notify_starting(start_limit + kStartMargin);
    const bool alone = local.empty() && !(managed_ && managed_->has_keys());
    const Duration limit = alone && !settings.check ? start_limit : kOptionalSignerWait;
    awaits_signers_ = alone;
    const Result<void> known = co_await remote->begin(alone, deps_.clock.steady() + limit);
    HOLDFAST_CO_TRY(known);
    awaits_signers_ = false;
    log_keys(*remote);
    remote_ = remote.get();
    remote_->follow(deps_.background);
    co_return SignerPointer{std::move(remote)};
}

}  // namespace holdfast::instance
