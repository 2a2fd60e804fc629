#include "instance/registry/settings_follower.hpp"

#include <algorithm>
#include <filesystem>
#include <span>
#include <utility>

#include "distributed/duties/cluster_validators.hpp"
#include "shared/base/file.hpp"
#include "shared/base/log.hpp"
#include "shared/base/text.hpp"
#include "shared/duties/registry/settings_source.hpp"
#include "shared/ethereum/hash.hpp"
#include "shared/net/url.hpp"
#include "shared/signing/fee_recipient_file.hpp"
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
constexpr std::size_t kProblemBytesMax = 400;
// A change of fee recipients normally reaches all DV peers sooner.
constexpr std::size_t kDifferingSlotsMax = 5;

// Messages may quote the URL, or a response that quotes it.
std::string without_secrets(std::string message, const std::string& location) {
    if (duties::is_url(location)) {
        const std::string with_path = net::redact_query(location);
        const std::size_t at = message.find(with_path);
        if (at != std::string::npos) message.replace(at, with_path.size(), net::redact(location));
        message = net::strike_out(std::move(message), net::secrets_of(location));
    }
    return shortened(message, kProblemBytesMax);
}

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

}  // namespace

void SettingsFollower::add_sources() {
    const auto add = [this](const std::string& location, bool has_one_address) {
        const auto same = [&](const Source& one) { return one.location == location && one.has_one_address == has_one_address; };
        if (location.empty() || std::ranges::any_of(sources_, same)) return;
        sources_.push_back({location, has_one_address});
        if (!disk_) disk_ = std::make_unique<WorkerPool>(1);
        if (http_ || !duties::is_url(location)) return;
        net::HttpClientOptions options;
        options.connect_timeout = kFetchConnectTimeout;
        options.response_bytes_max = duties::kSettingsSourceBytesMax;
        http_ = net::make_http_client(executor_, clock_, options);
    };
    // A pipe can be read only once, and that was done with the options.
    std::error_code error;
    if (!std::filesystem::is_fifo(settings_.proposer_settings, error)) add(settings_.proposer_settings, false);
    for (const std::string& file : registry_.fee_recipient_files()) add(file, true);
}

duties::FeeRecipients SettingsFollower::fee_recipients(const std::vector<PublicKey>& keys) const {
    duties::FeeRecipients all;
    all.reserve(keys.size());
    for (const PublicKey& key : keys) all.push_back(registry_.find(key).settings.fee_recipient);
    return all;
}

Task<Result<SettingsFollower::Version>> SettingsFollower::read(std::string location) {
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
    auto work = [location = std::move(location), body = std::move(body)]() mutable -> Result<Version> {
        HOLDFAST_TRY(std::string text, body ? holdfast::text_in(std::move(*body)) : read_source_file(location));
        const Root digest = ethereum::sha256(octets_of(text));
        return Version{std::make_shared<const std::string>(std::move(text)), digest};
    };
    co_return co_await disk_->run(std::move(work));
}

Task<Result<void>> SettingsFollower::apply(Source& source, Version version) {
    auto work = [text = version.text, location = source.location, has_one_address = source.has_one_address,
                 in_use = source.has_settings, data_dir = settings_.data_dir] {
        return parse_source(*text, location, has_one_address,
                            [&] { return in_use || duties::copy_has_settings(data_dir, location); });
    };
    Result<duties::ProposerFile> parsed = co_await disk_->run(std::move(work));
    if (!parsed) co_return parsed.error();
    const std::string name = duties::shown_source(source.location);
    for (const std::string& warning : parsed.value().warnings) log_warn("Proposer settings: {}", warning);
    const std::vector<PublicKey> keys = registry_.keys();
    const duties::FeeRecipients before = fee_recipients(keys);
    if (source.has_one_address) {
        registry_.set_file_address(source.location, parsed.value().defaults.fee_recipient.value_or(Address{}));
    } else {
        const std::string problem = builders_problem(settings_, parsed.value().builders.size());
        if (!problem.empty()) co_return failure(ErrorCode::kInvalidArgument, problem);
        source.has_settings = duties::has_settings(parsed.value());
        registry_.set_proposer_file(std::move(parsed).value());
    }
    if (source.applied) {
        log_info("Applied the changed settings from {}; {}", name,
                 duties::describe_fee_recipient_changes(before, fee_recipients(keys)));
    }
    source.applied = version.digest;
    co_return success();
}

