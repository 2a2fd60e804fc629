// A client for one signer that implements the Web3Signer API: signing, key list and health. Each distinct error is logged once,
// with the signer's own text and without secrets. I/O thread only. Tasks must keep the signer alive.
#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "shared/base/log_throttle.hpp"
#include "shared/base/result.hpp"
#include "shared/base/task.hpp"
#include "shared/base/time.hpp"
#include "shared/net/http_client.hpp"
#include "shared/signing/message.hpp"
#include "shared/signing/remote/listed_keys.hpp"
#include "shared/signing/remote/request_limiter.hpp"
#include "shared/signing/remote/signer_state.hpp"

namespace holdfast::signing {

struct SignerAddress {
    std::string url;         // as configured: user, password, path and query may be secrets
    net::Headers headers{};  // sent with every request; values may be secrets
    std::string shown{};     // display name
};

// The outcome of a signing request.
enum class SignerOutcome : std::uint8_t {
    kSigned,
    kRefused,  // 412: refused by its slashing protection, or the key was removed
    kFailed,
    kTimeout,
    kWrong,  // the signature is invalid for the key and message
};
[[nodiscard]] std::string_view to_string(SignerOutcome outcome);  // "signed", "refused", "failed", "timeout", "wrong"

// Whether the signer gave no response in time, or reported an error of its own.
[[nodiscard]] bool is_signer_failure(const Error& error);

// Response size limits for a signature and for a key list (three times the size of 100,000 keys). They bound the memory that an
// endless response can use per request.
inline constexpr std::size_t kSignatureResponseMax = 64U << 10U;
inline constexpr std::size_t kListResponseMax = 32U << 20U;

class RemoteSigner {
public:
    using Body = std::shared_ptr<const std::string>;
    // A request for a block or attestation that the quorum has approved for this key.
    struct ApprovedRequest {
        PublicKey key;
        Body body;
        bool is_block{false};
    };
    using ResponseHandler = std::function<void(const std::string& signer, SignerOutcome outcome, Duration duration)>;

    // `clock` must outlive the signer. `on_response` may be empty. `http` should limit responses to kSignatureResponseMax, and
    // `for_lists` to kListResponseMax. Without `for_lists`, `http` also fetches the key lists.
    RemoteSigner(Clock& clock, std::unique_ptr<net::HttpClient> http, SignerAddress address, ResponseHandler on_response,
                 std::unique_ptr<net::HttpClient> for_lists = nullptr);

    // The signature is not verified. Only status 412 gives kRefused; no other signer may then be tried for this signature.
    Task<Result<Signature>> sign(PublicKey key, Body body, Urgency urgency, SteadyTime deadline);
    // Records an invalid signature. For a while, this signer is tried last.
    void penalize();
    [[nodiscard]] bool penalized() const { return clock_.steady() < penalized_until_; }
    // Records that another signer was tried later but responded first.
    void overtaken();
    // Its last request timed out or was overtaken.
    [[nodiscard]] bool slow() const { return timeouts_ > 0; }

    // Requests a signature outside the queue of duties, also while the signer hangs. Not verified.
    Task<Result<Signature>> sign_for_probe(PublicKey key, Body body, SteadyTime deadline);
    // The verified outcome of a probe; nullopt if there was no key to probe with.
    void on_probe(std::optional<Result<void>> outcome);
    // Why the signer cannot sign the blocks of a fork; empty if it can. It stays usable, because it still signs attestations.
    void on_fork_probe(const std::string& problem);
    [[nodiscard]] bool rejects_a_fork() const { return !fork_probing_.why().empty(); }
    // A request failed or the health page changed after the last probe.
    [[nodiscard]] bool suspect() const { return suspect_; }
    [[nodiscard]] bool needs_probe() const { return suspect_ || probe_passed_ != true; }
    // Only blocks and attestations reach a signer's slashing protection, so only they show that it is down or refuses.
    void on_approved_result(ApprovedRequest request, const Result<Signature>& result);
    // The last block, or else the last attestation, if it got no response or a server error for every key. Probes repeat it.
    [[nodiscard]] const std::optional<ApprovedRequest>& failed_request() const { return failed_request_; }
    void forget_failed_request() { failed_request_.reset(); }
    // Whether it refused the last such message for every key, and did so after `since`.
    [[nodiscard]] bool refuses(SteadyTime since) const { return refused_at_ && *refused_at_ > since; }

    // Fetches the key list. An error changes nothing. `out_of_turn`: see ListedKeys::refresh().
    Task<Result<void>> list_keys(SteadyTime deadline, bool out_of_turn = false);
    [[nodiscard]] const ListedKeys& listed() const { return listed_; }
    [[nodiscard]] bool sent_empty_list() const { return sent_empty_list_; }
    // Queries the health page.
    Task<void> check_health(SteadyTime deadline);
    [[nodiscard]] RemoteSignerState state() const;
    // Whether the last probe succeeded. Before the first one: whether it responds, and is healthy or lists keys.
    [[nodiscard]] bool usable() const;
    // Its health page reports a fault or does not respond.
    [[nodiscard]] bool unhealthy() const { return !trouble_.empty(); }
    [[nodiscard]] bool reachable() const { return reachable_ || probe_passed_ == true; }
    [[nodiscard]] const std::string& name() const { return address_.shown; }

private:
    Clock& clock_;
    std::unique_ptr<net::HttpClient> http_;
    std::unique_ptr<net::HttpClient> for_lists_;
    SignerAddress address_;
    ResponseHandler on_response_;
    std::vector<std::string> secrets_;
    RequestLimiter limiter_;
    ListedKeys listed_;
    bool sent_empty_list_{false};
    bool reachable_{true};  // assumed until the first health check
    std::string trouble_;   // the fault that it reports, or why it is unreachable
    std::string version_;
    LogThrottle signing_;
    LogThrottle refusing_;
    LogThrottle listing_;
    LogThrottle health_checking_;
    LogThrottle probing_;
    LogThrottle fork_probing_;
    std::optional<bool> probe_passed_;  // whether the last probe succeeded
    bool suspect_{false};
    Body last_signed_;  // the last block or attestation that it signed with any key
    std::optional<ApprovedRequest> failed_request_;
    std::optional<SteadyTime> refused_at_;
    std::size_t timeouts_{0};  // consecutive
    SteadyTime last_timeout_{};
    SteadyTime penalized_until_{};

    Task<Result<net::HttpResponse>> send(net::HttpClient& http, std::string method, std::string path, std::string body,
                                         SteadyTime deadline);
    Task<Result<Signature>> request(std::string path, Body body, SteadyTime deadline);
    [[nodiscard]] Error status_error(const net::HttpResponse& response) const;
    [[nodiscard]] bool hangs() const;
    void record(const Result<Signature>& result, Duration duration);
};

}  // namespace holdfast::signing
