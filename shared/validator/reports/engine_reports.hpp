// What an engine reports of itself: health checks, progress and the recent duties. It signs and permits nothing.
#pragma once

#include <deque>
#include <functional>

#include "shared/duties/proposal/preparation_problem.hpp"
#include "shared/validator/engine_checks.hpp"
#include "shared/validator/recent_heads.hpp"
#include "shared/validator/record/duty_recorder.hpp"
#include "shared/validator/reports/duty_keys.hpp"
#include "shared/validator/reports/outcome_checks.hpp"
#include "shared/validator/reports/preview_watch.hpp"
#include "shared/validator/reports/progress.hpp"
#include "shared/validator/reports/publication_probe.hpp"
#include "shared/validator/validator_watch.hpp"

namespace holdfast::validator {

class EngineReports {
public:
    struct Sources {
        EngineSafety& safety;
        RecentHeads& heads;
        DutyRecorder& recorder;
        const ValidatorWatch& watch;
        const AgreementPeers* peers;  // null if this instance decides alone
        std::function<bool()> on_duty;
        // As in EngineHooks.
        std::function<std::optional<HealthCheck>()> signers;
        std::function<std::vector<PublicKey>()> unsignable_keys;
    };

    // The references must outlive the object.
    EngineReports(const duties::DutyParts& duty_parts, protection::QuorumClient& quorum, EngineChecks::Parts parts,
                  Sources sources);

    [[nodiscard]] std::vector<HealthCheck> checks() const;
    // Why the check `preparation` fails, the most serious first. Empty if it passes.
    [[nodiscard]] std::vector<duties::PreparationProblem> preparation_problems() const;
    // For reports only: no check fails because of them, and no duty moves.
    [[nodiscard]] std::vector<RefusingNode> refusing_nodes() const { return probe_.refusing_nodes(); }
    // For the comparison with the other instance.
    [[nodiscard]] Progress progress() const;
    [[nodiscard]] bool has_duties(const PublicKey& key) const { return duty_keys_.contains(key); }
    // Whether a key with duties has no signer.
    [[nodiscard]] bool lacks_signers() const;
    [[nodiscard]] const RecentHeads& heads() const { return sources_.heads; }
    [[nodiscard]] ExpectedRefusals expected_refusals() const { return preview_.expected(); }
    [[nodiscard]] const DutyRecord& record() const { return sources_.recorder.record(); }
    [[nodiscard]] const RecordFindings& findings() const { return sources_.recorder.findings(); }
    // This instance's attempts in the last slots with duties, with their timing: newest first, at most 64.
    [[nodiscard]] const std::deque<duties::SlotReport>& recent() const { return recent_; }
    // Of all other duties.
    [[nodiscard]] const std::deque<duties::DutyReport>& recent_duties() const { return recent_duties_; }
    [[nodiscard]] const std::optional<duties::SlotReport>& last_report() const { return last_report_; }
    void on_report(const duties::SlotReport& report);
    void on_duty_report(const duties::DutyReport& report);
    void on_clock_set_back(Slot now);
    [[nodiscard]] EngineChecks& dependencies() { return checks_; }
    // Until cancelled.
    Task<void> run() { return preview_.run(); }
    Task<void> probe_publications() { return probe_.run(); }

private:
    EngineChecks::Parts parts_;
    Sources sources_;
    EngineChecks checks_{parts_};
    OutcomeChecks outcomes_{sources_.recorder.record()};
    PreviewWatch preview_;
    PublicationProbe probe_;
    mutable DutyKeys duty_keys_{parts_.validators};  // progress() updates its seats
    mutable std::optional<Slot> last_node_fault_;    // checks() updates these two
    mutable std::optional<Slot> last_slot_off_duty_;
    std::optional<duties::SlotReport> last_report_;
    std::deque<duties::SlotReport> recent_;
    std::deque<duties::DutyReport> recent_duties_;

    [[nodiscard]] std::vector<PublicKey> unsignable_keys() const;
    void remember(const duties::SlotReport& report);
    [[nodiscard]] std::optional<HealthCheck> check_refused_block() const;
    [[nodiscard]] HealthCheck check_preparation() const;
    [[nodiscard]] Epoch current_epoch() const { return parts_.nodes.spec().epoch_of(parts_.slots.slot_at(parts_.clock.now())); }
};

}  // namespace holdfast::validator