Task<Result<void>> SettingsFollower::keep_copy(Source& source, Version version) {
    if (settings_.data_dir.empty() || settings_.check || source.kept == version.digest) co_return success();
    auto work = [path = duties::last_good_path(settings_.data_dir, source.location), text = version.text] {
        return write_private_file(path, *text);
    };
    Result<void> written = co_await disk_->run(std::move(work));
    if (written) source.kept = version.digest;
    co_return written;
}

Task<Result<void>> SettingsFollower::update(Source& source) {
    const Result<Version> version = co_await read(source.location);
    if (!version) co_return version.error();
    if (version.value().digest != source.applied) {
        const bool is_file = !duties::is_url(source.location);
        if (is_file && source.applied) {
            co_await sleep_for(clock_, kFileSettleTime);
            const Result<Version> again = co_await read(source.location);
            if (!again) co_return again.error();
            if (again.value().digest != version.value().digest) co_return success();
        }
        const Result<void> applied = co_await apply(source, version.value());
        HOLDFAST_CO_TRY(applied);
    }
    co_return co_await keep_copy(source, version.value());
}

Task<Result<void>> SettingsFollower::load_source(Source& source) {
    const SteadyTime give_up = clock_.steady() + (settings_.check ? Duration{} : kFirstReadWait);
    for (;;) {
        const Result<void> updated = co_await update(source);
        if (!source.applied && !settings_.data_dir.empty() && in_force(SafetyRule::kLastValidSettingsApply)) {
            std::string path = duties::last_good_path(settings_.data_dir, source.location);
            const Result<Version> copy = co_await read(std::move(path));
            if (copy) {
                const Result<void> applied = co_await apply(source, copy.value());
                if (applied) source.kept = source.applied;
            }
        }
        if (source.applied) {
            report(source, updated);
            co_return success();
        }
        if (clock_.steady() >= give_up) {
            const std::string option = source.has_one_address ? "fee-recipient-file: " : "proposer-settings: ";
            co_return failure(ErrorCode::kUnavailable,
                              option + without_secrets(updated.error().message, source.location) +
                                  "; there is no earlier copy in a data directory, so the fee recipients are unknown");
        }
        co_await sleep_for(clock_, kFirstReadPause);
    }
}

Task<Result<void>> SettingsFollower::load() {
    if (!settings_.data_dir.empty()) {
        if (!disk_) disk_ = std::make_unique<WorkerPool>(1);
        auto work = [path = settings_.data_dir + "/" + OverriddenEdits::kFileName] { return read_file(path, SIZE_MAX); };
        const Result<std::string> accepted = co_await disk_->run(std::move(work));
        if (accepted) edits_ = OverriddenEdits{accepted.value()};
    }
    add_sources();
    for (Source& source : sources_) {
        const Result<void> loaded = co_await load_source(source);
        HOLDFAST_CO_TRY(loaded);
    }
    co_return success();
}

Task<Result<void>> SettingsFollower::load_cluster(const distributed::NodeFolder& folder, distributed::HttpTransport& peers) {
    if (!disk_) disk_ = std::make_unique<WorkerPool>(1);
    auto work = [&folder, data_dir = settings_.data_dir] {
        return distributed::RegistrationStore::open(folder.lock, folder.path, data_dir);
    };
    Result<distributed::RegistrationStore> store = co_await disk_->run(std::move(work));
    if (!store) co_return store.error();
    Source source{(folder.path / distributed::kOverridesFile).string()};
    cluster_ = std::make_unique<Cluster>(Cluster{folder, peers, std::move(store).value(), std::move(source)});
    apply_cluster();
    const std::size_t count = cluster_->store.registrations().overrides().size();
    if (count > 0) {
        log_info("{} overrides the lock's fee recipient and gas limit for {} validators", cluster_->source.location, count);
    }
    co_await save_and_report_cluster();
    co_return success();
}

