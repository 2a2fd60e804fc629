// Loads an instance's keys and assembles its signer stack. Each caller enters at its own layer; instance/README.md
// has the table of the guards that apply.
//
//   duties            validator::SigningGuard, then
//     added layers    see SignerLayers; none for whole keys
//     registry guard  no key that is disabled or deleted
//     counters
//     backends        keystores, else remote keys of the Keymanager API, else --remote-signer or an added backend
#pragma once

#include <functional>
#include <memory>
#include <set>
#include <stop_token>
#include <string>
#include <vector>

#include "instance/nodes/connections.hpp"
#include "instance/signing/managed_keys.hpp"
#include "instance/signing/signer_layers.hpp"
#include "shared/duties/registry/key_states.hpp"
#include "shared/signing/folder_use.hpp"
#include "shared/signing/guarded_signer.hpp"
#include "shared/signing/keystore_directory.hpp"
#include "shared/validator/engine_metrics.hpp"

namespace holdfast::instance {

// All references must outlive the stack. It feeds `registry`.
struct SignerStackDependencies {
    Executor executor;
    Clock& clock;
    const Settings& settings;
    duties::ValidatorRegistry& registry;
    const duties::KeyStates& key_states;
    WorkerPool& workers;
    StateFiles& files;
    net::HttpClient& cluster_http;
    SignerMetrics& signer_metrics;
    validator::EngineMetrics& engine_metrics;
    TaskGroup& background;
    const Connections& connections;
    std::function<void(std::string)> on_step;
    // The Keymanager API has changed keys or settings.
    std::function<void()> on_keys;
    std::function<void()> on_settings;
    std::function<void()> on_key_settings;
    std::function<void()> on_sources;
    std::function<void(const std::string&)> on_disabled_keys;
};

class SignerStack {
public:
    explicit SignerStack(SignerStackDependencies deps) : deps_{std::move(deps)} {}

    // Opens the Keymanager store. Call it first.
    Task<Result<void>> load_managed();
    // `layers` must outlive every later call. `stop` ends the decryption, which a cancellation does not reach.
    Task<Result<void>> load(SignerLayers& layers, std::stop_token stop);
    // Null without a data directory.
    [[nodiscard]] ManagedKeys* managed() const { return managed_.get(); }
    [[nodiscard]] RemoteSigners remote_signers() const;

    // The rest needs a successful load().
    // The registry guard. With shares of keys, it signs with the shares.
    [[nodiscard]] signing::GuardedSigner& guarded() const { return *guarded_; }
    // The public keys of the validators: the group keys, where this instance has shares.
    [[nodiscard]] std::vector<PublicKey> validator_keys() const;
    // The keystores of the key folder and of the Keymanager API that did not open.
    [[nodiscard]] std::vector<signing::KeystoreFault> keystore_faults() const;
    // Tells the registry which keys the remote signers have now.
    void update_registry() const;
    // Replaces the keys of --remote-signer-keys.
    void use_key_list(std::set<PublicKey> keys);
    // These keys of --remote-signer are not used, until the next call.
    void withhold_remote_keys(std::set<PublicKey> keys) {
        if (remote_ != nullptr) remote_->withhold(std::move(keys));
    }
    // Whether --remote-signer-keys is set, and lacks the key.
    [[nodiscard]] bool list_omits(const PublicKey& key) const { return remote_ != nullptr && remote_->omits(key); }
    // Whether the key is among those of --remote-signer.
    [[nodiscard]] bool has_remote_key(const PublicKey& key) const { return remote_ != nullptr && remote_->has(key); }
    // load() waits for a remote signer, or has failed for lack of one.
    [[nodiscard]] bool awaits_signers() const { return awaits_signers_; }

private:
    bool awaits_signers_{false};
    SignerStackDependencies deps_;
    SignerLayers* layers_{nullptr};
    bool has_added_backend_{false};  // from layers_
    std::unique_ptr<signing::FolderUse> folder_use_;
    std::vector<signing::KeystoreFault> folder_faults_;
    std::unique_ptr<ManagedKeys> managed_;
    std::unique_ptr<signing::SigningDoor> backends_;
    std::unique_ptr<signing::GuardedSigner> guarded_;
    signing::RemoteSignerPool* remote_{nullptr};  // among the backends; null without --remote-signer

    [[nodiscard]] SignerHooks signer_hooks();
    Task<Result<signing::LoadedKeys>> load_keystores(std::stop_token stop);
    Task<Result<std::unique_ptr<signing::SigningDoor>>> connect_signers(std::vector<PublicKey> local);
    [[nodiscard]] std::unique_ptr<signing::SigningDoor> join_backends(signing::LoadedKeys loaded,
                                                                      std::unique_ptr<signing::SigningDoor> remote);
};

}  // namespace holdfast::instance
