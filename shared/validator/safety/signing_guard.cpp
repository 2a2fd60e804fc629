#include "shared/validator/safety/signing_guard.hpp"

#include <utility>

namespace holdfast::validator {

// Every block and attestation of an instance is signed here.
Task<Result<std::vector<signing::SignedKey>>> SigningGuard::sign_approved(signing::Approval approval) {
    const EngineSafety* safety = conditions_.safety.get();
    // 1. On duty: the failover rules have opened the gate, and no other instance has a higher generation.
    if (safety == nullptr || conditions_.gate.closed() || conditions_.approver.fenced_by())
        co_return failure(ErrorCode::kRefused, "this instance is off duty");
    // 2. Enabled: the key is neither disabled nor deleted, here or at the other instance.
    approval.narrow(conditions_.is_enabled);
    // 3. Cleared: its doppelganger wait is over, and no evidence of a second signer or a slashing stops it.
    approval.narrow([safety](const PublicKey& key) { return safety->is_cleared(key); });
    // 4. Not halted, alone or with the installation.
    approval.narrow([safety](const PublicKey& key) { return !safety->halts().halted(key); });
    // 5. Approved: a quorum of protectors has recorded this signing root for the key. Only HttpQuorumClient can make an
    // Approval, and the signers take the root and the keys from it.
    co_return co_await GuardedSigner::sign_approved(std::move(approval));
}

// The base class applies 3 and 4 to messages that are not slashable, and to every message again once it is signed. The signer
// stack does the same for 2.
SigningGuard::SigningGuard(signing::SigningDoor& signer, Conditions conditions)
    : GuardedSigner{signer, [this](const PublicKey& key) { return conditions_.safety && conditions_.safety->allows(key); }},
      conditions_{std::move(conditions)} {}

}  // namespace holdfast::validator
