#include "tests/world/claims/trial.hpp"

#include <iomanip>
#include <sstream>

#include "tests/world/draws.hpp"

namespace holdfast::world {

namespace {

constexpr Time kTimeToNotice = start_of(16);
// Covers the observation of a claim, except with few validators.
constexpr Time kTimeToScheduledRepair = start_of(24);
constexpr std::uint64_t kTrialEpochsMax = 20;

bool is_among(FaultKind kind, std::initializer_list<FaultKind> kinds) { return std::ranges::count(kinds, kind) != 0; }

// The others are events rather than states, or cause a loss that is too small or too rare for a short trial.
bool can_last(const Scenario& scenario, FaultKind kind) {
    using enum FaultKind;
    if (scenario.is_cluster() && kind == kNoGossip) return false;
    return !is_among(kind, {kPartialGossip, kNoPublish, kWrongRecipient, kReorg, kKillAtApproval, kConflicts, kHalt});
}

// The world schedules the end of these before the run begins.
bool has_scheduled_repair(FaultKind kind) {
    using enum FaultKind;
    return is_among(kind, {kDiskLost, kLoseDisk, kRestoreDisk, kLoseData, kRestoreData, kEmptyFile, kMissingFile, kClone,
                           kSecondInstallation});
}

// Lost attestations show only after two were due.
Time time_to_notice(const Scenario& scenario, FaultKind kind) {
    const bool rare = kind == FaultKind::kNoGossip && scenario.active_keys() < scenario.epoch_slots();
    return rare ? 3 * scenario.epoch_time() + start_of(4) : kTimeToNotice;
}

}  // namespace

std::string to_text(const ClaimTrial& trial) {
    std::ostringstream out;
    out << to_text(trial.scenario) << " instant=" << std::setprecision(9)
        << std::chrono::duration<double>{trial.instant} / kSlotTime;
    if (trial.claim) out << " claim=" << name_of(*trial.claim);
    if (trial.target) out << " target=" << *trial.target;
    return out.str();
}

std::optional<ClaimTrial> parse_claim_trial(const std::string& text) {
    constexpr double kSlotMax = 100'000;
    ClaimTrial trial;
    std::string rest;
    std::istringstream words{text};
    for (std::string word; words >> word;) {
        std::istringstream value{word.substr(word.find('=') + 1)};
        if (word.starts_with("instant=")) {
            double slot = 0;
            if (!(value >> slot) || !value.eof() || slot < 1 || slot > kSlotMax) return std::nullopt;
            trial.instant = std::chrono::round<std::chrono::milliseconds>(kSlotTime * slot);
        } else if (word.starts_with("target=")) {
            if (!(value >> trial.target.emplace()) || !value.eof()) return std::nullopt;
        } else if (word.starts_with("claim=")) {
            const auto* const name = std::ranges::find(kClaimNames, value.view());
            if (name == kClaimNames.end()) return std::nullopt;
            trial.claim = static_cast<Claim>(name - kClaimNames.begin());
        } else {
            rest.append(" ").append(word);
        }
    }
    const std::optional<Scenario> scenario = parse_scenario(rest);
    if (!scenario) return std::nullopt;
    trial.scenario = *scenario;
    if (trial.instant == Time{}) trial.instant = claim_trial_of(*scenario).instant;
    const std::size_t targets = trial.claim == Claim::kProtectionWait ? scenario->protectors : scenario->instances();
    if (trial.instant < start_of(scenario->first_slot()) || trial.target >= targets) return std::nullopt;
    return trial;
}

// Shortly after a fault begins or ends, or after an action.
ClaimTrial claim_trial_of(Scenario scenario) {
    std::vector<Time> events;
    for (const Fault& fault : scenario.faults) events.insert(events.end(), {fault.start, fault.start, fault.end()});
    for (const Action& action : scenario.actions) events.push_back(action.start);
    std::erase_if(events, [&scenario](Time time) { return time >= start_of(scenario.end_slot()); });
    if (events.empty()) events.push_back(start_of(scenario.first_slot()));
    Draws draws{mix(scenario.seed, 1)};
    const Time event = events.at(draws.between(0, events.size() - 1));
    return {std::move(scenario), event + kTick + draws.slots(0, 3)};
}

LastingConditions lasting_conditions(const ClaimTrial& trial) {
    Scenario scenario = trial.scenario;
    const Time instant = trial.instant;
    std::erase_if(scenario.faults,
                  [instant](const Fault& fault) { return fault.start >= instant || is_byzantine(fault.kind); });
    std::erase_if(scenario.actions, [instant](const Action& action) { return action.start >= instant; });
    const auto lasts = [&](const Fault& fault) { return fault.end() > instant && can_last(scenario, fault.kind); };
    Time noticed = instant + start_of(2);
    for (const Fault& fault : scenario.faults) {
        if (lasts(fault)) noticed = std::max(noticed, instant + time_to_notice(scenario, fault.kind));
    }
    // This action destroys all machines some slots after its start.
    for (const Action& action : scenario.actions) {
        if (action.kind == ActionKind::kBackupRestore)
            noticed = std::max(noticed, action.start + start_of(action.amount) + kTimeToNotice);
    }
    scenario.epochs = scenario.epoch_of(slot_at(noticed) + scenario.outcome_window() - scenario.first_slot()) + kTrialEpochsMax;
    for (Fault& fault : scenario.faults) {
        const Time repair = has_scheduled_repair(fault.kind) ? noticed + kTimeToScheduledRepair : start_of(scenario.end_slot());
        fault.length = (lasts(fault) ? repair : std::min(fault.end(), instant)) - fault.start;
    }
    return {std::move(scenario), noticed};
}

}  // namespace holdfast::world
