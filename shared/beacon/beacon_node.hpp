// One beacon node: typed calls over the Beacon API. No state but the connection: judging nodes is BeaconNodes' work.
// Every call fails with a sentence that names the node and the path.
#pragma once

#include <functional>
#include <memory>
#include <string>
#include <utility>
#include <vector>

#include "shared/base/result.hpp"
#include "shared/base/task.hpp"
#include "shared/base/time.hpp"
#include "shared/beacon/chain_view.hpp"
#include "shared/beacon/messages/attesting_types.hpp"
#include "shared/beacon/messages/blocks_types.hpp"
#include "shared/beacon/messages/chain_types.hpp"
#include "shared/beacon/messages/committees_types.hpp"
#include "shared/beacon/messages/events_types.hpp"
#include "shared/beacon/messages/exits.hpp"
#include "shared/beacon/messages/proposers.hpp"
#include "shared/beacon/messages/response_types.hpp"
#include "shared/beacon/messages/rewards.hpp"
#include "shared/ethereum/chain_spec.hpp"
#include "shared/ethereum/type_table.hpp"

namespace holdfast::beacon {

class BeaconNode {
public:
    BeaconNode() = default;
    BeaconNode(const BeaconNode&) = delete;
    BeaconNode& operator=(const BeaconNode&) = delete;
    virtual ~BeaconNode() = default;

    [[nodiscard]] virtual const std::string& url() const = 0;  // as configured, without credentials: for logs and metrics

    virtual Task<Result<ethereum::ChainSpec>> spec(SteadyTime deadline) = 0;
    virtual Task<Result<ethereum::Genesis>> genesis(SteadyTime deadline) = 0;
    virtual Task<Result<std::string>> version(SteadyTime deadline) = 0;
    virtual Task<Result<SyncStatus>> syncing(SteadyTime deadline) = 0;
    virtual Task<Result<PeerCount>> peer_count(SteadyTime deadline) = 0;
    virtual Task<Result<Root>> block_root(std::string block_id, SteadyTime deadline) = 0;
    // kNotFound also for an empty slot.
    virtual Task<Result<BlockHeader>> block_header(std::string block_id, SteadyTime deadline) = 0;
    // An error means unknown. It is kNotFound if the node lacks the blocks around that slot, as after a checkpoint sync.
    Task<Result<bool>> is_on_chain(ChainQuery query, SteadyTime deadline);
    virtual Task<Result<std::vector<Validator>>> validators(std::vector<PublicKey> keys, SteadyTime deadline) = 0;
    virtual Task<Result<AttesterDuties>> attester_duties(Epoch epoch, std::vector<ValidatorIndex> indices,
                                                         SteadyTime deadline) = 0;
    // Nodes give this epoch's, and most of them the next one's.
    virtual Task<Result<ProposerDuties>> proposer_duties(Epoch epoch, SteadyTime deadline) = 0;
    // Of those of `indices` that sit in the sync committee; up to the end of the next period.
    virtual Task<Result<std::vector<SyncDuty>>> sync_duties(Epoch epoch, std::vector<ValidatorIndex> indices,
                                                            SteadyTime deadline) = 0;
    virtual Task<Result<ethereum::AttestationData>> attestation_data(Slot slot, SteadyTime deadline) = 0;
    virtual Task<Result<void>> subscribe_committees(std::vector<CommitteeSubscription> subscriptions, SteadyTime deadline) = 0;
    // `body` is the JSON list of SingleAttestation, rendered once for all nodes by the caller (attesting_encode.hpp).
    virtual Task<Result<Refusals>> publish_attestations(std::shared_ptr<const std::string> body, ethereum::ForkName fork,
                                                        SteadyTime deadline) = 0;
    // The types of this chain's blocks; before any of the calls below, which fail with kInvalidArgument without them.
    virtual void use_types(ethereum::TypeTablePtr types) = 0;

