#include "shared/beacon/branch_check.hpp"

#include <string>

namespace holdfast::beacon {

Task<std::optional<bool>> check_branches_conflict(std::shared_ptr<NodeSet> set, std::size_t one, std::size_t other) {
    const bool one_is_lower = set->judge.head_slot(one) <= set->judge.head_slot(other);
    const std::size_t lower = one_is_lower ? one : other;
    const std::size_t higher = one_is_lower ? other : one;
    const Slot slot = set->judge.head_slot(lower);
    const std::string id = to_string(slot);
    const Result<Root> low = co_await set->nodes[lower]->block_root(id, set->clock.steady() + set->long_timeout());
    if (!low) co_return std::nullopt;
    const ChainQuery query{slot, low.value(), set->judge.head_slot(higher), set->long_timeout()};
    const Result<bool> descends = co_await set->nodes[higher]->is_on_chain(query, set->clock.steady() + set->long_timeout());
    // Unknown stays unknown: it opens no dispute, and ends none.
    if (!descends) co_return std::nullopt;
    co_return !descends.value();
}

}  // namespace holdfast::beacon
