// Follows --proposer-settings and the fee recipient files, each a file or a URL, and a DV node's builder registration
// overrides, and feeds their changes to the registry. Files are read and parsed on a dedicated thread. A version that is
// invalid or unreachable leaves the last valid one in use.
#pragma once

#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "distributed/lock/node_folder.hpp"
#include "distributed/operations/registration_store.hpp"
#include "distributed/p2p/http_transport.hpp"
#include "instance/config/overridden_edits.hpp"
#include "instance/config/settings.hpp"
#include "shared/base/log_throttle.hpp"
#include "shared/base/worker_pool.hpp"
#include "shared/duties/registry/settings_source.hpp"
#include "shared/net/http_client.hpp"
#include "shared/validator/health.hpp"

namespace holdfast::instance {

class SettingsFollower {
public:
    // `clock` and `settings` must outlive the object.
    SettingsFollower(Executor executor, Clock& clock, const Settings& settings, duties::ValidatorRegistry& registry)
        : executor_{std::move(executor)}, clock_{clock}, settings_{settings}, registry_{registry} {}

    // On a DV node, before load(): reads the registrations in force. Fails if they are unknown. Both must outlive run().
    Task<Result<void>> load_cluster(const distributed::NodeFolder& folder, distributed::HttpTransport& peers);
    // Before the keys are loaded: reads the sources that the options name, or else their copies in the data directory. Fails if
    // a source has neither, because blocks would pay the wrong address.
    Task<Result<void>> load();
    // After the keys are loaded: reads all sources once per slot. Ends by cancellation, or when there is nothing to follow.
    Task<void> run(std::function<void()> on_change);
    // The check "proposer_settings"; empty if nothing is followed.
    [[nodiscard]] std::vector<validator::HealthCheck> checks() const;

private:
    struct Source {
        std::string location;
        bool has_one_address{false};    // a fee recipient file
        std::optional<Root> applied{};  // digest of the content in use
        std::optional<Root> kept{};     // of the copy in the data directory
        LogThrottle problem{};
        std::optional<SteadyTime> busy_since{};  // while run() reads it
        bool has_settings{false};                // the content in use
    };
    struct Version {
        std::shared_ptr<const std::string> text;
        Root digest;
    };

    struct Cluster {
        const distributed::NodeFolder& folder;
        distributed::HttpTransport& peers;
        distributed::RegistrationStore store;  // in use by disk_ while source.busy_since is set
        Source source;
        LogThrottle save_problem{};
        std::size_t differing_slots{0};  // in a row, in which a peer had other fee recipients
        std::string difference{};        // set once that has lasted
    };

    Executor executor_;
    Clock& clock_;
    const Settings& settings_;
    duties::ValidatorRegistry& registry_;
    std::vector<Source> sources_;
    std::unique_ptr<Cluster> cluster_;  // null without --dv-node-dir
    std::unique_ptr<WorkerPool> disk_;
    std::unique_ptr<net::HttpClient> http_;
    OverriddenEdits edits_;
    bool edits_unsaved_{false};

    void add_sources();
    [[nodiscard]] duties::FeeRecipients fee_recipients(const std::vector<PublicKey>& keys) const;
    Task<Result<Version>> read(std::string location);
    Task<Result<void>> apply(Source& source, Version version);
    Task<Result<void>> keep_copy(Source& source, Version version);
    Task<Result<void>> update(Source& source);
    Task<Result<void>> load_source(Source& source);
    void apply_cluster();
    Task<void> save_and_report_cluster();
    Task<void> update_cluster(const std::function<void()>& on_change, std::vector<std::string> of_peers);
    Task<void> exchange_registrations(const std::function<void()>& on_change);
    void compare_fee_recipients();
    void scan_edits();
    Task<void> review_edits();
    void report_unknown_keys() const;
    void report(Source& source, const Result<void>& outcome);
};

}  // namespace holdfast::instance