    // What is below, a node may not offer: kNotFound. Bodies are rendered once for all nodes by the caller.
    virtual Task<Result<ProducedBlock>> produce_block(BlockRequest request, SteadyTime deadline) = 0;
    // As SSZ; as JSON to a node that doesn't take it (415, or 406). 202 (broadcast, but not valid to the node) is a failure:
    // kRefused.
    virtual Task<Result<BlockReceipt>> publish_block(std::shared_ptr<const SignedBlock> block, SteadyTime deadline) = 0;
    virtual Task<Result<void>> publish_envelope(std::shared_ptr<const SignedEnvelope> envelope, SteadyTime deadline) = 0;
    // The unsigned envelope of the payload that this node has built for `block`. kNotFound if it has none, or after `slot`.
    virtual Task<Result<ethereum::schema::Object>> payload_envelope(Slot slot, ethereum::ForkName fork, Root block,
                                                                    SteadyTime deadline) = 0;
    virtual Task<Result<ChainBlock>> block(std::string block_id, SteadyTime deadline) = 0;
    virtual Task<Result<Aggregate>> aggregate(Slot slot, CommitteeIndex committee, Root data_root, SteadyTime deadline) = 0;
    virtual Task<Result<Refusals>> publish_aggregates(std::shared_ptr<const std::string> body, ethereum::ForkName fork,
                                                      SteadyTime deadline) = 0;
    virtual Task<Result<Refusals>> publish_sync_messages(std::shared_ptr<const std::string> body, SteadyTime deadline) = 0;
    virtual Task<Result<SyncContribution>> sync_contribution(Slot slot, std::uint64_t subcommittee, Root block,
                                                             SteadyTime deadline) = 0;
    virtual Task<Result<Refusals>> publish_contributions(std::shared_ptr<const std::string> body, SteadyTime deadline) = 0;
    virtual Task<Result<void>> subscribe_sync_committees(std::vector<SyncSubscription> subscriptions, SteadyTime deadline) = 0;
    virtual Task<Result<void>> prepare_proposers(std::vector<ProposerPreparation> preparations, SteadyTime deadline) = 0;
    virtual Task<Result<void>> register_validators(std::shared_ptr<const std::string> body, SteadyTime deadline) = 0;
    virtual Task<Result<std::vector<Liveness>>> liveness(Epoch epoch, std::vector<ValidatorIndex> indices,
                                                         SteadyTime deadline) = 0;
    // The three rewards calls make the node load a past state, which can take seconds. Attestation rewards exist from the
    // start of `epoch` + 2 on. `indices` must not be empty.
    virtual Task<Result<AttestationRewards>> attestation_rewards(Epoch epoch, std::vector<ValidatorIndex> indices,
                                                                 SteadyTime deadline) = 0;
    virtual Task<Result<BlockReward>> block_reward(Slot slot, SteadyTime deadline) = 0;
    virtual Task<Result<std::vector<SyncReward>>> sync_rewards(Slot slot, std::vector<ValidatorIndex> indices,
                                                               SteadyTime deadline) = 0;
    // `body` is encode_exit().
    virtual Task<Result<void>> publish_exit(std::shared_ptr<const std::string> body, SteadyTime deadline) = 0;
    // As far as the node says it.
    virtual Task<Result<Leaving>> leaving(SteadyTime deadline) = 0;
    // From Gloas on.
    virtual Task<Result<PtcDuties>> ptc_duties(Epoch epoch, std::vector<ValidatorIndex> indices, SteadyTime deadline) = 0;
    virtual Task<Result<ethereum::PayloadAttestationData>> payload_attestation_data(Slot slot, SteadyTime deadline) = 0;
    virtual Task<Result<Refusals>> publish_payload_attestations(std::shared_ptr<const std::string> body,
                                                                ethereum::ForkName fork, SteadyTime deadline) = 0;
    // `body` is encode_builder_preferences().
    virtual Task<Result<void>> publish_builder_preferences(std::shared_ptr<const std::string> body, ethereum::ForkName fork,
                                                           SteadyTime deadline) = 0;
    virtual Task<Result<void>> publish_preferences(std::shared_ptr<const std::string> body, ethereum::ForkName fork,
                                                   SteadyTime deadline) = 0;

    // Head, reorganisation, slashing and payload events as they come, until the stream ends; returns why.
    virtual Task<Result<void>> follow_events(std::function<void(NodeEvent)> on_event) = 0;

    // Of a middleware only, which may wait for its other nodes. `shares` are of one kind, at least one; the answer may lack
    // some.
    virtual Task<Result<std::vector<Selection>>> combine_selections(std::vector<Selection> shares, SteadyTime deadline) = 0;
};

}  // namespace holdfast::beacon
