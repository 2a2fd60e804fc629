// Which chain the nodes are on, and which forks it has, when they don't agree: nodes are upgraded one by one, and one may be
// somebody else's. Pure.
//
// The chain is the one that most nodes tell: genesis, and the length of slots and epochs. A fork of it is followed once
// `threshold` nodes say the same of it, whether it lies ahead or has come; so a schedule changes when enough nodes were
// upgraded, and one node alone never moves a signature to another fork.
#pragma once

#include <cstddef>
#include <optional>
#include <string>
#include <vector>

#include "shared/ethereum/chain_spec.hpp"

namespace holdfast::beacon {

struct ChainIdentity {
    ethereum::Genesis genesis;
    ethereum::ChainSpec spec;

    [[nodiscard]] Epoch epoch_at(WallTime when) const {
        return spec.epoch_of(ethereum::SlotClock{spec, genesis.time}.slot_at(when));
    }
};

// Of the same genesis and with the same slots and epochs: these never change, whatever forks come.
[[nodiscard]] bool same_chain(const ChainIdentity& a, const ChainIdentity& b);

// In what `other` is another chain than `ours` at `now`, as a sentence; empty if in nothing that matters.
[[nodiscard]] std::string difference(const ChainIdentity& other, const ChainIdentity& ours, Epoch now);

class ChainVote {
public:
    ChainVote(std::size_t nodes, std::size_t threshold) : threshold_{threshold}, answers_(nodes) {}

    void add_node() { answers_.emplace_back(); }
    void forget(std::size_t node) { answers_[node].reset(); }
    void set_threshold(std::size_t threshold) { threshold_ = threshold; }
    void add(std::size_t node, ChainIdentity identity) { answers_[node] = std::move(identity); }
    [[nodiscard]] const std::optional<ChainIdentity>& answer(std::size_t node) const { return answers_[node]; }
    [[nodiscard]] std::size_t answers() const;
    [[nodiscard]] std::size_t threshold() const { return threshold_; }

    // The chain that most of those who answered are on; nothing if none answered, or two chains have equally many.
    [[nodiscard]] std::optional<ChainIdentity> winner() const;
    // `chain` with the forks, and the values, that its nodes tell.
    [[nodiscard]] ChainIdentity told_by_nodes_of(const ChainIdentity& chain) const;
    // How many are on it at `now`.
    [[nodiscard]] std::size_t votes(const ChainIdentity& chain, Epoch now) const;
    // Whether the nodes that are still silent could change of which chain winner() is.
    [[nodiscard]] bool settled() const;
    // Which nodes say of their chain that it has this very fork.
    [[nodiscard]] std::vector<std::size_t> nodes_with(const ethereum::Fork& fork, const ChainIdentity& chain) const;

private:
    std::size_t threshold_;
    std::vector<std::optional<ChainIdentity>> answers_;

    [[nodiscard]] std::size_t alike(const ChainIdentity& chain) const;
    [[nodiscard]] const ChainIdentity* most_common() const;
    [[nodiscard]] std::size_t runner_up_votes() const;
    [[nodiscard]] std::vector<ethereum::Fork> believed_forks(const ChainIdentity& chain) const;
    [[nodiscard]] ethereum::SpecValues common_values(const ChainIdentity& chain) const;
};

}  // namespace holdfast::beacon
