#include "healthcheck/page/causes.hpp"

#include <algorithm>
#include <array>
#include <string>
#include <tuple>
#include <utility>

#include "shared/net/url.hpp"

namespace holdfast::healthcheck {

namespace {

using page::Problem;

constexpr Duration kFirstSamplesWait = std::chrono::seconds{10};
// A conflicting record is refused up to the next epoch, and the check remembers a refusal for one more.
constexpr int kRefusalEpochs = 3;

// Lists of kinds have a space on both sides of each.
std::size_t position_in(std::string_view kinds, std::string_view kind) { return kinds.find(" " + std::string{kind} + " "); }
bool is_among(std::string_view kinds, std::string_view kind) { return position_in(kinds, kind) != std::string_view::npos; }

// Among equally urgent problems, an operator should look at them in this order. "*" stands for all others.
constexpr std::string_view kKindOrder =
    " chain_split alarm slashing halts checkpoints pause machine clock beacon_nodes chain_head pair_chain behind protectors "
    "peer_link unresponsive * standby peer not_ready peer_protectors protector beacon_node certificate suspended_process "
    "missed_duties ";

struct Explanation {
    std::string_view causes;
    std::string_view effects;
    bool same_machine;
};

constexpr std::array kExplanations{
    Explanation{" beacon_nodes chain_head behind clock protectors remote_signers signer duties forks ",
                " last_duties inclusion missed_attestations sync_committee missed_duties not_ready standby peer ", true},
    Explanation{" beacon_nodes chain_head behind ", " head_events all_duties preparation validators proposals ", true},
    Explanation{" beacon_nodes chain_head clock pair_chain chain_split ", " behind ", true},
    Explanation{" chain_split checkpoints halts locked_out refusals doppelganger last_duties inclusion missed_attestations "
                "sync_committee proposals suspended_process ",
                " missed_duties peer ", true},
    Explanation{" configuration pair_chain ", " not_ready standby ", false},
    Explanation{" chain_split ", " pair_chain ", false},
    Explanation{" machine unresponsive peer_link ", " keymanager standby ", false},
    Explanation{" machine ", " protector ", true},
    Explanation{" protectors ", " protector peer_protectors ", false},
};

bool explains(const Problem& cause, const Problem& effect) {
    if (cause.planned || effect.planned) return false;
    // Two protectors with one name are a fault of their own.
    if (effect.id == "protector" && effect.urgent) return false;
    const bool covers = cause.machine.empty() || cause.machine == kBothMachines || cause.machine == effect.machine;
    return std::ranges::any_of(kExplanations, [&](const Explanation& row) {
        return (covers || !row.same_machine) && is_among(row.causes, kind_of(cause)) && is_among(row.effects, kind_of(effect));
    });
}

void merge_shared_problems(std::vector<Problem>& problems) {
    std::vector<Problem> merged;
    for (Problem& problem : problems) {
        const auto own = std::ranges::find_if(merged, [&problem](const Problem& first) {
            return first.id != problem.id && kind_of(first) == kind_of(problem) && first.what == problem.what;
        });
        if (own != merged.end()) {
            own->urgent = own->urgent || problem.urgent;
            if (own->machine != problem.machine) own->machine = kBothMachines;
            if (own->detail == problem.detail || problem.planned) continue;
            problem.consequence = true;
        }
        merged.push_back(std::move(problem));
    }
    problems = std::move(merged);
}

std::pair<const char*, const char*> describe_fitness(beacon::Fitness fitness) {
    using enum beacon::Fitness;
    switch (fitness) {
        case kOptimistic:
            return {"the execution client is offline or not synced", "Start the execution client, or let it finish syncing."};
        case kUnreachable:
            return {"the beacon node does not respond", "Start the beacon node, or repair the connection to it."};
        case kBehind:
            return {"the beacon node is not synced",
                    "Let it sync. If it makes no progress, check its execution client and its Internet connection."};
        case kForeign: return {"the beacon node is on another network", "Correct its network, or the option `beacon-nodes`."};
        case kFailing: return {"the beacon node returns errors", "Check the logs of the consensus and execution clients."};
        default: return {"", ""};
    }
}

// Only the detail, written in beacon/node_watch.cpp, tells the causes of kFailing apart.
std::pair<const char*, const char*> describe_node_fault(const beacon::NodeState& node) {
    if (node.fitness != beacon::Fitness::kFailing) return describe_fitness(node.fitness);
    if (node.detail == "it has lost all its peers")
        return {"the beacon node has no peers", "Check its Internet connection, and that no firewall blocks its P2P port."};
    return describe_fitness(node.detail.starts_with("it is syncing") ? beacon::Fitness::kBehind : node.fitness);
}

// SlashingDetection::check() appends any other stop after a semicolon.
bool is_only_denied_slashing(const CheckState& check) {
    return check.detail.starts_with("stopped for two epochs") && check.detail.find(';') == std::string::npos;
}

bool moved_between_branches(const HealthDocument& health, WallTime first_sample, WallTime after) {
    const auto was_split = [&](const CheckState& check) {
        return check.is(Check::kPairChain) && (!check.ok || check.since > std::max(first_sample, after));
    };
    return health.on_duty && health.since > after && std::ranges::any_of(health.checks, was_split) &&
           find_failing(health.checks, Check::kHalts) == nullptr;
}

}  // namespace

Problem explain_nodes(std::span<const beacon::NodeState> nodes) {
    const health::CheckRow& row = health::row_of(Check::kBeaconNodes);
    const bool several = std::ranges::count(nodes, false, &beacon::NodeState::removed) > 1;
    Problem problem;
    for (const beacon::NodeState& node : nodes) {
        const auto [what, advice] = describe_node_fault(node);
        if (node.removed || *what == '\0') continue;
        problem.what = several ? row.what : what;
        problem.detail += (problem.detail.empty() ? "" : "; ") + net::redact(node.url) + ": " + node.detail;
        if (problem.advice.find(advice) != std::string::npos) continue;
        if (several) problem.advice += (problem.advice.empty() ? "At " : " At ") + net::redact(node.url) + ", " + what + ". ";
        problem.advice += advice;
    }
    return problem;
}

void explain_checks(HealthDocument& health, std::span<const beacon::NodeState> nodes, WallTime now, Duration epoch) {
    if (health.checks.empty()) return;
    const WallTime first_sample = std::ranges::min_element(health.checks, {}, &CheckState::since)->since;
    for (CheckState& check : health.checks) {
        if (check.ok) continue;
        const bool is_new = check.since == first_sample && now >= first_sample && now < first_sample + kFirstSamplesWait;
        if (check.is(Check::kBeaconNodes)) {
            Problem problem = explain_nodes(nodes);
            if (problem.what.empty()) continue;
            check.summary = std::move(problem.what);
            check.remedy = std::move(problem.advice);
        } else if (is_new && (check.is(Check::kDutyLoop) || check.is(Check::kDuties) || check.is(Check::kAllDuties))) {
            check.summary = "the instance has just started";
            check.planned_until = first_sample + kFirstSamplesWait;
            check.remedy.clear();
        } else if (check.is(Check::kSlashing) && is_only_denied_slashing(check)) {
            check.summary = "one beacon node reports a slashing that another denies";
            check.remedy =
                "Look the validator up in a block explorer. If it is not slashed, it signs again after two epochs; check the "
                "beacon node that the log names. If it is, find and stop the other client.";
        } else if (check.is(Check::kMissedAttestations) && !health.on_duty) {
            check.summary = "attestations were lost before the other instance took over";
        } else if (check.is(Check::kRefusals) && moved_between_branches(health, first_sample, now - kRefusalEpochs * epoch)) {
            check.summary = "the protectors refuse attestations after duty moved between branches";
            check.remedy =
                "The other instance has already attested on its own branch, so this ends within three epochs. Check that both "
                "beacon nodes now follow the same chain.";
        }
    }
}

std::string_view kind_of(const Problem& problem) { return std::string_view{problem.id}.substr(problem.id.find('/') + 1); }

bool concerns_installation(std::string_view kind) {
    return is_among(
        " chain_split alarm slashing halts checkpoints pause pair_chain configuration locked_out refusals doppelganger "
        "cluster_nodes ",
        kind);
}

void rank_problems(std::vector<Problem>& problems) {
    merge_shared_problems(problems);
    for (Problem& effect : problems) {
        for (Problem& cause : problems) {
            if (!explains(cause, effect)) continue;
            effect.consequence = true;
            cause.urgent = cause.urgent || effect.urgent;
        }
    }
    std::ranges::stable_sort(problems, {}, [](const Problem& problem) {
        const std::size_t rank = position_in(kKindOrder, is_among(kKindOrder, kind_of(problem)) ? kind_of(problem) : "*");
        return std::tuple{rank > 0, problem.planned, problem.consequence, !problem.urgent, rank, problem.machine};
    });
}

}  // namespace holdfast::healthcheck
