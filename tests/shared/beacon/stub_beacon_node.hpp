// The base of fake beacon nodes: requests that a fake does not implement fail with kNotFound.
#pragma once

#include "shared/beacon/beacon_node.hpp"

namespace holdfast::beacon::testing {

class StubBeaconNode : public BeaconNode {
public:
    void use_types(ethereum::TypeTablePtr /*types*/) override {}

    Task<Result<PeerCount>> peer_count(SteadyTime /*deadline*/) override { co_return unsupported(); }
    Task<Result<ProducedBlock>> produce_block(BlockRequest /*request*/, SteadyTime /*deadline*/) override {
        co_return unsupported();
    }
    Task<Result<BlockReceipt>> publish_block(std::shared_ptr<const SignedBlock> /*block*/, SteadyTime /*deadline*/) override {
        co_return unsupported();
    }
    Task<Result<void>> publish_envelope(std::shared_ptr<const SignedEnvelope> /*envelope*/, SteadyTime /*deadline*/) override {
        co_return unsupported();
    }
    Task<Result<ethereum::schema::Object>> payload_envelope(Slot /*slot*/, ethereum::ForkName /*fork*/, Root /*block*/,
                                                            SteadyTime /*deadline*/) override {
        co_return unsupported();
    }
    Task<Result<BlockHeader>> block_header(std::string /*block_id*/, SteadyTime /*deadline*/) override {
        co_return unsupported();
    }
    Task<Result<ChainBlock>> block(std::string /*block_id*/, SteadyTime /*deadline*/) override { co_return unsupported(); }
    Task<Result<Aggregate>> aggregate(Slot /*slot*/, CommitteeIndex /*committee*/, Root /*data_root*/,
                                      SteadyTime /*deadline*/) override {
        co_return unsupported();
    }
    Task<Result<AttestationRewards>> attestation_rewards(Epoch /*epoch*/, std::vector<ValidatorIndex> /*indices*/,
                                                         SteadyTime /*deadline*/) override {
        co_return unsupported();
    }
    Task<Result<BlockReward>> block_reward(Slot /*slot*/, SteadyTime /*deadline*/) override { co_return unsupported(); }
    Task<Result<std::vector<SyncReward>>> sync_rewards(Slot /*slot*/, std::vector<ValidatorIndex> /*indices*/,
                                                       SteadyTime /*deadline*/) override {
        co_return unsupported();
    }
    Task<Result<void>> publish_exit(std::shared_ptr<const std::string> /*body*/, SteadyTime /*deadline*/) override {
        co_return unsupported();
    }
    Task<Result<Leaving>> leaving(SteadyTime /*deadline*/) override { co_return unsupported(); }
    Task<Result<Refusals>> publish_aggregates(std::shared_ptr<const std::string> /*body*/, ethereum::ForkName /*fork*/,
                                              SteadyTime /*deadline*/) override {
        co_return unsupported();
    }
    Task<Result<Refusals>> publish_sync_messages(std::shared_ptr<const std::string> /*body*/,
                                                 SteadyTime /*deadline*/) override {
        co_return unsupported();
    }
    Task<Result<SyncContribution>> sync_contribution(Slot /*slot*/, std::uint64_t /*subcommittee*/, Root /*block*/,
                                                     SteadyTime /*deadline*/) override {
        co_return unsupported();
    }
    Task<Result<Refusals>> publish_contributions(std::shared_ptr<const std::string> /*body*/,
                                                 SteadyTime /*deadline*/) override {
        co_return unsupported();
    }
    Task<Result<void>> subscribe_sync_committees(std::vector<SyncSubscription> /*subscriptions*/,
                                                 SteadyTime /*deadline*/) override {
        co_return unsupported();
    }
    Task<Result<void>> prepare_proposers(std::vector<ProposerPreparation> /*preparations*/, SteadyTime /*deadline*/) override {
        co_return unsupported();
    }
    Task<Result<void>> register_validators(std::shared_ptr<const std::string> /*body*/, SteadyTime /*deadline*/) override {
        co_return unsupported();
    }
    Task<Result<std::vector<Liveness>>> liveness(Epoch /*epoch*/, std::vector<ValidatorIndex> /*indices*/,
                                                 SteadyTime /*deadline*/) override {
        co_return unsupported();
    }
    Task<Result<PtcDuties>> ptc_duties(Epoch /*epoch*/, std::vector<ValidatorIndex> /*indices*/,
                                       SteadyTime /*deadline*/) override {
        co_return unsupported();
    }
    Task<Result<ethereum::PayloadAttestationData>> payload_attestation_data(Slot /*slot*/, SteadyTime /*deadline*/) override {
        co_return unsupported();
    }
    Task<Result<Refusals>> publish_payload_attestations(std::shared_ptr<const std::string> /*body*/,
                                                        ethereum::ForkName /*fork*/, SteadyTime /*deadline*/) override {
        co_return unsupported();
    }
    Task<Result<void>> publish_builder_preferences(std::shared_ptr<const std::string> /*body*/, ethereum::ForkName /*fork*/,
                                                   SteadyTime /*deadline*/) override {
        co_return unsupported();
    }
    Task<Result<void>> publish_preferences(std::shared_ptr<const std::string> /*body*/, ethereum::ForkName /*fork*/,
                                           SteadyTime /*deadline*/) override {
        co_return unsupported();
    }
    Task<Result<std::vector<Selection>>> combine_selections(std::vector<Selection> /*shares*/,
                                                            SteadyTime /*deadline*/) override {
        co_return unsupported();
    }

private:
    [[nodiscard]] Error unsupported() const { return failure(ErrorCode::kNotFound, url() + " does not support this request"); }
};

}  // namespace holdfast::beacon::testing
