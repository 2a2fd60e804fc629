// All duties of an instance put together: made once its validators are known, fed with what nodes announce, performed slot by
// slot, what is due soonest first.
#pragma once

#include <memory>
#include <string>
#include <vector>

#include "shared/base/task_group.hpp"
#include "shared/duties/attestation/aggregation_duty.hpp"
#include "shared/duties/attestation/attestation_duty.hpp"
#include "shared/duties/attestation/attester_duties.hpp"
#include "shared/duties/attestation/selection_proofs.hpp"
#include "shared/duties/cross_check/duty_cross_check.hpp"
#include "shared/duties/proposal/duty_outlook.hpp"
#include "shared/duties/proposal/external_builders.hpp"
#include "shared/duties/proposal/payload_recovery.hpp"
#include "shared/duties/proposal/preparation_sender.hpp"
#include "shared/duties/proposal/proposal_duty.hpp"
#include "shared/duties/proposal/proposer_preparation.hpp"
#include "shared/duties/ptc/payload_attestation_duty.hpp"
#include "shared/duties/ptc/payload_duties.hpp"
#include "shared/duties/sync_committee/sync_committee_duty.hpp"
#include "shared/duties/sync_committee/sync_duties.hpp"
#include "shared/validator/agreement_peers.hpp"
#include "shared/validator/duty_cache.hpp"
#include "shared/validator/known_heads.hpp"
#include "shared/validator/upcoming.hpp"
#include "shared/validator/validator_set.hpp"

namespace holdfast::validator {

struct EngineDutiesOptions {
    duties::AttestationOptions attestation;
    duties::ProposalOptions proposal;
    Duration call_timeout{std::chrono::seconds{10}};
    duties::SelectionProofs::AskOther ask_who_aggregates{};  // the instance on duty; empty: there is none to ask
    AgreementPeers* peers{nullptr};                          // null if this instance decides alone
    StateDirectory fee_recipients_dir{};                     // see duties::FeeRecipientStore
};

struct EngineDutiesObservers {
    duties::AttestationDuty::Observer on_attestations;
    duties::DutyObserver on_duty;  // all others
};

class EngineDuties {
public:
    // A slot's duty, to be spawned at the start of the slot.
    struct SlotTask {
        std::string name;
        Task<void> task;
    };

    // Everything passed must outlive the object.
    EngineDuties(const duties::DutyParts& parts, protection::QuorumClient& quorum, const ValidatorSet& validators,
                 const duties::ProposerSettings& settings, const EngineDutiesOptions& options,
                 const EngineDutiesObservers& observers);
    EngineDuties(const EngineDuties&) = delete;
    EngineDuties& operator=(const EngineDuties&) = delete;
    ~EngineDuties();

    // Keeps what duties stand on up to date: tasks of `background`, which end by cancellation.
    void follow(TaskGroup& background);
    // Every event of every node, as it comes.
    void on_event(const beacon::NodeEventAt& at);
    // What an earlier run knew: in use at once, and asked for all the same. Before follow().
    void restore(KeptDuties kept);
    // Reads the previous fee recipients. Before follow().
    Task<void> load() { return preparation_.store().load(); }
    // What is known of this and the next epoch; without chain and validators.
    [[nodiscard]] KeptDuties kept() const;
    // Another text once kept() has changed.
    [[nodiscard]] std::string fingerprint() const;
    // Others of ours are active than before.
    void on_validators_changed();
    void on_settings_changed() { preparation_.wake(); }

    // What is to be begun with `slot`, in the order of urgency.
    [[nodiscard]] std::vector<SlotTask> tasks_of(Slot slot);
    // Nothing is under way that would still ask, sign or publish; what is only being decided doesn't count.
    [[nodiscard]] bool idle() const;
    // The gate begins to open: what was left to the instance on duty is made ready here.
    void on_gate_opening() {
        preparation_.on_gate_opening();
        proofs_.wake();
    }
    // What a block of ours in this slot or the next needs ahead of it: RANDAO reveals, and the nodes' heads.
    Task<void> prepare_blocks();
    // The program ends: what is under way is finished, but nothing is waited for that may never come.
    void begin_no_more();
    // Until what the gate's opening has begun is done.
    Task<void> join();
    // Ends what is still being sent; after the last slot's tasks.
    Task<void> stop();

