// A simulated node's latency, sync status, and builder behaviour.
#include "simulator/node.hpp"
#include "simulator/proposers.hpp"
#include "simulator/replies.hpp"

namespace holdfast::sim {
namespace {

// From the start of the slot (flashbots/mev-boost-relay, services/api/service.go).
constexpr std::uint64_t kHeaderCutoffMs = 3000;
constexpr std::uint64_t kPayloadCutoffMs = 4000;

constexpr std::string_view kProducePath = "/eth/v3/validator/blocks/";

}  // namespace

std::uint64_t Node::if_realistic(Quirk manner) const {
    return config().realistic() ? static_cast<std::uint64_t>(manners_.of(manner)) : 0;
}

std::uint64_t Node::sync_distance() const {
    const Slot now = world_.time.slot_at(world_.clock.now());
    return now > head_->slot ? now - head_->slot : 0;
}

bool Node::is_stalled() const {
    return manners_.of(Quirk::kStalls) > 0 && (!has_peers() || sync_distance() > config().slots_per_epoch);
}

bool Node::is_syncing() const {
    const std::uint64_t tolerance = if_realistic(Quirk::kSyncingAfterSlots);
    return faults_.syncing || is_stalled() || (tolerance > 0 && sync_distance() > tolerance);
}

// With a syncing execution client, Teku 90ed09b is optimistic from when it has processed the head's payload until the next slot
// begins. Its head is then the same block without that payload.
bool Node::is_optimistic() const {
    if (!faults_.el_syncing) return faults_.optimistic;
    const Duration into_slot = world_.clock.now() - world_.time.start_of(head_->slot);
    return faults_.optimistic || (into_slot >= world_.time.slot() * 2 / 5 && into_slot < world_.time.slot());
}

std::uint64_t Node::latency_ms(const net::ServerRequest& request) {
    std::uint64_t ms = faults_.latency_ms;
    if (faults_.latency_max_ms > ms) ms += latencies_.below(faults_.latency_max_ms - ms);
    for (const auto& [part, extra] : faults_.path_latency_ms) {
        if (request.path.contains(part)) ms += extra;
    }
    if (!config().realistic()) return ms;
    if (config().mainnet) ms += api_latency_ms(config(), request.path, latencies_);
    if (!request.path.starts_with(kProducePath) || request.parameter("builder_boost_factor") == "0") return ms;
    const auto slot = parse_decimal(request.path.substr(kProducePath.size()));
    return slot && asks_builder(Slot{slot.value()}) ? ms + builder_wait_ms() : ms;
}

std::uint64_t Node::builder_wait_ms() const {
    const std::uint64_t ms = if_realistic(Quirk::kBuilderWaitMs);
    return scaled_ms(config(), ms > 0 ? ms : 1000);
}

bool Node::asks_builder(Slot slot) const {
    const ValidatorIndex proposer = proposer_at(*head_, slot);
    if (!builders_bid(slot) || is_stranger(config(), proposer)) return false;
    return if_realistic(Quirk::kOwnRegistrations) == 0 || registered_.contains(world_.keys.key(proposer.value));
}

// Called after the node has waited for the builder.
bool Node::gets_builder_block(Slot slot) const {
    if (!config().realistic()) return builders_bid(slot);
    const std::chrono::milliseconds latest{scaled_ms(config(), kHeaderCutoffMs) + builder_wait_ms()};
    return asks_builder(slot) && world_.desk.preparation().registered(proposer_at(*head_, slot)) &&
           world_.clock.now() <= world_.time.start_of(slot) + latest;
}

std::optional<net::HttpResponse> Node::refusal(const net::ServerRequest& request) const {
    const std::string& path = request.path;
    const auto has = [&path](std::string_view part) { return path.contains(part); };
    const bool publishes = path.ends_with("/pool/attestations") || path.ends_with("blocks");
    const bool asks_duty = has("/validator/duties/") || has("/validator/blocks/") || has("attestation_data") ||
                           has("/aggregate_attestation") || has("/sync_committee_contribution");
    // Prysm 7.1.6: the callers of IsSyncing in beacon-chain/rpc/eth.
    const bool submits =
        publishes || has("/pool/sync_committees") || has("/pool/payload_attestations") || has("_subscriptions");
    if (faults_.refuses_duties && (asks_duty || (submits && is_syncing() && manners_.is(Client::kPrysm))))
        return net::make_error(503, "Beacon node is currently syncing and not serving request on that endpoint");
    // Lodestar 1.39.1: the callers of notWhileSyncing in api/impl/validator/index.ts.
    const bool needs_sync = (asks_duty && !has("/sync_committee_contribution")) || has("_subscriptions") || has("_and_proofs");
    if (needs_sync && is_stalled() && current_epoch() > Epoch{0})
        return net::make_error(503, "Node is syncing - waiting for peers");
    if (faults_.refuses_posts && publishes) return net::make_error(500, "Internal server error");
    return std::nullopt;
}

std::optional<net::HttpResponse> Node::over_limit(const net::ServerRequest& request) const {
    if (!config().realistic()) return std::nullopt;
    const std::uint64_t limit = if_realistic(Quirk::kBodyLimitMib) << 20U;
    if (limit > 0 && request.message.body.size() > limit) return net::make_error(413, "Request body is too large");
    const WallTime now = world_.clock.now();
    const std::chrono::milliseconds latest{scaled_ms(config(), kPayloadCutoffMs)};
    const bool late = now > world_.time.start_of(world_.time.slot_at(now)) + latest;
    if (late && request.path == "/eth/v2/beacon/blinded_blocks")
        return net::make_error(500, "The relay withheld the payload: the block was sent too late");
    return std::nullopt;
}

}  // namespace holdfast::sim
