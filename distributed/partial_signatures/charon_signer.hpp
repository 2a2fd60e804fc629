// The signer of an instance behind Charon, where every key is a share and Charon aggregates the partial signatures. Selection
// proofs are the exception: the group signature decides whether a validator aggregates, so it is requested from Charon (Beacon
// API, beacon_committee_selections and sync_committee_selections).
#pragma once

#include <functional>
#include <optional>
#include <vector>

#include "shared/base/time.hpp"
#include "shared/beacon/beacon_nodes.hpp"
#include "shared/signing/door.hpp"

namespace holdfast::distributed {

// Takes a public key share, which Charon presents as the validator's key.
using IndexOf = std::function<std::optional<ValidatorIndex>(const PublicKey&)>;

class CharonSigner final : public signing::SigningDoor {
public:
    // Charon waits for its peers. A selection that is late is available on the next request.
    static constexpr Duration kSelectionTimeout = std::chrono::seconds{2};

    // All references must outlive the object.
    CharonSigner(signing::SigningDoor& signer, beacon::BeaconNodes& nodes, Clock& clock, IndexOf index_of)
        : signer_{signer}, nodes_{nodes}, clock_{clock}, index_of_{std::move(index_of)} {}

    [[nodiscard]] std::vector<PublicKey> keys() const override { return signer_.keys(); }
    [[nodiscard]] std::size_t key_count() const override { return signer_.key_count(); }
    [[nodiscard]] std::vector<std::vector<PublicKey>> by_place(std::vector<PublicKey> keys) const override {
        return signer_.by_place(std::move(keys));
    }
    void prepare(const Root& signing_root, std::size_t signatures) override { signer_.prepare(signing_root, signatures); }
    Task<Result<std::vector<signing::SignedKey>>> sign_approved(signing::Approval approval) override {
        return signer_.sign_approved(std::move(approval));
    }
    // Selection proofs are group signatures; those that Charon cannot make yet are omitted. kUnavailable or kTimeout if it made
    // none.
    Task<Result<std::vector<signing::SignedKey>>> sign(signing::Message message, std::vector<PublicKey> keys,
                                                       signing::Urgency urgency) override;

private:
    signing::SigningDoor& signer_;
    beacon::BeaconNodes& nodes_;
    Clock& clock_;
    IndexOf index_of_;

    Task<Result<std::vector<beacon::Selection>>> combine(std::vector<beacon::Selection> shares);
};

}  // namespace holdfast::distributed
