#include "shared/signing/remote/remote_signer.hpp"

#include <utility>

#include "shared/base/log.hpp"
#include "shared/beacon/messages/response_decode.hpp"
#include "shared/net/url.hpp"
#include "shared/signing/remote/signer_responses.hpp"

namespace holdfast::signing {

namespace {

// Shorter values are not redacted, because they could match parts of any word.
constexpr std::size_t kSecretMin = 6;
constexpr int kOk = 200;
constexpr int kUnauthorized = 401;
constexpr int kForbidden = 403;
constexpr int kNotFound = 404;
constexpr int kNotAllowed = 405;
constexpr int kRefusedByRule = 412;
// Web3Signer has 20 workers, and 10 connections to its database.
constexpr std::size_t kConcurrentMax = 16;
constexpr std::size_t kReservedForDuties = 4;
// After this many consecutive timeouts, a signer is skipped briefly, and for as long as its health page is unreachable too.
constexpr std::size_t kTimeoutsMax = 3;
constexpr Duration kBackoff = std::chrono::seconds{2};
// About an epoch.
constexpr Duration kPenaltyTime = std::chrono::seconds{384};

struct PermitGuard {
    RequestLimiter& limiter;
    explicit PermitGuard(RequestLimiter& its) : limiter{its} {}
    PermitGuard(const PermitGuard&) = delete;
    PermitGuard& operator=(const PermitGuard&) = delete;
    ~PermitGuard() { limiter.leave(); }
};

}  // namespace

std::string_view to_string(SignerOutcome outcome) {
    switch (outcome) {
        case SignerOutcome::kSigned: return "signed";
        case SignerOutcome::kRefused: return "refused";
        case SignerOutcome::kFailed: return "failed";
        case SignerOutcome::kTimeout: return "timeout";
        case SignerOutcome::kWrong: return "wrong";
    }
    return "unknown";
}

bool is_signer_failure(const Error& error) { return error.code == ErrorCode::kTimeout || error.http_status >= 500; }

RemoteSigner::RemoteSigner(Clock& clock, std::unique_ptr<net::HttpClient> http, SignerAddress address,
                           ResponseHandler on_response, std::unique_ptr<net::HttpClient> for_lists)
    : clock_{clock},
      http_{std::move(http)},
      for_lists_{std::move(for_lists)},
      address_{std::move(address)},
      on_response_{std::move(on_response)},
      secrets_{net::secrets_of(address_.url)},
      limiter_{kConcurrentMax, kReservedForDuties} {
    if (address_.shown.empty()) address_.shown = net::redact(address_.url);
    for (const net::Header& header : address_.headers) {
        if (header.value.size() >= kSecretMin) secrets_.push_back(header.value);
    }
}

Task<Result<net::HttpResponse>> RemoteSigner::send(net::HttpClient& http, std::string method, std::string path,
                                                   std::string body, SteadyTime deadline) {
    net::HttpRequest request;
    request.method = std::move(method);
    request.url = net::join_url(address_.url, path);
    request.headers = address_.headers;
    request.headers.push_back({"accept", "application/json"});
    if (!body.empty()) request.headers.push_back({"content-type", "application/json"});
    request.body = std::move(body);
    Result<net::HttpResponse> response = co_await http.send(request, deadline);
    // The signer may have just closed an idle connection. Repeating the request is harmless.
    const bool broken = !response && response.error().code == ErrorCode::kUnavailable;
    if (broken) response = co_await http.send(std::move(request), deadline);
    if (response) co_return response;
    Error error = std::move(response).error();
    // Strip the method and URL, which would make each key's error count as a distinct one.
    error.message = without_context(error);
    error.context_size = 0;
    if (error.code == ErrorCode::kTimeout) error.message = "no response in time";
    error.message = net::strike_out(std::move(error.message), secrets_);
    co_return error;
}

Error RemoteSigner::status_error(const net::HttpResponse& response) const {
    const std::string description = beacon::describe_error(net::strike_out(response.body, secrets_));
    ErrorCode code = ErrorCode::kUnavailable;
    if (response.status == kRefusedByRule) code = ErrorCode::kRefused;
    if (response.status == kNotFound) code = ErrorCode::kNotFound;
    std::string text = "status " + std::to_string(response.status) + (description.empty() ? "" : ": " + description);
    if (response.status == kForbidden && description.contains("Host not authorized")) {
        text += "; add the URL's host to Web3Signer's --http-host-allowlist";
    }
    return Error{code, std::move(text), response.status};
}

bool RemoteSigner::hangs() const {
    return timeouts_ >= kTimeoutsMax && (!reachable() || clock_.steady() < last_timeout_ + kBackoff);
}

Task<Result<Signature>> RemoteSigner::sign(PublicKey key, Body body, Urgency urgency, SteadyTime deadline) {
    if (hangs()) co_return failure(ErrorCode::kUnavailable, name() + " is unresponsive and temporarily skipped");
    const bool entered = co_await limiter_.enter(clock_, urgency, deadline);
    if (!entered) co_return failure(ErrorCode::kTimeout, name() + " is busy with earlier requests");
    const PermitGuard at_the_end{limiter_};
    const SteadyTime start = clock_.steady();
    std::string path = "/api/v1/eth2/sign/" + to_hex(key);
    Result<Signature> result = co_await request(std::move(path), std::move(body), deadline);
    record(result, clock_.steady() - start);
    if (!result) co_return with_context(name(), std::move(result).error());
    co_return result;
}

Task<Result<Signature>> RemoteSigner::sign_for_probe(PublicKey key, Body body, SteadyTime deadline) {
    std::string path = "/api/v1/eth2/sign/" + to_hex(key);
    co_return co_await request(std::move(path), std::move(body), deadline);
}

void RemoteSigner::on_probe(std::optional<Result<void>> outcome) {
    suspect_ = false;
    probe_passed_.reset();
    if (outcome) probe_passed_ = outcome->has_value();
    if (!outcome || outcome->has_value()) {
        if (probing_.on_success() && outcome) log_info("Remote signer {} passes the test signature again", name());
    } else if (probing_.on_failure("test signature failed: " + outcome->error().message, clock_.steady())) {
        log_warn("Remote signer {}: {}", name(), probing_.why());
    }
}

void RemoteSigner::on_fork_probe(const std::string& problem) {
    if (problem.empty()) {
        if (fork_probing_.on_success()) log_info("Remote signer {} accepts the chain's forks again", name());
    } else if (fork_probing_.on_failure(problem, clock_.steady())) {
        log_warn("Remote signer {}: {}", name(), problem);
    }
}

void RemoteSigner::on_approved_result(ApprovedRequest request, const Result<Signature>& result) {
    // An attestation does not show whether the signer signs blocks.
    const bool keeps_failed_block = !request.is_block && failed_request_ && failed_request_->is_block;
    if (result) {
        last_signed_ = std::move(request.body);
        if (!keeps_failed_block) failed_request_.reset();
        refused_at_.reset();
        return;
    }
    // The failure concerns only this key, or the signer is overloaded.
    if (request.body == last_signed_) return;
    if (result.error().code == ErrorCode::kRefused) refused_at_ = clock_.steady();
    // An outdated signer responds to blocks with a server error, but still signs attestations.
    const bool may_be_outdated = request.is_block && result.error().code != ErrorCode::kTimeout && !unhealthy();
    if (!is_signer_failure(result.error()) || may_be_outdated) return;
    if (!keeps_failed_block) failed_request_ = std::move(request);
    suspect_ = true;
}

bool RemoteSigner::usable() const {
    return probe_passed_.value_or(reachable_ && (!unhealthy() || (listed_.known() && listing_.why().empty())));
}

Task<Result<Signature>> RemoteSigner::request(std::string path, Body body, SteadyTime deadline) {
    Result<net::HttpResponse> response = co_await send(*http_, "POST", std::move(path), *body, deadline);
    if (!response) co_return std::move(response).error();
    if (response.value().status != kOk) co_return status_error(response.value());
    Result<Signature> signature = read_signature(response.value().body);
    if (signature) co_return signature;
    co_return failure(ErrorCode::kMalformed, net::strike_out(std::move(signature).error().message, secrets_));
}

void RemoteSigner::record(const Result<Signature>& result, Duration duration) {
    const SteadyTime now = clock_.steady();
    SignerOutcome outcome = SignerOutcome::kSigned;
    if (result) {
        timeouts_ = 0;
        if (signing_.on_success()) log_info("Remote signer {} is signing again", name());
        static_cast<void>(refusing_.on_success());
    } else if (result.error().code == ErrorCode::kRefused) {
        outcome = SignerOutcome::kRefused;
        timeouts_ = 0;
        if (refusing_.on_failure(result.error().message, now)) {
            log_warn("Remote signer {} refused to sign; no other signer will be tried: {}", name(), result.error().message);
        }
    } else {
        const bool timeout = result.error().code == ErrorCode::kTimeout;
        suspect_ = true;
        outcome = timeout ? SignerOutcome::kTimeout : SignerOutcome::kFailed;
        timeouts_ = timeout ? timeouts_ + 1 : 0;
        if (timeout) last_timeout_ = now;
        if (signing_.on_failure(result.error().message, now)) {
            log_warn("Remote signer {}: {}", name(), result.error().message);
        }
    }
    if (on_response_) on_response_(name(), outcome, duration);
}

void RemoteSigner::penalize() {
    suspect_ = true;
    penalized_until_ = clock_.steady() + kPenaltyTime;
    const std::string why = "discarded a signature that is invalid for the requested key and message";
    if (signing_.on_failure(why, clock_.steady())) log_error("Remote signer {}: {}", name(), why);
    if (on_response_) on_response_(name(), SignerOutcome::kWrong, Duration::zero());
}

void RemoteSigner::overtaken() {
    ++timeouts_;
    last_timeout_ = clock_.steady();
    const std::string why = "slow: another signer was tried later but responded first";
    if (signing_.on_failure(why, clock_.steady())) log_warn("Remote signer {}: {}", name(), why);
    if (on_response_) on_response_(name(), SignerOutcome::kTimeout, Duration::zero());
}

Task<Result<void>> RemoteSigner::list_keys(SteadyTime deadline, bool out_of_turn) {
    net::HttpClient& http = for_lists_ ? *for_lists_ : *http_;
    Result<net::HttpResponse> response = co_await send(http, "GET", "/api/v1/eth2/publicKeys", "", deadline);
    Result<std::vector<PublicKey>> keys = failure(ErrorCode::kUnavailable, "");
    if (!response) {
        keys = std::move(response).error();
    } else if (response.value().status != kOk) {
        keys = status_error(response.value());
    } else {
        keys = read_listed_keys(response.value().body);
    }
    sent_empty_list_ = keys && keys.value().empty();
    if (sent_empty_list_) keys = failure(ErrorCode::kUnavailable, "the key list is empty");
    if (!keys) {
        if (listing_.on_failure(keys.error().message, clock_.steady())) {
            log_warn("Remote signer {}: cannot fetch the key list: {}", name(), keys.error().message);
        }
        co_return with_context(name(), std::move(keys).error());
    }
    if (listing_.on_success()) log_info("Remote signer {} lists its keys again", name());
    const std::size_t before = listed_.keys().size();
    const bool changed = out_of_turn ? listed_.refresh(keys.value()) : listed_.apply(keys.value());
    if (changed) log_info("Remote signer {} lists {} keys (previously {})", name(), listed_.keys().size(), before);
    co_return success();
}

Task<void> RemoteSigner::check_health(SteadyTime deadline) {
    const Result<net::HttpResponse> response = co_await send(*http_, "GET", "/healthcheck", "", deadline);
    reachable_ = response.has_value();
    const std::string before = std::exchange(trouble_, {});
    if (!response) {
        trouble_ = response.error().message;
    } else {
        // Some signers lack this endpoint and proxies may block it; only signatures then show the signer's health.
        const int status = response.value().status;
        const bool no_page = status == kNotFound || status == kUnauthorized || status == kForbidden || status == kNotAllowed;
        if (!response.value().ok() && !no_page) trouble_ = status_error(response.value()).message;
        const auto server = net::find_header(response.value().headers, "server");
        version_ = server ? beacon::describe_error(*server) : "";
    }
    if (trouble_ != before) suspect_ = true;
    if (trouble_.empty()) {
        if (health_checking_.on_success()) log_info("Remote signer {} is healthy again", name());
    } else if (health_checking_.on_failure(trouble_, clock_.steady())) {
        log_warn("Remote signer {}: health check failed: {}", name(), trouble_);
    }
}

RemoteSignerState RemoteSigner::state() const {
    RemoteSignerState state{name(), reachable(), usable(), listed_.keys().size(), version_, trouble_};
    if (state.well && unhealthy()) state.detail = "usable, but its health check fails: " + trouble_;
    if (state.detail.empty()) state.detail = probing_.why();
    if (state.detail.empty()) state.detail = fork_probing_.why();
    if (state.detail.empty()) state.detail = signing_.why();
    if (state.detail.empty()) state.detail = refusing_.why();
    if (state.detail.empty()) state.detail = listing_.why();
    return state;
}

}  // namespace holdfast::signing
