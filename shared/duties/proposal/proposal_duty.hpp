// The block proposal, slot by slot: blocks from all nodes in parallel, checked before they are thought of, the best by a
// deadline; approved by the quorum, signed, published to all nodes. From Gloas on the payload's envelope after it.
// Specification: consensus-specs, */validator.md, "Block proposal"; Beacon API produceBlockV3 and V4.
// With the gate closed nothing is asked for: a block that nobody will publish is a burden for the nodes.
#pragma once

#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "shared/base/notifier.hpp"
#include "shared/duties/agreement/agreement.hpp"
#include "shared/duties/duty_parts.hpp"
#include "shared/duties/duty_report.hpp"
#include "shared/duties/performing.hpp"
#include "shared/duties/proposal/block_choice.hpp"
#include "shared/duties/proposal/external_builders.hpp"
#include "shared/duties/proposal/proposal_problems.hpp"
#include "shared/duties/registry/proposer_settings.hpp"
#include "shared/duties/retrying_request.hpp"
#include "shared/ethereum/containers.hpp"

namespace holdfast {
class WorkerPool;
}

namespace holdfast::duties {

struct ProposalOptions {
    // From the start of the slot: until then blocks are collected, and the best is taken; with none there the first to come.
    // Zero: a sixth of the slot, and longer while a builder's block is always wanted and none has arrived.
    Duration cutoff{};
    Duration retry{std::chrono::milliseconds{250}};  // between two questions while nobody has a block, or the quorum is away
    Duration quorum_timeout_min{std::chrono::milliseconds{500}};  // one request: a sixth of the slot, at least this
    Duration publish_timeout{std::chrono::seconds{10}};
    std::size_t payload_to_rest{3};    // so often to each node that refuses the payload after another one took it
    std::vector<std::size_t> nodes{};  // by index: who is asked for blocks; all if none of these is fit
    WorkerPool* workers{nullptr};      // hashes and copies blocks; must outlive the duty. Null: done in place
    std::function<Slot()> newest_head{[] { return Slot{}; }};  // the highest slot that KnownHead returns
    // Both may be empty. See ProposerPreparation.
    std::function<bool(const beacon::ProposerDuty&, const Address&)> is_recent_fee_recipient{};
    std::function<bool(Slot)> lacks_preferences{};
};

// Signs the envelope of the payload that belongs to the block of `duty`. `workers` may be null.
Task<Result<Signature>> sign_envelope(const DutyParts& parts, beacon::ProposerDuty duty, ethereum::schema::Part envelope,
                                      WorkerPool* workers);

// A proposal for which no beacon node gave a usable block, although none was still working on its first request.
struct RefusedBlock {
    Slot slot;
    std::string why;
};

class ProposalDuty {
public:
    // `proposer_at`: our validator that proposes in a slot, if one does and the block is not known to be there.
    using ProposerAt = std::function<std::optional<beacon::ProposerDuty>(Slot)>;
    // Block roots that fit nodes have announced as heads lately (what a parent may be), with the slots of those blocks.
    using KnownHead = std::function<std::optional<Slot>(const Root& block)>;

    // Everything passed must outlive the object.
    ProposalDuty(DutyParts parts, const ProposerSettings& settings, ExternalBuilders& builders, ProposalOptions options,
                 ProposerAt proposer_at, KnownHead known_head, DutyObserver observer);

