// A signer that delegates to external validator clients, which hold the keys. Messages that the engine wants signed are served
// to them through the Beacon API, and their signatures are returned to the engine. A slashable message is served only after the
// protectors have recorded it, so recording still precedes signing.
#pragma once

#include <deque>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <unordered_map>
#include <unordered_set>
#include <variant>
#include <vector>

#include "shared/base/notifier.hpp"
#include "shared/base/random.hpp"
#include "shared/base/worker_pool.hpp"
#include "shared/ethereum/bls.hpp"
#include "shared/signing/door.hpp"

namespace holdfast::validator_api {

// A message to be signed, and the keys to sign it with.
struct PendingMessage {
    Root signing_root;
    std::variant<ethereum::AttestationData, ethereum::BeaconBlockHeader, signing::Message> what;
    std::unordered_set<PublicKey> keys;
    SteadyTime since{};
};

class DelegatingSigner final : public signing::SigningDoor {
public:
    // How long to wait for the next signature after one arrives, since some keys may have no client. For keys that a client has
    // signed with recently, the wait is a sixth of a slot.
    static constexpr Duration kGrace = std::chrono::milliseconds{250};

    // `keys` are the clients' keys and `slot` is the slot duration. `random` must be unpredictable and is used on worker
    // threads. All references must outlive the object.
    DelegatingSigner(Clock& clock, WorkerPool& workers, Random& random, std::vector<PublicKey> keys, Duration slot);

    [[nodiscard]] std::vector<PublicKey> keys() const override { return keys_; }
    // Both wait for the clients. Keys without a timely signature are omitted; returns kUnavailable if there is none.
    Task<Result<std::vector<signing::SignedKey>>> sign_approved(signing::Approval approval) override;
    Task<Result<std::vector<signing::SignedKey>>> sign(signing::Message message, std::vector<PublicKey> keys,
                                                       signing::Urgency urgency) override;

    // The interface for the API handlers.
    using Predicate = std::function<bool(const PendingMessage&)>;
    // Waits for the newest matching message; null if there is none by `until`.
    Task<std::shared_ptr<const PendingMessage>> wanted(Predicate fits, SteadyTime until);
    [[nodiscard]] std::shared_ptr<const PendingMessage> find(const Predicate& fits) const;
    // All keys for which this message was requested: two proposers in one epoch sign the same RANDAO message.
    [[nodiscard]] std::vector<PublicKey> keys_for(const Root& signing_root) const;
    // Verifies and stores signatures of one message, even if it has not been requested yet. Returns the number of valid ones.
    Task<std::size_t> take(Root signing_root, std::vector<signing::SignedKey> signatures);

private:
    struct ReceivedSignatures {
        SteadyTime since{};
        std::map<PublicKey, Signature> signatures;
    };

    Clock& clock_;
    WorkerPool& workers_;
    Random& random_;
    std::vector<PublicKey> keys_;
    std::unordered_set<PublicKey> known_;
    Duration slot_;
    std::deque<std::shared_ptr<const PendingMessage>> wanted_;  // oldest first
    std::unordered_map<Root, ReceivedSignatures> received_;
    std::unordered_map<PublicKey, SteadyTime> signed_at_;  // time of the latest signature
    Notifier changed_;

    void want(PendingMessage wanted);
    void forget_old();
    [[nodiscard]] std::vector<signing::SignedKey> signed_with(const Root& signing_root,
                                                              const std::vector<PublicKey>& keys) const;
    [[nodiscard]] Duration grace(const std::vector<PublicKey>& keys, const std::vector<signing::SignedKey>& made) const;
    Task<Result<std::vector<signing::SignedKey>>> wait(Root signing_root, std::vector<PublicKey> keys, Duration timeout);
};

}  // namespace holdfast::validator_api
