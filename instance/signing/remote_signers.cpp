#include "instance/signing/remote_signers.hpp"

#include <algorithm>
#include <iomanip>
#include <iterator>
#include <utility>

#include "instance/signing/signer_client.hpp"
#include "shared/base/log.hpp"
#include "shared/base/text.hpp"
#include "shared/health/problems.hpp"
#include "shared/net/url.hpp"
#include "shared/validator/engine_metrics.hpp"

namespace holdfast::instance {

namespace {

const std::vector<double> kSignerSeconds{0.005, 0.02, 0.05, 0.1, 0.25, 0.5, 1, 3};

std::shared_ptr<signing::RemoteSigner> make_signer(const Executor& executor, Clock& clock, const std::string& url,
                                                   const NodeAccess& access, SignerMetrics& metrics) {
    net::HttpClientOptions options;
    options.tls = access.tls;
    auto on_answer = [&metrics](const std::string& signer, signing::SignerOutcome outcome, Duration duration) {
        metrics.on_answer(signer, outcome, duration);
    };
    const auto client = [&](std::size_t answer_max) {
        options.response_bytes_max = answer_max;
        return metrics.measured(net::make_http_client(executor, clock, options), access.shown, clock);
    };
    return std::make_shared<signing::RemoteSigner>(clock, client(signing::kSignatureResponseMax),
                                                   signing::SignerAddress{url, access.headers, access.shown},
                                                   std::move(on_answer), client(signing::kListResponseMax));
}

void use_hooks(signing::RemoteSignerPoolOptions& options, SignerHooks hooks) {
    options.chain = std::move(hooks.chain);
    options.may_probe = std::move(hooks.may_probe);
    options.is_suspended = std::move(hooks.is_suspended);
    options.is_active = std::move(hooks.is_active);
    options.lacks_keys = std::move(hooks.lacks_keys);
}

std::vector<signing::RemoteSignerPool*> backends_of(const RemoteSigners& signers) {
    std::vector<signing::RemoteSignerPool*> backends;
    if (signers.added != nullptr) backends = signers.added->pools();
    if (signers.configured != nullptr) backends.insert(backends.begin(), signers.configured);
    return backends;
}

bool is_used_from(const RemoteSigners& signers, const signing::RemoteSignerPool& backend, const PublicKey& key) {
    // A key from the API takes precedence over the same key in the list of a configured signer.
    const bool overridden = &backend == signers.configured && signers.added != nullptr && signers.added->has(key);
    return !overridden && !(signers.needs_no_signer && signers.needs_no_signer(key));
}

// How many of the remote keys have a usable signer.
struct Coverage {
    std::size_t keys{0};
    std::vector<PublicKey> out_of_reach;  // of `keys`
    std::size_t without_signer{0};

