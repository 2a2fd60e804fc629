#include "tests/world/claims.hpp"

#include <algorithm>
#include <array>
#include <bit>
#include <set>
#include <sstream>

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

enum class Claim : std::uint8_t {
    kNoAction,
    kRestartSafe,
    kFailoverReady,
    kProtectorsReady,
    kNoSingleFailure,
    kPeersCanSign,
    kClusterTest
};
constexpr std::array kClaimNames{"action none",       "restart safe",   "failover ready",  "protection wait",
                                 "no single failure", "peers can sign", "distributed test"};
constexpr std::uint64_t kClaimObservedSlots = kSlotsPerEpoch + kSlotsPerEpoch / 2;
constexpr std::size_t kClaimLostSlotsMax = 3;
constexpr const char* kClaimHeld = "made and held";
constexpr const char* kClaimNotMade = "not made";
constexpr const char* kClaimWhileStopped = ", while nothing was said to be signed";

struct ClaimTrial {
    Scenario scenario;
    Claim claim{};
    Time time{};
    std::size_t asked{0};
    std::uint64_t stopped{0};  // bit mask of the instances
    bool undisturbed{false};
};

// What the operator was told, and what came of the advice.
struct Told {
    Json::Value status;
    bool command_passed{false};  // for a claim that a command makes
    std::string advised{};       // the command that the operator ran because `Action` named it
    Json::Value later{};         // the status after that
};

// A standby cannot know whether its messages would be published, and the others are events rather than states.
// A protector cannot know what becomes of its responses.
bool can_be_observed(const Fault& fault, Claim claim) {
    using enum FaultKind;
    if (claim == Claim::kProtectorsReady && fault.kind == kLoseResponses) return false;
    return std::ranges::count(std::array{kNoGossip, kLostSync, kPartialGossip, kNoPublish, kWrongRecipient, kReorg,
                                         kKillAtApproval, kConflicts},
                              fault.kind) == 0;
}

// Nothing new happens after a drawn instant. The faults of that instant last, and have an outcome window to be noticed.
void freeze_conditions(ClaimTrial& trial) {
    Scenario& scenario = trial.scenario;
    const Time last = start_of(kFirstSlot) + start_of(mix(scenario.seed, 1) % (scenario.epochs * kSlotsPerEpoch * 10)) / 10;
    std::erase_if(scenario.faults, [last](const Fault& fault) { return fault.start >= last || is_byzantine(fault.kind); });
    std::erase_if(scenario.actions, [last](const Action& action) { return action.start >= last; });
    const auto lasts = [&](const Fault& fault) { return fault.end() > last && can_be_observed(fault, trial.claim); };
    trial.undisturbed = scenario.faults.empty() && scenario.actions.empty();
    trial.time = last + start_of(std::ranges::any_of(scenario.faults, lasts) ? 2 * kSlotsPerEpoch : 2);
    scenario.epochs = (slot_at(trial.time) + kClaimObservedSlots - kFirstSlot) / kSlotsPerEpoch + 1;
    for (Fault& fault : scenario.faults)
        fault.length =
            (lasts(fault) ? start_of(scenario.end_slot() + kTrailingSlots) : std::min(fault.end(), last)) - fault.start;
}

Claim draw_claim(const Scenario& scenario) {
    using enum Claim;
    std::vector claims{kNoAction};
    if (scenario.is_cluster()) {
        claims = {kPeersCanSign, kClusterTest};
    } else if (scenario.shared == 0) {
        claims.push_back(kRestartSafe);
        if (scenario.instances() == kInstances) claims.push_back(kFailoverReady);
        if (scenario.protectors > scenario.quorum()) claims.push_back(kProtectorsReady);
        if (scenario.installed != 0 && claims.size() == 4) claims.push_back(kNoSingleFailure);
    }
    return claims.at(mix(scenario.seed, 3) % claims.size());
}

