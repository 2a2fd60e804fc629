// The door over keys that are named for remote signers while the program runs, each with its signer's URL.
#pragma once

#include <functional>
#include <map>
#include <memory>
#include <string>
#include <vector>

#include "shared/signing/door.hpp"
#include "shared/signing/remote/remote_door.hpp"

namespace holdfast::signing {

class AddedSigners final : public SigningDoor {
public:
    // Gives a door to the signer at `url` for named keys only (RemoteDoorOptions::only_named); null if there is none.
    using Maker = std::function<std::unique_ptr<RemoteDoor>(const std::string& url)>;
    explicit AddedSigners(Maker make) : make_{std::move(make)} {}

    // These are the keys from now on. A signer's door stays when its last key has gone.
    void use(const std::map<PublicKey, std::string>& keys);
    // Those that have keys.
    [[nodiscard]] std::vector<RemoteDoor*> doors() const;
    // Keys that were added without a URL while no signer is configured. They are not in keys().
    [[nodiscard]] const std::vector<PublicKey>& without_signer() const { return without_signer_; }
    [[nodiscard]] bool has(const PublicKey& key) const { return places_.contains(key); }

    [[nodiscard]] std::vector<PublicKey> keys() const override;
    [[nodiscard]] std::vector<std::vector<PublicKey>> by_place(std::vector<PublicKey> keys) const override;
    // As RemoteDoor, for its own keys; a failure only if no signature came at all.
    Task<Result<std::vector<SignedKey>>> sign_approved(signing::Approval approval) override;
    Task<Result<std::vector<SignedKey>>> sign(Message message, std::vector<PublicKey> keys, Urgency urgency) override;

private:
    Maker make_;
    std::map<std::string, std::unique_ptr<RemoteDoor>> doors_;  // by URL
    std::map<PublicKey, RemoteDoor*> places_;
    std::vector<PublicKey> without_signer_;

    [[nodiscard]] std::map<RemoteDoor*, std::vector<PublicKey>> split(const std::vector<PublicKey>& keys) const;
    [[nodiscard]] static Result<std::vector<SignedKey>> conclude(std::vector<SignedKey> made, std::optional<Error> why_not);
};

}  // namespace holdfast::signing
