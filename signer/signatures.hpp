// Produces the signatures for a request. Slashable messages need the quorum's approval, other messages are signed immediately,
// and repeated requests are served from a cache.
#pragma once

#include <memory>
#include <vector>

#include "shared/base/time.hpp"
#include "shared/protection/approver.hpp"
#include "shared/protection/cluster.hpp"
#include "signer/attestation_batcher.hpp"
#include "signer/outcome.hpp"
#include "signer/request.hpp"
#include "signer/signature_cache.hpp"

namespace holdfast::signer {

class Signatures {
public:
    // All references must outlive the object. Call stop() before destroying it. `keys` is the approximate number of keys.
    Signatures(Executor executor, Clock& clock, const protection::ChainIdentity& chain, protection::Approver& quorum,
               SignerSource signer, std::size_t keys);

    // outcomes[i] belongs to keys[i].
    Task<std::vector<Outcome>> sign(SigningRequest request, std::vector<PublicKey> keys);
    Task<void> stop() { return attestations_.stop(); }

    // The current slot; 0 before genesis.
    [[nodiscard]] Slot slot() const;

private:
    Clock& clock_;
    protection::ChainIdentity chain_;
    protection::Approver& quorum_;
    SignerSource signer_;
    SignatureCache cache_;
    AttestationBatcher attestations_;

    Task<std::vector<Outcome>> sign_blocks(SigningRequest request, std::vector<PublicKey> keys);
    Task<std::vector<Outcome>> sign_unslashable(SigningRequest request, std::vector<PublicKey> keys);
};

}  // namespace holdfast::signer