ClaimTrial draw_trial(const Scenario& original) {
    using enum FaultKind;
    ClaimTrial trial{original, draw_claim(original)};
    freeze_conditions(trial);
    Scenario& scenario = trial.scenario;
    const auto draw = [&scenario](std::uint64_t which, std::uint64_t count) { return mix(scenario.seed, which) % count; };
    const auto act = [&](FaultKind kind, std::uint64_t targets, std::uint64_t slots = 4 * kSlotsPerEpoch,
                         std::uint64_t after = 0) {
        scenario.faults.push_back({kind, targets, trial.time + kSlotTime / 10 + start_of(after), start_of(slots)});
    };
    const FaultKind power = scenario.installed != 0 ? kPowerCut : kPowerOff;
    trial.asked = draw(2, scenario.instances());
    switch (trial.claim) {
        case Claim::kNoAction: break;
        case Claim::kRestartSafe:
            // Without another instance, the claim covers only a short restart.
            act(kStop, bit_of(trial.asked), scenario.instances() == 1 ? 1 : kSlotsPerEpoch);
            if (scenario.installed != 0 && scenario.instances() > 1) act(kPowerCut, bit_of(trial.asked), kSlotsPerEpoch - 2, 2);
            break;
        case Claim::kFailoverReady: act(power, bit_of(draw(4, 4) / 3)); break;
        case Claim::kProtectorsReady:
            trial.stopped = bit_of(draw(4, scenario.protectors));
            trial.asked = draw(4, scenario.protectors) % scenario.instances();
            act(scenario.installed != 0 ? kPowerCut : kProtectorDown, trial.stopped, kSlotsPerEpoch);
            break;
        case Claim::kNoSingleFailure: {
            const std::size_t machine = draw(4, scenario.protectors);
            const std::size_t next = (machine + 1) % scenario.protectors;
            const std::array<std::pair<FaultKind, std::uint64_t>, 5> failures{
                {{kPowerCut, bit_of(machine)},
                 {kProtectorDown, bit_of(machine)},
                 {kKill, bit_of(draw(4, kInstances))},
                 {kNodeDown, bit_of(draw(4, scenario.node_count()))},
                 {kCutLinks, link_bit(machine, next) | link_bit(next, machine)}}};
            const auto [kind, targets] = failures.at(draw(5, failures.size()));
            act(kind, targets);
            break;
        }
        case Claim::kPeersCanSign:
        case Claim::kClusterTest:
            for (std::uint64_t i = 4; std::cmp_less(std::popcount(trial.stopped), scenario.peers - scenario.peer_threshold());
                 ++i)
                trial.stopped |= bit_of(draw(i, scenario.peers));
            act(power, trial.stopped, 4 * kSlotsPerEpoch, trial.claim == Claim::kClusterTest ? 1 : 0);
    }
    return trial;
}

std::string claim_cluster_option(const World& world) {
    return " --cluster " + (directory_of(world, operator_machine(world)) / "etc/cluster.toml").string();
}

// The repair that `Action` names, if a command is all that it takes: the advice says to remove the cause first.
std::string advised_command(const World& world, const ClaimTrial& trial, const Json::Value& status) {
    const std::string action = text_in(part(status, "verdict"), "action");
    const auto names = [&action](const char* command) { return action.find(command) != std::string::npos; };
    if (names("holdfast resume"))
        return "resume --socket " + (directory_of(world, world.instance_machine(trial.asked)) / "control.sock").string();
    if (std::ranges::any_of(trial.scenario.faults, [&trial](const Fault& fault) { return fault.end() > trial.time; }))
        return {};
    if (names("holdfast protection lift")) return "protection halts" + claim_cluster_option(world);
    // That advice is for missing records. After a split, real ones lock the keys out.
    if (names("holdfast protection complete") && trial.scenario.find_split(Time{}, trial.time) == nullptr)
        return "protection complete --all --nothing-missing" + claim_cluster_option(world);
    return {};
}

