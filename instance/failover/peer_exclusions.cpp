#include "instance/failover/peer_exclusions.hpp"

#include <optional>
#include <set>
#include <span>
#include <utility>

#include "healthcheck/endpoint.hpp"
#include "instance/failover/operator_overrides_file.hpp"
#include "shared/base/file.hpp"
#include "shared/base/json_reader.hpp"
#include "shared/base/json_writer.hpp"
#include "shared/base/log.hpp"
#include "shared/ethereum/hash.hpp"
#include "shared/signing/safety_rule.hpp"

namespace holdfast::instance {

namespace {

constexpr Duration kExclusionsTimeout = std::chrono::seconds{5};
constexpr Duration kExclusionsPause = std::chrono::seconds{1};
constexpr Duration kExclusionsResendPause = std::chrono::seconds{10};

std::string digest_of_list(const std::string& json) {
    return to_hex(ethereum::sha256(std::span{reinterpret_cast<const std::uint8_t*>(json.data()), json.size()}));
}

}  // namespace

std::string render_excluded_keys(const duties::ExcludedKeys& keys) {
    JsonWriter json;
    const auto write = [&json](const char* name, const std::set<PublicKey>& list) {
        json.array(name, [&] {
            for (const PublicKey& key : list) json.value(to_hex(key));
        });
    };
    json.object([&] {
        write("disabled", keys.disabled);
        write("deleted", keys.deleted);
    });
    return json.take_line();
}

Result<duties::ExcludedKeys> parse_excluded_keys(std::string_view json) {
    duties::ExcludedKeys keys;
    std::set<std::string> lists;
    JsonReader reader{json};
    reader.object([&](std::string_view name) {
        if (name != "disabled" && name != "deleted") return reader.skip();
        lists.emplace(name);
        std::set<PublicKey>& list = name == "disabled" ? keys.disabled : keys.deleted;
        reader.array([&] { list.insert(reader.bytes<PublicKey>()); });
    });
    reader.end();
    HOLDFAST_TRY(reader.result());
    if (lists.size() != 2) return failure(ErrorCode::kMalformed, R"(expected the lists "disabled" and "deleted")");
    return keys;
}

PeerExclusions::PeerExclusions(Clock& clock, net::HttpClient& http, WorkerPool& workers, Settings& settings,
                               std::function<void()> on_change)
    : clock_{clock},
      http_{http},
      workers_{workers},
      settings_{settings},
      on_change_{std::move(on_change)},
      path_{state_file(settings, ".peer-keys.json")} {}

Result<void> PeerExclusions::load() {
    if (path_.empty()) return success();
    const Result<std::string> text = read_file(path_, healthcheck::kExcludedKeysBytesMax);
    if (!text && text.error().code == ErrorCode::kNotFound) return success();
    Result<duties::ExcludedKeys> keys = text ? parse_excluded_keys(text.value()) : text.error();
    if (!keys) {
        return failure(keys.error().code, "cannot read which keys are disabled at the other instance from " + path_ + ": " +
                                              keys.error().message +
                                              "; remove the file, and start this instance while the other one is running");
    }
    settings_.registry.set_peer_exclusions(std::move(keys).value());
    return success();
}

void PeerExclusions::update(healthcheck::Configuration& configuration) {
    const duties::ValidatorRegistry& registry = settings_.registry;
    duties::ExcludedKeys ours;
    for (const PublicKey& key : registry.excluded_keys())
        (registry.is_disabled(key) ? ours.disabled : ours.deleted).insert(key);
    own_ = render_excluded_keys(ours);
    configuration.excluded = digest_of_list(own_);
    configuration.excluded_count = ours.disabled.size() + ours.deleted.size();
    configuration.peer_excluded = digest_of_list(render_excluded_keys(registry.peer_exclusions()));
}

Task<Result<void>> PeerExclusions::take(std::string json) {
    Result<duties::ExcludedKeys> keys = parse_excluded_keys(json);
    if (!keys) co_return keys.error();
    if (keys.value() == settings_.registry.peer_exclusions() || !in_force(SafetyRule::kPeerExclusionsApply))
        co_return success();
    log_info("The other instance has {} disabled and {} deleted keys; they do not sign here either",
             keys.value().disabled.size(), keys.value().deleted.size());
    auto write = [path = path_, text = render_excluded_keys(keys.value())] {
        return std::optional<Result<void>>{write_private_file(path, text)};
    };
    settings_.registry.set_peer_exclusions(std::move(keys).value());
    on_change_();
    if (path_.empty()) co_return success();
    const std::optional<Result<void>> written = co_await workers_.run(std::move(write));
    if (written && !*written) {
        log_warn("Cannot save which keys are disabled at the other instance, so a restart will lose that: {}",
                 written->error().message);
    }
    co_return success();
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
    message.url = settings_.primary_url + std::string{healthcheck::kExcludedKeysPath};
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
        co_await sleep_for(clock_, kExclusionsPause);
    }
}

}  // namespace holdfast::instance
