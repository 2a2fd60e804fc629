// Blocks that fit nodes have called their head lately, and who: what the parent of a block of ours may be, and whether a slot
// has its block. A head that one of several nodes names alone may be its own invention. Pure.
#pragma once

#include <algorithm>
#include <cstddef>
#include <deque>
#include <optional>
#include <set>

#include "shared/base/types.hpp"

namespace holdfast::validator {

class KnownHeads {
public:
    // So many blocks are remembered, however old: without new ones the old ones stay heads.
    static constexpr std::size_t kHeadsMax = 128;

    void add(std::size_t node, const Root& block, Slot slot) {
        const auto known = std::ranges::find(heads_, block, &Head::block);
        if (known != heads_.end()) {
            known->nodes.insert(node);
            return;
        }
        heads_.push_back({block, slot, {node}});
        if (heads_.size() > kHeadsMax) heads_.pop_front();
    }
    // How many nodes have named a block of that slot.
    [[nodiscard]] std::size_t nodes_with_block_at(Slot slot) const {
        std::set<std::size_t> nodes;
        for (const Head& head : heads_) {
            if (head.slot == slot) nodes.insert(head.nodes.begin(), head.nodes.end());
        }
        return nodes.size();
    }
    [[nodiscard]] std::size_t nodes_with(const Root& block) const {
        const auto known = std::ranges::find(heads_, block, &Head::block);
        return known == heads_.end() ? 0 : known->nodes.size();
    }
    // The slot of that block; nothing if too few of the `fit` nodes have announced it: of three or more the threshold must,
    // but at least two, and not all. Of two the one with the newer head is mostly right, and the other late.
    [[nodiscard]] std::optional<Slot> slot(const Root& block, std::size_t fit, std::size_t threshold = 2) const {
        const auto known = std::ranges::find(heads_, block, &Head::block);
        if (known == heads_.end() || known->nodes.size() < needed(fit, threshold)) return std::nullopt;
        return known->slot;
    }
    // The highest result of slot().
    [[nodiscard]] Slot newest(std::size_t fit, std::size_t threshold) const {
        Slot newest{};
        for (const Head& head : heads_) {
            if (head.slot > newest && head.nodes.size() >= needed(fit, threshold)) newest = head.slot;
        }
        return newest;
    }

private:
    static std::size_t needed(std::size_t fit, std::size_t threshold) {
        return fit > 2 ? std::clamp<std::size_t>(threshold, 2, fit - 1) : 1;
    }

    struct Head {
        Root block;
        Slot slot;
        std::set<std::size_t> nodes;
    };
    std::deque<Head> heads_;
};

}  // namespace holdfast::validator
