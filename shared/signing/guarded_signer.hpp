// A signer that never signs with a suspended key, regardless of the message, the caller or the key's remaining
// duties. Keys are checked before and after signing, so a key that is suspended in between releases no signature.
#pragma once

#include <functional>
#include <vector>

#include "shared/signing/door.hpp"

namespace holdfast::signing {

class GuardedSigner : public SigningDoor {
public:
    // `allows` tells whether a key may sign now. Both arguments must outlive the object.
    GuardedSigner(SigningDoor& inner, std::function<bool(const PublicKey&)> allows)
        : inner_{inner}, allows_{std::move(allows)} {}

    [[nodiscard]] std::vector<PublicKey> keys() const override { return inner_.keys(); }
    [[nodiscard]] std::size_t key_count() const override { return inner_.key_count(); }
    [[nodiscard]] bool may_sign(const PublicKey& key) const { return allows_(key); }
    [[nodiscard]] std::vector<std::vector<PublicKey>> by_place(std::vector<PublicKey> keys) const override {
        return inner_.by_place(std::move(keys));
    }
    void prepare(const Root& signing_root, std::size_t signatures) override { inner_.prepare(signing_root, signatures); }
    // Suspended keys are omitted from the result; returns kRefused if all are suspended.
    Task<Result<std::vector<SignedKey>>> sign_approved(signing::Approval approval) override;
    Task<Result<std::vector<SignedKey>>> sign(Message message, std::vector<PublicKey> keys, Urgency urgency) override;

private:
    SigningDoor& inner_;
    std::function<bool(const PublicKey&)> allows_;

    [[nodiscard]] Result<std::vector<SignedKey>> drop_suspended(Result<std::vector<SignedKey>> made) const;
};

}  // namespace holdfast::signing