    [[nodiscard]] bool complete() const { return out_of_reach.empty() && without_signer == 0; }
};

Coverage coverage_of(const RemoteSigners& signers) {
    Coverage coverage;
    for (const signing::RemoteSignerPool* backend : backends_of(signers)) {
        const auto counts = [&](const PublicKey& key) { return is_used_from(signers, *backend, key); };
        coverage.keys += backend->key_count();
        std::ranges::copy_if(backend->out_of_reach(), std::back_inserter(coverage.out_of_reach), counts);
    }
    if (signers.added != nullptr) coverage.without_signer = signers.added->without_signer().size();
    return coverage;
}

// Each part begins with "; ".
std::string describe_gaps(const Coverage& coverage) {
    std::string text;
    if (!coverage.out_of_reach.empty())
        text += "; no signer is available for " + std::to_string(coverage.out_of_reach.size()) + " of them";
    if (coverage.without_signer > 0) {
        text += "; " + std::to_string(coverage.without_signer) + " remote keys have no URL, and --remote-signer is not set";
    }
    return text;
}

// Each part begins with "; ".
std::string describe_faults(const std::vector<signing::RemoteSignerState>& states) {
    std::string text;
    for (const signing::RemoteSignerState& state : states) {
        if (!state.detail.empty()) text += "; " + state.name + ": " + state.detail;
    }
    return text;
}

bool print_verdict(const RemoteSigners& signers, CheckReport& out) {
    const Coverage coverage = coverage_of(signers);
    const std::vector<signing::RemoteSignerState> states = signers.states();
    if (!coverage.complete()) {
        out.fail("remote signers: " + count_text(coverage.keys, "key") + describe_gaps(coverage));
    } else if (std::ranges::any_of(states, [](const auto& state) { return state.keys == 0; })) {
        out.warn(
            "remote signers: the keys of an unreachable signer are unknown; list them with "
            "--remote-signer-keys");
    } else {
        out.pass(std::string{"remote signers: a signer is available for "} + (coverage.keys == 1 ? "" : "each of ") +
                 count_text(coverage.keys, "key"));
    }
    if (std::ranges::any_of(backends_of(signers), &signing::RemoteSignerPool::has_health_warning)) {
        out.warn("remote signers: a signer is usable, but its health check fails or it rejects a fork");
    }
    return coverage.complete();
}

}  // namespace

void SignerMetrics::on_answer(const std::string& signer, signing::SignerOutcome outcome, Duration duration) {
    const MetricLabels labels{{"signer", signer}, {"result", std::string{to_string(outcome)}}};
    metrics_
        .counter("holdfast_remote_signer_requests_total",
                 "Signing requests by result: signed, refused (by the signer's own slashing protection), failed, timeout "
                 "(or another signer was faster) or wrong (invalid signature)",
                 labels)
        .add();
    if (duration == Duration::zero()) return;
    metrics_
        .histogram("holdfast_remote_signer_request_duration_seconds",
                   "Duration of signing requests to the remote signer in seconds", kSignerSeconds, {{"signer", signer}})
        .observe(to_ms(duration) / 1000);
}

std::unique_ptr<net::HttpClient> SignerMetrics::measured(std::unique_ptr<net::HttpClient> http, const std::string& name,
                                                         Clock& clock) {
    return std::make_unique<MeasuredSignerClient>(std::move(http), validator::host_of(name), clock, metrics_);
}

void SignerMetrics::read(const std::vector<signing::RemoteSignerState>& states) {
    for (const signing::RemoteSignerState& state : states) {
        const MetricLabels labels{{"signer", state.name}};
        metrics_.gauge("holdfast_remote_signer_up", "1 if the remote signer is healthy", labels).set(state.well ? 1 : 0);
        metrics_
            .gauge("remote_signer_score", "100 if the remote signer is healthy, else 0; for Vero dashboards",
                   {{"host", validator::host_of(state.name)}})
            .set(state.well ? 100 : 0);
        metrics_.gauge("holdfast_remote_signer_keys", "Number of keys that the remote signer lists", labels)
            .set(static_cast<double>(state.keys));
    }
}

std::unique_ptr<signing::RemoteSignerPool> make_remote_backend(const Executor& executor, Clock& clock, WorkerPool& workers,
                                                               const Settings& settings,
                                                               const duties::ValidatorRegistry& registry,
                                                               const std::vector<PublicKey>& local_keys, SignerMetrics& metrics,
                                                               SignerHooks hooks) {
    signing::RemoteSignerPool::Signers signers;
    for (std::size_t i = 0; i < settings.remote_signers.size(); ++i) {
        signers.push_back(make_signer(executor, clock, settings.remote_signers[i], settings.signer_access[i], metrics));
    }
    signing::RemoteSignerPoolOptions options;
    options.named = settings.signer_keys;
    options.may_be_empty = settings.ready_without_keys && !settings.keymanager_listen.empty();
    options.excluded.insert(local_keys.begin(), local_keys.end());
    for (const PublicKey& key : registry.excluded_keys()) options.excluded.insert(key);
    use_hooks(options, std::move(hooks));
    return std::make_unique<signing::RemoteSignerPool>(clock, workers, std::move(signers), std::move(options));
}

std::unique_ptr<signing::RemoteSignerPool> make_added_backend(const Executor& executor, Clock& clock, WorkerPool& workers,
                                                              const Settings& settings, const std::string& url,
                                                              SignerMetrics& metrics, SignerHooks hooks) {
    signing::RemoteSignerPool::Signers signers;
    for (std::size_t i = 0; i < settings.remote_signers.size(); ++i) {
        // A configured signer keeps its configured headers and certificates.
        const bool wanted = url.empty() || url == settings.remote_signers[i] || url == settings.remote_signers[i] + "/";
        if (!wanted) continue;
        signers.push_back(make_signer(executor, clock, settings.remote_signers[i], settings.signer_access[i], metrics));
    }
    if (signers.empty() && url.empty()) return nullptr;
    if (signers.empty()) signers.push_back(make_signer(executor, clock, url, NodeAccess{{}, {}, net::redact(url)}, metrics));
    signing::RemoteSignerPoolOptions options;
    options.only_named = true;
    use_hooks(options, std::move(hooks));
    return std::make_unique<signing::RemoteSignerPool>(clock, workers, std::move(signers), std::move(options));
}

void log_keys(const signing::RemoteSignerPool& backend) {
    log_info("Found {} at remote signers", count_text(backend.key_count(), "key"));
    const std::vector<PublicKey> both = backend.listed_and_excluded();
    if (!both.empty()) {
        log_warn("Ignoring {} keys at remote signers that are disabled or also in local keystores: {}{}", both.size(),
                 to_hex(both.front()), both.size() > 1 ? ", ..." : "");
    }
}

std::vector<signing::RemoteSignerState> RemoteSigners::states() const {
    std::vector<signing::RemoteSignerState> all;
    for (const signing::RemoteSignerPool* backend : backends_of(*this))
        std::ranges::move(backend->states(), std::back_inserter(all));
    return all;
}

std::vector<PublicKey> RemoteSigners::unsignable_keys() const { return coverage_of(*this).out_of_reach; }

std::set<PublicKey> RemoteSigners::unlisted_keys() const {
    std::set<PublicKey> keys;
    for (const signing::RemoteSignerPool* backend : backends_of(*this)) {
        for (const PublicKey& key : backend->unlisted()) {
            if (is_used_from(*this, *backend, key)) keys.insert(key);
        }
    }
    return keys;
}

bool RemoteSigners::all_respond() const {
    return std::ranges::all_of(backends_of(*this), &signing::RemoteSignerPool::all_respond);
}

std::optional<validator::HealthCheck> RemoteSigners::check(const signing::SigningDoor& all, bool on_duty) const {
    Coverage coverage = coverage_of(*this);
    const bool signs_nothing = !coverage.out_of_reach.empty() && coverage.out_of_reach.size() >= all.key_count();
    if (!signs_nothing && !coverage.out_of_reach.empty()) {
        // The check `expected_keys` reports these.
        const std::set<PublicKey> unlisted = unlisted_keys();
        std::erase_if(coverage.out_of_reach, [&unlisted](const PublicKey& key) { return unlisted.contains(key); });
    }
    const std::vector<signing::RemoteSignerState> known = states();
    if (known.empty() && coverage.complete()) return std::nullopt;
    validator::HealthCheck result{health::Check::kRemoteSigners, true, ""};
    const std::vector<signing::RemoteSignerPool*> backends = backends_of(*this);
    const bool refuses = on_duty && std::ranges::any_of(backends, &signing::RemoteSignerPool::has_refusal);
    result.ok =
        coverage.complete() && !refuses && std::ranges::none_of(backends, &signing::RemoteSignerPool::has_health_warning);
    result.extent = validator::total_if(signs_nothing);
    if (result.extent == validator::Extent::kPartial)
        result.problem = coverage.complete() ? health::ProblemCode::kSignerFault : health::ProblemCode::kSignerLacksKeys;
    if (refuses && coverage.complete()) result.problem = health::ProblemCode::kSignerRefuses;
    result.detail = std::to_string(std::ranges::count_if(known, &signing::RemoteSignerState::well)) + " of " +
                    std::to_string(known.size()) + " healthy, " + count_text(coverage.keys, "key") + describe_gaps(coverage);
    result.detail += describe_faults(known);
    return result;
}

Task<std::string> test_signers(RemoteSigners signers) {
    const std::vector<signing::RemoteSignerPool*> backends = backends_of(signers);
    for (signing::RemoteSignerPool* backend : backends) co_await backend->examine();
    const Coverage coverage = coverage_of(signers);
    if (coverage.complete()) co_return std::string{};
    co_return count_text(coverage.keys, "key") + describe_gaps(coverage) + describe_faults(signers.states());
}

Task<bool> print_signers(RemoteSigners signers, CheckReport& out) {
    const std::vector<signing::RemoteSignerPool*> backends = backends_of(signers);
    if (backends.empty() && coverage_of(signers).complete()) co_return true;
    for (signing::RemoteSignerPool* backend : backends) co_await backend->examine();
    out << "remote signers\n";
    std::size_t number = 0;
    for (const signing::RemoteSignerState& state : signers.states()) {
        const char* word = !state.reachable ? "unreachable" : state.well ? "healthy" : "unhealthy";
        out << "  " << ++number << "  " << std::left << std::setw(40) << state.name << "  " << std::setw(11) << word << "  "
            << count_text(state.keys, "key");
        if (!state.version.empty()) out << ", " << state.version;
        if (!state.detail.empty()) out << ", " << state.detail;
        out << "\n";
    }
    co_return print_verdict(signers, out);
}

}  // namespace holdfast::instance
