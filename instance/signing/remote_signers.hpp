// The configured remote signers: their signer backend, --check output, health check and metrics.
#pragma once

#include <functional>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "instance/config/settings.hpp"
#include "instance/process/check_report.hpp"
#include "shared/base/metrics.hpp"
#include "shared/signing/remote/added_signers.hpp"
#include "shared/signing/remote/remote_signer_pool.hpp"
#include "shared/validator/health.hpp"

namespace holdfast::instance {

// Metrics holdfast_remote_signer_*.
class SignerMetrics {
public:
    // `metrics` must outlive the object.
    explicit SignerMetrics(Metrics& metrics) : metrics_{metrics} {}

    void on_answer(const std::string& signer, signing::SignerOutcome outcome, Duration duration);
    // Wraps `http`, the client for the signer `name`, to record Vero-compatible metrics. `clock` must outlive the result.
    [[nodiscard]] std::unique_ptr<net::HttpClient> measured(std::unique_ptr<net::HttpClient> http, const std::string& name,
                                                            Clock& clock);
    // Updates the gauges. Call before each Metrics::render().
    void read(const std::vector<signing::RemoteSignerState>& states);

private:
    Metrics& metrics_;
};

using ChainSource = std::function<std::optional<signing::SignedChain>()>;
using KeyFilter = std::function<bool(const PublicKey&)>;

// As in RemoteSignerPoolOptions.
struct SignerHooks {
    ChainSource chain;
    KeyFilter may_probe;
    KeyFilter is_suspended;
    KeyFilter is_active;
    std::function<bool()> lacks_keys;
};

// `here`: the keys in local keystores, which take precedence over the same keys at a signer. All arguments must outlive the
// result. At least one signer must be configured.
[[nodiscard]] std::unique_ptr<signing::RemoteSignerPool> make_remote_backend(const Executor& executor, Clock& clock,
                                                                             WorkerPool& workers, const Settings& settings,
                                                                             const duties::ValidatorRegistry& registry,
                                                                             const std::vector<PublicKey>& local_keys,
                                                                             SignerMetrics& metrics, SignerHooks hooks);

// A backend for keys that are added later, at the signer `url`, or at the configured signers if `url` is empty. Null if there
// is no signer.
[[nodiscard]] std::unique_ptr<signing::RemoteSignerPool> make_added_backend(const Executor& executor, Clock& clock,
                                                                            WorkerPool& workers, const Settings& settings,
                                                                            const std::string& url, SignerMetrics& metrics,
                                                                            SignerHooks hooks);

// Logs how many keys the signers hold, and which of them are not used.
void log_keys(const signing::RemoteSignerPool& backend);

// A view of all remote signers of an instance: those of the configuration, and those of keys from the Keymanager API.
struct RemoteSigners {
    signing::RemoteSignerPool* configured{nullptr};
    signing::AddedSigners* added{nullptr};
    // Keys that need no remote signer any more: deleted, or imported as keystores. May be empty.
    KeyFilter needs_no_signer{};

    [[nodiscard]] std::vector<signing::RemoteSignerState> states() const;
    // The keys that no signer can sign for now.
    [[nodiscard]] std::vector<PublicKey> unsignable_keys() const;
    // The keys that are in use, but that every signer's latest list lacks.
    [[nodiscard]] std::set<PublicKey> unlisted_keys() const;
    // Every signer is reachable, and has listed keys.
    [[nodiscard]] bool all_respond() const;
    // The check "remote_signers"; nothing without signers. It fails if a key's signer does not work,
    // or a usable signer reports a fault. It moves duty only if none of the keys of `all` can be signed for.
    // A refusal counts only on duty, because a standby cannot see it end.
    [[nodiscard]] std::optional<validator::HealthCheck> check(const signing::SigningDoor& all, bool on_duty) const;
};

// For a drill: requests a test signature from every signer. Returns what is wrong; empty if every key has a signer that works.
Task<std::string> test_signers(RemoteSigners signers);

// For --check: examines every signer, and prints a line for each and the verdict. False if a key cannot be signed for.
Task<bool> print_signers(RemoteSigners signers, CheckReport& out);

}  // namespace holdfast::instance
