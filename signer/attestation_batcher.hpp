// Batches attestation requests for the quorum. Clients send one request per key, while the quorum approves one message for many
// keys. No timer is used: a batch takes all keys received so far, and while two batches for a message are in flight, new keys
// form the next one. A single key is therefore not delayed, and a slot's keys need only a few quorum requests.
#pragma once

#include <functional>
#include <memory>
#include <unordered_map>
#include <vector>

#include "shared/base/notifier.hpp"
#include "shared/base/task_group.hpp"
#include "shared/base/time.hpp"
#include "shared/protection/approver.hpp"
#include "shared/signing/door.hpp"
#include "signer/outcome.hpp"
#include "signer/request.hpp"

namespace holdfast::signer {

// Returns the current signer; keys may be reloaded while a request is in progress.
using SignerSource = std::function<std::shared_ptr<signing::SigningDoor>()>;

// Time from a key's request until the quorum must have approved it. Nimbus gives up after three seconds.
inline constexpr Duration kQuorumTime = std::chrono::seconds{2};

// Converts a denial into the failure for the client; `what` describes the message.
[[nodiscard]] Failure to_failure(const protection::Denial& denial, const std::string& what);
// Signs with every key that `decision` approves. Keys that are neither approved nor denied are absent from the result.
[[nodiscard]] Task<std::unordered_map<PublicKey, Outcome>> sign_approved(std::shared_ptr<signing::SigningDoor> signer,
                                                                         protection::Decision decision, std::string what);

class AttestationBatcher {
public:
    // Each key attests once in `slots_per_epoch` slots. All references must outlive the object. Call stop() before destroying
    // it.
    AttestationBatcher(Executor executor, Clock& clock, protection::Approver& quorum, SignerSource signer,
                       std::uint64_t slots_per_epoch)
        : clock_{clock},
          quorum_{quorum},
          signer_{std::move(signer)},
          slots_per_epoch_{slots_per_epoch},
          tasks_{std::move(executor)} {}

    // `request` must hold an AttestationToSign. outcomes[i] belongs to keys[i].
    Task<std::vector<Outcome>> sign(SigningRequest request, std::vector<PublicKey> keys);
    Task<void> stop();

private:
    struct Batch;
    struct Message;

    Clock& clock_;
    protection::Approver& quorum_;
    SignerSource signer_;
    std::uint64_t slots_per_epoch_;
    std::unordered_map<Root, std::shared_ptr<Message>> messages_;  // in progress, by signing root
    TaskGroup tasks_;

    std::shared_ptr<Batch> join(const SigningRequest& request, const std::vector<PublicKey>& keys);
    static Task<void> gather(std::shared_ptr<Batch> batch);
    Task<void> run(std::shared_ptr<Message> message, std::shared_ptr<Batch> batch);
};

}  // namespace holdfast::signer
