// Follows a DV node's builder registration overrides, exchanges them with the peers, and feeds them to the registry. Files are
// read and verified on a dedicated thread. An invalid version leaves the last valid one in use.
#pragma once

#include <cstddef>
#include <functional>
#include <optional>
#include <string>
#include <vector>

#include "distributed/lock/node_folder.hpp"
#include "distributed/operations/registration_store.hpp"
#include "distributed/p2p/http_transport.hpp"
#include "instance/config/settings.hpp"
#include "instance/registry/source_state.hpp"
#include "shared/base/worker_pool.hpp"

namespace holdfast::distributed {

class RegistrationFollower {
public:
    // All must outlive the object.
    struct Dependencies {
        Clock& clock;
        const instance::Settings& settings;
        duties::ValidatorRegistry& registry;
        const NodeFolder& folder;
        HttpTransport& peers;
        std::function<void()> on_change;  // run() has changed the registry
    };
    explicit RegistrationFollower(Dependencies deps);

    // Reads the registrations in force. Fails if they are unknown.
    Task<Result<void>> load();
    // After load(): looks for changes once per slot, until it is cancelled.
    Task<void> run();
    [[nodiscard]] const instance::SourceState& state() const { return state_; }

private:
    Dependencies deps_;
    instance::SourceState state_;
    std::optional<RegistrationStore> store_;  // in use by disk_ while state_.busy_since is set
    LogThrottle save_problem_;
    std::size_t differing_slots_{0};  // in a row, in which a peer had other fee recipients or builder settings
    WorkerPool disk_{1};

    void apply();
    Task<void> save_and_report();
    Task<void> update(std::vector<std::string> of_peers);
    Task<void> exchange();
    void compare_settings();
};

// Names the sources whose fee recipient or gas limit a DV node ignores; empty if there are none.
[[nodiscard]] std::string ineffective_settings_warning(const duties::ValidatorRegistry& registry);

}  // namespace holdfast::distributed
