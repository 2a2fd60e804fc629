// Combines local keys and keys in remote signers. A key that is in both signs locally.
#pragma once

#include <memory>
#include <unordered_set>
#include <vector>

#include "shared/signing/door.hpp"

namespace holdfast::signing {

class CombinedSigner final : public SigningDoor {
public:
    CombinedSigner(std::unique_ptr<SigningDoor> local, std::unique_ptr<SigningDoor> remote);

    // Call when the local keys have changed.
    void on_keys();

    [[nodiscard]] std::vector<PublicKey> keys() const override;
    [[nodiscard]] std::size_t key_count() const override;
    [[nodiscard]] std::vector<std::vector<PublicKey>> by_place(std::vector<PublicKey> keys) const override;
    void prepare(const Root& signing_root, std::size_t signatures) override;
    // Each signer handles its own keys. Fails only if no signature was produced.
    Task<Result<std::vector<SignedKey>>> sign_approved(signing::Approval approval) override;
    Task<Result<std::vector<SignedKey>>> sign(Message message, std::vector<PublicKey> keys, Urgency urgency) override;

private:
    std::unique_ptr<SigningDoor> local_;
    std::unique_ptr<SigningDoor> remote_;
    std::unordered_set<PublicKey> local_keys_;

    [[nodiscard]] std::vector<PublicKey> split(std::vector<PublicKey>& keys) const;
};

}  // namespace holdfast::signing
