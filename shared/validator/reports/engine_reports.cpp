#include "shared/validator/reports/engine_reports.hpp"

#include <algorithm>
#include <utility>

#include "shared/health/problems.hpp"
#include "shared/validator/reports/checkpoint_check.hpp"

namespace holdfast::validator {

namespace {

constexpr std::size_t kRecentMax = 64;
constexpr std::uint64_t kRefusalShownEpochs = 3;

health::ProblemCode problem_of(duties::PreparationFault fault) {
    switch (fault) {
        case duties::PreparationFault::kWrongFeeRecipient: return health::ProblemCode::kWrongFeeRecipient;
        case duties::PreparationFault::kFeesBurned: return health::ProblemCode::kFeesBurned;
        case duties::PreparationFault::kFeeRecipientRejected: return health::ProblemCode::kFeeRecipientRejected;
        case duties::PreparationFault::kBuilderRejected: return health::ProblemCode::kBuilderRejected;
        case duties::PreparationFault::kOtherRejected: break;
    }
    return health::ProblemCode::kPreparationRejected;
}

}  // namespace

EngineReports::EngineReports(const duties::DutyParts& duty_parts, protection::QuorumClient& quorum, EngineChecks::Parts parts,
                             Sources sources)
    : parts_{std::move(parts)},
      sources_{std::move(sources)},
      preview_{duty_parts, quorum, parts_.validators, parts_.duties.attestation(),
               [this] {
                   const std::vector<RecentHead> heads = sources_.heads.all();
                   return heads.empty() ? Root{} : heads.front().root;
               }},
      probe_{duty_parts} {}

void EngineReports::on_report(const duties::SlotReport& report) {
    if (!report.adopted && !report.only_decided) last_report_ = report;
    checks_.on_report(report);
    // Without beacon nodes or protectors, duties in progress fail in many ways.
    const auto explains = [this](Check id) {
        return std::ranges::any_of(checks(), [id](const HealthCheck& check) {
            return !check.ok && (check.id == id || check.id == Check::kBeaconNodes || check.id == Check::kProtectors);
        });
    };
    sources_.recorder.on_report(report, explains);
    remember(report);
}

void EngineReports::on_duty_report(const duties::DutyReport& report) {
    if (report.block) sources_.safety.inclusion().expect_block(report.slot, *report.block);
    if (report.block) sources_.heads.on_own_block(*report.block);
    sources_.recorder.on_report(report);
    recent_duties_.push_front(report);
    if (recent_duties_.size() > kRecentMax) recent_duties_.pop_back();
}

std::vector<PublicKey> EngineReports::unsignable_keys() const {
    std::vector<PublicKey> keys = sources_.unsignable_keys ? sources_.unsignable_keys() : std::vector<PublicKey>{};
    const duties::AbsentKeys& absent = parts_.validators.absent();
    std::erase_if(keys, [&absent](const PublicKey& key) { return absent.contains(key); });
    for (const auto& [key, absence] : absent) keys.push_back(key);
    return keys;
}

void EngineReports::remember(const duties::SlotReport& report) {
    // What was only decided is over once it is caught up with.
    std::erase_if(recent_, [&report](const duties::SlotReport& old) {
        return report.caught_up && old.only_decided && old.slot == report.slot;
    });
    const auto place = std::ranges::find_if(recent_, [&report](const auto& old) { return old.slot <= report.slot; });
    // The record has the validators, and the status copies these reports.
    duties::SlotReport& kept = *recent_.insert(place, report);
    kept.published = {};
    for (auto& [reason, missed] : kept.missed) missed.validators = {};
    if (recent_.size() > kRecentMax) recent_.pop_back();
}

std::vector<duties::PreparationProblem> EngineReports::preparation_problems() const {
    std::vector<duties::PreparationProblem> problems = parts_.duties.proposal().problems();
    std::ranges::move(parts_.duties.notices().problems(), std::back_inserter(problems));
    std::ranges::stable_sort(problems, {}, &duties::PreparationProblem::fault);
    return problems;
}

HealthCheck EngineReports::check_preparation() const {
    const std::vector<duties::PreparationProblem> problems = preparation_problems();
    if (problems.empty()) return {Check::kPreparation, true, "fee recipients registered"};
    const std::string others = problems.size() > 1 ? " (and " + std::to_string(problems.size() - 1) + " more)" : "";
    return {
        .id = Check::kPreparation, .detail = problems.front().detail + others, .problem = problem_of(problems.front().fault)};
}

// A standby requests no blocks, so it cannot see a repair. An instance that took over for the block, and was refused too, shows
// that the fault is not the standby's alone.
std::optional<HealthCheck> EngineReports::check_refused_block() const {
    const std::optional<duties::RefusedBlock>& refused = parts_.duties.proposal().refused();
    if (!refused || refused->slot <= last_node_fault_ || sources_.peers != nullptr) return std::nullopt;
    const bool is_recent = current_epoch() <= parts_.nodes.spec().epoch_of(refused->slot) + kRefusalShownEpochs;
    if (!is_recent || last_slot_off_duty_ < refused->slot) return std::nullopt;
    return HealthCheck{.id = Check::kProposals,
                       .detail = "slot " + to_string(refused->slot) + ": " + refused->why,
                       .extent = Extent::kPartial,
                       .problem = health::ProblemCode::kBlockRefused};
}

std::vector<HealthCheck> EngineReports::checks() const {
    std::vector<HealthCheck> all = checks_.all();
    std::ranges::move(sources_.safety.checks(), std::back_inserter(all));
    const Slot slot = parts_.slots.slot_at(parts_.clock.now());
    const auto shows_node_fault = [](const HealthCheck& check) {
        return !check.ok && (check.id == Check::kBeaconNodes || check.id == Check::kExecutionClients);
    };
    // On duty, an old head may be the result of the failed proposals instead of their cause.
    const bool is_stuck = !sources_.on_duty() && OutcomeChecks::head_is_old({slot, false, sources_.heads.head_slot()});
    if (is_stuck || std::ranges::any_of(all, shows_node_fault)) last_node_fault_ = slot;
    const OutcomeChecks::Now now{slot, sources_.on_duty(), sources_.heads.head_slot(), preview_.expected(), last_node_fault_};
    std::ranges::move(outcomes_.all(now, sources_.recorder.window()), std::back_inserter(all));
    if (!now.on_duty) last_slot_off_duty_ = slot;
    HealthCheck& proposals = *std::ranges::find(all, Check::kProposals, &HealthCheck::id);
    if (std::optional<HealthCheck> refusal = check_refused_block(); refusal && (proposals.ok || !now.on_duty))
        proposals = std::move(*refusal);
    // The doppelganger wait is no fault, but an operator must learn that an instance on duty does not attest.
    const auto waits = [&](const auto& watched) {
        const bool late = watched.second < current_epoch() || sources_.safety.doppelganger().cannot_check();
        return late && parts_.validators.active_on_chain().contains(watched.first);
    };
    if (now.on_duty && std::ranges::any_of(sources_.safety.doppelganger().rule().watched(), waits)) {
        HealthCheck& missed = *std::ranges::find(all, Check::kMissedAttestations, &HealthCheck::id);
        HealthCheck wait = sources_.safety.doppelganger().check();
        if (std::exchange(missed.ok, false)) missed.planned_until = wait.planned_until;
        missed.detail = std::move(wait.detail);
        missed.cause = Check::kDoppelganger;
    }
    // The end of a wait starts no validator that is still pending.
    if (parts_.validators.held_back() == 0)
        std::ranges::find(all, Check::kDoppelganger, &HealthCheck::id)->planned_until.reset();
    all.push_back(check_preparation());
    all.push_back(sources_.watch.check());
    all.push_back(check_checkpoints(parts_.duties.disputes()));
    all.push_back(sources_.safety.halts().check(parts_.validators.active_on_chain()));
    if (sources_.peers != nullptr)
        all.push_back(sources_.peers->check(std::ranges::max(all, {}, &HealthCheck::planned_until).planned_until));
    std::optional<HealthCheck> signers = sources_.signers ? sources_.signers() : std::nullopt;
    if (signers) all.push_back(std::move(*signers));
    return all;
}

Progress EngineReports::progress() const {
    Progress progress;
    progress.heads = sources_.heads.all();
    const std::size_t keys = parts_.validators.keys().size();
    const std::vector<PublicKey> without_signer = unsignable_keys();
    progress.signable_keys = keys - std::min(keys, without_signer.size());
    // Waiting keys cannot sign. But evidence of another signer must not move duty away: a takeover would defeat the wait.
    const Doppelganger& waits = sources_.safety.doppelganger().rule();
    progress.waiting_keys = sources_.on_duty() ? waits.doubted() : 0;
    progress.signable_keys -= std::min(progress.signable_keys, waits.watched().size() - progress.waiting_keys);
    const Slot slot = parts_.slots.slot_at(parts_.clock.now());
    duty_keys_.update_seats(parts_.duties.sync_members(), parts_.nodes.spec().epoch_of(slot + 1));
    if (parts_.validators.known()) progress.duty_keys = duty_keys_.count(waits, without_signer, sources_.on_duty());
    const std::optional<duties::RefusedBlock>& refused = parts_.duties.proposal().refused();
    // The other nodes of a distributed validator supply the block.
    progress.block_refused =
        refused && refused->slot == slot && parts_.duties.proposal().due_at(slot) && sources_.peers == nullptr;
    progress.execution_suspected = checks_.needs_node_with(beacon::ExecutionFault::kSuspected);
    if (!sources_.on_duty()) return progress;
    const OutcomeWindow& window = sources_.recorder.window();
    progress.included = window.confirmed();
    const bool knows_duties =
        parts_.validators.active().empty() || parts_.duties.attester_duties().book().knows(current_epoch());
    if (sources_.recorder.sees_chain() && knows_duties) {
        progress.outcome = window.figure();
        // Exited validators have no attestations, but may still be in a sync committee.
        if (!progress.outcome && parts_.validators.active().empty() && window.sync_counts().due > 0)
            progress.outcome = Outcome{.sync = window.sync_counts()};
    }
    return progress;
}

void EngineReports::on_clock_set_back(Slot now) {
    const auto in_future = [now](const auto& report) { return report.slot > now; };
    std::erase_if(recent_, in_future);
    std::erase_if(recent_duties_, in_future);
    outcomes_.on_clock_set_back();
}

bool EngineReports::lacks_signers() const {
    return std::ranges::any_of(unsignable_keys(), [this](const PublicKey& key) { return has_duties(key); });
}

}  // namespace holdfast::validator
