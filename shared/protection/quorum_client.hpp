// An instance's side of the protector cluster: approval (approver.hpp), generations, halts, disputes and status.
#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <variant>
#include <vector>

#include "shared/base/result.hpp"
#include "shared/base/task.hpp"
#include "shared/base/time.hpp"
#include "shared/base/types.hpp"
#include "shared/ethereum/attestation.hpp"
#include "shared/protection/acquisition.hpp"
#include "shared/protection/adoption.hpp"
#include "shared/protection/approver.hpp"
#include "shared/protection/generation.hpp"
#include "shared/protection/heartbeats/heartbeat_channel.hpp"
#include "shared/protection/reports/member_status.hpp"
#include "shared/protection/reports/preview.hpp"
#include "shared/protection/stops/disputes.hpp"
#include "shared/protection/stops/halt_records.hpp"
#include "shared/protection/verdict.hpp"
#include "shared/protection/witness.hpp"
#include "shared/signing/approval.hpp"

namespace holdfast::protection {

class QuorumClient : public Approver {
public:
    // `keys` are all that the caller has; those that are new since the last call were loaded at `when`. The history of a key
    // that the protectors do not know counts as missing until then, or until its first request if it was never named here.
    virtual void note_keys(const std::vector<PublicKey>& keys, SteadyTime when) = 0;
    // Also off duty. `live_slot`: as for an approval, or 0.
    virtual Task<Preview> preview(ethereum::AttestationData data, std::vector<PublicKey> keys, Slot live_slot,
                                  SteadyTime deadline) = 0;

    // Goes on duty: asks for a generation above all that members know until Q have promised it, or the deadline. From then on
    // every request carries it. kRefused: another instance won; kUnavailable: no quorum promised. Shared mode: nothing to do.
    virtual Task<Result<Promise>> acquire(SteadyTime deadline) = 0;
    // What the predecessor may have signed for `target`, from at least Q members (adoption.hpp). Only members that have
    // promised our generation count: any other could still say yes to the predecessor after it was read.
    virtual Task<Result<AdoptionPlan>> adoption(Epoch target, SteadyTime deadline) = 0;
    // Keys of which Q members have recorded an attestation with the target `first` or the next epoch, asked for by an instance
    // of this cluster (not imported): proof that we ourselves were at work with them. kUnavailable with fewer than Q answers.
    virtual Task<Result<std::vector<PublicKey>>> used_since(Epoch first, SteadyTime deadline) = 0;
    // Halts `keys` at all members; ok when Q have it on disk.
    virtual Task<Result<void>> halt(HaltReason reason, std::vector<PublicKey> keys, SteadyTime deadline) = 0;
    // Sends each member the halts and lifts that it lacks, and returns theirs. Both name keys as recorded_key() does.
    virtual Task<HaltExchange> exchange_halts(std::shared_ptr<const HaltRecords> known, SteadyTime deadline) = 0;
    // The key under which the protectors know this validator.
    [[nodiscard]] virtual PublicKey recorded_key(const PublicKey& key) const = 0;
    // As of the last exchange of halts, or of a later verdict on `key`.
    [[nodiscard]] virtual bool is_halted(const PublicKey& key) const = 0;
    // Sends the checkpoint disputes that we know to all members, and returns those that they know.
    virtual Task<DisputeExchange> exchange_disputes(std::vector<Dispute> known, SteadyTime deadline) = 0;
    // Our name as the witness of a dispute.
    [[nodiscard]] virtual std::string instance() const = 0;
    [[nodiscard]] virtual HeartbeatChannel& heartbeats() = 0;

    [[nodiscard]] virtual std::vector<MemberStatus> members() const = 0;
    [[nodiscard]] virtual std::size_t quorum() const = 0;
    // Asks every member for its status now (start, --check, health).
    virtual Task<void> refresh(SteadyTime deadline) = 0;
    // Uses the connection to each member that has not answered for two seconds, so that it is open when a verdict is urgent.
    virtual Task<void> warm(SteadyTime deadline) = 0;
};

}  // namespace holdfast::protection
