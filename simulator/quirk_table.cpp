// Differences between consensus clients, according to their source code. shared/beacon/README.md ("Client differences")
// describes them.
#include "simulator/quirks.hpp"

namespace holdfast::sim {
namespace {

constexpr Release kAll{};

constexpr QuirkRule kQuirkRules[] = {
    {Client::kTeku, kAll, Quirk::kLivenessOff, 400, "Consensys/teku 90ed09b NodeDataProvider.java"},
    {Client::kGrandine, kAll, Quirk::kLivenessOff, 500, "grandinetech/grandine bc5c0db http_api/src/error.rs"},
    {Client::kLodestar, kAll, Quirk::kLiveWhenIncluded, 1, "ChainSafe/lodestar v1.44.0 chain/blocks/importBlock.ts"},

    {Client::kLighthouse, kAll, Quirk::kFailures, 2, "sigp/lighthouse 04b2e05 http_api/src/publish_attestations.rs"},
    {Client::kLodestar, kAll, Quirk::kFailures, 2, "ChainSafe/lodestar 000eac6 api/impl/beacon/pool/index.ts"},
    {Client::kTeku, kAll, Quirk::kFailures, 1, "Consensys/teku 90ed09b ValidatorApiHandler.java"},
    {Client::kNimbus, kAll, Quirk::kFailures, 1, "status-im/nimbus-eth2 f54a036 validators/message_router.nim"},
    {Client::kGrandine, kAll, Quirk::kFailures, 1, "grandinetech/grandine bc5c0db http_api/src/standard.rs"},

    {Client::kPrysm, kAll, Quirk::kMalformedAlone, 1, "OffchainLabs/prysm c40b59a rpc/eth/beacon/handlers_pool.go"},

    {Client::kLighthouse, kAll, Quirk::kNoBuilder, 500, "sigp/lighthouse 019c8ba http_api/src/validator/mod.rs"},
    {Client::kLodestar, kAll, Quirk::kNoBuilder, 500, "ChainSafe/lodestar 0054395 api/impl/validator/index.ts"},
    {Client::kPrysm, kAll, Quirk::kNoBuilder, 400, "OffchainLabs/prysm c40b59a rpc/eth/validator/handlers.go"},

    {Client::kLighthouse, kAll, Quirk::kEmptyValidatorList, 200, "sigp/lighthouse 2e0eb6d http_api/src/attester_duties.rs"},
    {Client::kGrandine, kAll, Quirk::kEmptyValidatorList, 200, "grandinetech/grandine bc5c0db http_api/src/standard.rs"},
    {Client::kLighthouse, kAll, Quirk::kUnknownValidator, 200, "sigp/lighthouse 2e0eb6d http_api/src/attester_duties.rs"},
    {Client::kTeku, kAll, Quirk::kUnknownValidator, 200, "Consensys/teku 90ed09b ValidatorApiHandler.java"},
    {Client::kNimbus, kAll, Quirk::kUnknownValidator, 200, "status-im/nimbus-eth2 f54a036 rpc/rest_validator_api.nim"},
    {Client::kGrandine, kAll, Quirk::kUnknownValidator, 200, "grandinetech/grandine bc5c0db http_api/src/standard.rs"},
    {Client::kLodestar, kAll, Quirk::kUnknownValidator, 500, "ChainSafe/lodestar 6de0736 api/impl/validator/utils.ts"},

    {Client::kLodestar, kAll, Quirk::kLongBeforeGenesis, 400, "ChainSafe/lodestar 0054395 api/impl/validator/index.ts"},

    {Client::kPrysm, kAll, Quirk::kDutiesAtGloas, 200, "OffchainLabs/prysm c40b59a rpc/eth/validator/handlers.go"},
    {Client::kLodestar, kAll, Quirk::kDutiesAtGloas, 400, "ChainSafe/lodestar 0054395 api/impl/validator/index.ts"},

    {Client::kLighthouse, kAll, Quirk::kHeadIsNextRoot, 1, "sigp/lighthouse pull request 8918"},
    {Client::kTeku, kAll, Quirk::kHeadIsNextRoot, 1, "Consensys/teku pull request 10386"},
    {Client::kNimbus, kAll, Quirk::kHeadIsNextRoot, 1, "status-im/nimbus-eth2 f54a036 rpc/rest_validator_api.nim"},
    {Client::kGrandine, kAll, Quirk::kHeadIsNextRoot, 1, "grandinetech/grandine bc5c0db http_api/src/standard.rs"},

    {Client::kNimbus, kAll, Quirk::kLateSubscription, 400, "status-im/nimbus-eth2 f54a036 rpc/rest_validator_api.nim"},
    {Client::kLodestar, kAll, Quirk::kAggregatesSubscribed, 1, "ChainSafe/lodestar 000eac6 api/impl/beacon/pool/index.ts"},
    {Client::kGrandine, kAll, Quirk::kAggregatesMax, 16, "grandinetech/grandine bc5c0db http_api/src/standard.rs"},
    {Client::kNimbus, kAll, Quirk::kNoAggregate, 400, "status-im/nimbus-eth2 f54a036 rpc/rest_validator_api.nim"},
    {Client::kGrandine, kAll, Quirk::kEmptyContribution, 1, "grandinetech/grandine bc5c0db, observed"},
    {Client::kTeku, kAll, Quirk::kKnownEnvelope, 1, "Consensys/teku 90ed09b ExecutionPayloadGossipValidator.java"},
    {Client::kPrysm, kAll, Quirk::kFrozenData, 1, "OffchainLabs/prysm c40b59a rpc/core/validator.go"},

    {Client::kLighthouse, kAll, Quirk::kPastData, 1, "sigp/lighthouse, produce_unaggregated_attestation"},
    {Client::kNimbus, kAll, Quirk::kPastData, 2, "status-im/nimbus-eth2, rpc/rest_validator_api.nim"},
    {Client::kGrandine, kAll, Quirk::kPastData, 3, "grandinetech/grandine, validator_attestation_data"},
    {Client::kTeku, kAll, Quirk::kPastData, 4, "Consensys/teku, createAttestationData"},
    {Client::kLodestar, kAll, Quirk::kPastData, 4, "ChainSafe/lodestar, produceAttestationData"},
    {Client::kLodestar, kAll, Quirk::kPastDataHasHeadSource, 1, "ChainSafe/lodestar, produceAttestationData"},

    {Client::kLodestar, kAll, Quirk::kStalls, 1, "ChainSafe/lodestar 1fc7f36 sync/sync.ts"},
    {Client::kTeku, kAll, Quirk::kZeroSyncDistance, 1, "Consensys/teku 90ed09b GetSyncing.java"},
    {Client::kLodestar, kAll, Quirk::kZeroSyncDistance, 1, "ChainSafe/lodestar 6de0736 sync/sync.ts"},
    {Client::kLighthouse, kAll, Quirk::kSyncingAfterSlots, 8, "sigp/lighthouse 2e0eb6d http_api/src/lib.rs"},
    {Client::kPrysm, kAll, Quirk::kOwnRegistrations, 1, "OffchainLabs/prysm c40b59a proposer_builder.go"},
    {Client::kTeku, kAll, Quirk::kOwnRegistrations, 1, "Consensys/teku 90ed09b ExecutionBuilderModule.java"},
    {Client::kNimbus, kAll, Quirk::kBuilderWaitMs, 1500, "status-im/nimbus-eth2 f54a036, the builder timeout"},
    {Client::kLodestar, kAll, Quirk::kBuilderWaitMs, 2000, "ChainSafe/lodestar 6de0736, the block production cutoff"},
    {Client::kNimbus, kAll, Quirk::kBodyLimitMib, 16, "status-im/nimbus-eth2 f54a036 conf.nim"},
    {Client::kLodestar, kAll, Quirk::kBodyLimitMib, 20, "ChainSafe/lodestar 6de0736 rest/index.ts"},

    {Client::kPrysm, kAll, Quirk::kFewIdealRewards, 1, "OffchainLabs/prysm c40b59a rewards/handlers.go"},
    {Client::kTeku, kAll, Quirk::kFewIdealRewards, 2, "Consensys/teku 90ed09b EpochAttestationRewardsCalculator.java"},
    {Client::kNimbus, kAll, Quirk::kFewIdealRewards, 3, "status-im/nimbus-eth2 pull request 8649"},
    {Client::kTeku, kAll, Quirk::kOmitsInactive, 1, "Consensys/teku 90ed09b EpochAttestationRewardsCalculator.java"},
    {Client::kLodestar, kAll, Quirk::kOmitsInactive, 1, "ChainSafe/lodestar 003bd66 rewards/attestationsRewards.ts"},
    {Client::kLighthouse, kAll, Quirk::kRewardStates, 1, "sigp/lighthouse ced49dd beacon_chain/src/attestation_rewards.rs"},
    {Client::kTeku, kAll, Quirk::kRewardStates, 1, "Consensys/teku 90ed09b ChainDataProvider.java"},
    {Client::kLodestar, kAll, Quirk::kRewardStates, 2, "ChainSafe/lodestar 6de0736 chain/chain.ts"},
    {Client::kTeku, kAll, Quirk::kNoRewardState, 400, "Consensys/teku 90ed09b ChainDataProvider.java"},
    {Client::kLodestar, kAll, Quirk::kNoRewardState, 500, "ChainSafe/lodestar 6de0736 chain/chain.ts"},

    {Client::kPrysm, kAll, Quirk::kRefusedBlock, 500, "OffchainLabs/prysm c40b59a rpc/eth/beacon/handlers.go"},
    {Client::kLodestar, kAll, Quirk::kRefusedBlock, 500, "ChainSafe/lodestar 000eac6 api/impl/beacon/blocks/index.ts"},
    {Client::kNimbus, kAll, Quirk::kRefusedBlock, 503, "status-im/nimbus-eth2 f54a036 rpc/rest_beacon_api.nim"},
    {Client::kLighthouse, kAll, Quirk::kKnownBlock, 202, "sigp/lighthouse 2e0eb6d http_api/src/publish_blocks.rs"},
    {Client::kGrandine, kAll, Quirk::kKnownBlock, 202, "grandinetech/grandine bc5c0db http_api/src/standard.rs"},
    {Client::kTeku, kAll, Quirk::kOneBlock, 1, "Consensys/teku 90ed09b ValidatorApiHandler.java"},

    {Client::kLighthouse, kAll, Quirk::kFeeRecipientEpochs, 2, "sigp/lighthouse 2e0eb6d execution_layer/src/lib.rs"},
    {Client::kLodestar, kAll, Quirk::kFeeRecipientEpochs, 2, "ChainSafe/lodestar 6de0736 chain/beaconProposerCache.ts"},
    {Client::kNimbus, kAll, Quirk::kFeeRecipientEpochs, 2, "status-im/nimbus-eth2 f54a036 dynamic_fee_recipients.nim"},
    {Client::kTeku, kAll, Quirk::kFeeRecipientEpochs, 3, "Consensys/teku 90ed09b ProposersDataManager.java"},
    // One hour, in mainnet epochs.
    {Client::kPrysm, kAll, Quirk::kFeeRecipientEpochs, 9, "OffchainLabs/prysm c40b59a cache/proposer_preferences.go"},
    {Client::kTeku, kAll, Quirk::kPaysPrepared, 1, "Consensys/teku 90ed09b ProposersDataManager.java"},
    {Client::kLodestar, kAll, Quirk::kPaysPrepared, 1, "ChainSafe/lodestar 0054395 api/impl/validator/index.ts"},

    {Client::kPrysm, kAll, Quirk::kNoPayloadData, 503, "OffchainLabs/prysm c40b59a rpc/core/validator.go"},
    {Client::kLighthouse, kAll, Quirk::kNoPayloadData, 404, "sigp/lighthouse 019c8ba http_api/src/validator/mod.rs"},
    {Client::kPrysm, kAll, Quirk::kPayloadDataPath, 1, "OffchainLabs/prysm c40b59a rpc/endpoints.go"},
    {Client::kLighthouse, kAll, Quirk::kPayloadDataPath, 1, "sigp/lighthouse 019c8ba http_api/src/validator/mod.rs"},
    {Client::kTeku, kAll, Quirk::kPayloadDataPath, 1, "Consensys/teku 26.7.0 GetPayloadAttestationData.java"},
    {Client::kTeku, {26, 8, 0}, Quirk::kPayloadDataPath, 0, "Consensys/teku 26.8.0 GetPayloadAttestationData.java"},
    {Client::kPrysm, kNextRelease, Quirk::kNoPayloadData, 0, "ethereum/beacon-APIs 7a58b5a payload_attestation_data.yaml"},
    {Client::kPrysm, kNextRelease, Quirk::kPayloadDataPath, 0, "ethereum/beacon-APIs 7a58b5a payload_attestation_data.yaml"},
    {Client::kLighthouse, kNextRelease, Quirk::kNoPayloadData, 0, "ethereum/beacon-APIs 7a58b5a payload_attestation_data.yaml"},
    {Client::kLighthouse, kNextRelease, Quirk::kPayloadDataPath, 0,
     "ethereum/beacon-APIs 7a58b5a payload_attestation_data.yaml"},

    {Client::kPrysm, kAll, Quirk::kNoBlindedGloas, 500, "OffchainLabs/prysm c40b59a rpc/eth/beacon/handlers.go"},
    {Client::kLodestar, kAll, Quirk::kNoBlindedGloas, 400, "twoeths/lodestar a4df2c4 api/impl/beacon/blocks/index.ts"},
    {Client::kNimbus, kAll, Quirk::kNoBlindedGloas, 404,
     "fremontfirstnotlast-netizen/nimbus-eth2 ec1b2ff rpc/rest_beacon_api.nim"},

    {Client::kLodestar, kAll, Quirk::kQuietStream, 1, "ChainSafe/lodestar 6de0736 api/src/beacon/server/events.ts"},
    {Client::kNimbus, kAll, Quirk::kQuietStream, 1, "status-im/nimbus-eth2 f54a036 rpc/rest_event_api.nim"},
};

}  // namespace

std::span<const QuirkRule> quirk_table() { return kQuirkRules; }

}  // namespace holdfast::sim
