#include "stakewise/instance/vault_signing.hpp"

#include <set>
#include <utility>

#include "shared/base/log.hpp"
#include "shared/net/url.hpp"
#include "stakewise/instance/vault_options.hpp"

namespace holdfast::stakewise {

namespace {

constexpr Duration kRelayerPause = std::chrono::seconds{1};

}  // namespace

Task<Result<void>> VaultSigning::open(signing::SigningDoor& signer, beacon::BeaconNodes& nodes) {
    spec_ = nodes.spec();
    const Result<Network> network = network_of(*spec_, nodes.genesis());
    if (!network) co_return network.error();
    network_ = network.value();
    using Validators = std::vector<KnownValidator>;
    // Verifying the lock takes a few milliseconds per validator.
    auto work = [this, lock = vault_lock(settings_)] {
        return std::make_unique<Result<Validators>>(read_clusters({lock}, network_));
    };
    std::unique_ptr<Result<Validators>> read = co_await workers_.run(std::move(work));
    if (!*read) co_return with_context("stakewise-lock", read->error());
    validators_ = std::move(*read).value();
    std::vector<std::string> notes;
    shares_ = find_own(validators_, signer.keys(), notes);
    if (shares_.empty()) {
        co_return failure(ErrorCode::kInvalidArgument,
                          "stakewise-lock: none of the loaded keys is a share of a validator in " + vault_lock(settings_));
    }
    for (const std::string& note : notes) log_warn("{}", note);
    net::HttpClientOptions options;
    options.tls.ca_file = settings_.stakewise_relayer_ca;
    http_ = net::make_http_client(executor_, clock_, std::move(options));
    // Duties may use a syncing node when there is no better one. An exit must not, so the nodes are judged separately.
    std::vector<BeaconAddress> addresses;
    for (const instance::NodeEndpoint& node : clients_.node_endpoints(settings_))
        addresses.push_back({node.http, node.url, node.headers});
    deposits_ = std::make_unique<DepositLookup>(addresses, clock_, workers_, network_);
    for (const std::string& url : settings_.stakewise_relayers) {
        const RelayerTask::Dependencies parts{clock_, *http_, signer, network_, shares_, *deposits_, kRelayerPause, false};
        relayers_.push_back(std::make_unique<RelayerTask>(url, parts));
    }
    co_return success();
}

Task<void> VaultSigning::begin(signing::SigningDoor& signer, beacon::BeaconNodes& nodes, TaskGroup& background) {
    if (settings_.stakewise_relayers.empty()) co_return;
    const Result<void> opened = co_await open(signer, nodes);
    if (!opened) {
        log_error("NOTHING IS SIGNED FOR THE VAULT until this is fixed and the instance is restarted: {}",
                  opened.error().message);
        co_return;
    }
    log_info("Signing deposits and exits of {} validators for the vault {} on request from its relayers", shares_.size(),
             to_hex(validators_.front().vault));
    for (const auto& relayer : relayers_) background.spawn("vault relayer", relayer->run());
}

Task<bool> VaultSigning::check(signing::SigningDoor& signer, beacon::BeaconNodes& nodes, instance::CheckReport& out) {
    if (settings_.stakewise_relayers.empty()) co_return true;
    const Result<void> opened = co_await open(signer, nodes);
    if (!opened) {
        out.fail(opened.error().message);
        co_return false;
    }
    std::set<PublicKey> keys{shares_.front().validator->key};
    const Result<KeyStates> states = co_await deposits_->find(std::move(keys));
    if (!states) out.fail("cannot check the vault's keys for deposits: " + states.error().message);
    bool all = states.has_value();
    for (const auto& relayer : relayers_) {
        const Result<void> reachable = co_await relayer->check();
        out.add(reachable ? instance::CheckReport::Grade::kOk : instance::CheckReport::Grade::kFailed,
                "relayer " + relayer->report().url + ": " + (reachable ? "reachable" : reachable.error().message));
        all = all && reachable;
    }
    co_return all;
}

void VaultSigning::write_metrics(Metrics& metrics) const {
    for (const auto& relayer : relayers_) stakewise::write_metrics(metrics, relayer->report(), clock_.now());
    if (!relayers_.empty()) return;
    for (const std::string& url : settings_.stakewise_relayers) {
        RelayerReport unresponsive;
        unresponsive.url = net::redact(url);
        stakewise::write_metrics(metrics, unresponsive, clock_.now());
    }
}

}  // namespace holdfast::stakewise