    // Signs the RANDAO reveal of `slot` ahead, and what builders want signed, if one of ours proposes there; also while the
    // gate is closed. For the slot before, and at a takeover.
    Task<void> prepare(Slot slot);
    // The proposal of `slot`, from its start to its end at most (and the publication's time limit). Who proposes may be known
    // only within the slot (a start, a node that gives no epoch ahead): until the slot's end it is looked for. While it may
    // not be performed it waits for the gate: an instance that takes over within the slot still proposes. Nothing if none of
    // ours proposes.
    Task<void> perform(Slot slot);
    // `proposer_at` may say something else from now on.
    void wake() { proposers_changed_.notify_all(); }
    // The program ends: perform() looks for no proposer any more. What has been found is performed.
    void look_no_more();
    // Whether one of ours proposes in `slot` and its block is not published.
    [[nodiscard]] bool due_at(Slot slot) const;
    // Whether the block of `slot` is ours and may still reach the chain: one of us makes it, and has not failed yet.
    [[nodiscard]] bool to_come(Slot slot) const { return gave_up_ != slot && proposer_at_(slot).has_value(); }
    // Whether this process has signed the block of `slot`, and so takes care of its payload.
    [[nodiscard]] bool has_signed(Slot slot) const { return signed_ == slot; }
    // The last refusal, until a node produces a block again. The requests go on while this instance is on duty.
    [[nodiscard]] const std::optional<RefusedBlock>& refused() const { return refused_; }
    // Nothing is under way that would still ask, sign or publish.
    [[nodiscard]] bool idle() const { return performing_ == 0; }
    // Of the last day's proposals: misdirected fees, and optional parts of a request that a node rejected.
    [[nodiscard]] std::vector<PreparationProblem> problems() const;

private:
    struct Randao {
        PublicKey key;
        Domain domain;
        Signature reveal;
    };
    // One proposal; its payload goes its own way as soon as the block may be out.
    struct Work : Proposal {
        explicit Work(TaskGroup& tasks) : payload{tasks} {}
        Signature randao;
        beacon::BuilderConfig builders;
        std::shared_ptr<ParentEvidence> parents{std::make_shared<ParentEvidence>()};
        std::vector<beacon::BlobData> blobs{};  // of all responses: freeing megabytes must not delay the signature
        std::set<std::size_t> blamed{};         // nodes, for their blocks
        // The signing root of another block that the protectors have approved for this slot.
        std::optional<Root> recorded{};
        std::optional<MisdirectedFees> misdirected{};  // by the block that was chosen here
        bool payload_begun{false};
        SideBySide payload;
    };
    using WorkPtr = std::shared_ptr<Work>;

    DutyParts parts_;
    const ProposerSettings& settings_;
    ExternalBuilders& builders_;
    ProposalOptions options_;
    ProposerAt proposer_at_;
    KnownHead known_head_;
    DutyObserver observer_;
    std::map<Slot, Randao> randaos_;
    ProposalProblems problems_;
    std::optional<RefusedBlock> refused_;
    std::optional<Slot> signed_;
    std::optional<Slot> published_;
    std::optional<Slot> gave_up_;
    std::size_t performing_{0};
    Notifier proposers_changed_;
    bool looking_{true};
    TaskGroup tasks_;

    Task<std::optional<beacon::ProposerDuty>> find_duty(Slot slot);
    Task<Result<Signature>> reveal(beacon::ProposerDuty duty);
    Task<void> propose(WorkPtr work);
    Task<beacon::BuilderConfig> builders_in_time(WorkPtr work);
    [[nodiscard]] BlockExpectation expectation(const Work& work) const;
    [[nodiscard]] beacon::BlockRequest request(const Work& work) const;
    [[nodiscard]] RetryingRequest<beacon::ProducedBlock>::Send question(const Work& work,
                                                                        std::shared_ptr<const std::set<std::size_t>> astray);
    Task<Result<beacon::ProducedBlock>> remind_and_ask(std::size_t node, beacon::BlockRequest request,
                                                       beacon::ProposerPreparation payee, SteadyTime deadline);
    Task<Result<beacon::ProducedBlock>> request_block(std::size_t node, beacon::BlockRequest request, SteadyTime deadline);
    Task<void> fetch_head(WorkPtr work, std::size_t node);
    struct Choosing;
    Task<void> choose(Work& work);
    void check_fees(Work& work, const BlockChoice::Best& best);
    void note_corrections(const Work& work, std::size_t node, BlockFault fault, const std::optional<Address>& paid);
    void note_refusal(const Work& work, const Choosing& choosing);
    void warn_of_cutoff(const Work& work, const Choosing& choosing) const;
    void take(Work& work, Choosing& choosing, beacon::NodeAnswer<beacon::ProducedBlock> answer);
    Task<std::optional<Signature>> sign(Work& work);
    Task<std::optional<signing::Approval>> approve(Work& work, Domain domain);
    Task<void> publish(WorkPtr work, Signature signature);
    [[nodiscard]] bool is_approved_block(const Work& work, const Root& root) const;
    Task<bool> wait_for_block(WorkPtr work, SteadyTime until);
    Task<void> deliver_payload_once_head(WorkPtr work);
    Task<void> deliver_payload(WorkPtr work);
    Task<Result<Signature>> sign_payload(const Work& work);
    Task<void> publish_payload(const Work& work, Signature signature, DutyReport& report);
};

}  // namespace holdfast::duties
