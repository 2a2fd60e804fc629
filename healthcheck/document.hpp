// What an instance says of itself: the body of /healthz, which the secondary polls, and of /status, which people and tools
// read. docs/reference/http-api.md lists every field.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "healthcheck/check.hpp"
#include "healthcheck/drift.hpp"
#include "healthcheck/failover.hpp"
#include "healthcheck/page/machines.hpp"
#include "healthcheck/pair/report.hpp"
#include "healthcheck/poll.hpp"
#include "healthcheck/problems/machine_facts.hpp"
#include "healthcheck/problems/problem.hpp"
#include "healthcheck/redundancy.hpp"
#include "healthcheck/restart_advice.hpp"
#include "healthcheck/stake.hpp"
#include "shared/base/result.hpp"
#include "shared/beacon/beacon_nodes.hpp"
#include "shared/duties/attestation/slot_report.hpp"
#include "shared/duties/duty_report.hpp"
#include "shared/page/components.hpp"
#include "shared/protection/quorum_client.hpp"
#include "shared/signing/remote/signer_state.hpp"
#include "shared/validator/record/summaries.hpp"
#include "shared/validator/reports/included_attestation.hpp"

namespace holdfast::healthcheck {

// /healthz. Healthy: every check that stands for this state is good, and it is on duty, or on standby and ready for duty.
struct HealthDocument {
    std::string role;         // "primary", "secondary"
    std::string instance;     // its name in the cluster
    std::string state;        // "starting", "standby", "on_duty", "draining", "fenced": the same words for both roles
    std::string rules_state;  // the state by the role's own rules: "armed", "suspecting", ...
    std::string reason;       // why it is in this state
    WallTime since;           // in this state
    bool healthy{false};
    bool on_duty{false};
    bool ready{false};  // on duty, or could be this second
    std::string why_not_ready;
    bool drained{false};
    bool wants_duty{false};
    bool asks_for_duty{false};
    bool paused{false};
    std::uint64_t generation{0};  // ours; 0: none
    Configuration configuration;
    std::vector<CheckState> checks;
    std::optional<Performance> performance{};  // nothing while it starts
    // Of an instance on duty, for the standby to show (page/verdict.hpp). Empty if unknown.
    bool signing{false};
    std::string signing_text{};
    std::string duties_text{};
    bool has_evidence{false};                     // for the other instance to check: POST /v1/evidence
    std::optional<WallTime> paused_until{};       // the end of a timed pause
    std::optional<PauseVersion> pause_version{};  // nothing while it starts
    Redundancy redundancy{Redundancy::kUnknown};
    bool keys_removed{false};      // the operator has deleted or disabled the last keys, so no duty is expected
    SigningState signing_state{};  // beside `signing_text`
};

// What one poll brought.
struct PolledAnswer {
    Poll poll;
    Duration round_trip{};
    // Of kAnswered; nothing if what it answered was no such document: then it doesn't count as healthy either.
    std::optional<HealthDocument> health;
    bool repeated{false};                // `health` is what the answer before this one said, too
    std::optional<PairReport> report{};  // beside `health`
};

// What the secondary found out of the primary.
struct PeerDocument {
    std::string url;
    std::optional<WallTime> last_answer;
    Duration round_trip{};
    Poll last_poll;
    std::optional<HealthDocument> health;  // of its last answer
    std::vector<Difference> differences;
};

struct ChangeAt {
    WallTime when;
    Change change;
};

// What is known here of the other instance of the pair: from the last poll of it, or from the protectors.
struct OtherInstance {
    std::string instance;  // its name; empty: never heard
    bool answers{false};   // the last poll, or was heard lately
    bool on_duty{false};
    bool ready{false};  // on duty and well, or could be this second
    Redundancy redundancy{Redundancy::kUnknown};
};

// Of an instance in a cluster with TLS; nothing and empty without.
struct CertificateState {
    std::optional<WallTime> expires;
    std::optional<WallTime> ca_expires;
    std::string problem;  // why the files as they are now can't be used, if so; the old ones are in use still
};

// The state of the installation in four lines, as this instance sees it.
struct Verdict {
    bool signing{false};  // with all active validators
    bool failover_ready{false};
    std::string signing_text{};
    std::string duties_text{};
    std::string failover_text{};
    std::string action{};                    // empty: none is needed
    std::optional<WallTime> signing_from{};  // the end of all planned waits
    std::optional<Problem> cause{};          // the problem that `action` is about
    SigningState state{};
};

using validator::MissedInSlot;
using validator::RunningSlots;
using validator::SlotOutcome;

// The duties of an upcoming slot.
struct UpcomingSlot {
    Slot slot;
    std::size_t attestations{0};
    bool block{false};
};

// /status: /healthz, and everything else that helps somebody who looks after the pair.
struct StatusDocument {
    HealthDocument health;
    std::optional<PeerDocument> peer;    // of a secondary: the primary
    std::optional<OtherInstance> other;  // nothing: none was ever heard of
    std::string seen;                    // what the protectors have heard of the other instance (Sight::sentence)
    std::string alarm;                   // nobody performs, and why that stays so; empty: none
    std::optional<WallTime> paused_since;
    WallTime now;
    std::optional<Slot> slot;
    std::optional<Epoch> epoch;        // of that slot
    Duration into_slot{};              // since its start; before the chain's first: less than zero
    std::uint64_t slots_per_epoch{0};  // 0: the chain isn't known yet
    Duration slot_duration{};
    std::vector<protection::MemberStatus> protectors;
    std::size_t quorum{0};
    std::vector<beacon::NodeState> beacon_nodes;
    std::size_t threshold{0};
    std::vector<signing::RemoteSignerState> remote_signers{};
    std::size_t validators{0};
    std::size_t active_validators{0};
    std::size_t held_back{0};                      // of the active ones: they sign nothing
    std::vector<duties::SlotReport> recent;        // attestations of the last slots with duties, newest first
    std::vector<duties::DutyReport> other_duties;  // the last of all other kinds, newest first
    std::vector<SlotOutcome> slots;                // of the last epochs, newest first
    std::vector<RunningSlots> awake;               // this process ran in them, oldest first
    std::vector<UpcomingSlot> coming;              // with duties of ours, from this one on, as far as they are known
    std::optional<validator::IncludedAttestation> first_vote;
    RestartAdvice restart;
    std::vector<ChangeAt> changes;  // newest first
    std::optional<WallTime> failback_at;
    CertificateState certificate;
    std::uint64_t takeovers{0};
    bool has_earnings{false};             // GET /earnings answers
    SteadyTime steady_now{};              // what MemberStatus::last_answer is relative to
    std::optional<StakeSummary> stake{};  // nothing until the validators are known
    std::string other_hold{};             // describes the other instance's hold in a chain split, once that is critical
    bool young_hold{false};               // either instance has a hold that is not critical yet
    bool branch_accepted{false};          // by the operator, at either instance
    std::string other_last_fork{};        // the other instance's Configuration::last_fork
    bool knows_peer{false};               // see Coordinator::knows_peer()
    MachineNames machines{};
    std::optional<HealthSummary> other_health{};         // of a secondary, from its current poll
    Comparison comparison{};                             // as failover uses it
    Reason decision_if_stuck{Reason::kStandbyNotReady};  // see decide_if_stuck()
    bool other_performs{false};                          // its heartbeats say that it is on duty and healthy
    MachineFacts facts{};
    validator::RecordFindings findings{};
    // What the other instance has found by itself. Nothing without a current report.
    std::optional<std::vector<Problem>> other_problems{};
    // Derived from the fields above: problems/problem_list.hpp and page/verdict.hpp.
    std::vector<Problem> problems{};
    Verdict verdict{};
};

[[nodiscard]] std::string render(const HealthDocument& document);
[[nodiscard]] std::string render(const StatusDocument& document);
// Of an instance of this or a later version: unknown fields are ignored, so that a status can be read, too. kMalformed with a
// sentence, also for what is larger than any such document.
inline constexpr std::size_t kHealthBytesMax = 1U << 20U;
[[nodiscard]] Result<HealthDocument> parse_health(std::string_view json);
// What the rules need of it.
[[nodiscard]] Poll poll_of(const HealthDocument& document);

}  // namespace holdfast::healthcheck
