#include "instance/registry/peer_exclusions.hpp"

#include <optional>
#include <set>
#include <span>
#include <utility>

#include "healthcheck/endpoint.hpp"
#include "instance/keymanager/change_log.hpp"
#include "shared/base/file.hpp"
#include "shared/base/log.hpp"
#include "shared/base/tick.hpp"
#include "shared/duties/registry/registry_json.hpp"
#include "shared/ethereum/hash.hpp"
#include "shared/signing/safety_rule.hpp"

namespace holdfast::instance {

namespace {

constexpr Duration kExclusionsTimeout = std::chrono::seconds{5};
constexpr Duration kExclusionsFlushTime = std::chrono::seconds{2};
constexpr Duration kExclusionsPause = std::chrono::seconds{1};
constexpr Duration kExclusionsResendPause = std::chrono::seconds{10};

std::string digest_of_list(const duties::ExcludedKeys& keys) {
    const bool is_plain = !keys.enabled && keys.forgotten.empty();
    const std::string json =
        is_plain ? duties::render_excluded_keys(keys) : duties::render_excluded_keys({keys.disabled, keys.deleted});
    return to_hex(ethereum::sha256(octets_of(json)));
}

// A lost file is no instruction: only the operator enables a key.
duties::ExcludedKeys updated_copy(const duties::ExcludedKeys& before, duties::ExcludedKeys received) {
    duties::ExcludedKeys keys{received.disabled, std::move(received.deleted), std::nullopt, before.forgotten};
    for (const PublicKey& key : before.disabled) {
        if (received.enabled && !received.enabled->contains(key)) keys.forgotten.insert(key);
    }
    for (const PublicKey& key : received.disabled) keys.forgotten.erase(key);
    return keys;
}

void log_disabled_keys(const duties::ExcludedKeys& before, const duties::ExcludedKeys& after) {
    keymanager::ChangeLog log{"the other instance"};
    const auto state = [](const duties::ExcludedKeys& keys, const PublicKey& key) {
        return keys.disabled.contains(key) || keys.forgotten.contains(key) ? "disabled" : "enabled";
    };
    std::set<PublicKey> keys = before.disabled;
    keys.insert(after.disabled.begin(), after.disabled.end());
    for (const PublicKey& key : keys) log.add(key, "state", state(before, key), state(after, key));
    log.write();
}

}  // namespace

PeerExclusions::PeerExclusions(Clock& clock, net::HttpClient& http, StateFiles& files, const Settings& settings,
                               duties::ValidatorRegistry& registry, std::function<void()> on_change)
    : clock_{clock},
      http_{http},
      settings_{settings},
      registry_{registry},
      on_change_{std::move(on_change)},
      file_{files, state_file(settings, duties::kPeerKeysSuffix)} {}

Result<void> PeerExclusions::load(keymanager::Manager* manager) {
    manager_ = manager;
    if (!file_.enabled()) return success();
    const Result<std::string> text = read_file(file_.path(), healthcheck::route::kPeerExcludedKeys.body_bytes_max);
    if (!text && text.error().code == ErrorCode::kNotFound) {
        is_loaded_ = true;
        return success();
    }
    Result<duties::ExcludedKeys> keys = text ? duties::parse_excluded_keys(text.value()) : text.error();
    if (!keys) {
        return failure(keys.error().code, "cannot read which keys are disabled at the other instance from " + file_.path() +
                                              ": " + keys.error().message +
                                              "; remove the file, and start this instance while the other one is running");
    }
    is_loaded_ = true;
    ever_disabled_ = std::exchange(keys.value().enabled, std::nullopt).value_or(std::set<PublicKey>{});
    registry_.set_peer_exclusions(std::move(keys).value());
    return success();
}

void PeerExclusions::update(healthcheck::Configuration& configuration) {
    duties::ValidatorRegistry& registry = registry_;
    std::set<PublicKey> forgotten = registry.peer_exclusions().forgotten;
    const bool has_settled = std::erase_if(forgotten, [&registry](const PublicKey& key) {
                                 return registry.is_disabled(key) || registry.status(key) == duties::KeyStatus::kDeleted;
                             }) > 0;
    if (has_settled) {
        duties::ExcludedKeys theirs = registry.peer_exclusions();
        theirs.forgotten = forgotten;
        registry.set_peer_exclusions(std::move(theirs));
    }
    duties::ExcludedKeys ours{std::move(forgotten)};
    for (const PublicKey& key : registry.excluded_keys()) {
        std::set<PublicKey>& list = registry.is_disabled(key) ? ours.disabled : ours.deleted;
        list.insert(list.end(), key);
    }
    const std::size_t disabled_before = ever_disabled_.size();
    ever_disabled_.insert(ours.disabled.begin(), ours.disabled.end());
    configuration.excluded = digest_of_list(ours);
    if (!settings_.data_dir.empty())
        std::erase_if(ours.enabled.emplace(ever_disabled_),
                      [&ours](const PublicKey& key) { return ours.disabled.contains(key); });
    own_ = render_excluded_keys(ours);
    configuration.excluded_count = ours.disabled.size() + ours.deleted.size();
    if (peer_digest_.empty()) peer_digest_ = digest_of_list(registry.peer_exclusions());
    configuration.peer_excluded = peer_digest_;
    if (has_settled || ever_disabled_.size() != disabled_before) save();
    if (manager_ == nullptr) return;
    // A deletion that has a row is confirmed, or else halted at the protectors.
    std::erase_if(ours.deleted, [this](const PublicKey& key) { return manager_->key_registry().find(key) != nullptr; });
    published_ = duties::ExcludedKeys{std::move(ours.disabled), std::move(ours.deleted)};
    publish();
}

void PeerExclusions::publish() {
    if (published_) manager_->publish_disabled_keys(render_excluded_keys(*published_), *published_ == duties::ExcludedKeys{});
}

void PeerExclusions::add(const std::string& json) {
    const Result<duties::ExcludedKeys> received = duties::parse_excluded_keys(json);
    if (!received) return report("Cannot read the other instance's disabled keys: " + received.error().message);
    duties::ExcludedKeys keys = registry_.peer_exclusions();
    keys.disabled.insert(received.value().disabled.begin(), received.value().disabled.end());
    keys.deleted.insert(received.value().deleted.begin(), received.value().deleted.end());
    for (const PublicKey& key : received.value().disabled) keys.forgotten.erase(key);
    apply(std::move(keys));
}

bool PeerExclusions::apply(duties::ExcludedKeys keys) {
    if (keys == registry_.peer_exclusions() || !in_force(SafetyRule::kPeerExclusionsApply)) return false;
    log_info("The other instance has {} disabled and {} deleted keys; they do not sign here either", keys.disabled.size(),
             keys.deleted.size());
    log_disabled_keys(registry_.peer_exclusions(), keys);
    peer_digest_ = digest_of_list(keys);
    registry_.set_peer_exclusions(std::move(keys));
    on_change_();
    save();
    return true;
}

Task<Result<void>> PeerExclusions::take(std::string json) {
    Result<duties::ExcludedKeys> received = duties::parse_excluded_keys(json);
    if (!received) co_return received.error();
    if (!apply(updated_copy(registry_.peer_exclusions(), std::move(received).value()))) co_return success();
    // The list applies in any case, and the writer reports a failure.
    static_cast<void>(co_await file_.flush(clock_.steady() + kExclusionsFlushTime));
    co_return success();
}

void PeerExclusions::save() {
    if (!is_loaded_ || settings_.check) return;
    duties::ExcludedKeys keys = registry_.peer_exclusions();
    if (!ever_disabled_.empty()) keys.enabled = ever_disabled_;
    file_.store([keys = std::move(keys)] { return render_excluded_keys(keys); });
}

void PeerExclusions::on_primary(const healthcheck::Configuration& ours, const healthcheck::Configuration& primary) {
    if (primary.excluded.empty() || primary.chain != ours.chain) return;
    must_fetch_ = primary.excluded != ours.peer_excluded;
    must_send_ = primary.peer_excluded != ours.excluded && clock_.steady() >= send_at_;
    if (must_fetch_ || must_send_) outdated_.notify_all();
}

// A GET if `body` is empty.
Task<Result<std::string>> PeerExclusions::request(std::string body) {
    net::HttpRequest message;
    message.url = settings_.primary_url + std::string{healthcheck::route::kExcludedKeys.path};
    if (!body.empty()) {
        message.method = "POST";
        message.headers.push_back({"content-type", "application/json"});
        message.body = std::move(body);
    }
    Result<net::HttpResponse> response = co_await http_.send(std::move(message), clock_.steady() + kExclusionsTimeout);
    if (!response) co_return response.error();
    if (!response.value().ok()) co_return failure(ErrorCode::kRefused, "status " + std::to_string(response.value().status));
    co_return std::move(response.value().body);
}

void PeerExclusions::report(const std::string& problem) {
    if (std::exchange(logged_problem_, problem) != problem) log_warn("{}", problem);
}

Task<void> PeerExclusions::run() {
    for (;;) {
        while (!must_fetch_ && !must_send_) co_await outdated_.wait();
        if (std::exchange(must_fetch_, false)) {
            std::string none;
            Result<std::string> list = co_await request(std::move(none));
            Result<void> taken = list ? success() : Result<void>{list.error()};
            if (list) taken = co_await take(std::move(list).value());
            if (!taken) report("Cannot fetch the primary's disabled and deleted keys: " + taken.error().message);
        }
        if (std::exchange(must_send_, false)) {
            std::string list = own_;
            const Result<std::string> sent = co_await request(std::move(list));
            if (!sent) {
                send_at_ = clock_.steady() + kExclusionsResendPause;
                report("Cannot tell the primary which keys are disabled or deleted here, so it may still sign with them: " +
                       sent.error().message + "; --primary must be its --control-listen address");
            }
        }
        co_await sleep_until(clock_, next_aligned_tick(clock_.steady(), kExclusionsPause));
    }
}

}  // namespace holdfast::instance
