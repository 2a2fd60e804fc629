#include "shared/validator/record/followed_chain.hpp"

#include <algorithm>
#include <cstdint>
#include <iterator>

#include "shared/validator/record/chain_evidence.hpp"

namespace holdfast::validator {

namespace {

// Each search for the common block goes so many slots further back. A node that was synced from a checkpoint may lack it.
constexpr std::uint64_t kForkSearchSlots = 32;
constexpr std::size_t kForkSearchesMax = 5;

bool has_block(const FollowedChain::Roots& roots, const FollowedChain::Roots::value_type& block) {
    const auto found = roots.find(block.first);
    return found != roots.end() && found->second == block.second;
}

}  // namespace

std::optional<Slot> FollowedChain::follow(const Roots& branch) {
    if (branch.empty()) return std::nullopt;
    const Slot oldest = branch.begin()->first;
    // A head that lags says nothing about the blocks after it.
    const auto end = has_block(roots_, *branch.rbegin()) ? roots_.upper_bound(branch.rbegin()->first) : roots_.end();
    const auto first = roots_.lower_bound(oldest);
    auto abandoned = std::find_if_not(first, end, [&branch](const auto& block) { return has_block(branch, block); });
    std::optional<Slot> fork;
    if (abandoned != end && abandoned != first) {
        // Empty slots count: the new branch may have blocks in them.
        const Slot common = std::prev(abandoned)->first;
        if (roots_.rbegin()->first >= common + kBlocksToJudge) fork = common;
    } else if (abandoned != end) {
        const Slot remembered = roots_.begin()->first;
        if (remembered < oldest && searches_++ < kForkSearchesMax) {
            needed_from_ = oldest - std::min(oldest - remembered, kForkSearchSlots);
            return std::nullopt;
        }
        fork = remembered - std::min<std::uint64_t>(remembered.value, 1);
        abandoned = roots_.begin();
    }
    if (abandoned != end) roots_.erase(abandoned, roots_.end());
    roots_.insert(branch.begin(), branch.end());
    needed_from_.reset();
    searches_ = 0;
    return fork;
}

}  // namespace holdfast::validator
