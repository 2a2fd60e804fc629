// The heads that each node has announced recently, and whether enough other nodes have them. Pure.
#pragma once

#include <cstddef>
#include <deque>
#include <vector>

#include "shared/base/types.hpp"

namespace holdfast::beacon {

class AnnouncedHeads {
public:
    // A node's state according to polling.
    struct Polled {
        bool fit{false};
        Slot head_slot;
    };

    explicit AnnouncedHeads(std::size_t nodes) : heads_(nodes) {}

    void add_node() { heads_.emplace_back(); }
    void add(std::size_t node, Slot slot, const Root& block);
    // Whether the node follows a branch that fewer than `threshold` fit nodes have: others lack its head, and also the last
    // head that it had before slot `now`. Being first to import a block does not isolate a node.
    [[nodiscard]] bool isolated(std::size_t node, Slot now, const std::vector<Polled>& nodes, std::size_t threshold) const;

private:
    struct Head {
        Slot slot;
        Root block;
    };
    std::vector<std::deque<Head>> heads_;  // per node, the latest first

    [[nodiscard]] bool may_have(std::size_t node, Slot its_head, const Head& head) const;
    [[nodiscard]] bool unsupported(const Head& head, const std::vector<Polled>& nodes, std::size_t threshold) const;
};

}  // namespace holdfast::beacon