Task<Json::Value> read_status(Shell& shell, const ClaimTrial& trial) {
    const std::string url = instance_url(shell.world(), trial.asked) + "/status";
    const net::HttpResponse response = co_await shell.request("GET", url);
    const Result<Json::Value> parsed = parse_object(response.body);
    const Json::Value status = parsed && response.ok() ? parsed.value() : Json::Value{};
    shell.world().trace("CLAIM", trial.scenario.name(trial.asked) + ": " + json_line(part(status, "verdict")) +
                                     json_line(part(status, "restart")));
    co_return status;
}

Task<void> read_claims(Shell& shell, const ClaimTrial& trial, Told& told) {
    World& world = shell.world();
    co_await shell.wait(trial.time - world.now());
    told.status = co_await read_status(shell, trial);
    Machine& asked = world.instance_machine(trial.asked);
    std::string command;
    if (trial.claim == Claim::kNoAction) command = told.advised = advised_command(world, trial, told.status);
    if (trial.claim == Claim::kProtectorsReady) command = "protection wait --wait 0s" + claim_cluster_option(world);
    if (trial.claim == Claim::kClusterTest && told.status.isObject())
        command = "distributed test " + (directory_of(world, asked) / "etc/node").string();
    if (command.empty()) co_return;
    Machine& machine = command.starts_with("protection") ? operator_machine(world) : asked;
    const Shell::Output output = co_await shell.run(machine, command);
    told.command_passed = output.ok();
    if (told.advised.empty()) co_return;
    if (command.starts_with("protection halts")) {
        constexpr std::size_t kKeyLength = 98;
        command = "protection lift --all" + claim_cluster_option(world);
        co_await shell.run(machine, command);
        command = "protection lift" + claim_cluster_option(world);
        std::istringstream words{output.text};
        for (std::string word; words >> word;) command += word.size() == kKeyLength && word.starts_with("0x") ? " " + word : "";
        co_await shell.run(machine, command);
    }
    co_await shell.wait(start_of(kClaimLostSlotsMax));
    told.later = co_await read_status(shell, trial);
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

bool makes_claim(const ClaimTrial& trial, const Told& told) {
    const Json::Value& status = told.status;
    const Json::Value& verdict = part(status, "verdict");
    switch (trial.claim) {
        case Claim::kNoAction: return verdict.isObject() && text_in(verdict, "action").empty();
        case Claim::kProtectorsReady:
            // The operator may have chosen a quorum that needs every protector.
            if (const Json::Value& all = part(status, "protectors");
                all.isObject() && part(all, "members").size() <= number_in(all, "quorum"))
                return false;
            // It says nothing of a failover, so the operator reboots no machine that is on duty.
            return told.command_passed && (trial.scenario.installed == 0 || trial.stopped != bit_of(trial.asked) ||
                                           (status.isObject() && !bool_in(status, "on_duty")));
        case Claim::kClusterTest: return told.command_passed;
        // `holdfast check` needs the files of `holdfast setup`, which the world lacks. It makes this claim at most when the
        // status makes the next.
        case Claim::kNoSingleFailure:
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
        if (duty.done || trial.claim == Claim::kNoAction || trial.scenario.is_cluster()) keys.insert(duty.key);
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

// Then the duties go on there, and nothing can tell the instances that the branch is invalid.
bool all_follow_invalid_branch(const ClaimTrial& trial) {
    const Scenario& scenario = trial.scenario;
    for (std::size_t instance = 0; instance < scenario.instances(); ++instance) {
        const auto is_split = [&](std::size_t node) {
            const Fault* split = scenario.find_split(trial.time, trial.time);
            return split != nullptr && split->hits(node);
        };
        const bool remains = !scenario.is_cluster() || (trial.stopped & bit_of(instance)) == 0;
        if (remains &&
            std::cmp_less(std::ranges::count_if(scenario.nodes_of(instance), is_split), scenario.threshold(instance)))
            return false;
    }
    return true;
}

// Empty if the problem that `Action` named is gone.
std::string remaining_problem(const Told& told) {
    const std::string action = text_in(part(told.status, "verdict"), "action");
    for (const Json::Value& problem : items(part(told.later, "problems"))) {
        if (action.starts_with(text_in(problem, "what"))) return json_line(problem);
    }
    return {};
}

// Returns kClaimHeld, another outcome to count, or a violation, which alone contains a colon.
std::string evaluate_claim(const ClaimTrial& trial, const Told& told, const Recording& recording) {
    const Json::Value& status = told.status;
    const std::string failed = std::string{"claim: "} + kClaimNames.at(static_cast<std::size_t>(trial.claim)) + ": " +
                               trial.scenario.name(trial.asked) + " at " + time_text(trial.time);
    if (!told.advised.empty()) {
        const std::string problem = remaining_problem(told);
        return problem.empty() ? "a command was named, and it ended the problem"
                               : failed + " advised " + told.advised + ", which left " + problem;
    }
    if (!makes_claim(trial, told)) {
        const bool may_be_busy = (trial.claim == Claim::kRestartSafe || told.command_passed) && bool_in(status, "on_duty");
        return trial.undisturbed && !may_be_busy ? failed + " does not make it, although nothing has happened" : kClaimNotMade;
    }
    if (trial.claim == Claim::kFailoverReady) {
        const Scenario complete = with_effects(trial.scenario);
        const std::string payment = judge_payments(Facts{complete, recording});
        if (payment.starts_with("paid: wrong fee recipient")) return failed + ", but " + payment;
    }
    if (all_follow_invalid_branch(trial)) return "made, on an invalid branch that all follow";
    const bool names_only_a_gap = text_in(part(status, "restart"), "sentence").find("instance") == std::string::npos;
    if (trial.claim == Claim::kRestartSafe && trial.scenario.instances() > 1 && bool_in(status, "on_duty") && names_only_a_gap)
        return "made, for a shorter time than the trial takes";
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
    const bool stopped = text_in(part(status, "verdict"), "signing_text").starts_with("NO:");
    return failed + (stopped ? kClaimWhileStopped : "") + ", but duties were lost in " + std::to_string(lost.size()) + " of " +
           std::to_string(due.size()) + " slots: " + to_text(trial.scenario);
}

std::string run_trial(const ClaimTrial& trial, bool trace) {
    Told told;
    RunOptions options{.trace = trace};
    options.add_parts = [&](World& world) {
        auto& shell = world.add<Shell>();
        shell.spawn(read_claims(shell, trial, told));
    };
    const auto evaluate = [&](const Recording& recording) { return evaluate_claim(trial, told, recording); };
    return run_scenario(trial.scenario, evaluate, options);
}

// The operator was told that nothing is signed, and a run without the reboot confirms it on the chain.
bool reboot_changes_nothing(ClaimTrial trial, const std::string& outcome) {
    if (trial.claim != Claim::kRestartSafe && trial.claim != Claim::kProtectorsReady) return false;
    if (outcome.find(kClaimWhileStopped) == std::string::npos) return false;
    std::erase_if(trial.scenario.faults, [&trial](const Fault& fault) { return fault.start > trial.time; });
    return run_trial(trial, false).find(kClaimWhileStopped) != std::string::npos;
}

}  // namespace

Judgement judge_claim(const Scenario& scenario, bool trace) {
    const ClaimTrial trial = draw_trial(scenario);
    std::string outcome = run_trial(trial, trace);
    if (reboot_changes_nothing(trial, outcome)) outcome = "made, after signing had stopped";
    if (outcome.find(':') != std::string::npos) return {outcome, {}};
    return {"", {{kClaimNames.at(static_cast<std::size_t>(trial.claim)) + (": " + outcome), 1}}};
}

}  // namespace holdfast::world
