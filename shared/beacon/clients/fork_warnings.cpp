#include "shared/beacon/clients/fork_warnings.hpp"

#include <algorithm>

namespace holdfast::beacon {
namespace {

using ethereum::Fork;
using ethereum::ForkName;

std::string of(const Fork& fork) { return "fork " + fork.called + " at epoch " + to_string(fork.epoch); }

const Fork* find_same(const std::vector<Fork>& forks, const Fork& which) {
    const auto found = std::ranges::find_if(forks, [&which](const Fork& fork) { return ethereum::same_fork(fork, which); });
    return found == forks.end() ? nullptr : &*found;
}

// All forks that any node on the chain reports.
std::vector<Fork> reported_forks(const ChainVote& vote, const ChainIdentity& chain, std::size_t nodes) {
    std::vector<Fork> forks;
    for (std::size_t i = 0; i < nodes; ++i) {
        if (!vote.answer(i)) continue;
        for (const Fork& fork : vote.answer(i)->spec.forks()) {
            const bool known = std::ranges::find(forks, fork) != forks.end();
            if (!known && !vote.nodes_with(fork, chain).empty()) forks.push_back(fork);
        }
    }
    return forks;
}

// Warns about nodes that lack a followed fork or schedule it differently.
void warn_outdated_nodes(const ChainVote& vote, const ChainIdentity& chain, const Fork& fork,
                         const std::vector<std::string>& names, std::vector<ForkWarning>& warnings) {
    const std::vector<std::size_t> with = vote.nodes_with(fork, chain);
    for (std::size_t i = 0; i < names.size(); ++i) {
        if (!vote.answer(i) || !same_chain(*vote.answer(i), chain) || std::ranges::find(with, i) != with.end()) continue;
        const std::vector<Fork> theirs = vote.answer(i)->spec.forks();
        const Fork* other = find_same(theirs, fork);
        const std::string what = other == nullptr
                                     ? " does not know about " + of(fork)
                                     : " has " + ethereum::describe(*other) + " instead of " + ethereum::describe(fork);
        warnings.push_back({fork.epoch, false, "beacon node " + names[i] + what + "; upgrade it before then"});
    }
}

// Warns about a fork that is not followed because too few nodes report it.
void warn_below_threshold(const ChainVote& vote, const ChainIdentity& chain, const Fork& fork, Epoch now,
                          const std::vector<std::string>& names, std::vector<ForkWarning>& warnings) {
    const auto removed = static_cast<std::size_t>(std::ranges::count(names, ""));
    std::string who;
    const std::vector<std::size_t> with = vote.nodes_with(fork, chain);
    for (const std::size_t i : with) who += (who.empty() ? "" : ", ") + names[i];
    warnings.push_back({fork.epoch, false,
                        "only " + std::to_string(with.size()) + " of " + std::to_string(names.size() - removed) +
                            " beacon nodes (" + who + ") know about " + of(fork) + ", but the threshold is " +
                            std::to_string(vote.threshold()) + "; upgrade the others " +
                            (fork.epoch > now ? "before then" : "now")});
}

}  // namespace

std::vector<ForkWarning> fork_warnings(const ChainVote& vote, const ChainIdentity& chain, Epoch now,
                                       const std::vector<std::string>& names) {
    std::vector<ForkWarning> warnings;
    const std::vector<Fork> followed = chain.spec.forks();
    for (const Fork& fork : reported_forks(vote, chain, names.size())) {
        const Fork* ours = find_same(followed, fork);
        if (ours == nullptr) warn_below_threshold(vote, chain, fork, now, names, warnings);
        if (fork.epoch <= now) continue;
        if (ours != nullptr && *ours == fork) warn_outdated_nodes(vote, chain, fork, names, warnings);
        if (fork.name != ForkName::kUnknown) continue;
        warnings.push_back({fork.epoch, false,
                            "this version of Holdfast does not support " + of(fork) +
                                "; upgrade Holdfast before then, or all duties will stop"});
    }
    const Fork present = chain.spec.fork_at(now);
    if (present.name == ForkName::kUnknown) {
        warnings.push_back({present.epoch, true, ethereum::why_unknown(present)});
    }
    std::ranges::stable_sort(warnings, {}, &ForkWarning::epoch);
    return warnings;
}

}  // namespace holdfast::beacon
