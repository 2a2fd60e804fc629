#include "signer/signatures.hpp"

#include <algorithm>
#include <utility>

namespace holdfast::signer {

namespace {

// Per key and epoch: selection proofs for this epoch and the next, plus those of a sync committee member.
constexpr std::size_t kCachedPerKey = 40;
constexpr std::size_t kCachedMin = 10'000;
constexpr std::size_t kCachedMax = 1'000'000;

}  // namespace

Signatures::Signatures(Executor executor, Clock& clock, const protection::ChainIdentity& chain, protection::Approver& quorum,
                       SignerSource signer, std::size_t keys)
    : clock_{clock},
      chain_{chain},
      quorum_{quorum},
      signer_{signer},
      cache_{std::clamp(kCachedPerKey * keys, kCachedMin, kCachedMax)},
      attestations_{std::move(executor), clock, quorum, std::move(signer), chain.slots_per_epoch} {}

Slot Signatures::slot() const {
    const Duration passed = clock_.now() - chain_.genesis_time;
    return Slot{passed < Duration::zero() ? 0 : static_cast<std::uint64_t>(passed / chain_.slot_duration)};
}

Task<std::vector<Outcome>> Signatures::sign(SigningRequest request, std::vector<PublicKey> keys) {
    if (std::holds_alternative<AttestationToSign>(request.what)) return attestations_.sign(std::move(request), std::move(keys));
    if (std::holds_alternative<Proposal>(request.what)) return sign_blocks(std::move(request), std::move(keys));
    return sign_unslashable(std::move(request), std::move(keys));
}

// A slot has one proposer, so several keys indicate a client error.
Task<std::vector<Outcome>> Signatures::sign_blocks(SigningRequest request, std::vector<PublicKey> keys) {
    const Proposal block = std::get<Proposal>(request.what);
    std::vector<Outcome> outcomes;
    for (const PublicKey& key : keys) {
        const SteadyTime deadline = clock_.steady() + kQuorumTime;
        protection::Decision decision = co_await quorum_.approve_block(block.header, block.domain, key, deadline);
        std::string what = describe(request);
        std::shared_ptr<signing::SigningDoor> signer = signer_();
        const std::unordered_map<PublicKey, Outcome> made =
            co_await sign_approved(std::move(signer), std::move(decision), std::move(what));
        const auto found = made.find(key);
        outcomes.push_back(found != made.end() ? found->second
                                               : Failure{ResultCode::kFailed, "the quorum returned no decision for this key"});
    }
    co_return outcomes;
}

Task<std::vector<Outcome>> Signatures::sign_unslashable(SigningRequest request, std::vector<PublicKey> keys) {
    const bool repeated = is_repeated(request);
    std::vector<Outcome> outcomes(keys.size(), Failure{});
    std::vector<PublicKey> missing;
    std::vector<std::size_t> indices;
    for (std::size_t i = 0; i < keys.size(); ++i) {
        const std::optional<Signature> known =
            repeated ? cache_.find(keys[i], request.signing_root) : std::optional<Signature>{};
        if (known) {
            outcomes[i] = *known;
        } else {
            missing.push_back(keys[i]);
            indices.push_back(i);
        }
    }
    if (missing.empty()) co_return outcomes;
    const signing::Urgency urgency = urgency_of(request, slot());
    const std::shared_ptr<signing::SigningDoor> signer = signer_();
    signing::Message message = std::get<signing::Message>(request.what);
    const Result<std::vector<signing::SignedKey>> made = co_await signer->sign(std::move(message), std::move(missing), urgency);
    if (!made) {
        const bool unknown = made.error().code == ErrorCode::kNotFound;
        for (const std::size_t place : indices) {
            outcomes[place] = Failure{unknown ? ResultCode::kUnknownKey : ResultCode::kFailed, made.error().message};
        }
        co_return outcomes;
    }
    const Epoch now{slot().value / chain_.slots_per_epoch};
    auto one = made.value().begin();  // in key order; keys removed in the meantime are missing
    for (const std::size_t place : indices) {
        if (one == made.value().end() || one->key != keys[place]) {
            outcomes[place] = Failure{ResultCode::kUnknownKey, "the key was removed during signing"};
            continue;
        }
        outcomes[place] = one->signature;
        if (repeated) cache_.insert(one->key, request.signing_root, one->signature, now);
        ++one;
    }
    co_return outcomes;
}

}  // namespace holdfast::signer
