#include "distributed/partial_signatures/threshold_signer.hpp"

#include <utility>

#include "shared/ethereum/signing_root.hpp"

namespace holdfast::distributed {

using signing::MessageKind;
using signing::SignedKey;

namespace {

// An attestation or a block: one per validator and slot.
SharedMessage slashable(const signing::Approval& approval, Slot now) {
    SharedMessage message{approval.signing_root(), now, {}};
    if (!approval.object()) return message;
    const auto& object = approval.object()->object;
    if (const auto* attestation = std::get_if<ethereum::AttestationData>(&object)) {
        message.slot = attestation->slot;
        message.once = ConsensusKind::kAttestation;
    } else {
        message.slot = std::get<ethereum::BeaconBlockHeader>(object).slot;
        message.once = ConsensusKind::kBlock;
    }
    return message;
}

// The divisor of a slot that gives the timeout. Messages that are signed ahead are retried, and an epoch of them must fit in a
// slot: some validator clients request all selections of an epoch at its start, and accept all or none.
int timeout_divisor(MessageKind kind, signing::Urgency urgency) {
    if (urgency <= signing::Urgency::kAggregation) return 3;
    return urgency == signing::Urgency::kSoon || kind == MessageKind::kVoluntaryExit ? 6 : 64;
}

std::optional<CountedDuty> counted_duty(MessageKind kind) {
    switch (kind) {
        case MessageKind::kAggregateAndProof: return CountedDuty::kAggregation;
        case MessageKind::kSyncCommitteeMessage: return CountedDuty::kSyncMessage;
        case MessageKind::kContributionAndProof: return CountedDuty::kSyncContribution;
        case MessageKind::kPayloadAttestation: return CountedDuty::kPayloadAttestation;
        case MessageKind::kExecutionPayloadEnvelope: return CountedDuty::kEnvelope;
        default: return std::nullopt;
    }
}

}  // namespace

std::vector<PublicKey> ThresholdSigner::keys() const {
    std::vector<PublicKey> group_keys;
    for (const PublicKey& share : signer_.keys()) {
        const PublicKey group_key = keys_.validator_key_of(share);
        if (keys_.index_of(group_key)) group_keys.push_back(group_key);
    }
    return group_keys;
}

std::vector<std::vector<PublicKey>> ThresholdSigner::by_place(std::vector<PublicKey> keys) const {
    std::vector<std::vector<PublicKey>> places = signer_.by_place(keys_.shares_of(std::move(keys)));
    for (std::vector<PublicKey>& place : places) place = keys_.validator_keys_of(std::move(place));
    return places;
}

Task<Result<std::vector<SignedKey>>> ThresholdSigner::sign_approved(signing::Approval approval) {
    const SharedMessage message = slashable(approval, exchange_.now());
    approval.forget_names();
    Result<std::vector<SignedKey>> shares = co_await signer_.sign_approved(std::move(approval));
    if (!shares || shares.value().empty()) exchange_.on_signer_failed(message.slot);
    if (!shares) co_return shares;
    if (!shares.value().empty()) exchange_.on_signer_succeeded();
    std::optional<CountedDuty> duty;
    if (message.once) duty = message.once == ConsensusKind::kBlock ? CountedDuty::kProposal : CountedDuty::kAttestation;
    std::vector<SignedKey> made = std::move(shares).value();
    co_return co_await complete(message, std::move(made), slot_, {}, duty);
}

Task<Result<std::vector<SignedKey>>> ThresholdSigner::sign(signing::Message message, std::vector<PublicKey> keys,
                                                           signing::Urgency urgency) {
    Slot slot = message.slot.value > 0 ? message.slot : exchange_.now();
    // Operators request an exit at different times, so its partial signatures are kept as long as possible.
    if (message.kind == MessageKind::kVoluntaryExit) slot = exchange_.furthest();
    const SharedMessage shared{ethereum::compute_signing_root(message.object_root, message.domain), slot, {}};
    const Duration timeout = slot_ / timeout_divisor(message.kind, urgency);
    const std::optional<CountedDuty> duty = counted_duty(message.kind);
    // Each aggregator signs a different message, all at the same time, so they are batched.
    PartialSignatureExchange::Expected expected;
    if (urgency >= signing::Urgency::kAggregation) expected = exchange_.expect();
    std::vector<SignedKey> made = reuse_signatures(shared.root, keys);
    if (!keys.empty()) {
        std::vector<PublicKey> ours = keys_.shares_of(std::move(keys));
        const Result<std::vector<SignedKey>> shares = co_await signer_.sign(std::move(message), std::move(ours), urgency);
        if (!shares && made.empty()) co_return shares;
        if (shares && !shares.value().empty()) exchange_.on_signer_succeeded();
        if (shares) made.insert(made.end(), shares.value().begin(), shares.value().end());
    }
    co_return co_await complete(shared, std::move(made), timeout, std::move(expected), duty);
}

// Reuses this node's partial signatures when a message is retried, and removes their keys from `keys`.
std::vector<SignedKey> ThresholdSigner::reuse_signatures(const Root& signing_root, std::vector<PublicKey>& keys) const {
    std::vector<SignedKey> made;
    std::erase_if(keys, [&](const PublicKey& key) {
        const std::optional<std::size_t> place = keys_.index_of(key);
        const std::optional<Signature> share = place ? exchange_.own_share(signing_root, *place) : std::nullopt;
        if (!share || !signer_.may_sign(keys_.share_of(key))) return false;
        made.push_back({keys_.share_of(key), *share});
        return true;
    });
    return made;
}

Task<Result<std::vector<SignedKey>>> ThresholdSigner::complete(SharedMessage message, std::vector<SignedKey> shares,
                                                               Duration timeout, PartialSignatureExchange::Expected expected,
                                                               std::optional<CountedDuty> duty) {
    std::vector<PartialSignatures::Share> ours;
    for (const SignedKey& share : shares) {
        const std::optional<std::size_t> place = keys_.index_of(keys_.validator_key_of(share.key));
        if (place) ours.push_back({static_cast<std::uint32_t>(*place), share.signature});
    }
    if (ours.empty()) co_return failure(ErrorCode::kNotFound, "none of the cluster's key shares is available for signing");
    const std::size_t first = ours.front().validator;
    const std::vector<GroupSignature> group_signatures =
        co_await exchange_.complete(message, std::move(ours), clock_.steady() + timeout, std::move(expected), duty);
    if (group_signatures.empty())
        co_return failure(ErrorCode::kUnavailable,
                          "too few DV nodes have signed: " + exchange_.describe_signers(message.root, first));
    std::vector<SignedKey> made;
    made.reserve(group_signatures.size());
    for (const GroupSignature& one : group_signatures) made.push_back({keys_.key_at(one.validator), one.signature});
    co_return made;
}

}  // namespace holdfast::distributed
