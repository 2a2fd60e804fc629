// Connects the Keymanager API to the instance: its signer backends, its request handler, and key sync with the other instance.
// keymanager/manager.hpp describes the changes and their order.
#pragma once

#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "instance/config/settings.hpp"
#include "instance/keymanager/api.hpp"
#include "instance/keymanager/key_sync.hpp"
#include "instance/keymanager/local_api.hpp"
#include "instance/keymanager/manager.hpp"
#include "instance/signing/remote_signers.hpp"
#include "shared/base/log_throttle.hpp"
#include "shared/base/task_group.hpp"
#include "shared/beacon/beacon_nodes.hpp"
#include "shared/signing/local_door.hpp"
#include "shared/signing/remote/added_signers.hpp"
#include "shared/signing/remote/combined_signer.hpp"
#include "shared/validator/engine.hpp"
#include "shared/validator/health.hpp"

namespace holdfast::instance {

// Access to the rest of the program. Each getter returns null until startup has created the object.
struct ManagedKeysHooks {
    std::function<validator::Engine*()> engine;
    std::function<beacon::BeaconNodes*()> nodes;
    std::function<protection::QuorumClient*()> quorum;
    std::function<signing::SigningDoor*()> signer;  // signs with any key
    std::function<signing::RemoteSignerPool*()> remote;
    std::function<const duties::ExpectedKey*(const PublicKey&)> expected;  // see KeyStates::find()
    // Called when the set of keys, or a key's settings, have changed in registry.
    std::function<void()> on_keys;
    std::function<void()> on_settings;
    std::function<void()> on_key_settings;                     // instead of on_settings, if no default has changed
    std::function<void()> on_sources;                          // see keymanager::ManagerHooks
    std::function<void(const std::string&)> on_disabled_keys;  // likewise
    SignerHooks signers;
};

// The signers that the API adds keys to. The signer stack owns them.
struct ManagedBackends {
    signing::LocalDoor* local{nullptr};
    signing::AddedSigners* added{nullptr};
    std::vector<signing::CombinedSigner*> joints{};  // above these two; notified when their keys change
};

class ManagedKeys {
public:
    // `http` connects to the protectors and the other instance. Updates `registry` once begin() has completed. All
    // references must outlive the object.
    ManagedKeys(Executor executor, Clock& clock, const Settings& settings, duties::ValidatorRegistry& registry,
                net::HttpClient& http, WorkerPool& workers, StateFiles& files, SignerMetrics& metrics, TaskGroup& background,
                ManagedKeysHooks hooks);

    // Loads the stored keys and settings.
    Task<Result<void>> begin();
    // Whether any key imported through the API may sign.
    [[nodiscard]] bool has_deleted_keys() const {
        return !manager_.key_registry().in_state(keymanager::KeyState::kGone).empty();
    }
    [[nodiscard]] bool has_keys() const { return !manager_.key_registry().in_state(keymanager::KeyState::kUsed).empty(); }
    // Adds the stored keys that are not disabled to the backends. The API serves requests from then on.
    void attach(ManagedBackends backends);
    // For ManagedBackends::added.
    [[nodiscard]] std::unique_ptr<signing::RemoteSignerPool> make_signer(const std::string& url);

    [[nodiscard]] RemoteSigners remote_signers() const;
    // Adds the check "keymanager" if the API is in use.
    void add_check(std::vector<validator::HealthCheck>& checks, bool on_duty) const;

    [[nodiscard]] keymanager::Manager& manager() { return manager_; }
    [[nodiscard]] keymanager::PendingChanges& pending() { return pending_; }
    // See keymanager::Manager.
    [[nodiscard]] const keymanager::StoredAlarms& stored_alarms() const { return manager_.key_registry().alarms(); }
    void share_fees(AnnouncedFees fees) { manager_.share_fees(std::move(fees)); }
    [[nodiscard]] const std::optional<AnnouncedFees>& fees_of_partner() const { return manager_.fees_of_partner(); }

    // Before a planned handover: waits briefly for key sync. Returns false if one instance may lack changes.
    Task<bool> synchronize();

    // Handles a Keymanager API request.
    Task<net::Reply> answer(net::ServerRequest request);
    // Handles a request for keymanager::LocalApi, on the control socket.
    Task<net::Reply> answer_locally(net::ServerRequest request);
    // Handles a key sync request from the other instance, on the control listener.
    Task<net::Reply> handle_key_sync(net::ServerRequest request, bool mutual_tls);
    // On a secondary: synchronises keys and settings with the primary. Ends by cancellation.
    Task<void> sync_with_primary();
    // The primary reports its tag in each poll, so that no messages are needed while neither side changes.
    [[nodiscard]] std::string sync_tag() const { return manager_.sync_tag(); }
    // Empty if the poll failed or had no tag.
    void on_primary_sync_tag(std::string tag);

private:
    Executor executor_;
    Clock& clock_;
    const Settings& settings_;
    duties::ValidatorRegistry& registry_;
    net::HttpClient& http_;
    WorkerPool& workers_;
    StateFiles& files_;
    SignerMetrics& metrics_;
    TaskGroup& background_;
    ManagedKeysHooks hooks_;
    WorkerPool decryption_pool_;
    keymanager::HttpProtectors protectors_;
    keymanager::Manager manager_;
    keymanager::KeySync key_sync_{manager_, {settings_.pairing_secret, settings_.pairing_secret_file.empty()}};
    keymanager::PendingChanges pending_{manager_, key_sync_, http_, *settings_.cluster};
    keymanager::Api api_;
    keymanager::LocalApi local_api_{manager_, pending_, registry_, !settings_.cluster_node.empty()};
    signing::LoadedKeys loaded_;  // held until attach()
    ManagedBackends backends_;
    LogThrottle sync_problem_;
    std::string primary_sync_tag_;
    std::string idle_tag_;  // pair_sync_tag() while no message is needed, otherwise empty
    bool refused_by_primary_{false};
    bool lacks_changes_of_primary_{false};

    [[nodiscard]] keymanager::ManagerDependencies manager_dependencies();
    [[nodiscard]] keymanager::ManagerHooks manager_hooks();
    [[nodiscard]] keymanager::ApiSources api_sources();
    void update_joints() const;
    [[nodiscard]] std::vector<keymanager::ListedRemoteKey> remote_keys() const;
    [[nodiscard]] bool in_pair() const;
    [[nodiscard]] bool in_use() const;
    [[nodiscard]] bool lacks_changes() const;
    [[nodiscard]] bool has(const PublicKey& key) const;
    // Disabled keys are left out of the backend.
    void add(const signing::LoadedKeys& keys);
    [[nodiscard]] std::map<PublicKey, std::string> without_disabled(std::map<PublicKey, std::string> keys) const;
    Task<Result<ethereum::SignedVoluntaryExit>> sign_exit(PublicKey key, std::optional<Epoch> epoch);
    Task<net::Reply> answer_exit(net::ServerRequest request);
    Task<Result<std::string>> token();
    // Both instances' tags; empty if either has none.
    [[nodiscard]] std::string pair_sync_tag() const;
    // Returns whether the next exchange should follow at once.
    Task<Result<bool>> exchange();
};

}  // namespace holdfast::instance
