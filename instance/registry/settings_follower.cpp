#include "instance/registry/settings_follower.hpp"

#include <algorithm>
#include <filesystem>
#include <span>
#include <utility>

#include "instance/keymanager/change_log.hpp"
#include "instance/registry/entry_changes.hpp"
#include "shared/base/file.hpp"
#include "shared/base/log.hpp"
#include "shared/base/text.hpp"
#include "shared/duties/registry/received_source.hpp"
#include "shared/duties/registry/settings_source.hpp"
#include "shared/health/problems.hpp"
#include "shared/net/url.hpp"
#include "shared/signing/fee_recipient_file.hpp"
#include "shared/signing/remote/key_list.hpp"
#include "shared/signing/safety_rule.hpp"

namespace holdfast::instance {

namespace {

constexpr Duration kFetchTimeout = std::chrono::seconds{10};
constexpr Duration kFetchConnectTimeout = std::chrono::seconds{3};
// Then the start fails, and the service manager repeats it.
constexpr Duration kFirstReadWait = std::chrono::seconds{7};
constexpr Duration kFirstReadPause = std::chrono::seconds{1};
// A changed file is used once it has stayed the same for this long, because its writer may not have finished.
constexpr Duration kFileSettleTime = std::chrono::milliseconds{250};
// A read from a hung file system can't be cancelled, so it is only reported.
constexpr Duration kUpdateTimeMax = std::chrono::seconds{30};

// Opening a pipe would block until another process writes to it.
Result<std::string> read_source_file(const std::string& path) {
    std::error_code error;
    if (std::filesystem::is_fifo(path, error)) return failure(ErrorCode::kInvalidArgument, path + " is a pipe, not a file");
    return read_text_file(path, duties::kSettingsSourceBytesMax);
}

Result<duties::ProposerFile> parse_source(const std::string& text, const std::string& location, bool has_one_address,
                                          const std::function<bool()>& replaces_settings) {
    const std::string name = duties::shown_source(location);
    if (has_one_address) {
        if (text.find_first_not_of(" \t\r\n") == std::string::npos)
            return failure(ErrorCode::kInvalidArgument, name + " is empty");
        const Result<Address> address = signing::parse_fee_recipient_file(text);
        if (!address) return with_context(name, address.error());
        return duties::ProposerFile{.defaults = {address.value()}};
    }
    return duties::parse_followed_settings(text, name, replaces_settings);
}

// `holdfast setup` writes its copies as /etc/holdfast/files/OPTION-1, with the original's extension, and ca.pem at the same
// time.
void date_source_file(const std::filesystem::path& file, const std::string& option, keymanager::SourceVersion& version) {
    constexpr Duration kSetupTime = std::chrono::hours{1};
    std::error_code error;
    const auto modified = std::filesystem::last_write_time(file, error);
    if (!error)
        version.date =
            std::min<WallTime>(version.date, std::chrono::time_point_cast<Duration>(std::chrono::file_clock::to_sys(modified)));
    version.is_setup_copy = file.parent_path().native().ends_with("/etc/holdfast/files") && file.stem() == option + "-1";
    if (!version.is_setup_copy || error) return;
    const auto installed = std::filesystem::last_write_time(file.parent_path().parent_path() / "ca.pem", error);
    version.edited_after_setup = !error && modified > installed + kSetupTime;
}

void log_changed_list(const std::string& file, const std::vector<PublicKey>& before, const std::vector<PublicKey>& after) {
    std::set<PublicKey> removed{before.begin(), before.end()};
    keymanager::ChangeLog log{"an edit of " + file};
    for (const PublicKey& key : std::set<PublicKey>{after.begin(), after.end()}) {
        if (removed.erase(key) == 0) log.add(key, "state", "not listed", "listed");
    }
    for (const PublicKey& key : removed) log.add(key, "state", "listed", "not listed");
    log.write();
}

}  // namespace

void SettingsFollower::add_sources() {
    const auto add = [this](const std::string& location, Content content) {
        const auto same = [&](const Source& one) { return one.location == location && one.content == content; };
        if (location.empty() || std::ranges::any_of(sources_, same)) return;
        sources_.push_back({{location}, content});
        if (content == Content::kSettings) sources_.back().option = keymanager::kProposerSettingsSource;
        if (content == Content::kFeeRecipient && location == settings_.fee_recipient_file)
            sources_.back().option = keymanager::kFeeRecipientSource;
        if (content == Content::kKeys && settings_.remote_signer_keys.size() == 1)
            sources_.back().option = signing::kKeyListOption;
        if (http_ || !duties::is_url(location)) return;
        net::HttpClientOptions options;
        options.connect_timeout = kFetchConnectTimeout;
        options.response_bytes_max = duties::kSettingsSourceBytesMax;
        http_ = net::make_http_client(executor_, clock_, options);
    };
    // A pipe can be read only once, and that was done with the options.
    const auto is_pipe = [](const std::string& file) {
        std::error_code error;
        return std::filesystem::is_fifo(file, error);
    };
    if (!is_pipe(settings_.proposer_settings)) add(settings_.proposer_settings, Content::kSettings);
    for (const std::string& file : registry_.fee_recipient_files()) add(file, Content::kFeeRecipient);
    if (std::ranges::any_of(settings_.remote_signer_keys, is_pipe)) return;
    for (const std::string& item : settings_.remote_signer_keys) {
        if (signing::names_key_file(item)) add(item, Content::kKeys);
    }
}

std::optional<std::set<PublicKey>> SettingsFollower::take_key_list() {
    if (!std::exchange(key_list_changed_, false)) return std::nullopt;
    std::set<PublicKey> keys;
    for (const std::string& item : settings_.remote_signer_keys) {
        if (const Result<PublicKey> key = parse_hex<PublicKey>(item)) keys.insert(key.value());
    }
    for (const Source& source : sources_) keys.insert(source.keys.begin(), source.keys.end());
    return keys;
}

duties::FeeRecipients fee_recipients_of(const duties::ValidatorRegistry& registry, const std::vector<PublicKey>& keys) {
    duties::FeeRecipients all;
    all.reserve(keys.size());
    for (const PublicKey& key : keys) all.push_back(registry.find(key).settings.fee_recipient);
    return all;
}

Task<void> wait_for_next_period(Clock& clock, Duration period) {
    co_await sleep_for(clock, period - std::chrono::duration_cast<Duration>(clock.now().time_since_epoch()) % period);
}

Task<Result<SettingsFollower::Version>> SettingsFollower::read(const Source& source, bool last_valid) {
    std::string location = last_valid ? duties::last_good_path(settings_.data_dir, source.location) : source.location;
    std::optional<std::string> body;
    if (duties::is_url(location)) {
        net::HttpRequest request;
        request.url = location;
        Result<net::HttpResponse> response = co_await http_->send(std::move(request), clock_.steady() + kFetchTimeout);
        if (!response) co_return response.error();
        if (!response.value().ok()) {
            co_return failure(ErrorCode::kUnavailable,
                              net::redact(location) + " returned status " + std::to_string(response.value().status));
        }
        body = std::move(response.value().body);
    }
    auto work = [location = std::move(location), body = std::move(body), original = source.location, option = source.option,
                 now = clock_.now()]() mutable -> Result<Version> {
        HOLDFAST_TRY(std::string text, body ? holdfast::text_in(std::move(*body)) : read_source_file(location));
        Version version = keymanager::make_source_version(std::move(text), now);
        version.is_current = location == original;
        if (!duties::is_url(original)) date_source_file(original, option, version);
        return version;
    };
    co_return co_await reader_.run(std::move(work));
}

Task<Result<void>> SettingsFollower::apply_key_list(Source& source, Version version) {
    auto work = [text = version.text, file = source.location] { return signing::parse_key_list(*text, file); };
    Result<std::vector<PublicKey>> keys = co_await reader_.run(std::move(work));
    if (!keys) co_return with_context("remote-signer-keys", keys.error());
    share(source, version);
    source.applied = version.digest;
    if (is_dropped(source)) co_return co_await follow_received_list(source);
    use_key_list(source, std::move(keys).value(), version.digest, source.location);
    co_return success();
}

Task<Result<void>> SettingsFollower::follow_received_list(Source& source) {
    if (source.content != Content::kKeys || !is_dropped(source)) co_return success();
    const keymanager::SourceRow* latest = manager_->key_registry().received_source(source.option);
    if (latest == nullptr || latest->digest == source.listed) co_return success();
    const keymanager::SourceRow row = *latest;
    const std::string name = duties::name_of_received(row);
    if (row.state == keymanager::SourceRow::State::kTooLarge)
        co_return failure(ErrorCode::kInvalidArgument, name + " is too large to be passed on: copy it to " + source.location);
    auto work = [text = row.text, name] { return signing::parse_key_list(*text, name); };
    Result<std::vector<PublicKey>> keys = co_await reader_.run(std::move(work));
    if (!keys) co_return keys.error();
    use_key_list(source, std::move(keys).value(), row.digest, name);
    co_return success();
}

void SettingsFollower::use_key_list(Source& source, std::vector<PublicKey> keys, const Root& digest, const std::string& name) {
    if (source.listed) {
        log_info("Applied the changed list of remote keys from {}: {}, before {}", name, count_text(keys.size(), "key"),
                 source.keys.size());
        log_changed_list(name, source.keys, keys);
    }
    source.keys = std::move(keys);
    source.listed = digest;
    key_list_changed_ = true;
}

Task<Result<void>> SettingsFollower::apply(Source& source, Version version) {
    if (source.content == Content::kKeys) co_return co_await apply_key_list(source, std::move(version));
    const bool has_one_address = source.content == Content::kFeeRecipient;
    auto work = [text = version.text, location = source.location, has_one_address, in_use = source.has_settings,
                 data_dir = settings_.data_dir] {
        return parse_source(*text, location, has_one_address,
                            [&] { return in_use || duties::copy_has_settings(data_dir, location); });
    };
    Result<duties::ProposerFile> parsed = co_await reader_.run(std::move(work));
    if (!parsed) co_return parsed.error();
    const std::string name = duties::shown_source(source.location);
    for (const std::string& warning : parsed.value().warnings) log_warn("Proposer settings: {}", warning);
    const std::string problem = builders_problem(settings_, parsed.value().builders.size());
    if (!problem.empty()) co_return failure(ErrorCode::kInvalidArgument, problem);
    share(source, version);
    if (is_dropped(source)) {
        // The options have already loaded it.
        if (!has_one_address) registry_.drop_proposer_file();
        source.applied = version.digest;
        co_return success();
    }
    const std::vector<PublicKey> keys = registry_.keys();
    const duties::FeeRecipients before = fee_recipients_of(registry_, keys);
    const std::vector<duties::RegistryEntry> entries = entries_of(registry_);
    if (has_one_address) {
        registry_.set_file_address(source.location, parsed.value().defaults.fee_recipient.value_or(Address{}));
    } else {
        source.has_settings = duties::has_settings(parsed.value());
        registry_.set_proposer_file(std::move(parsed).value());
    }
    if (source.applied) {
        log_info("Applied the changed settings from {}; {}", name,
                 duties::describe_fee_recipient_changes(before, fee_recipients_of(registry_, keys)));
        log_changed_entries("an edit of " + name, entries, registry_);
    }
    source.applied = version.digest;
    co_return success();
}

void SettingsFollower::share(Source& source, const Version& version) {
    if (manager_ == nullptr || source.option.empty()) return;
    source.version = version;
    manager_->follow_source(source.option, &version);
}

bool SettingsFollower::is_dropped(const Source& source) const {
    return manager_ != nullptr && manager_->key_registry().has_dropped_copy(source.option);
}

void SettingsFollower::share_sources() {
    if (manager_ == nullptr) return;
    if (settings_.proposer_settings.empty()) manager_->follow_source(keymanager::kProposerSettingsSource, nullptr);
    if (settings_.fee_recipient_file.empty()) manager_->follow_source(keymanager::kFeeRecipientSource, nullptr);
    for (Source& source : sources_) {
        if (!source.version) continue;
        manager_->follow_source(source.option, &*source.version);
        const bool dropped = is_dropped(source);
        if (std::exchange(source.dropped, dropped) || !dropped) continue;
        // Without its key list, an instance would use every key of its signers.
        log_info("The other instance follows the original of {}, so this copy is not used; {} the option {}", source.location,
                 source.content == Content::kKeys ? "keep" : "you can remove", source.option);
    }
}

void SettingsFollower::keep_copy(Source& source, const Version& version) {
    if (settings_.data_dir.empty() || settings_.check || source.kept == version.digest) return;
    StateFile{files_, duties::last_good_path(settings_.data_dir, source.location)}.store(
        [text = version.text] { return *text; });
    source.kept = version.digest;
}

Task<Result<void>> SettingsFollower::update(Source& source) {
    const Result<void> received = co_await follow_received_list(source);
    const Result<Version> version = co_await read(source, false);
    if (!version) co_return version.error();
    if (version.value().digest != source.applied) {
        const bool is_file = !duties::is_url(source.location);
        if (is_file && source.applied) {
            co_await sleep_for(clock_, kFileSettleTime);
            const Result<Version> again = co_await read(source, false);
            if (!again) co_return again.error();
            if (again.value().digest != version.value().digest) co_return success();
        }
        const Result<void> applied = co_await apply(source, version.value());
        HOLDFAST_CO_TRY(applied);
    }
    keep_copy(source, version.value());
    if (source.version && !source.version->is_current) share(source, version.value());
    co_return received;
}

Task<Result<void>> SettingsFollower::load_source(Source& source) {
    const SteadyTime give_up = clock_.steady() + (settings_.check ? Duration{} : kFirstReadWait);
    for (;;) {
        const Result<void> updated = co_await update(source);
        if (!source.applied && !settings_.data_dir.empty() && in_force(SafetyRule::kLastValidSettingsApply)) {
            const Result<Version> copy = co_await read(source, true);
            if (copy) {
                const Result<void> applied = co_await apply(source, copy.value());
                if (applied) source.kept = source.applied;
            }
        }
        if (source.applied) {
            source.report(updated, clock_.steady());
            co_return success();
        }
        if (clock_.steady() >= give_up) {
            if (source.content == Content::kKeys) co_return updated.error();
            const std::string option =
                source.content == Content::kFeeRecipient ? "fee-recipient-file: " : "proposer-settings: ";
            co_return failure(ErrorCode::kUnavailable,
                              option + without_secrets(updated.error().message, source.location) +
                                  "; there is no earlier copy in a data directory, so the fee recipients are unknown");
        }
        co_await sleep_for(clock_, kFirstReadPause);
    }
}

Task<Result<void>> SettingsFollower::load(keymanager::Manager* manager) {
    manager_ = manager;
    if (!settings_.data_dir.empty()) {
        auto work = [path = settings_.data_dir + "/" + OverriddenEdits::kFileName] { return read_file(path, SIZE_MAX); };
        const Result<std::string> accepted = co_await reader_.run(std::move(work));
        if (accepted) edits_ = OverriddenEdits{accepted.value()};
    }
    add_sources();
    for (Source& source : sources_) {
        const Result<void> loaded = co_await load_source(source);
        HOLDFAST_CO_TRY(loaded);
    }
    co_return success();
}

Task<void> SettingsFollower::run(std::function<void()> on_change) {
    add_sources();
    const Duration period = settings_.cluster->chain.slot_duration;
    scan_edits(date_options(settings_, clock_.now()));
    review_edits(true);
    while (!sources_.empty() || !edits_.problem().empty()) {
        co_await wait_for_next_period(clock_, period);
        bool scanned = false;
        for (Source& source : sources_) {
            const std::optional<Root> before = source.applied;
            source.busy_since = clock_.steady();
            const Result<void> updated = co_await update(source);
            source.busy_since.reset();
            source.report(updated, clock_.steady());
            if (source.applied == before && !key_list_changed_) continue;
            on_change();
            if (source.content == Content::kSettings) report_unknown_keys();
            auto read_dates = [settings = settings_, now = clock_.now()] { return date_options(settings, now); };
            const keymanager::OptionDates dates = co_await reader_.run(std::move(read_dates));
            scan_edits(dates);
            scanned = true;
        }
        review_edits(scanned);
    }
}

void SettingsFollower::scan_edits(const keymanager::OptionDates& dates) {
    edits_.scan(registry_, dates);
    if (!edits_.problem().empty()) log_warn("Proposer settings: {}", edits_.problem());
    const duties::ProposerSettings& proposers = registry_.proposers();
    if (!proposers.builders.empty() && !proposers.use_builder)
        log_warn("Builders are configured but not enabled by default; run `holdfast set --builder on`, or add --builder");
}

void SettingsFollower::review_edits(bool scanned) {
    const bool changed = edits_.review(registry_);
    if (changed || scanned) StateDirectory{&files_, settings_.data_dir}.file(OverriddenEdits::kFileName).store(edits_.render());
}

void SettingsFollower::report_unknown_keys() const {
    const duties::ValidatorRegistry& registry = registry_;
    std::vector<PublicKey> known = registry.keys();
    for (const PublicKey& key : registry.excluded_keys()) known.push_back(key);
    for (PublicKey& key : known) key = registry.validator_key(key);
    const std::string unknown = registry.proposers().unknown_keys(known);
    if (!unknown.empty()) log_warn("proposer-settings: {}", unknown);
}

std::vector<validator::HealthCheck> SettingsFollower::checks() const {
    std::vector<const SourceState*> followed = other_sources_;
    std::erase_if(followed, [](const SourceState* source) { return source->location.empty(); });
    for (const Source& source : sources_) {
        if (!is_dropped(source) || source.content == Content::kKeys) followed.push_back(&source);
    }
    const std::string& of_folder = registry_.folder_problem();
    if (!of_folder.empty()) return {{health::Check::kProposerSettings, false, of_folder}};
    std::string names;
    std::string problems;
    for (const SourceState* one : followed) {
        const SourceState& source = *one;
        names.append(names.empty() ? "" : ", ").append(duties::shown_source(source.location));
        if (!source.problem.why().empty()) problems.append(source.problem.why()).append("; ");
        if (source.busy_since && clock_.steady() - *source.busy_since > kUpdateTimeMax) {
            problems.append("reading ").append(duties::shown_source(source.location)).append(" has timed out; ");
        }
    }
    if (!problems.empty()) return {{health::Check::kProposerSettings, false, problems + "the last valid version stays in use"}};
    for (const SourceState* source : followed) {
        if (source->conflict.empty()) continue;
        return {{.id = health::Check::kProposerSettings,
                 .detail = source->conflict,
                 .problem = health::ProblemCode::kDvSettingsDiffer}};
    }
    if (const std::optional<PublicKey> key = registry_.key_enabled_again()) {
        return {{health::Check::kProposerSettings, false, to_hex(*key) + " is enabled again, but signs only after a restart"}};
    }
    if (const std::set<PublicKey>& keys = registry_.peer_exclusions().forgotten; !keys.empty()) {
        return {{health::Check::kProposerSettings, false,
                 "the other instance has lost the setting that disabled " + count_text(keys.size(), "key") + ", first " +
                     to_hex(*keys.begin()) +
                     ". It still applies. Set `enabled = false` again at either instance and restart that; removing it "
                     "afterwards enables the key"}};
    }
    if (!edits_.problem().empty()) return {{health::Check::kProposerSettings, false, edits_.problem()}};
    if (followed.empty()) return {};
    return {{health::Check::kProposerSettings, true, "following " + names}};
}

}  // namespace holdfast::instance
