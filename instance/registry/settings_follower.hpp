// Follows --proposer-settings and the fee recipient files, each a file or a URL, and feeds their changes to the registry. It
// also follows the files of --remote-signer-keys. Files are read and parsed on a dedicated thread, because they may be on
// another file system than the state files. A version that is invalid or unreachable leaves the last valid one in use.
#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "instance/config/overridden_edits.hpp"
#include "instance/config/settings.hpp"
#include "instance/keymanager/manager.hpp"
#include "instance/registry/source_state.hpp"
#include "shared/base/state_files.hpp"
#include "shared/duties/registry/settings_source.hpp"
#include "shared/net/http_client.hpp"
#include "shared/validator/health.hpp"

namespace holdfast::instance {

[[nodiscard]] duties::FeeRecipients fee_recipients_of(const duties::ValidatorRegistry& registry,
                                                      const std::vector<PublicKey>& keys);
// Periods follow the wall clock, so that all instances see a change at the same time.
Task<void> wait_for_next_period(Clock& clock, Duration period);

class SettingsFollower {
public:
    // The references must outlive the object.
    SettingsFollower(Executor executor, Clock& clock, StateFiles& files, const Settings& settings,
                     duties::ValidatorRegistry& registry)
        : executor_{std::move(executor)}, clock_{clock}, files_{files}, settings_{settings}, registry_{registry} {}

    // Includes a source that another object follows in checks(). It must outlive every later call, and is left out
    // while its location is empty.
    void report_on(const SourceState& source) { other_sources_.push_back(&source); }
    // Before the keys are loaded: reads the sources that the options name, or else their copies in the data directory. Fails if
    // a source has neither, because blocks would pay the wrong address.
    // `manager` publishes the sources for the other instance. It may be null, and must outlive every later call.
    Task<Result<void>> load(keymanager::Manager* manager);
    // After load(), and whenever the manager reports a change of the shared sources.
    void share_sources();
    // After the keys are loaded: reads all sources once per slot. Ends by cancellation, or when there is nothing to follow.
    Task<void> run(std::function<void()> on_change);
    // All keys of --remote-signer-keys, if one of its files has been applied since the last call.
    [[nodiscard]] std::optional<std::set<PublicKey>> take_key_list();
    // The check "proposer_settings"; empty if nothing is followed.
    [[nodiscard]] std::vector<validator::HealthCheck> checks() const;

private:
    enum class Content : std::uint8_t { kSettings, kFeeRecipient, kKeys };
    using Version = keymanager::SourceVersion;
    struct Source : SourceState {
        Content content{};
        std::optional<Root> applied{};     // digest of the content in use
        std::optional<Root> kept{};        // of the copy in the data directory
        bool has_settings{false};          // the content in use
        std::vector<PublicKey> keys{};     // likewise
        std::optional<Root> listed{};      // digest of the list that `keys` come from
        std::string option{};              // empty unless the source is passed on to the other instance
        std::optional<Version> version{};  // the latest valid one, if it is shared
        bool dropped{false};               // as last logged
    };

    Executor executor_;
    Clock& clock_;
    StateFiles& files_;
    const Settings& settings_;
    duties::ValidatorRegistry& registry_;
    keymanager::Manager* manager_{nullptr};
    std::vector<Source> sources_;
    std::vector<const SourceState*> other_sources_;
    FileThread reader_{executor_, clock_};
    std::unique_ptr<net::HttpClient> http_;
    OverriddenEdits edits_;
    bool key_list_changed_{false};

    void add_sources();
    // `last_valid`: its copy in the data directory.
    Task<Result<Version>> read(const Source& source, bool last_valid);
    void share(Source& source, const Version& version);
    [[nodiscard]] bool is_dropped(const Source& source) const;
    Task<Result<void>> apply(Source& source, Version version);
    Task<Result<void>> apply_key_list(Source& source, Version version);
    // Setup's unedited copy of a key list gives way to the other instance's version.
    Task<Result<void>> follow_received_list(Source& source);
    void use_key_list(Source& source, std::vector<PublicKey> keys, const Root& digest, const std::string& name);
    void keep_copy(Source& source, const Version& version);
    Task<Result<void>> update(Source& source);
    Task<Result<void>> load_source(Source& source);
    void scan_edits(const keymanager::OptionDates& dates);
    void review_edits(bool scanned);
    void report_unknown_keys() const;
};

}  // namespace holdfast::instance
