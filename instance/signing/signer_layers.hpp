// What another product adds to the signer stack (signer_stack.hpp). This class adds nothing, and is right for whole keys.
#pragma once

#include <memory>
#include <vector>

#include "shared/signing/guarded_signer.hpp"

namespace holdfast::instance {

// `guarded` is the stack's registry guard, and outlives every use of the results.
class SignerLayers {
public:
    virtual ~SignerLayers() = default;

    // A backend that takes the place of the remote signers; null for none.
    [[nodiscard]] virtual std::unique_ptr<signing::SigningDoor> make_backend() { return nullptr; }
    // Where the duties sign. Called once, just before the engine is created.
    [[nodiscard]] virtual signing::SigningDoor& make_duty_signer(signing::GuardedSigner& guarded) { return guarded; }
    // Where the Keymanager API signs exits.
    [[nodiscard]] virtual signing::SigningDoor& exit_signer(signing::GuardedSigner& guarded) { return guarded; }
    // The validators for which the loaded keys sign.
    [[nodiscard]] virtual std::vector<PublicKey> validator_keys(std::vector<PublicKey> loaded) const { return loaded; }
};

}  // namespace holdfast::instance
