// The signer of a DV node. Its keys are the validators' group keys, and it returns verified group signatures. It wraps the
// signer of this node's key shares, which still signs nothing slashable without an approval for the share's own key.
#pragma once

#include <optional>
#include <vector>

#include "distributed/partial_signatures/exchange.hpp"
#include "distributed/partial_signatures/share_keys.hpp"
#include "shared/signing/door.hpp"
#include "shared/signing/guarded_signer.hpp"

namespace holdfast::distributed {

class ThresholdSigner final : public signing::SigningDoor {
public:
    // `signer` signs with the key shares. `slot` is the slot duration. All arguments must outlive the object.
    ThresholdSigner(signing::GuardedSigner& signer, const ShareKeys& keys, PartialSignatureExchange& exchange, Clock& clock,
                    Duration slot)
        : signer_{signer}, keys_{keys}, exchange_{exchange}, clock_{clock}, slot_{slot} {}

    // Omits loaded keys that are not shares of this cluster.
    [[nodiscard]] std::vector<PublicKey> keys() const override;
    [[nodiscard]] std::vector<std::vector<PublicKey>> by_place(std::vector<PublicKey> keys) const override;
    void prepare(const Root& signing_root, std::size_t signatures) override { signer_.prepare(signing_root, signatures); }

    // Both wait for the peers' partial signatures: a slot for attestations and blocks, less for other messages. Keys that stay
    // below the threshold are omitted; kUnavailable if all do.
    Task<Result<std::vector<signing::SignedKey>>> sign_approved(signing::Approval approval) override;
    Task<Result<std::vector<signing::SignedKey>>> sign(signing::Message message, std::vector<PublicKey> keys,
                                                       signing::Urgency urgency) override;

private:
    signing::GuardedSigner& signer_;
    const ShareKeys& keys_;
    PartialSignatureExchange& exchange_;
    Clock& clock_;
    Duration slot_;

    [[nodiscard]] std::vector<signing::SignedKey> reuse_signatures(const Root& signing_root,
                                                                   std::vector<PublicKey>& keys) const;
    Task<Result<std::vector<signing::SignedKey>>> complete(SharedMessage message, std::vector<signing::SignedKey> shares,
                                                           Duration timeout, PartialSignatureExchange::Expected expected,
                                                           std::optional<CountedDuty> duty);
};

}  // namespace holdfast::distributed
