#include "tests/world/claims.hpp"

#include <algorithm>
#include <array>
#include <bit>
#include <set>

#include "shared/base/json_tree.hpp"
#include "shared/base/time_text.hpp"
#include "tests/world/installation/hosts.hpp"
#include "tests/world/installation/layout.hpp"
#include "tests/world/installation/shell.hpp"
#include "tests/world/judge/facts.hpp"
#include "tests/world/machine_faults.hpp"
#include "tests/world/run.hpp"

namespace holdfast::world {

namespace {

enum class Claim : std::uint8_t { kNoAction, kFailoverReady, kRestartSafe, kPeersCanSign };
constexpr std::array kClaimNames{"action none", "failover ready", "restart safe", "peers can sign"};
constexpr std::uint64_t kClaimObservedSlots = kSlotsPerEpoch + kSlotsPerEpoch / 2;
constexpr std::size_t kClaimLostSlotsMax = 3;
constexpr const char* kClaimHeld = "made and held";
constexpr const char* kClaimNotMade = "not made";

struct ClaimTrial {
    Scenario scenario;
    Claim claim{};
    Time time{};
    std::size_t asked{0};
    std::uint64_t stopped{0};  // bit mask of the instances
    bool undisturbed{false};
};

// A standby cannot know whether its messages would be published, and the others are events rather than states.
bool can_be_observed(const Fault& fault) {
    using enum FaultKind;
    return std::ranges::count(
               std::array{kNoGossip, kPartialGossip, kNoPublish, kWrongRecipient, kReorg, kKillAtApproval, kConflicts},
               fault.kind) == 0;
}

// Nothing new happens after a drawn instant. The faults of that instant last, and have an outcome window to be noticed.
void freeze_conditions(ClaimTrial& trial) {
    Scenario& scenario = trial.scenario;
    const Time last = start_of(kFirstSlot) + start_of(mix(scenario.seed, 1) % (scenario.epochs * kSlotsPerEpoch * 10)) / 10;
    std::erase_if(scenario.faults, [last](const Fault& fault) { return fault.start >= last || is_byzantine(fault.kind); });
    std::erase_if(scenario.actions, [last](const Action& action) { return action.start >= last; });
    const auto lasts = [last](const Fault& fault) { return fault.end() > last && can_be_observed(fault); };
    trial.undisturbed = scenario.faults.empty() && scenario.actions.empty();
    trial.time = last + start_of(std::ranges::any_of(scenario.faults, lasts) ? 2 * kSlotsPerEpoch : 2);
    scenario.epochs = (slot_at(trial.time) + kClaimObservedSlots - kFirstSlot) / kSlotsPerEpoch + 1;
    for (Fault& fault : scenario.faults)
        fault.length =
            (lasts(fault) ? start_of(scenario.end_slot() + kTrailingSlots) : std::min(fault.end(), last)) - fault.start;
}

ClaimTrial draw_trial(const Scenario& original) {
    using enum FaultKind;
    ClaimTrial trial{original};
    freeze_conditions(trial);
    Scenario& scenario = trial.scenario;
    const auto draw = [&scenario](std::uint64_t which, std::uint64_t count) { return mix(scenario.seed, which) % count; };
    const auto act = [&](FaultKind kind, std::uint64_t after, std::uint64_t slots) {
        scenario.faults.push_back({kind, trial.stopped, trial.time + kSlotTime / 10 + start_of(after), start_of(slots)});
    };
    trial.asked = draw(2, scenario.instances());
    if (scenario.is_cluster()) {
        trial.claim = Claim::kPeersCanSign;
        for (std::uint64_t i = 3; std::cmp_less(std::popcount(trial.stopped), scenario.peers - scenario.peer_threshold()); ++i)
            trial.stopped |= bit_of(draw(i, scenario.peers));
    } else if (scenario.instances() == kInstances && scenario.shared == 0) {
        trial.claim = static_cast<Claim>(draw(3, 3));
        trial.stopped = bit_of(trial.claim == Claim::kRestartSafe ? trial.asked : draw(4, 4) / 3);
    }
    if (trial.claim == Claim::kRestartSafe) {
        act(kStop, 0, kSlotsPerEpoch);
        if (scenario.installed != 0) act(kPowerCut, 2, kSlotsPerEpoch - 2);
    } else if (trial.claim != Claim::kNoAction) {
        act(scenario.installed != 0 ? kPowerCut : kPowerOff, 0, 4 * kSlotsPerEpoch);
    }
    return trial;
}

Task<void> read_claims(Shell& shell, const ClaimTrial& trial, Json::Value& status) {
    co_await shell.wait(trial.time - shell.world().now());
    const std::string url = instance_url(shell.world(), trial.asked) + "/status";
    const net::HttpResponse response = co_await shell.request("GET", url);
    if (const Result<Json::Value> parsed = parse_object(response.body); parsed && response.ok()) status = parsed.value();
    shell.world().trace("CLAIM", trial.scenario.name(trial.asked) + ": " + json_line(part(status, "verdict")) +
                                     json_line(part(status, "restart")));
}

bool counts_remaining_peers(const ClaimTrial& trial, const Json::Value& status) {
    for (const Json::Value& check : items(part(status, "checks"))) {
        if (text_in(check, "name") != "cluster_nodes") continue;
        for (std::size_t peer = 0; peer < trial.scenario.peers; ++peer) {
            const bool unable = text_in(check, "detail").find("node " + std::to_string(peer) + ":") != std::string::npos;
            if (unable && (trial.stopped & bit_of(peer)) == 0) return false;
        }
        return bool_in(check, "ok");
    }
    return false;
}

bool makes_claim(const ClaimTrial& trial, const Json::Value& status) {
    const Json::Value& verdict = part(status, "verdict");
    switch (trial.claim) {
        case Claim::kNoAction: return verdict.isObject() && text_in(verdict, "action").empty();
        case Claim::kFailoverReady: return bool_in(verdict, "failover_ready");
        case Claim::kRestartSafe: return bool_in(part(status, "restart"), "safe_now");
        case Claim::kPeersCanSign: return counts_remaining_peers(trial, status);
    }
    return false;
}

// "Action: none" speaks for all installed keys. The other claims say that those which attest will go on.
std::set<std::uint64_t> promised_keys(const ClaimTrial& trial, const Recording& recording) {
    std::set<std::uint64_t> keys;
    for (const Recording::Duty& duty : recording.duties) {
        if (duty.proposal || duty.slot + 1 >= slot_at(trial.time)) continue;
        keys.erase(duty.key);
        if (duty.done || trial.claim == Claim::kNoAction || trial.claim == Claim::kPeersCanSign) keys.insert(duty.key);
    }
    if (trial.scenario.is_cluster()) return keys;
    const Scenario complete = with_effects(trial.scenario);
    const Facts facts{complete, recording};
    std::erase_if(keys, [&](std::uint64_t index) {
        const KeyHistory::State& key = facts.keys.at(index, slot_at(trial.time));
        return (!key.loaded[0] && !key.loaded[1]) || (trial.claim != Claim::kNoAction && !key.permitted());
    });
    return keys;
}

// Returns kClaimHeld, another outcome to count, or a violation, which alone contains a colon.
std::string evaluate_claim(const ClaimTrial& trial, const Json::Value& status, const Recording& recording) {
    const std::string failed = std::string{"claim: "} + kClaimNames.at(static_cast<std::size_t>(trial.claim)) + ": " +
                               trial.scenario.name(trial.asked) + " at " + time_text(trial.time);
    if (!makes_claim(trial, status)) {
        const bool may_be_busy = trial.claim == Claim::kRestartSafe && bool_in(status, "on_duty");
        return trial.undisturbed && !may_be_busy ? failed + " does not make it, although nothing has happened" : kClaimNotMade;
    }
    std::uint64_t first = slot_at(trial.time) + 1;
    const std::uint64_t end = first + kClaimObservedSlots;
    if (const Result<WallTime> stated = parse_time(text_in(part(status, "verdict"), "signing_from")))
        first = std::max(first, slot_at(stated.value() - kGenesis));
    const std::set<std::uint64_t> keys = promised_keys(trial, recording);
    std::set<std::uint64_t> due;
    std::set<std::uint64_t> lost;
    for (const Recording::Duty& duty : recording.duties) {
        if (duty.slot < first || duty.slot >= end || !keys.contains(duty.key)) continue;
        due.insert(duty.slot);
        if (!duty.done) lost.insert(duty.slot);
    }
    if (due.size() <= kClaimLostSlotsMax) return "made, with too few duties to test it";
    if (lost.size() <= kClaimLostSlotsMax) return kClaimHeld;
    return failed + ", but duties were lost in " + std::to_string(lost.size()) + " of " + std::to_string(due.size()) +
           " slots: " + to_text(trial.scenario);
}

}  // namespace

Judgement judge_claim(const Scenario& scenario, bool trace) {
    const ClaimTrial trial = draw_trial(scenario);
    Json::Value status;
    RunOptions options{.trace = trace};
    options.add_parts = [&](World& world) {
        auto& shell = world.add<Shell>();
        shell.spawn(read_claims(shell, trial, status));
    };
    const auto evaluate = [&](const Recording& recording) { return evaluate_claim(trial, status, recording); };
    const std::string outcome = run_scenario(trial.scenario, evaluate, options);
    if (outcome.find(':') != std::string::npos) return {outcome, {}};
    return {"", {{kClaimNames.at(static_cast<std::size_t>(trial.claim)) + (": " + outcome), 1}}};
}

}  // namespace holdfast::world
