// Leave to sign one slashable message with certain keys. Only the quorum makes one (protection::Approver, after Q
// protectors have durably recorded the message), and the door signs nothing slashable without one.
#pragma once

#include <functional>
#include <optional>
#include <utility>
#include <variant>
#include <vector>

#include "shared/base/types.hpp"
#include "shared/ethereum/containers.hpp"

namespace holdfast::protection {
class ApprovalIssuer;
}

namespace holdfast::signing {

// A slashable message as a whole, for signers that want to see what they sign.
struct SlashableObject {
    std::variant<ethereum::AttestationData, ethereum::BeaconBlockHeader> object;
    Domain domain;
};
[[nodiscard]] Root signing_root_of(const SlashableObject& object);

class Approval {
public:
    [[nodiscard]] const Root& signing_root() const { return signing_root_; }
    // What may be signed with.
    [[nodiscard]] const std::vector<PublicKey>& keys() const { return keys_; }
    // The same keys, in the same order, as those who asked for leave know them: of a share its validator's key.
    [[nodiscard]] const std::vector<PublicKey>& names() const { return names_.empty() ? keys_ : names_; }
    // Takes away the keys whose names `allows` says no to. None is ever added.
    void narrow(const std::function<bool(const PublicKey&)>& allows);
    // Gives each key another name; what may be signed with stays as it is.
    void rename(const std::function<PublicKey(const PublicKey&)>& name_of);
    // Each key is its own name again.
    void forget_names() { names_.clear(); }

    // Adds what was approved. Its signing root must be the approved one; another is a bug and ends the process.
    void show(SlashableObject object);
    // Nothing unless it was shown.
    [[nodiscard]] const std::optional<SlashableObject>& object() const { return object_; }

private:
    friend class protection::ApprovalIssuer;
    Approval(const Root& signing_root, std::vector<PublicKey> keys) : signing_root_{signing_root}, keys_{std::move(keys)} {}

    Root signing_root_;
    std::vector<PublicKey> keys_;
    std::vector<PublicKey> names_;  // empty: the keys are
    std::optional<SlashableObject> object_;
};

}  // namespace holdfast::signing
