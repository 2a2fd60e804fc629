// The Beacon API for third-party validator clients that sign with a DV node's key shares. To them, it is a beacon node whose
// validators have the shares' public keys. Messages that all peers must sign identically are served as the engine requests
// them, partial signatures go to the DelegatingSigner, and selection proofs are returned aggregated. All other requests are
// proxied to a beacon node, with the public keys translated.
//
// Paths and fields follow ethereum/beacon-APIs. Clients must run in the mode that requests aggregated selections (--distributed
// in most of them).
#pragma once

#include <functional>
#include <optional>
#include <string>
#include <unordered_map>
#include <vector>

#include "distributed/partial_signatures/share_keys.hpp"
#include "distributed/qbft/consensus.hpp"
#include "distributed/validator_api/delegating_signer.hpp"
#include "instance/nodes/node_endpoint.hpp"
#include "shared/beacon/beacon_nodes.hpp"
#include "shared/beacon/messages/blocks_types.hpp"
#include "shared/beacon/messages/proposers.hpp"
#include "shared/net/endpoint.hpp"
#include "shared/net/http_client.hpp"
#include "shared/net/http_server.hpp"

namespace holdfast::validator_api {

using UpstreamNode = instance::NodeEndpoint;

// Returns the DV cluster's validator indices, by validator key.
using FindValidators = std::function<std::unordered_map<PublicKey, ValidatorIndex>()>;

using RegistrationsByKey = std::unordered_map<PublicKey, beacon::SignedRegistration>;

struct ClientApiDependencies {
    Executor executor;
    Clock& clock;
    DelegatingSigner& client_signer;     // signs with the key shares
    signing::SigningDoor& group_signer;  // signs with the validator keys, by threshold aggregation
    const distributed::ShareKeys& keys;
    distributed::Consensus& consensus;
    beacon::BeaconNodes& nodes;
    std::vector<UpstreamNode> upstreams;  // the same nodes, in the same order
    FindValidators validators;
    // The cluster's fee recipients and gas limits, by validator key. They may change between requests.
    const RegistrationsByKey& registrations;
};

class ClientApi {
public:
    // All dependencies must outlive the object.
    explicit ClientApi(ClientApiDependencies dependencies);

    // Returns kIo if the address is in use or not local.
    Result<void> listen(const net::Endpoint& where);
    // Call before destroying the object.
    Task<void> stop() { return server_.stop(deps_.clock.steady()); }

    Task<net::Reply> handle(net::ServerRequest request);

private:
    using Handler = Task<net::HttpResponse> (ClientApi::*)(net::ServerRequest);

    ClientApiDependencies deps_;
    ethereum::SlotClock slots_;
    // Validator keys to share keys and back, in hex.
    std::unordered_map<std::string, std::string> to_shares_;
    std::unordered_map<std::string, std::string> to_validator_keys_;
    net::HttpServer server_;

    [[nodiscard]] static Handler find_handler(const net::ServerRequest& request);
    [[nodiscard]] SteadyTime into_slot(Slot slot, int thirds) const;
    [[nodiscard]] SteadyTime submissions_deadline() const;
    [[nodiscard]] SteadyTime selections_deadline(bool for_attestations) const;
    [[nodiscard]] ethereum::ForkName fork_at(Slot slot) const;
    [[nodiscard]] std::unordered_map<std::uint64_t, PublicKey> shares_by_index() const;
    [[nodiscard]] Domain domain_of(DomainType type, Slot slot) const;

    // Blocks.
    Task<std::optional<net::HttpResponse>> take_reveal(Slot slot, Signature reveal);
    [[nodiscard]] Result<beacon::ProducedBlock> agreed_block(Slot slot) const;
    Task<std::optional<beacon::ProducedBlock>> block_with_payload(Slot slot, SteadyTime until);
    Task<net::HttpResponse> block(net::ServerRequest request);
    Task<net::HttpResponse> signed_block(net::ServerRequest request);
    Task<net::HttpResponse> envelope(net::ServerRequest request);
    Task<net::HttpResponse> signed_envelope(net::ServerRequest request);
    Task<net::HttpResponse> preferences(net::ServerRequest request);

    // Other data to sign.
    Task<net::HttpResponse> attestation_data(net::ServerRequest request);
    Task<net::HttpResponse> head_root(net::ServerRequest request);
    Task<net::HttpResponse> payload_data(net::ServerRequest request);
    Task<net::HttpResponse> aggregate(net::ServerRequest request);
    Task<net::HttpResponse> contribution(net::ServerRequest request);
    // Submitted signatures.
    Task<net::HttpResponse> attestations(net::ServerRequest request);
    Task<net::HttpResponse> sync_messages(net::ServerRequest request);
    Task<net::HttpResponse> payload_attestations(net::ServerRequest request);
    Task<net::HttpResponse> proofs(net::ServerRequest request);
    Task<net::HttpResponse> selections(net::ServerRequest request);
    // Accepts and ignores the request, because the DV cluster's own settings apply.
    Task<net::HttpResponse> accept_and_ignore(net::ServerRequest request);
    Task<net::HttpResponse> version(net::ServerRequest request);

    Task<net::HttpResponse> proxy(net::HttpRequest request);
    Task<void> follow_events(net::StreamWriter& writer, std::string url);
    [[nodiscard]] std::vector<const UpstreamNode*> upstreams_by_health() const;
};

}  // namespace holdfast::validator_api
