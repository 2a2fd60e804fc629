// Exchanges partial signatures with the peers and aggregates them into group signatures. A node broadcasts its own and
// aggregates as soon as it has a threshold of them. If some are missing it requests them, so a node that was away catches up.
//
// A slot's attestation is one message for all validators. Each aggregator signs a different message; those of a slot are sent
// and verified in a batch.
#pragma once

#include <algorithm>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "distributed/partial_signatures/aggregator.hpp"
#include "distributed/partial_signatures/participation_tracker.hpp"
#include "distributed/partial_signatures/store.hpp"
#include "distributed/peer_messages.hpp"
#include "distributed/transport.hpp"
#include "shared/base/notifier.hpp"
#include "shared/base/random.hpp"
#include "shared/base/task.hpp"
#include "shared/base/time.hpp"
#include "shared/base/worker_pool.hpp"

namespace holdfast::distributed {

struct ExchangeOptions {
    std::size_t me{0};
    std::size_t nodes{0};
    std::size_t threshold{0};
    std::size_t validators{0};
    PartialSignatureStore::Slots slots{};
    // How long to wait for the remaining validators after the first group signature: a peer may lack some key shares.
    Duration grace{std::chrono::milliseconds{250}};
    Duration request_after{std::chrono::milliseconds{150}};  // doubles with each request
    // The longest that a partial signature waits for others to be batched with.
    Duration gather{std::chrono::milliseconds{50}};
};

class PartialSignatureExchange {
public:
    // All arguments must outlive the object. `random` must be cryptographically secure, and is used on worker threads.
    PartialSignatureExchange(Clock& clock, Transport& transport, WorkerPool& workers, Random& random,
                             const ThresholdAggregator& aggregator, ExchangeOptions options);

    void begin_slot(Slot slot);
    void on_message(std::size_t author, const PartialSignatures& message);

    // A token that announces a pending partial signature. The batch waits for it while a copy exists.
    using Expected = std::shared_ptr<const void>;
    [[nodiscard]] Expected expect();
    // Broadcasts this node's partial signatures of a message, unless it has done so before, and returns the verified group
    // signatures. Validators without a threshold of partial signatures by `until` are omitted. With `expected` they are sent
    // once nothing else is expected, otherwise at once. With `duty` the peers' participation is counted.
    Task<std::vector<GroupSignature>> complete(SharedMessage message, std::vector<PartialSignatures::Share> shares,
                                               SteadyTime until, Expected expected = {}, std::optional<CountedDuty> duty = {});
    // This node's partial signature of a message.
    [[nodiscard]] std::optional<Signature> own_share(const Root& message, std::size_t validator) const {
        return store_.find(message, validator, options_.me);
    }
    // For error messages: the nodes that have signed the message.
    [[nodiscard]] std::string describe_signers(const Root& message, std::size_t validator) const;
    [[nodiscard]] Slot now() const { return now_; }
    // The message slot for which partial signatures are kept longest.
    [[nodiscard]] Slot furthest() const { return now_ + options_.slots.ahead - 1; }

    // Record that the local signer produced a partial signature, or none for an approved attestation or block of `slot`.
    void on_signer_succeeded() { signer_succeeded_ = now_; }
    void on_signer_failed(Slot slot) { signer_failed_ = std::max(signer_failed_, slot); }
    // Whether the local signer has signed nothing since the slot of its last failure began.
    [[nodiscard]] bool signer_fails() const { return signer_failed_ > signer_succeeded_; }

private:
    struct Work;

    Clock& clock_;
    Transport& transport_;
    WorkerPool& workers_;
    Random& random_;
    const ThresholdAggregator& aggregator_;
    ExchangeOptions options_;
    PartialSignatureStore store_;
    ParticipationTracker participation_;
    Slot now_;
    Slot signer_succeeded_;
    Slot signer_failed_;
    Notifier changed_;

    std::vector<std::weak_ptr<Work>> works_;  // owned by the calls of complete()
    std::uint64_t revision_{1};               // changes whenever something may have reached the threshold
    // (node, validator) pairs with an invalid partial signature, and until when others are preferred. A Byzantine peer then
    // costs only one search for the culprit.
    std::map<std::pair<std::size_t, std::size_t>, Slot> suspected_;
    std::shared_ptr<std::size_t> expected_{std::make_shared<std::size_t>(0)};
    PartialSignatures outgoing_;  // gathered until `send_at_`
    SteadyTime send_at_{};

    PartialSignatureStore::Outcome keep(const SharedMessage& message, const NodeShare& share);
    void broadcast(PartialSignatures::Signed ours, Expected expected);
    void send_gathered();
    void send(const PartialSignatures& message, std::optional<std::size_t> to);
    [[nodiscard]] std::vector<std::shared_ptr<Work>> batch_with(const std::shared_ptr<Work>& work) const;
    void request_missing(const std::shared_ptr<Work>& work);
    [[nodiscard]] std::vector<ethereum::SignatureShare> enough_for(const Work& work, std::size_t validator) const;
    Task<bool> combine(std::shared_ptr<Work> work);
};

}  // namespace holdfast::distributed
