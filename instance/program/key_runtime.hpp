// Loads an instance's keys and their settings, and keeps both up to date.
#pragma once

#include <stop_token>
#include <vector>

#include "instance/alarms/alarm_settings.hpp"
#include "instance/program/context.hpp"
#include "instance/program/extension.hpp"
#include "instance/registry/fee_recipient_watch.hpp"
#include "instance/registry/live_configuration.hpp"
#include "instance/registry/received_settings.hpp"
#include "instance/registry/settings_follower.hpp"
#include "instance/signing/key_watch.hpp"
#include "instance/signing/worker_watch.hpp"

namespace holdfast::instance {

class KeyRuntime {
public:
    // `context` must outlive the object.
    explicit KeyRuntime(Context& context);

    // Applies the stored alarm settings, which even a failed start needs. Blocks on the disk.
    void load_alarms() { alarms_.load(context_.clock.now()); }
    // `extension` must outlive every later call.
    Task<Result<void>> load(Extension& extension);
    // Ends the decryption of keystores, whose threads a cancellation does not reach.
    void cancel_load() { decrypting_.request_stop(); }
    // After load(): starts exchanging unconfirmed changes through the protectors.
    void read_pending_changes();
    // Waits until the changes that were waiting there are merged. Fails at `deadline`.
    Task<Result<void>> wait_for_pending_changes(SteadyTime deadline);
    // Starts following the sources of settings and the other instance's disabled keys.
    void follow();

    // Once the beacon nodes are connected.
    [[nodiscard]] std::vector<validator::HealthCheck> checks();
    // Call before each Metrics::render().
    void update_metrics() { signer_metrics_.read(signer_.remote_signers().states()); }

    [[nodiscard]] SignerStack& signer() { return signer_; }
    [[nodiscard]] KeyWatch& watch() { return watch_; }
    [[nodiscard]] SettingsFollower& follower() { return follower_; }
    [[nodiscard]] RegistryComparison& comparison() { return comparison_; }
    [[nodiscard]] PeerExclusions& exclusions() { return exclusions_; }
    [[nodiscard]] LiveConfiguration& configuration() { return configuration_; }

private:
    Context& context_;
    Extension* extension_{nullptr};  // set by load()
    AlarmSettings alarms_;
    FeeRecipientWatch fee_watch_;
    SignerMetrics signer_metrics_;
    SettingsFollower follower_;
    ReceivedSettings received_;
    RegistryComparison comparison_;
    PeerExclusions exclusions_;
    duties::KeyStates states_;
    SignerStack signer_;
    KeyWatch watch_;
    LiveConfiguration configuration_;
    WorkerWatch worker_watch_{context_.clock, context_.workers};
    std::stop_source decrypting_;
    bool pending_changes_read_{false};
    Notifier pending_changes_merged_;

    [[nodiscard]] SignerStackDependencies signer_dependencies();
    Task<void> merge_pending_changes();
    void apply_key_list();
    void on_configuration();
};

}  // namespace holdfast::instance
