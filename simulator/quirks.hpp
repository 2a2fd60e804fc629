// Behaviour that differs between consensus clients. quirk_table.cpp lists the values and their sources. No I/O.
#pragma once

#include <array>
#include <cstddef>
#include <span>
#include <string_view>

#include "simulator/consensus_client.hpp"

namespace holdfast::sim {

// Each quirk has an integer value: an HTTP status, an amount or a flag. 0 is the simulator's default behaviour.
enum class Quirk : std::size_t {
    // Status of liveness requests while liveness tracking is disabled; 0: they always succeed.
    kLivenessOff,
    // 1: a validator is also live in the epoch of the block that includes its attestation.
    kLiveWhenIncluded,
    // 0: messages are accepted before verification. 1: they are verified first; those that the gossip rules reject are reported
    // (400, `failures`) and the others are published. 2: like 1, but ignored messages are also reported, except duplicates.
    kFailures,
    // 1: a malformed message fails individually, and the others are published. 0: the whole request is rejected.
    kMalformedAlone,
    // Status of validator registrations when the node has no builder.
    kNoBuilder,
    // Status of a duties request with an empty list of validators: 200, or 0 for 400.
    kEmptyValidatorList,
    // Status of a duties request with unknown validators: 200 (they are omitted), an error status, or 0 for 400.
    kUnknownValidator,
    // Status of a request for the first epoch's attester duties more than an epoch before genesis; 0: it succeeds.
    kLongBeforeGenesis,
    // Status of a request for the first Gloas epoch's PTC duties in the preceding epoch: 200 with an empty list, or 400;
    // 0: the correct duties are returned.
    kDutiesAtGloas,
    // The dependent root in the next epoch's v1 proposer duties. 1: the head's root. 0: the current epoch's dependent root.
    kHeadIsNextRoot,
    // Status of a subscription request that includes a slot before the previous one; 0: it succeeds.
    kLateSubscription,
    // 1: aggregates are available only for committees with an aggregator subscription at this node.
    kAggregatesSubscribed,
    // The most aggregates in one request; 0: no limit.
    kAggregatesMax,
    // Status when there is no aggregate or contribution; 0: 404.
    kNoAggregate,
    // 1: a contribution without messages is returned with status 200.
    kEmptyContribution,
    // 1: an envelope that the node already has gets status 400.
    kKnownEnvelope,
    // 1: the first attestation data of a slot is cached for the whole slot.
    kFrozenData,
    // The past slots with attestation data. 0: none; 1: from the finalized epoch on; 2: those of the last epoch's length;
    // 3: from the epoch before the head's on; 4: all.
    kPastData,
    // 1: the attestation data of a past epoch has the head's source.
    kPastDataHasHeadSource,
    // 1: without peers, or with a head that is more than an epoch old, the node reports is_syncing and refuses duties.
    kStalls,
    // The following five apply to realistic nodes only (ChainConfig::realistic).
    // 1: sync_distance is 0 while the node is synced, however old its head is.
    kZeroSyncDistance,
    // With a head older than this many slots the node reports is_syncing, and still serves duties; 0: never.
    kSyncingAfterSlots,
    // 1: builders are asked only for validators that were registered through this node.
    kOwnRegistrations,
    // How long block production waits for builders, in ms; 0: 1000.
    kBuilderWaitMs,
    // Largest request body in MiB; 0: 64.
    kBodyLimitMib,
    // The balances in ideal_rewards. 0: all; 1: those of the requested validators, from 17 to 32 ETH only; 2: up to 32 ETH;
    // 3: those of the requested validators.
    kFewIdealRewards,
    // 1: attestation rewards omit inactive validators. 0: they have zeros.
    kOmitsInactive,
    // The states that rewards can be computed from. 0: the last four epochs'; 1: those that are not finalized; 2: the last 64.
    kRewardStates,
    // Status of a request for attestation rewards whose state is gone; 0: 404.
    kNoRewardState,
    // Status when a well-formed block is rejected; 0: 400.
    kRefusedBlock,
    // Status when the node already has a block for the published block's slot; 0: 200.
    kKnownBlock,
    // 1: all block requests for a slot return the same block.
    kOneBlock,
    // How many further epochs the node retains a prepared fee recipient; 0: until it restarts.
    kFeeRecipientEpochs,
    // The fee recipient of local payloads from Gloas on. 1: the prepared one. 0: that of the proposer preferences, or zero.
    kPaysPrepared,
    // Status of payload attestation data when the slot has no block; 0: 204.
    kNoPayloadData,
    // 1: payload attestation data takes its slot in the path. 0: in the query.
    kPayloadDataPath,
    // Status when a Gloas block is requested as a blinded block; 0: the ordinary block is served.
    kNoBlindedGloas,
    // 1: the event stream sends no keep-alives.
    kQuietStream,
    kCount
};

class Quirks {
public:
    explicit Quirks(const Build& build = {});

    [[nodiscard]] int of(Quirk quirk) const { return values_[static_cast<std::size_t>(quirk)]; }
    [[nodiscard]] const Build& build() const { return build_; }
    [[nodiscard]] bool is(Client client) const { return build_.client == client; }

private:
    Build build_;
    std::array<int, static_cast<std::size_t>(Quirk::kCount)> values_{};
};

// The value of a quirk in a client from release `since` on. If several rules match, the last one applies.
struct QuirkRule {
    Client client{};
    Release since;
    Quirk quirk{};
    int value{0};
    const char* source{nullptr};  // repository, commit or pull request, file
};
[[nodiscard]] std::span<const QuirkRule> quirk_table();

// Whether the release predates this route or event topic.
[[nodiscard]] bool lacks(const Build& build, std::string_view path_or_topic);
// Whether the client always responds to this route in JSON, regardless of the Accept header.
[[nodiscard]] bool responds_json_only(const Build& build, std::string_view path);
// Whether the client also accepts attestations in SSZ.
[[nodiscard]] bool reads_ssz(const Build& build);

}  // namespace holdfast::sim
