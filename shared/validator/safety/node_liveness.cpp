#include "shared/validator/safety/node_liveness.hpp"

#include <algorithm>
#include <optional>
#include <utility>
#include <vector>

#include "shared/base/log.hpp"
#include "shared/beacon/clients/consensus_clients.hpp"
#include "shared/signing/safety_rule.hpp"

namespace holdfast::validator {

// A node that is stuck or syncing sees no attestations, whatever it says about itself.
bool NodeLiveness::has_followed(const beacon::NodeState& node, Epoch epoch) const {
    const std::uint64_t quarter = std::max<std::uint64_t>(1, nodes_.spec().slots_per_epoch() / 4);
    const bool reached = node.head_slot + quarter >= nodes_.spec().first_slot(epoch + 1);
    return !node.syncing && (reached || !in_force(SafetyRule::kSilenceNeedsCurrentHead));
}

bool NodeLiveness::followed(Epoch epoch) const {
    const auto counts = [&](const beacon::NodeState& node) { return has_followed(node, epoch); };
    return static_cast<std::size_t>(std::ranges::count_if(nodes_.states(), counts)) >= nodes_.threshold();
}

Task<NodeLiveness::Coverage> NodeLiveness::ask(Epoch epoch, Validators validators, std::set<PublicKey>& live,
                                               SteadyTime deadline) {
    std::unordered_map<ValidatorIndex, PublicKey> asked;
    std::vector<ValidatorIndex> indices;
    for (const auto& [key, index] : validators) {
        asked.emplace(index, key);
        indices.push_back(index);
    }
    // A stuck node may not know yet that a validator is active.
    if (indices.empty()) co_return Coverage{true, followed(epoch)};
    const std::vector<beacon::NodeState> states = nodes_.states();
    const SteadyTime until = std::min(deadline, clock_.steady() + timeout_);
    const beacon::AskingPtr<std::vector<beacon::Liveness>> asking =
        nodes_.each(&beacon::BeaconNode::liveness, until, epoch, std::move(indices));
    std::size_t complete = 0;
    std::size_t counting = 0;
    for (;;) {
        const std::optional<beacon::NodeAnswer<std::vector<beacon::Liveness>>> response = co_await asking->next(until);
        if (!response) break;
        if (!response->result) {
            co_await note_refusal(response->node, response->result.error(), until);
            continue;
        }
        if (refusals_[response->node].on_success())
            log_info("Doppelganger detection: beacon node {} now reports liveness", response->node + 1);
        std::set<ValidatorIndex> covered;
        for (const beacon::Liveness& of : response->result.value()) {
            const auto ours = asked.find(of.validator_index);
            if (ours == asked.end()) continue;
            covered.insert(of.validator_index);
            if (of.is_live) live.insert(ours->second);
        }
        if (covered.size() != asked.size() || states[response->node].syncing) continue;
        ++complete;
        if (has_followed(states[response->node], epoch)) ++counting;
    }
    co_return Coverage{complete >= nodes_.threshold(), counting >= nodes_.threshold()};
}

Task<void> NodeLiveness::note_refusal(std::size_t node, Error error, SteadyTime deadline) {
    std::string version = nodes_.states()[node].version;
    if (version.empty()) {
        Result<std::string> reported = co_await nodes_.node(node).version(deadline);
        if (reported) version = std::move(reported).value();
    }
    std::string text = error.message;
    const std::string advice = beacon::remedy(version, beacon::Ability::kLiveness, error);
    if (!advice.empty()) text += "; " + advice;
    const bool should_log = refusals_[node].on_failure(text, clock_.steady());
    if (should_log) log_warn("Doppelganger detection: a beacon node does not report liveness: {}", text);
}

std::string NodeLiveness::refusals() const {
    std::string text;
    for (const auto& [node, refusal] : refusals_) {
        if (!refusal.why().empty()) text += (text.empty() ? "" : "; ") + refusal.why();
    }
    return text;
}

}  // namespace holdfast::validator
