// Imitates clients that report the invalid messages of a list (status 400 with `failures`) and publish the others.
#include <json/value.h>

#include <algorithm>
#include <utility>

#include "simulator/attestation_json.hpp"
#include "simulator/merkle.hpp"
#include "simulator/node.hpp"
#include "simulator/replies.hpp"

namespace holdfast::sim {
namespace {

using net::HttpResponse;

bool takes_messages(const std::string& path) {
    constexpr const char* kPaths[] = {"/eth/v2/beacon/pool/attestations",         "/eth/v2/validator/aggregate_and_proofs",
                                      "/eth/v1/beacon/pool/sync_committees",      "/eth/v1/validator/contribution_and_proofs",
                                      "/eth/v1/beacon/pool/payload_attestations", "/eth/v1/validator/proposer_preferences"};
    return std::ranges::find(kPaths, path) != std::end(kPaths);
}

// Whether the gossip rules ignore such a message instead of rejecting it, because it may be or may have been valid.
bool is_ignored(std::string_view fault) {
    constexpr std::string_view kReasons[] = {"future",        "too old",   "unknown head block",
                                             "unknown block", "has begun", "not of the current slot"};
    return std::ranges::any_of(kReasons, [fault](std::string_view reason) { return fault.contains(reason); });
}

}  // namespace

// In Prysm a malformed message fails individually. Returns nullopt for routes that do not take a list of messages.
std::optional<HttpResponse> Node::take_singly(const net::ServerRequest& request) {
    if (!takes_messages(request.path)) return std::nullopt;
    const std::vector<std::string> parts = split(request.path, '/');
    std::optional<HttpResponse> whole = route_post(request, parts);
    const auto list = parse_array(request.message.body);
    if (whole->status != 400 || !list || list.value().size() < 2) return whole;
    std::vector<Failure> failures;
    for (Json::ArrayIndex i = 0; i < list.value().size(); ++i) {
        net::ServerRequest one = request;
        one.message.body = "[" + one_line(list.value()[i]) + "]";
        const std::optional<HttpResponse> answer = route_post(one, parts);
        if (answer->status == 400) failures.push_back({i, "Could not decode message"});
    }
    return failures.size() == list.value().size() ? whole : failures_reply(failures);
}

Task<std::optional<HttpResponse>> Node::tell_failures(net::ServerRequest request) {
    if (!takes_messages(request.path)) co_return std::nullopt;
    world_.desk.want_judged(true);
    std::optional<HttpResponse> taken = route_post(request, split(request.path, '/'));
    world_.desk.want_judged(false);
    std::vector<Desk::Judged> judged = world_.desk.take_judged();
    if (taken->status != 200) co_return taken;
    if (request.path.ends_with("/attestations")) judged = judge_attestations(request.message.body);

    std::vector<Claim> claims;
    for (const Desk::Judged& one : judged) {
        if (!one.fault) claims.insert(claims.end(), one.claims.begin(), one.claims.end());
    }
    const std::vector<bool> valid = co_await world_.desk.claims().check_now(std::move(claims));
    std::vector<Failure> failures;
    std::size_t next = 0;
    for (std::size_t i = 0; i < judged.size(); ++i) {
        std::optional<std::string> fault = std::move(judged[i].fault);
        if (fault) {
            if (is_ignored(*fault) && manners_.of(Quirk::kFailures) < 2) fault.reset();
        } else {
            for (std::size_t claim = 0; claim < judged[i].claims.size(); ++claim) {
                if (!valid[next++]) fault = "invalid signature";
            }
        }
        if (fault) failures.push_back({i, *fault});
    }
    if (failures.empty()) co_return taken;
    HttpResponse told = names_failures(request.path) ? failures_reply(failures) : net::make_error(400, failures[0].message);
    co_return told;
}

// Consensys/teku 90ed09b PostContributionAndProofs.java; status-im/nimbus-eth2 f54a036 rpc/rest_validator_api.nim.
bool Node::names_failures(const std::string& path) const {
    return !(manners_.is(Client::kTeku) && path.ends_with("/contribution_and_proofs")) &&
           !(manners_.is(Client::kNimbus) && path.ends_with("/aggregate_and_proofs"));
}

std::vector<Desk::Judged> Node::judge_attestations(const std::string& body) {
    const ChainConfig& config = world_.chain.config();
    const Root validators_root = genesis_validators_root_of(config);
    const Slot now = world_.time.slot_at(world_.clock.now());
    const auto attestations = parse_attestations(body);
    std::vector<Desk::Judged> judged;
    if (!attestations) return judged;
    for (const ethereum::SingleAttestation& one : attestations.value()) {
        Ledger& ledger = world_.desk.ledger();
        if (!ledger.known_validator(one)) {
            judged.push_back({"unknown validator", {}});
            continue;
        }
        std::optional<std::string_view> fault = ledger.fault_of(one, now);
        if (config.realistic_nodes && !can_import(one.data.beacon_block_root)) fault = "unknown head block";
        const Root root = signing_root_of(one.data, fork_at(config, one.data.target.epoch).version, validators_root);
        judged.push_back({fault ? std::optional<std::string>{*fault} : std::nullopt,
                          {{root, {static_cast<std::uint32_t>(one.attester_index.value), one.signature}}}});
    }
    return judged;
}

}  // namespace holdfast::sim
