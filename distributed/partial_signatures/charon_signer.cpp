#include "distributed/partial_signatures/charon_signer.hpp"

#include <map>
#include <utility>

#include "shared/ethereum/ssz.hpp"
#include "shared/ethereum/validator_messages.hpp"

namespace holdfast::distributed {

using beacon::Selection;
using signing::MessageKind;
using signing::SignedKey;

Task<Result<std::vector<SignedKey>>> CharonSigner::sign(signing::Message message, std::vector<PublicKey> keys,
                                                        signing::Urgency urgency) {
    const bool of_sync = message.kind == MessageKind::kSyncSelectionProof;
    Selection request;
    request.slot = message.slot;
    if (of_sync) {
        const auto data = ethereum::ssz::deserialize<ethereum::SyncAggregatorSelectionData>(message.object);
        HOLDFAST_CO_TRY(data);
        request.subcommittee = data.value().subcommittee_index;
    }
    const bool is_selection = of_sync || message.kind == MessageKind::kSelectionProof;
    Result<std::vector<SignedKey>> signed_here = co_await signer_.sign(std::move(message), std::move(keys), urgency);
    if (!signed_here || !is_selection) co_return signed_here;

    std::map<ValidatorIndex, PublicKey> names;
    std::vector<Selection> shares;
    for (const SignedKey& share : signed_here.value()) {
        const std::optional<ValidatorIndex> index = index_of_(share.key);
        if (!index) continue;
        names.insert_or_assign(*index, share.key);
        request.validator_index = *index;
        request.proof = share.signature;
        shares.push_back(request);
    }
    if (shares.empty()) co_return failure(ErrorCode::kUnavailable, "the validator indices of these keys are not known yet");
    const Result<std::vector<Selection>> combined = co_await combine(std::move(shares));
    if (!combined) co_return combined.error();
    std::vector<SignedKey> proofs;
    for (const Selection& selection : combined.value())
        proofs.push_back({names.at(selection.validator_index), selection.proof});
    co_return proofs;
}

// Bypasses BeaconNodes::first(): Charon may be waiting for its peers, which must not lower its score.
Task<Result<std::vector<Selection>>> CharonSigner::combine(std::vector<Selection> shares) {
    const SteadyTime deadline = clock_.steady() + kSelectionTimeout;
    std::string why;
    for (std::size_t node = 0; node < nodes_.size(); ++node) {
        if (!nodes_.fit(node)) continue;
        std::vector<Selection> copy = shares;
        Result<std::vector<Selection>> combined = co_await nodes_.node(node).combine_selections(std::move(copy), deadline);
        if (combined) co_return combined;
        why += (why.empty() ? "" : "; ") + combined.error().message;
    }
    if (why.empty()) why = "no beacon node is usable";
    co_return failure(ErrorCode::kUnavailable,
                      "the other DV nodes have not signed yet, or the beacon node URL does not point to Charon: " + why);
}

}  // namespace holdfast::distributed