    [[nodiscard]] Upcoming upcoming() const;
    // Who of ours aggregates in `epoch`, as far as all proofs of a slot are there.
    [[nodiscard]] duties::AggregatorList aggregators(Epoch epoch) const { return proofs_.aggregators(epoch); }
    // A sentence for each kind of duty that is not known for this epoch, in the words of the beacon nodes.
    [[nodiscard]] std::vector<std::string> not_known() const;
    [[nodiscard]] bool in_haste() const { return attestation_.publisher().in_haste(); }
    [[nodiscard]] duties::AttestationDuty& attestation() { return attestation_; }
    [[nodiscard]] const duties::AttestationDuty& attestation() const { return attestation_; }
    [[nodiscard]] const duties::AttesterDutiesService& attester_duties() const { return attester_duties_; }
    [[nodiscard]] const duties::SyncMembers& sync_members() const { return sync_duties_.members(); }
    [[nodiscard]] const duties::PayloadDutiesService& payload_duties() const { return payload_duties_; }
    [[nodiscard]] const KnownHeads& heads() const { return heads_; }
    [[nodiscard]] duties::DisputeWatch& disputes() { return disputes_; }
    [[nodiscard]] const duties::DisputeWatch& disputes() const { return disputes_; }
    [[nodiscard]] const duties::ProposalDuty& proposal() const { return proposal_; }
    [[nodiscard]] const duties::DutyOutlook& outlook() const { return outlook_; }
    [[nodiscard]] const duties::DutyCrossCheck& cross_check() const { return cross_check_; }
    [[nodiscard]] const duties::ProposerPreparation& preparation() const { return preparation_; }
    [[nodiscard]] const duties::PreparationSender& notices() const { return notices_; }

private:
    std::unique_ptr<duties::Agreement> agreement_;  // null without peers
    duties::DutyParts parts_;
    const ValidatorSet& validators_;
    duties::AttesterDutiesService attester_duties_;
    duties::DutyOutlook outlook_;
    duties::DutyCrossCheck cross_check_;
    KnownHeads heads_;
    duties::ExternalBuilders builders_;
    duties::ProposalDuty proposal_;
    duties::PayloadRecovery payload_recovery_;
    duties::DisputeWatch disputes_;
    duties::LiveChain live_chain_;
    duties::AttestationDuty attestation_;
    duties::SyncDutiesService sync_duties_;
    duties::SyncCommitteeDuty sync_;
    duties::SelectionProofs proofs_;
    duties::AggregationDuty aggregation_;
    duties::PayloadDutiesService payload_duties_;
    duties::PayloadAttestationDuty payload_attestation_;
    duties::PreparationSender notices_;
    duties::ProposerPreparation preparation_;

    [[nodiscard]] duties::SyncOptions sync_options();
    [[nodiscard]] duties::AttestationOptions attestation_options(duties::AttestationOptions options);
    [[nodiscard]] duties::DutyOutlookOptions outlook_options(const duties::DutyParts& parts, const EngineDutiesOptions& options,
                                                             const duties::ProposerSettings& settings);
    void post_subscriptions();
    static Task<Result<void>> subscribe(beacon::BeaconNode& node, std::vector<beacon::CommitteeSubscription> committees,
                                        std::vector<beacon::SyncSubscription> sync, SteadyTime deadline);
    [[nodiscard]] duties::ProposalOptions proposal_options(duties::ProposalOptions options);
    Task<void> prepare_ahead();
    Task<void> wake_on_node_changes();
    Task<void> look_at_heads();
    void on_head(std::size_t node, const beacon::HeadEvent& head);
    [[nodiscard]] std::optional<beacon::ProposerDuty> proposer_at(Slot slot) const;
};

}  // namespace holdfast::validator
