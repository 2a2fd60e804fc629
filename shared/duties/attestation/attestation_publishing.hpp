// From decided attestation data to the beacon nodes: one approval request for all keys of the slot, signatures for the approved
// ones, and publication, which is repeated while a block may include them. A validator attests once per epoch at most. Once the
// instance is off duty, nothing more is approved or signed; what is signed is published.
#pragma once

#include <functional>
#include <map>
#include <memory>
#include <unordered_map>
#include <vector>

#include "shared/duties/attestation/dispute_watch.hpp"
#include "shared/duties/attestation/duty_book.hpp"
#include "shared/duties/attestation/late_delivery.hpp"
#include "shared/duties/attestation/live_chain.hpp"
#include "shared/duties/attestation/slot_report.hpp"
#include "shared/duties/attestation/source_guard.hpp"
#include "shared/duties/parallel_signing.hpp"

namespace holdfast::duties {

struct PublishingOptions {
    Duration quorum_timeout_min{
        std::chrono::milliseconds{500}};                    // one request to the quorum: a sixth of the slot, at least this
    Duration quorum_retry{std::chrono::milliseconds{250}};  // between two requests for keys that got no quorum
    Duration publish_timeout{std::chrono::seconds{10}};
    SourceGuard* source_guard{nullptr};  // may be null
};

class AttestationPublisher {
public:
    using Observer = std::function<void(const SlotReport&)>;
    // Attestations of these duties, all with this data, that a node has accepted.
    using OnPublished = std::function<void(const ethereum::AttestationData&, const std::vector<beacon::AttesterDuty>&)>;
    // For each beacon node, whether it has announced the block.
    using WhoAnnounced = std::function<std::vector<bool>(const Root&)>;
    using Pending = std::unordered_map<PublicKey, beacon::AttesterDuty>;
    // Signed votes on their way to the nodes.
    struct Offered {
        std::shared_ptr<beacon::Broadcast> offer;
        ethereum::AttestationData data;
        std::map<std::size_t, beacon::AttesterDuty> duties;  // by their place in the list: those that no node has taken
        SteadyTime useful_until;                             // no block includes them from then on
        std::string why;                                     // of one that is not taken

        Offered(std::shared_ptr<beacon::Broadcast> of, const ethereum::AttestationData& with,
                std::vector<beacon::AttesterDuty> all, SteadyTime until);
    };
    struct Work {
        Slot slot;
        ethereum::AttestationData data;
        Domain domain;
        Pending pending;                               // not approved yet
        std::vector<beacon::AttesterDuty> signed_now;  // and not published yet
        std::string no_quorum;
        WallTime slot_start;
        SteadyTime end;
        bool before_opening{false};      // also while the gate is opening
        std::vector<Offered> offered{};  // signed, and not taken by any node at once
        bool postponed{false};           // by the SourceGuard
    };

    // The references must outlive the object.
    AttestationPublisher(const DutyParts& parts, const DutyBook& book, DisputeWatch& disputes, LiveChain& live_chain,
                         const PublishingOptions& options, WhoAnnounced who_announced, Observer observer)
        : parts_{parts},
          book_{book},
          disputes_{disputes},
          live_chain_{live_chain},
          options_{options},
          who_announced_{std::move(who_announced)},
          observer_{std::move(observer)} {}

    // The four steps of an attestation. After perform_vote(), `work.pending` has the duties that were left because the instance
    // is off duty, or that were postponed.
    [[nodiscard]] Work make_work(const SlotReport& report, Pending pending, SteadyTime end) const;
    Task<void> perform_vote(SlotReport& report, Work& work);
    Task<void> settle(SlotReport& report, Work& work, SteadyTime until);
    void finish(const SlotReport& report);

    [[nodiscard]] Pending pending_at(Slot slot) const;
    [[nodiscard]] bool has_attested(ValidatorIndex validator, Epoch target) const;
    void tell_of_published(OnPublished on_published) { on_published_ = std::move(on_published); }
    // This validator has, or may have, attested for that epoch: its duty there is left out.
    void leave_out(ValidatorIndex validator, Epoch target);
    // A vote that was decided is being approved, signed or sent: milliseconds count.
    [[nodiscard]] bool in_haste() const { return performing_ > 0; }
    void on_head(std::size_t node, const beacon::HeadEvent& event) { late_delivery_.on_head(node, event); }
    // Ends what is still being sent.
    Task<void> stop();

private:
    const DutyParts& parts_;
    const DutyBook& book_;
    DisputeWatch& disputes_;
    LiveChain& live_chain_;
    PublishingOptions options_;
    WhoAnnounced who_announced_;
    Observer observer_;
    OnPublished on_published_;
    std::size_t performing_{0};
    std::unordered_map<ValidatorIndex, Epoch> attested_;  // the highest target that each has signed in this run
    LateDelivery late_delivery_{parts_.executor, parts_.nodes};
    TaskGroup offering_{parts_.executor};

    [[nodiscard]] bool may_go_on(Slot slot, bool before_opening) const;
    [[nodiscard]] bool may_go_on(const Work& work) const { return may_go_on(work.slot, work.before_opening); }
    [[nodiscard]] std::optional<std::string> disputed(const Work& work) const;
    Task<void> approve_and_publish(SlotReport& report, Work& work);
    Task<void> attempt(SlotReport& report, Work& work);
    Task<SignedBatch> sign(std::vector<signing::Approval> approvals, std::vector<PublicKey> keys, Slot slot,
                           bool before_opening);
    [[nodiscard]] std::vector<ethereum::SingleAttestation> take_signed(SlotReport& report, Work& work, const SignedBatch& part);
    Task<void> publish(SlotReport& report, Work& work, std::vector<ethereum::SingleAttestation> attestations);
    Task<void> book_taken(SlotReport& report, Offered& offered, SteadyTime until);
    Task<void> offer_on(SlotReport report, Offered offered);
};

}  // namespace holdfast::duties
