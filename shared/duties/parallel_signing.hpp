// Signs one message with keys from several signer backends (SigningDoor::by_place) in parallel. Signatures are returned as they
// become ready, so a slow backend does not delay the others' keys.
#pragma once

#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "shared/base/task_group.hpp"
#include "shared/base/time.hpp"
#include "shared/signing/door.hpp"

namespace holdfast::duties {

struct SignedBatch {
    std::vector<PublicKey> keys;  // requested
    std::vector<signing::SignedKey> made;
    std::string why_not;  // why a key has no signature
};

class ParallelSigning {
public:
    // Signs with keys of one backend. Whatever it references must outlive this object by one event loop iteration.
    using Sign = std::function<Task<SignedBatch>(std::vector<PublicKey> keys)>;

    // `clock` and `signer` must outlive the object.
    ParallelSigning(Executor executor, Clock& clock, const signing::SigningDoor& signer, std::vector<PublicKey> keys,
                    Sign sign);

    // The next signatures, batched with those that follow shortly: most signers respond together. Empty when all are done.
    Task<std::optional<SignedBatch>> next();

private:
    struct State;
    Clock& clock_;
    Sign sign_;
    std::vector<std::vector<PublicKey>> backends_;
    SteadyTime begun_{};
    std::shared_ptr<State> state_;
    TaskGroup group_;

    static Task<void> sign_at(std::shared_ptr<State> state, Task<SignedBatch> signing);
};

}  // namespace holdfast::duties
