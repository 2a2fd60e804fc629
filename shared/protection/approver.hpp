// The only way to get a signing::Approval. An implementation asks all protectors at once, and approves a key as soon as a
// quorum has recorded the message. It takes whole messages and derives the signing root itself, so that what is recorded is
// what is signed.
#pragma once

#include <optional>
#include <string>
#include <variant>
#include <vector>

#include "shared/base/task.hpp"
#include "shared/base/time.hpp"
#include "shared/base/types.hpp"
#include "shared/ethereum/attestation.hpp"
#include "shared/ethereum/containers.hpp"
#include "shared/protection/generation.hpp"
#include "shared/protection/verdict.hpp"
#include "shared/signing/approval.hpp"

namespace holdfast::protection {

struct Denial {
    PublicKey key;
    // kRefused: so many protectors have refused that no quorum is possible. kFenced: the same, because a higher generation is
    // in force. kNoQuorum: anything else; asking again may help.
    enum class Kind { kRefused, kFenced, kNoQuorum } kind{Kind::kNoQuorum};
    std::string reason;  // each protector's response, for the log
    // The conflicting record, from the first protector that named one.
    std::variant<std::monostate, AttestationMark, BlockMark> record;
    // No record conflicts, but a protector's floor or a bound of missing history (bound.hpp) has not passed yet.
    bool bounded{false};
    // Of ordered requests: another instance was first with a different message, and reports what becomes of the duty.
    bool preceded{false};
    // The instance itself has stopped the key, and has asked no protector.
    bool suspended{false};
};

struct Decision {
    // One Approval for each group of keys that reached the quorum together, in that order.
    std::vector<signing::Approval> approvals;
    std::vector<Denial> denials;
};

class Approver {
public:
    Approver() = default;
    Approver(const Approver&) = delete;
    Approver& operator=(const Approver&) = delete;
    Approver(Approver&&) = delete;
    Approver& operator=(Approver&&) = delete;
    virtual ~Approver() = default;

    // Returns when every key is decided, or at `deadline`. Once some keys have their quorum, the others get only a short grace
    // period. Keys that are undecided by then are kNoQuorum. `live_slot`: see kLiveSlotParameter in messages.hpp; 0 waives
    // nothing.
    virtual Task<Decision> approve_attestation(ethereum::AttestationData data, Domain domain, std::vector<PublicKey> keys,
                                               SteadyTime deadline, Slot live_slot) = 0;
    virtual Task<Decision> approve_block(ethereum::BeaconBlockHeader header, Domain domain, PublicKey key,
                                         SteadyTime deadline) = 0;

    // The generation that is ours, 0 in shared mode and before acquire().
    [[nodiscard]] virtual std::uint64_t generation() const = 0;
    // Set once a quorum is impossible because a higher generation is in force (generation.hpp): we are off duty. Cleared by
    // acquire().
    [[nodiscard]] virtual std::optional<Tenure> fenced_by() const = 0;
};

}  // namespace holdfast::protection
