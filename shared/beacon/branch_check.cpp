#include "shared/beacon/branch_check.hpp"

#include <string>
#include <utility>

namespace holdfast::beacon {
namespace {

// A node that started from a checkpoint may lack older blocks, but it has those after finality: two mainnet epochs at least.
// Further back, a 404 does not show that the slot is empty on its branch.
constexpr std::uint64_t kSlotsEveryNodeHas = 64;

}  // namespace

Task<std::optional<bool>> check_branches_conflict(std::shared_ptr<NodeSet> set, std::size_t one, std::size_t other) {
    const bool one_is_lower = set->judge.head_slot(one) <= set->judge.head_slot(other);
    const std::size_t lower = one_is_lower ? one : other;
    const std::size_t higher = one_is_lower ? other : one;
    const Slot slot = set->judge.head_slot(lower);
    const std::uint64_t gap = set->judge.head_slot(higher).value - slot.value;
    const std::string id = to_string(slot);
    const Result<Root> low = co_await set->nodes[lower]->block_root(id, set->clock.steady() + set->long_timeout());
    if (!low) co_return std::nullopt;
    const Result<Root> high = co_await set->nodes[higher]->block_root(id, set->clock.steady() + set->long_timeout());
    if (high) co_return high.value() != low.value();
    if (high.error().code == ErrorCode::kNotFound && gap <= kSlotsEveryNodeHas) co_return true;
    co_return std::nullopt;
}

}  // namespace holdfast::beacon
