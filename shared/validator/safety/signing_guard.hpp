// The only signer that duties have. It is the last of the three decisions on a signature (shared/validator/safety/README.md).
#pragma once

#include <functional>
#include <memory>

#include "shared/duties/gate.hpp"
#include "shared/protection/approver.hpp"
#include "shared/signing/guarded_signer.hpp"
#include "shared/validator/engine_safety.hpp"

namespace holdfast::validator {

class SigningGuard final : public signing::GuardedSigner {
public:
    struct Conditions {
        const duties::Gate& gate;
        const protection::Approver& approver;
        std::function<bool(const PublicKey&)> is_enabled;
        const std::unique_ptr<EngineSafety>& safety;  // nothing is signed while it is null
    };

    // The references must outlive the object.
    SigningGuard(signing::SigningDoor& signer, Conditions conditions);

    Task<Result<std::vector<signing::SignedKey>>> sign_approved(signing::Approval approval) override;
    Task<Result<std::vector<signing::SignedKey>>> sign(signing::Message message, std::vector<PublicKey> keys,
                                                       signing::Urgency urgency) override;

private:
    Conditions conditions_;
    signing::GuardedSigner preferences_signer_;

    [[nodiscard]] bool may_sign_preferences(const PublicKey& key) const;
};

}  // namespace holdfast::validator
