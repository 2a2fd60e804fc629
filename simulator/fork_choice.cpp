#include "simulator/fork_choice.hpp"

#include <utility>

namespace holdfast::sim {

const Block& common_ancestor(const Block& one, const Block& other) {
    const Block* a = &one;
    const Block* b = &other;
    while (a != b) {
        const Block*& later = a->slot > b->slot ? a : b;
        later = later->parent;
    }
    return *a;
}

bool outweighs(const Block& one, const Block& other, const Branch& branch) {
    const auto rank = [&branch](const Block& block) {
        return std::pair{common_ancestor(block, *branch.head).slot.value, block.slot.value};
    };
    return rank(one) > rank(other);
}

void ImportedBlocks::add(const Block& block) {
    const Block* missing = &block;
    while (missing != nullptr && blocks_.insert(missing).second) missing = missing->parent;
}

}  // namespace holdfast::sim
