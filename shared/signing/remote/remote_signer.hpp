// One signer that speaks Web3Signer's API: requests, its list of keys, its health. What goes wrong is logged once for each
// cause, in the signer's own words and without secrets. I/O thread only. Tasks must hold the signer themselves.
#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "shared/base/complaint.hpp"
#include "shared/base/result.hpp"
#include "shared/base/task.hpp"
#include "shared/base/time.hpp"
#include "shared/net/http_client.hpp"
#include "shared/signing/message.hpp"
#include "shared/signing/remote/listed_keys.hpp"
#include "shared/signing/remote/places.hpp"
#include "shared/signing/remote/signer_state.hpp"

namespace holdfast::signing {

struct SignerAddress {
    std::string url;         // as configured: user, password, path and query may be secrets
    net::Headers headers{};  // of every request; their values may be secrets
    std::string shown{};     // what people call it
};

// How a request for a signature ended.
enum class SignerOutcome : std::uint8_t {
    kSigned,
    kRefused,  // 412: its own slashing protection, or the key was taken away
    kFailed,
    kTimeout,
    kWrong,  // what came is no signature of that key and message
};
[[nodiscard]] std::string_view to_string(SignerOutcome outcome);  // "signed", "refused", "failed", "timeout", "wrong"

// How long answers may be: a signature's, and that with a hundred thousand keys three times over. One that never ends costs no
// more than this for each request that is under way.
inline constexpr std::size_t kSignatureAnswerMax = 64U << 10U;
inline constexpr std::size_t kListAnswerMax = 32U << 20U;

class RemoteSigner {
public:
    using Body = std::shared_ptr<const std::string>;
    using OnAnswer = std::function<void(const std::string& signer, SignerOutcome outcome, Duration duration)>;

    // `clock` must outlive the signer. `on_answer` may be empty. `http` should take no answers above kSignatureAnswerMax, and
    // `for_lists` none above kListAnswerMax; without the latter `http` asks for lists, too.
    RemoteSigner(Clock& clock, std::unique_ptr<net::HttpClient> http, SignerAddress address, OnAnswer on_answer,
                 std::unique_ptr<net::HttpClient> for_lists = nullptr);

    // Not verified. kRefused for 412 alone: then nobody else is to be asked for this signature.
    Task<Result<Signature>> sign(PublicKey key, Body body, Urgency urgency, SteadyTime deadline);
    // It signed something else, or for another: for a while it comes last.
    void blame();
    [[nodiscard]] bool blamed() const { return clock_.steady() < blamed_until_; }
    // Another signer was asked after it, and answered before it.
    void overtaken();
    // Its last request ran out of time, or was overtaken.
    [[nodiscard]] bool slow() const { return timeouts_ > 0; }

    // Requests a signature outside the queue of duties, also while the signer hangs. Not verified.
    Task<Result<Signature>> sign_for_rehearsal(PublicKey key, Body body, SteadyTime deadline);
    // The verified outcome of a rehearsal; nothing if there was no key to rehearse with.
    void on_rehearsal(std::optional<Result<void>> outcome);
    // A request failed or the health page changed after the last rehearsal.
    [[nodiscard]] bool suspect() const { return suspect_; }
    [[nodiscard]] bool needs_rehearsal() const { return suspect_ || rehearsed_ != true; }
    // A signer whose slashing protection is down still passes rehearsals. While its health page reports a fault, a failed block
    // or attestation therefore makes it unusable, until `until`, the next success or a change of that page.
    void on_slashable_result(const Result<Signature>& result, SteadyTime until);

    // Asks for its list of keys. An error changes nothing. `out_of_turn`: see ListedKeys::refresh().
    Task<Result<void>> list_keys(SteadyTime deadline, bool out_of_turn = false);
    [[nodiscard]] const ListedKeys& listed() const { return listed_; }
    // Asks how it is.
    Task<void> look(SteadyTime deadline);
    [[nodiscard]] RemoteSignerState state() const;
    // Whether it signs, by the last rehearsal. Before the first one: whether it responds, and is healthy or lists keys.
    [[nodiscard]] bool usable() const;
    // Its health page reports a fault or does not respond.
    [[nodiscard]] bool unhealthy() const { return !trouble_.empty(); }
    [[nodiscard]] bool reachable() const { return reachable_ || rehearsed_ == true; }
    [[nodiscard]] const std::string& name() const { return address_.shown; }

private:
    Clock& clock_;
    std::unique_ptr<net::HttpClient> http_;
    std::unique_ptr<net::HttpClient> for_lists_;
    SignerAddress address_;
    OnAnswer on_answer_;
    std::vector<std::string> secrets_;
    Places places_;
    ListedKeys listed_;
    bool reachable_{true};  // until it is known
    std::string trouble_;   // as it says itself, or why it can't be reached
    std::string version_;
    Complaint signing_;
    Complaint refusing_;
    Complaint listing_;
    Complaint looking_;
    Complaint rehearsing_;
    std::optional<bool> rehearsed_;  // whether the last rehearsal succeeded
    bool suspect_{false};
    SteadyTime slashable_fails_until_{};
    std::size_t timeouts_{0};  // in a row
    SteadyTime last_timeout_{};
    SteadyTime blamed_until_{};

    Task<Result<net::HttpResponse>> send(net::HttpClient& http, std::string method, std::string path, std::string body,
                                         SteadyTime deadline);
    Task<Result<Signature>> request(std::string path, Body body, SteadyTime deadline);
    [[nodiscard]] Error status_error(const net::HttpResponse& response) const;
    [[nodiscard]] bool hangs() const;
    void book(const Result<Signature>& result, Duration duration);
};

}  // namespace holdfast::signing
