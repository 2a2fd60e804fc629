#include "distributed/node.hpp"

#include <algorithm>
#include <utility>

namespace holdfast::distributed {

namespace {

ExchangeOptions exchange_options(const NodeDependencies& dependencies) {
    ExchangeOptions options;
    options.me = dependencies.me;
    options.nodes = dependencies.lock.definition.operators.size();
    options.threshold = dependencies.lock.definition.threshold;
    options.validators = dependencies.lock.validators.size();
    options.slots.ahead = 2 * dependencies.slots_per_epoch;
    options.slots.attestations_back = dependencies.slots_per_epoch;
    return options;
}

}  // namespace

Result<std::unique_ptr<DistributedNode>> DistributedNode::create(const NodeDependencies& dependencies) {
    HOLDFAST_TRY(ThresholdAggregator aggregator, ThresholdAggregator::create(dependencies.lock));
    return std::unique_ptr<DistributedNode>{new DistributedNode{dependencies, std::move(aggregator)}};
}

DistributedNode::DistributedNode(const NodeDependencies& dependencies, ThresholdAggregator aggregator)
    : transport_{dependencies.transport},
      threshold_{dependencies.lock.definition.threshold},
      nodes_{dependencies.lock.definition.operators.size()},
      quorum_{dependencies.quorum > 0 ? dependencies.quorum : (2 * nodes_ + 2) / 3},
      aggregator_{std::move(aggregator)},
      keys_{dependencies.lock, dependencies.me},
      consensus_{dependencies.clock, dependencies.transport, {nodes_, dependencies.me, dependencies.slot, quorum_}},
      shares_{dependencies.clock, dependencies.transport,        dependencies.workers, dependencies.random,
              aggregator_,        exchange_options(dependencies)} {
    transport_.on_message(
        [this](std::size_t author, Lane /*lane*/, std::span<const std::uint8_t> body) { on_message(author, body); });
}

DistributedNode::~DistributedNode() { transport_.on_message({}); }

void DistributedNode::begin_slot(Slot slot, bool participates) {
    participates_ = participates;
    shares_.begin_slot(slot);
    consensus_.begin_slot(slot, participates);
}

void DistributedNode::on_message(std::size_t author, std::span<const std::uint8_t> body) {
    Result<PeerMessage> message = decode(body);
    if (!message) return transport_.report_violation(author, Violation::kMalformed, 1, message.error().message);
    if (const auto* shares = std::get_if<PartialSignatures>(&message.value())) {
        shares_.on_message(author, *shares);
        if (observer_) observer_(author, *shares);
    } else {
        consensus_.on_message(author, std::move(message).value());
    }
}

void DistributedNode::set_readiness(Readiness readiness) {
    readiness.obstacles |= of_shares_.obstacles;
    if (shares_.signer_fails()) readiness.add(Obstacle::kSigner);
    transport_.set_readiness(readiness);
}

DistributedNode::Availability DistributedNode::availability() const {
    return {nodes_,
            std::max(threshold_, quorum_),
            transport_.unavailable(),
            of_shares_.has(Obstacle::kStopped),
            transport_.waiting_for_protectors(),
            transport_.dependent()};
}

}  // namespace holdfast::distributed
