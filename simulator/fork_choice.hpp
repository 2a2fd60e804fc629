// The blocks that one beacon node has imported, and which of two it prefers as its head. Pure.
#pragma once

#include <unordered_set>

#include "simulator/chain.hpp"

namespace holdfast::sim {

[[nodiscard]] const Block& common_ancestor(const Block& one, const Block& other);

// The stake of a branch votes for the branch's head, and thereby for its ancestors. Where the chains of the two blocks part,
// the side with those votes is heavier. If neither has them, the later block wins.
[[nodiscard]] bool outweighs(const Block& one, const Block& other, const Branch& branch);

class ImportedBlocks {
public:
    // With the ancestors that are missing, as a node fetches them from its peers.
    void add(const Block& block);
    [[nodiscard]] bool contains(const Block& block) const { return block.parent == nullptr || blocks_.contains(&block); }

private:
    std::unordered_set<const Block*> blocks_;
};

}  // namespace holdfast::sim
