// Stops a key at both instances of a pair when the operator disables or deletes it at one. Each instance publishes digests of
// its own list and of its copy of the other's in /healthz. When one is outdated, the secondary fetches or sends the list. The
// copy is stored, so it also applies after a restart while the other instance is down. Not thread-safe.
#pragma once

#include <functional>
#include <optional>
#include <string>
#include <string_view>

#include "healthcheck/drift.hpp"
#include "instance/config/settings.hpp"
#include "instance/keymanager/manager.hpp"
#include "shared/base/notifier.hpp"
#include "shared/base/state_files.hpp"
#include "shared/net/http_client.hpp"

namespace holdfast::instance {

class PeerExclusions {
public:
    // All references must outlive the object and its tasks. `on_change` is called when the registry has a new list.
    PeerExclusions(Clock& clock, net::HttpClient& http, StateFiles& files, const Settings& settings,
                   duties::ValidatorRegistry& registry, std::function<void()> on_change);

    // Puts the stored copy into the registry. Fails if the file exists but cannot be read. Blocks on the disk.
    // `manager` may be null, and must outlive every later call.
    [[nodiscard]] Result<void> load(keymanager::Manager* manager);
    // Reads this instance's list from the registry, and sets the digests in `configuration`. Call it when the keys have been
    // loaded, and after every change.
    void update(healthcheck::Configuration& configuration);
    // This instance's list as of update(); empty before.
    [[nodiscard]] const std::string& own() const { return own_; }
    // Applies and stores the other instance's list.
    [[nodiscard]] Task<Result<void>> take(std::string json);
    // Also gives this instance's list to key sync, so that it waits at the protectors until the other instance has it.
    void publish();
    // Adds the keys of such a list. It enables none: only take() does, which follows if the instances are in contact.
    void add(const std::string& json);

    // Secondary only: call with each response of the primary, while run() is active.
    void on_primary(const healthcheck::Configuration& ours, const healthcheck::Configuration& primary);
    // Exchanges the lists. Ends by cancellation.
    [[nodiscard]] Task<void> run();

private:
    Clock& clock_;
    net::HttpClient& http_;
    const Settings& settings_;
    duties::ValidatorRegistry& registry_;
    std::function<void()> on_change_;
    StateFile file_;
    keymanager::Manager* manager_{nullptr};
    std::string own_;
    std::optional<duties::ExcludedKeys> published_;  // as of update()
    std::set<PublicKey> ever_disabled_;              // here; stored as the copy's `enabled`
    std::string peer_digest_;                        // of the registry's copy; empty until it is first needed
    bool is_loaded_{false};                          // from file_
    bool must_fetch_{false};
    bool must_send_{false};
    SteadyTime send_at_{};
    std::string logged_problem_;
    Notifier outdated_;

    [[nodiscard]] Task<Result<std::string>> request(std::string body);
    // Returns whether the list has changed.
    bool apply(duties::ExcludedKeys keys);
    void save();
    void report(const std::string& problem);
};

}  // namespace holdfast::instance
