#include "instance/signing/managed_keys.hpp"

#include <algorithm>
#include <iterator>
#include <utility>

#include "healthcheck/routes.hpp"
#include "healthcheck/sight.hpp"
#include "instance/alarms/alarm_settings.hpp"
#include "instance/keymanager/access.hpp"
#include "shared/base/log.hpp"
#include "shared/base/random.hpp"
#include "shared/base/resource_limits.hpp"
#include "shared/base/text.hpp"
#include "shared/beacon/messages/exits.hpp"
#include "shared/ethereum/gas_limit.hpp"
#include "shared/ethereum/ssz.hpp"
#include "shared/ethereum/voluntary_exit.hpp"
#include "shared/net/url.hpp"
#include "shared/protection/growth_file.hpp"
#include "shared/protection/reports/error_message.hpp"
#include "shared/signing/keystore_directory.hpp"

namespace holdfast::instance {

namespace {

constexpr Duration kKeySyncTimeout = std::chrono::seconds{10};
constexpr Duration kExitLookupTimeout = std::chrono::seconds{10};
constexpr Duration kKeySyncPause = std::chrono::seconds{1};
// While the polls show no change. These messages check the pairing, and carry the followed sources.
constexpr Duration kIdleKeySyncPause = std::chrono::seconds{30};
constexpr Duration kKeySyncPatience = 4 * kKeySyncPause;
// On a refusal: the primary has keys or settings to synchronize.
constexpr const char* kHasChangesHeader = "holdfast-has-changes";
constexpr int kOk = 200;
constexpr int kForbidden = 403;
constexpr int kNotFound = 404;
constexpr int kServerError = 500;
constexpr int kStarting = 503;

std::string new_run() {
    SystemRandom random;
    return std::to_string(random.next());
}

std::string message_in(const net::HttpResponse& response) {
    std::string message = protection::error_message(response.body);
    return message.empty() ? "status " + std::to_string(response.status) : message;
}

Task<void> retry_key_sync(Clock& clock, keymanager::KeySync& key_sync) {
    for (;;) {
        co_await sleep_for(clock, kKeySyncPause);
        const Result<void> started = co_await key_sync.begin();
        if (started) break;
    }
    log_info("Key sync is on");
}

}  // namespace

// The number of threads is limited by the memory that decryption needs (signing/keystore_directory.hpp).
ManagedKeys::ManagedKeys(Executor executor, Clock& clock, const Settings& settings, duties::ValidatorRegistry& registry,
                         net::HttpClient& http, WorkerPool& workers, StateFiles& files, SignerMetrics& metrics,
                         TaskGroup& background, ManagedKeysHooks hooks)
    : executor_{std::move(executor)},
      clock_{clock},
      settings_{settings},
      registry_{registry},
      http_{http},
      workers_{workers},
      files_{files},
      metrics_{metrics},
      background_{background},
      hooks_{std::move(hooks)},
      decryption_pool_{signing::decryption_threads(settings.threads(), usable_memory())},
      protectors_{clock, http, *settings.cluster, hooks_.quorum},
      manager_{manager_dependencies(), keymanager::KeyFiles{settings.data_dir + "/" + keymanager::kStoreFolder},
               manager_hooks()},
      api_{manager_, decryption_pool_, settings.keymanager_no_token ? std::string{} : settings.keymanager_token_file,
           api_sources()} {}

keymanager::ManagerDependencies ManagedKeys::manager_dependencies() {
    keymanager::ManagerDependencies deps{
        clock_, decryption_pool_, files_, protectors_, settings_.cluster->chain, settings_.instance, new_run()};
    deps.retired = {settings_.keymanager_retired.begin(), settings_.keymanager_retired.end()};
    deps.options = registry_.options().defaults;
    if (const auto& builders = registry_.options().builders)
        deps.options.builder_config = signing::BuilderSettings{.builders = builders};
    deps.option_dates = date_options(settings_, clock_.now());
    deps.alarm_options = alarm_options(settings_, clock_.now());
    return deps;
}

keymanager::ManagerHooks ManagedKeys::manager_hooks() {
    keymanager::ManagerHooks hooks;
    hooks.has = [this](const PublicKey& key) { return has(key); };
    hooks.is_remote = [this](const PublicKey& key) -> std::optional<bool> {
        if (has(key)) return !backends_.local->has(key);
        const duties::ExpectedKey* expected = hooks_.expected(key);
        return expected == nullptr ? std::nullopt : std::optional{expected->remote};
    };
    hooks.disabled = [this](const PublicKey& key) { return registry_.is_disabled(key); };
    // Before attach(), it is not known which keystores are left over.
    hooks.applied_entry = [this](const PublicKey& key) {
        return backends_.local == nullptr ? signing::KeySettings{} : registry_.applied_entry(key);
    };
    hooks.add = [this](const signing::LoadedKeys& keys) {
        add(keys);
        update_joints();
    };
    hooks.remove = [this](const std::vector<PublicKey>& keys) {
        backends_.local->remove(keys);
        if (signing::RemoteSignerPool* listed = hooks_.remote()) listed->exclude(keys);
        update_joints();
    };
    hooks.use_remote = [this](const std::map<PublicKey, std::string>& keys) {
        backends_.added->use(without_disabled(keys));
        update_joints();
    };
    hooks.on_keys = [this] {
        hooks_.on_keys();
        if (validator::Engine* engine = hooks_.engine()) engine->look_at_keys();
    };
    hooks.on_settings = [this] {
        registry_.set_keymanager(manager_.key_registry());
        hooks_.on_settings();
    };
    hooks.on_key_settings = [this](const std::vector<PublicKey>& keys) {
        for (const PublicKey& key : keys) registry_.update_key(key);
        hooks_.on_key_settings();
    };
    hooks.on_sources = hooks_.on_sources;
    hooks.on_disabled_keys = hooks_.on_disabled_keys;
    hooks.effective = [this](const PublicKey& key) {
        return (key == keymanager::kDefaultsKey ? registry_.find_unnamed({}) : registry_.find(key)).settings;
    };
    hooks.followed = [this] {
        return keymanager::followed_sources(settings_.proposer_settings, settings_.fee_recipient_file,
                                            registry_.fee_recipient_files());
    };
    return hooks;
}

keymanager::ApiSources ManagedKeys::api_sources() {
    keymanager::ApiSources sources;
    // A key that is disabled while the instance runs stays loaded, but a restart would not load it.
    const auto disabled = [this](const PublicKey& key) { return registry_.is_disabled(key); };
    sources.keystores = [this, disabled] {
        std::vector<PublicKey> keys = backends_.local->keys();
        std::erase_if(keys, disabled);
        return keys;
    };
    sources.remote_keys = [this, disabled] {
        std::vector<keymanager::ListedRemoteKey> keys = remote_keys();
        std::erase_if(keys, [&disabled](const keymanager::ListedRemoteKey& one) { return disabled(one.key); });
        return keys;
    };
    sources.has = [this, disabled](const PublicKey& key) { return has(key) && !disabled(key); };
    sources.settings = [this]() -> const duties::ProposerSettings& { return registry_.proposers(); };
    sources.of_files = [this](const PublicKey& key) { return registry_.file_settings(key); };
    sources.gas_limit_of_chain = [this]() -> std::optional<std::uint64_t> {
        const validator::Engine* engine = hooks_.engine();
        if (engine == nullptr || engine->slots() == nullptr) return std::nullopt;
        const ethereum::ChainSpec spec = hooks_.nodes()->spec();
        return ethereum::default_gas_limit(hooks_.nodes()->genesis(), spec,
                                           spec.epoch_of(engine->slots()->slot_at(clock_.now())));
    };
    sources.unsafe_address = [this](const Address& address) { return settings_.find_unsafe_address(address); };
    sources.settings_are_fixed = [this] {
        auto read = [folder = std::filesystem::path{settings_.cluster_file}.parent_path()]() -> Result<bool> {
            return protection::has_temporary_standby(folder);
        };
        return files_.reader().try_run(std::move(read));
    };
    sources.deliver = [this] { return pending_.deliver(); };
    sources.sign_exit = [this](PublicKey key, std::optional<Epoch> epoch) { return sign_exit(key, epoch); };
    sources.find_share = [this](const PublicKey& key) -> std::optional<keymanager::ShareAndValidator> {
        const duties::ValidatorRegistry& registry = registry_;
        const PublicKey validator = registry.validator_key(key);
        if (!registry.proposers().agreed.contains(validator)) return std::nullopt;
        return keymanager::ShareAndValidator{registry.share_key(key), validator};
    };
    return sources;
}

Task<Result<void>> ManagedKeys::begin() {
    auto load = [this] { return std::make_unique<Result<signing::LoadedKeys>>(manager_.begin(settings_.check)); };
    const std::unique_ptr<Result<signing::LoadedKeys>> loaded = co_await decryption_pool_.run(std::move(load));
    if (!*loaded) co_return loaded->error();
    loaded_ = std::move(*loaded).value();
    registry_.set_keymanager(manager_.key_registry());
    const std::size_t count = loaded_.keys.size() + manager_.remote_keys().size();
    if (count > 0)
        log_info("Loaded {} imported through the Keymanager API", count_text(count, "key that was", "keys that were"));
    const bool listens = settings_.part == Part::kPrimary && !settings_.control_listen.empty();
    if (settings_.check || (!listens && settings_.part == Part::kPrimary)) co_return success();
    // Duties do not depend on key sync.
    const Result<void> paired = co_await key_sync_.begin();
    if (!paired) {
        log_warn("Key sync is off until this is fixed: {}", paired.error().message);
        background_.spawn("pairing key", retry_key_sync(clock_, key_sync_));
    }
    co_return success();
}

bool ManagedKeys::in_use() const { return !settings_.keymanager_listen.empty() || manager_.key_registry().changes() > 0; }

bool ManagedKeys::in_pair() const {
    using healthcheck::ExpectSecondary;
    return settings_.expect_secondary == ExpectSecondary::kYes ||
           (settings_.expect_secondary != ExpectSecondary::kNo && manager_.has_partner());
}

bool ManagedKeys::lacks_changes() const { return key_sync_.is_refused() || lacks_changes_of_primary_; }

Task<bool> ManagedKeys::synchronize() {
    if (settings_.instance == healthcheck::kTemporaryStandby) co_return true;
    if (!manager_.has_partner()) co_return !lacks_changes();
    co_return co_await manager_.wait_until_synchronized(clock_.steady() + kKeySyncPatience);
}

void ManagedKeys::add_check(std::vector<validator::HealthCheck>& checks, bool on_duty) const {
    if (std::string missing = pending_.missing_changes(); !missing.empty()) {
        checks.push_back({.id = health::Check::kKeymanager,
                          .detail = std::move(missing),
                          .problem = on_duty ? std::optional{health::ProblemCode::kChangesMissing} : std::nullopt});
        return;
    }
    std::string problem = manager_.unlisted_keystores();
    // The check `expected_keys` reports those that are not loaded.
    for (const auto& [key, reason] : manager_.damaged_keystores()) {
        if (!problem.empty() || backends_.local == nullptr || !has(key)) continue;
        problem = "a stored keystore is damaged, so it cannot reach the other instance or be loaded at the next start (" +
                  reason + "); restore its files, or import it again through the Keymanager API";
    }
    if (lacks_changes()) {
        problem =
            "this instance lacks the keys and settings of the other one, and may pay an old fee recipient. Run `holdfast keys "
            "pair` on each machine, and the command that it prints on the other";
    }
    // Also before the first change, which would not reach the other instance.
    if (problem.empty()) problem = key_sync_.refusal();
    if (problem.empty() && refused_by_primary_) problem = sync_problem_.why();
    if (problem.empty()) problem = pending_.unreadable_message();
    if (problem.empty() && !in_use()) return;
    if (problem.empty() && in_pair() && manager_.unconfirmed_for() > kKeySyncPatience) {
        problem =
            std::string{"the other instance has not confirmed the keys and settings of this one"} +
            (pending_.is_at_protectors(manager_.key_registry().changes()) ? ", so the settings wait at the protectors. "
                                                                          : ", and may use older ones after a takeover. ") +
            "Start it, and check that the secondary reaches the primary's control port";
    }
    checks.push_back({health::Check::kKeymanager, problem.empty(), problem.empty() ? "no problems" : problem});
}

void ManagedKeys::attach(ManagedBackends backends) {
    backends_ = std::move(backends);
    manager_.record_applied_entries();
    add(std::exchange(loaded_, {}));
    backends_.added->use(without_disabled(manager_.remote_keys()));
    update_joints();
    if (settings_.check) return;
    const bool is_sole_installation = settings_.cluster->mode == protection::Mode::kFenced;
    background_.spawn("recorded deletions", manager_.apply_recorded_deletions(is_sole_installation));
}

void ManagedKeys::update_joints() const {
    for (signing::CombinedSigner* joint : backends_.joints) joint->on_keys();
}

void ManagedKeys::add(const signing::LoadedKeys& keys) {
    backends_.local->add(keys);
    std::vector<PublicKey> disabled_keys;
    std::ranges::copy_if(keys.keys, std::back_inserter(disabled_keys),
                         [this](const PublicKey& key) { return registry_.is_disabled(key); });
    if (disabled_keys.empty()) return;
    backends_.local->remove(disabled_keys);
    log_warn("{} keys imported through the Keymanager API are disabled by a settings file and will not sign: {}{}",
             disabled_keys.size(), to_hex(disabled_keys.front()), disabled_keys.size() > 1 ? ", ..." : "");
}

std::map<PublicKey, std::string> ManagedKeys::without_disabled(std::map<PublicKey, std::string> keys) const {
    std::erase_if(keys, [this](const auto& one) { return registry_.is_disabled(one.first); });
    return keys;
}

std::unique_ptr<signing::RemoteSignerPool> ManagedKeys::make_signer(const std::string& url) {
    std::unique_ptr<signing::RemoteSignerPool> signer =
        make_added_backend(executor_, clock_, workers_, settings_, url, metrics_, hooks_.signers);
    if (signer) {
        signer->follow(background_);
    } else {
        log_warn("Some remote keys have no URL and --remote-signer is not set, so they cannot sign");
    }
    return signer;
}

RemoteSigners ManagedKeys::remote_signers() const {
    return {hooks_.remote(), backends_.added, [this](const PublicKey& key) {
                return !registry_.may_sign(key) || (backends_.local != nullptr && backends_.local->has(key));
            }};
}

bool ManagedKeys::has(const PublicKey& key) const {
    const signing::RemoteSignerPool* listed = hooks_.remote();
    return backends_.local->has(key) || backends_.added->has(key) || (listed != nullptr && listed->has(key));
}

std::vector<keymanager::ListedRemoteKey> ManagedKeys::remote_keys() const {
    std::vector<keymanager::ListedRemoteKey> all;
    const std::string ours = settings_.remote_signers.empty() ? "" : net::redact_query(settings_.remote_signers.front());
    const std::map<PublicKey, std::string> named = without_disabled(manager_.remote_keys());
    all.reserve(named.size());
    for (const auto& [key, url] : named) all.push_back({key, url.empty() ? ours : net::redact_query(url)});
    const signing::RemoteSignerPool* listed = hooks_.remote();
    if (listed == nullptr) return all;
    for (const PublicKey& key : listed->keys()) {
        if (!named.contains(key) && !backends_.local->has(key)) all.push_back({key, ours});
    }
    return all;
}

Task<Result<ethereum::SignedVoluntaryExit>> ManagedKeys::sign_exit(PublicKey key, std::optional<Epoch> epoch) {
    key = registry_.validator_key(key);
    const validator::Engine* engine = hooks_.engine();
    if (engine == nullptr || engine->slots() == nullptr || !engine->validators().known()) {
        co_return failure(ErrorCode::kUnavailable, "starting: no beacon node has reported the validators yet");
    }
    std::optional<beacon::Validator> validator = engine->validators().find(key);
    if (!validator) {
        // The key may have been imported since the last lookup.
        std::vector<PublicKey> wanted(1, key);
        const SteadyTime deadline = clock_.steady() + kExitLookupTimeout;
        const Result<std::vector<beacon::Validator>> found =
            co_await hooks_.nodes()->first(&beacon::BeaconNode::validators, deadline, std::move(wanted));
        if (!found) co_return failure(ErrorCode::kUnavailable, "cannot look up the validator: " + found.error().message);
        if (!found.value().empty()) validator = found.value().front();
    }
    if (!validator) co_return failure(ErrorCode::kNotFound, "no validator on the chain has the key " + to_hex(key));
    const ethereum::ChainSpec spec = hooks_.nodes()->spec();
    const Epoch now = spec.epoch_of(engine->slots()->slot_at(clock_.now()));
    const ethereum::VoluntaryExit exit{epoch.value_or(now), validator->index};
    const Result<Domain> domain = ethereum::exit_domain(spec, hooks_.nodes()->genesis().validators_root, exit.epoch, now);
    if (!domain) co_return domain.error();
    signing::Message message;
    message.kind = signing::MessageKind::kVoluntaryExit;
    message.object_root = ethereum::ssz::hash_tree_root(exit);
    message.domain = domain.value();
    message.object = ethereum::ssz::serialize(exit);
    std::vector<PublicKey> keys{key};
    const Result<std::vector<signing::SignedKey>> made =
        co_await hooks_.signer()->sign(std::move(message), std::move(keys), signing::Urgency::kAhead);
    if (!made) co_return made.error();
    log_warn("Signed a voluntary exit of validator {} on request, valid from epoch {}; anyone who has it can submit it",
             to_string(exit.validator_index), to_string(exit.epoch));
    co_return ethereum::SignedVoluntaryExit{exit, made.value().front().signature};
}

Task<net::Reply> ManagedKeys::answer(net::ServerRequest request) {
    if (backends_.local == nullptr) co_return net::make_error(503, "starting: the keys are not loaded yet");
    net::Reply reply = co_await api_.answer(std::move(request));
    co_return reply;
}

Task<net::Reply> ManagedKeys::answer_locally(net::ServerRequest request) {
    if (backends_.local == nullptr) co_return net::make_error(503, "starting: the keys are not loaded yet");
    if (request.path == healthcheck::route::kExits.path) co_return co_await answer_exit(std::move(request));
    net::Reply reply = co_await local_api_.answer(std::move(request));
    co_return reply;
}

// For `holdfast exit`, which cannot reach a remote signer.
Task<net::Reply> ManagedKeys::answer_exit(net::ServerRequest request) {
    const Result<PublicKey> key = parse_hex<PublicKey>(request.parameter("pubkey").value_or(""));
    const Result<std::uint64_t> number = parse_decimal(request.parameter("epoch").value_or(""));
    if (!key || !number) co_return net::make_error(400, "expected the parameters pubkey and epoch");
    const std::optional<Epoch> epoch = Epoch{number.value()};
    const Result<ethereum::SignedVoluntaryExit> exit = co_await sign_exit(key.value(), epoch);
    if (!exit) co_return net::make_error(409, exit.error().message);
    co_return net::make_response(kOk, "application/json", beacon::encode_exit(exit.value()));
}

Task<Result<std::string>> ManagedKeys::token() {
    if (settings_.keymanager_token_file.empty()) {
        co_return failure(ErrorCode::kRefused,
                          "key sync transfers keystores, so without certificates both instances need the same "
                          "--keymanager-token-file");
    }
    auto read = [file = settings_.keymanager_token_file] { return std::optional{keymanager::read_token(file)}; };
    const std::optional<Result<std::string>> token = co_await decryption_pool_.run(std::move(read));
    co_return *token;
}

Task<net::Reply> ManagedKeys::handle_key_sync(net::ServerRequest request, bool mutual_tls) {
    if (backends_.local == nullptr) co_return net::make_error(503, "starting: the keys are not loaded yet");
    if (!mutual_tls) {
        std::optional<net::HttpResponse> refused = keymanager::refuse_web_page(request);
        if (refused) co_return std::move(*refused);
        const Result<std::string> ours = co_await token();
        if (!ours) co_return net::make_error(403, ours.error().message);
        refused = keymanager::reject_without_token(ours.value(), request);
        if (refused) co_return std::move(*refused);
    }
    Result<std::string> reply = co_await key_sync_.respond(std::move(request.message.body), !mutual_tls);
    if (reply) co_return net::make_response(kOk, "application/json", std::move(reply).value());
    const Error& error = reply.error();
    if (error.code != ErrorCode::kRefused)
        co_return net::make_error(error.code == ErrorCode::kMalformed ? 400 : kServerError, error.message);
    if (in_use() && sync_problem_.on_failure(error.message, clock_.steady())) log_warn("{}", error.message);
    net::HttpResponse refusal = net::make_error(kForbidden, error.message);
    if (manager_.key_registry().changes() > 0) refusal.headers.push_back({kHasChangesHeader, "true"});
    co_return refusal;
}

Task<Result<bool>> ManagedKeys::exchange() {
    Result<std::string> update = co_await key_sync_.write_request();
    if (!update) co_return update.error();
    net::HttpRequest request;
    request.method = "POST";
    request.url = settings_.primary_url + std::string{healthcheck::route::kKeySync.path};
    request.headers.push_back({"content-type", "application/json"});
    if (!settings_.cluster->tls()) {
        const Result<std::string> ours = co_await token();
        if (!ours) co_return ours.error();
        request.headers.push_back({"authorization", "Bearer " + ours.value()});
    }
    request.body = std::move(update).value();
    Result<net::HttpResponse> response = co_await http_.send(std::move(request), clock_.steady() + kKeySyncTimeout);
    if (!response) co_return response.error();
    refused_by_primary_ = response.value().status == kForbidden && settings_.cluster->tls();
    lacks_changes_of_primary_ =
        manager_.key_registry().partners().empty() && net::find_header(response.value().headers, kHasChangesHeader).has_value();
    if (response.value().status == kNotFound) {
        co_return failure(ErrorCode::kNotFound,
                          "the primary does not serve key sync at " + net::redact(settings_.primary_url) +
                              "; set --data-dir and --control-listen on the primary, and use that address as --primary");
    }
    if (response.value().status == kStarting) co_return failure(ErrorCode::kUnavailable, message_in(response.value()));
    if (response.value().status == kServerError)
        co_return failure(ErrorCode::kRefused, "on the primary's machine: " + message_in(response.value()));
    if (response.value().status != kOk) co_return failure(ErrorCode::kRefused, message_in(response.value()));
    co_return co_await key_sync_.read_response(std::move(response.value().body), !settings_.cluster->tls());
}

std::string ManagedKeys::pair_sync_tag() const {
    const std::string own = primary_sync_tag_.empty() ? std::string{} : sync_tag();
    return own.empty() ? own : own + primary_sync_tag_;
}

void ManagedKeys::on_primary_sync_tag(std::string tag) {
    // Slower polls would delay changes.
    if (settings_.failover_times().poll_interval <= kKeySyncPause) primary_sync_tag_ = std::move(tag);
    if (!idle_tag_.empty() && pair_sync_tag() != idle_tag_) manager_.end_wait();
}

Task<void> ManagedKeys::sync_with_primary() {
    for (;;) {
        // Taken before the exchange, which therefore covers all that the tags stand for.
        const std::string covered = pair_sync_tag();
        const SteadyTime due = clock_.steady() + kIdleKeySyncPause;
        const Result<bool> read = co_await exchange();
        if (read) {
            // An exchange begins with a greeting, which succeeds even if the rest keeps failing.
            if (read.value()) continue;
            if (sync_problem_.on_success())
                log_info("Keymanager API keys and settings are synchronised with the primary again");
        } else {
            manager_.on_contact_lost();
            const bool unreachable = is_unavailable(read.error().code) || read.error().code == ErrorCode::kTimeout;
            // Warn only if the API is in use. An unreachable primary is reported elsewhere.
            if (in_use() && !unreachable && sync_problem_.on_failure(read.error().message, clock_.steady())) {
                log_warn("Cannot synchronise Keymanager API keys and settings with the primary: {}", read.error().message);
            }
        }
        co_await manager_.wait_for_changes(clock_.steady() + kKeySyncPause);
        if (!read || covered.empty() || pair_sync_tag() != covered) continue;
        idle_tag_ = covered;
        co_await manager_.wait_for_changes(due);
        idle_tag_.clear();
    }
}

}  // namespace holdfast::instance