void SettingsFollower::apply_cluster() {
    const distributed::NodeFolder& folder = cluster_->folder;
    cluster_->peers.set_registrations(cluster_->store.registrations().overrides());
    registry_.set_cluster(distributed::cluster_validators(folder.lock, folder.node, cluster_->store.registrations()));
}

Task<void> SettingsFollower::save_and_report_cluster() {
    Result<void> outcome = success();
    if (!settings_.check) {
        auto work = [store = &cluster_->store] { return store->save_applied(); };
        outcome = co_await disk_->run(std::move(work));
    }
    // A node's folder may be read-only on purpose.
    if (!outcome && settings_.data_dir.empty()) {
        if (cluster_->save_problem.on_failure("not saved", clock_.steady())) {
            log_warn(
                "Cannot save the applied builder registrations: {}. Set --data-dir, so that a restart without {} does not "
                "revert them",
                outcome.error().message, distributed::kOverridesFile);
        }
        outcome = success();
    }
    if (!cluster_->store.problem().empty()) outcome = failure(ErrorCode::kInvalidArgument, cluster_->store.problem());
    report(cluster_->source, outcome);
}

Task<void> SettingsFollower::update_cluster(const std::function<void()>& on_change, std::vector<std::string> of_peers) {
    cluster_->source.busy_since = clock_.steady();
    auto work = [store = &cluster_->store, of_peers = std::move(of_peers)] {
        bool received = false;
        for (const std::string& overrides : of_peers) {
            const Result<bool> adopted = store->adopt(overrides);
            if (!adopted) log_warn("Rejected the builder registrations of a peer: {}", adopted.error().message);
            received = received || (adopted && adopted.value());
        }
        if (received) log_info("Received newer builder registrations from a peer");
        return store->reload() || received;
    };
    const bool changed = co_await disk_->run(std::move(work));
    if (changed) {
        std::vector<PublicKey> keys;
        for (const auto& validator : cluster_->folder.lock.validators) keys.push_back(validator.key);
        const duties::FeeRecipients before = fee_recipients(keys);
        apply_cluster();
        log_info("Applied the builder registrations from {}; {}", cluster_->source.location,
                 duties::describe_fee_recipient_changes(before, fee_recipients(keys)));
        on_change();
    }
    co_await save_and_report_cluster();
    cluster_->source.busy_since.reset();
}

// All nodes send at the same time, so a short wait lets them apply a change within the same slot.
Task<void> SettingsFollower::exchange_registrations(const std::function<void()>& on_change) {
    cluster_->peers.send_registrations();
    co_await sleep_for(clock_, settings_.cluster->chain.slot_duration / 24);
    std::string fetched = co_await cluster_->peers.fetch_registrations();
    std::vector<std::string> received = cluster_->peers.take_registrations();
    if (!fetched.empty()) received.push_back(std::move(fetched));
    if (!received.empty()) co_await update_cluster(on_change, std::move(received));
    compare_fee_recipients();
}

void SettingsFollower::compare_fee_recipients() {
    const distributed::NodesView view = cluster_->peers.view();
    std::string nodes;
    for (std::size_t node = 0; node < view.nodes.size(); ++node) {
        if (view.nodes[node].heard && view.nodes[node].other_fee_recipients)
            nodes.append(nodes.empty() ? "" : ", ").append(distributed::name_of_node(node));
    }
    cluster_->differing_slots = nodes.empty() ? 0 : cluster_->differing_slots + 1;
    cluster_->difference.clear();
    if (cluster_->differing_slots < kDifferingSlotsMax) return;
    cluster_->difference = "this node has other fee recipients than " + nodes + ", so blocks can be missed: copy the newest " +
                           distributed::kOverridesFile + " to all nodes, or sign a newer change if two have the same timestamp";
}

