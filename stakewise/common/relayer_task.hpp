// Polls a relayer for validators to register, and signs the deposit and exit of each with this node's key share. Neither is
// slashable, but a deposit to the wrong address is lost, and an exit ends a validator. So it signs only for the cluster's
// vault, and only for keys without a deposit. Used by holdfast-sidecar and by instances with --stakewise-relayer.
#pragma once

#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "shared/base/log_throttle.hpp"
#include "shared/base/metrics.hpp"
#include "shared/base/result.hpp"
#include "shared/base/task.hpp"
#include "shared/base/time.hpp"
#include "shared/net/http_client.hpp"
#include "shared/signing/door.hpp"
#include "stakewise/common/cluster.hpp"
#include "stakewise/common/deposit_lookup.hpp"
#include "stakewise/common/signing.hpp"

namespace holdfast::stakewise {

// A validator that a relayer lists.
struct ListedValidator {
    PublicKey key;
    ValidatorIndex index;
    std::optional<Deposit> deposit;     // unset for first-generation relayers, which need only the exit
    std::vector<std::uint64_t> shares;  // share indexes whose signatures the relayer has
    // Indexes that the validator gets if other deposits come first, each with the shares received. Holdfast relayers only.
    std::map<ValidatorIndex, std::vector<std::uint64_t>> next{};
};
// Parses the response to GET /validators, or with `exits_only` to GET /exits.
[[nodiscard]] Result<std::vector<ListedValidator>> read_list(std::string_view json, bool exits_only);

// A key share that this node holds.
struct OwnShare {
    PublicKey share;
    std::uint64_t index{0};
    const KnownValidator* validator{nullptr};
};
// Matches the `held` keys with the validators' shares. Adds a warning to `notes` for each unmatched key or validator.
[[nodiscard]] std::vector<OwnShare> find_own(const std::vector<KnownValidator>& validators, const std::vector<PublicKey>& held,
                                             std::vector<std::string>& notes);

// Returns why this request must not be signed; empty if it may be signed.
[[nodiscard]] std::string refusal_reason(const ListedValidator& listed, const KnownValidator& validator, KeyState state);

struct RegistrationSignatures {
    const OwnShare* share{nullptr};
    Signature exit;
    std::optional<Signature> deposit;
};
// The body of POST /signatures (or /exit-signature), for one share index.
[[nodiscard]] std::string write_signatures(std::uint64_t index, const std::vector<RegistrationSignatures>& all);

// An exit signed in advance, for an index that the validator may get.
struct SignedAhead {
    const OwnShare* share{nullptr};
    ValidatorIndex index;
    Signature exit;
};
[[nodiscard]] std::string write_ahead(std::uint64_t index, const std::vector<SignedAhead>& all);

// The status of one relayer.
struct RelayerReport {
    std::string url;  // without secrets
    WallTime last_response;
    std::string problem;
    std::uint64_t signed_validators{0};
    std::map<std::string, std::uint64_t> refused;  // by reason
};
// A relayer that has not responded for this long is considered down.
inline constexpr Duration kRelayerDownAfter = std::chrono::seconds{30};
[[nodiscard]] inline bool is_responsive(const RelayerReport& report, WallTime now) {
    return now - report.last_response < kRelayerDownAfter;
}
// Updates the holdfast_sidecar_* metrics of one relayer. Call it before each render().
void write_metrics(Metrics& metrics, const RelayerReport& report, WallTime now);

class RelayerTask {
public:
    struct Dependencies {
        Clock& clock;
        net::HttpClient& client;
        signing::SigningDoor& signer;
        const Network& network;
        const std::vector<OwnShare>& shares;
        DepositLookup& deposits;
        Duration pause{};
        bool exits_only{false};
    };
    // The dependencies must outlive the object.
    RelayerTask(std::string url, Dependencies deps);

    // Runs until cancelled.
    Task<void> run();
    // Checks that the relayer responds and is on our chain.
    Task<Result<void>> check();
    [[nodiscard]] const RelayerReport& report() const { return report_; }

private:
    std::string url_;
    Dependencies deps_;
    RelayerReport report_;
    LogThrottle failed_;
    std::set<std::string> logged_refusals_;  // refusals that were already logged

    Task<Result<void>> poll_once();
    Task<Result<std::string>> call_relayer(std::string method, std::string path, std::string body);
    Task<Result<std::vector<RegistrationSignatures>>> sign(std::vector<ListedValidator> listed);
    Task<Result<Signature>> sign_one(signing::Message message, PublicKey share);
    Task<Result<void>> send(std::vector<RegistrationSignatures> all);
    Task<Result<void>> sign_ahead(std::vector<ListedValidator> listed);
    Task<Result<KeyStates>> find_deposits(const std::vector<ListedValidator>& listed) const;
    void refuse(const PublicKey& key, const std::string& why);
    [[nodiscard]] const OwnShare* missing(const ListedValidator& listed, std::size_t from) const;
};

}  // namespace holdfast::stakewise