Task<void> SettingsFollower::run(std::function<void()> on_change) {
    add_sources();
    const Duration period = settings_.cluster->chain.slot_duration;
    scan_edits();
    co_await review_edits();
    while (!sources_.empty() || cluster_ || edits_unsaved_ || !edits_.problem().empty()) {
        // By the wall clock, so that both instances of a pair see a change at the same time.
        co_await sleep_for(clock_, period - std::chrono::duration_cast<Duration>(clock_.now().time_since_epoch()) % period);
        if (cluster_) {
            std::vector<std::string> received = cluster_->peers.take_registrations();
            co_await update_cluster(on_change, std::move(received));
        }
        for (Source& source : sources_) {
            const std::optional<Root> before = source.applied;
            source.busy_since = clock_.steady();
            const Result<void> updated = co_await update(source);
            source.busy_since.reset();
            report(source, updated);
            if (source.applied == before) continue;
            on_change();
            if (!source.has_one_address) report_unknown_keys();
            scan_edits();
        }
        co_await review_edits();
        if (cluster_) co_await exchange_registrations(on_change);
    }
}

void SettingsFollower::scan_edits() {
    edits_.scan(registry_, date_options(settings_, clock_.now()));
    edits_unsaved_ = !settings_.data_dir.empty();
    if (!edits_.problem().empty()) log_warn("Proposer settings: {}", edits_.problem());
    const duties::ProposerSettings& proposers = registry_.proposers();
    if (!proposers.builders.empty() && !proposers.use_builder)
        log_warn("Builders are configured but not enabled by default; run `holdfast set --builder on`, or add --builder");
}

// The check `data_dir` reports a directory that cannot be written.
Task<void> SettingsFollower::review_edits() {
    const bool changed = edits_.review(registry_);
    if (settings_.data_dir.empty() || !(changed || edits_unsaved_)) co_return;
    auto work = [path = settings_.data_dir + "/" + OverriddenEdits::kFileName, text = edits_.render()] {
        return write_private_file(path, text);
    };
    const Result<void> written = co_await disk_->run(std::move(work));
    edits_unsaved_ = !written;
}

void SettingsFollower::report_unknown_keys() const {
    const duties::ValidatorRegistry& registry = registry_;
    std::vector<PublicKey> known = registry.keys();
    for (const PublicKey& key : registry.excluded_keys()) known.push_back(key);
    for (PublicKey& key : known) key = registry.validator_key(key);
    const std::string unknown = registry.proposers().unknown_keys(known);
    if (!unknown.empty()) log_warn("proposer-settings: {}", unknown);
}

void SettingsFollower::report(Source& source, const Result<void>& outcome) {
    if (outcome) {
        if (source.problem.on_success())
            log_info("The settings from {} are up to date again", duties::shown_source(source.location));
    } else if (source.problem.on_failure(without_secrets(outcome.error().message, source.location), clock_.steady())) {
        log_warn("Proposer settings: {}; the last valid version stays in use", source.problem.why());
    }
}

std::vector<validator::HealthCheck> SettingsFollower::checks() const {
    std::vector<const Source*> followed;
    if (cluster_) followed.push_back(&cluster_->source);
    for (const Source& source : sources_) followed.push_back(&source);
    const std::string& of_folder = registry_.folder_problem();
    if (!of_folder.empty()) return {{health::Check::kProposerSettings, false, of_folder}};
    std::string names;
    std::string problems;
    for (const Source* one : followed) {
        const Source& source = *one;
        names.append(names.empty() ? "" : ", ").append(duties::shown_source(source.location));
        if (!source.problem.why().empty()) problems.append(source.problem.why()).append("; ");
        if (source.busy_since && clock_.steady() - *source.busy_since > kUpdateTimeMax) {
            problems.append("reading ").append(duties::shown_source(source.location)).append(" has timed out; ");
        }
    }
    if (!problems.empty()) return {{health::Check::kProposerSettings, false, problems + "the last valid version stays in use"}};
    if (cluster_ && !cluster_->difference.empty()) return {{health::Check::kProposerSettings, false, cluster_->difference}};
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
