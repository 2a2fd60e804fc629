#include "shared/beacon/announced_heads.hpp"

#include <algorithm>

namespace holdfast::beacon {
namespace {

constexpr std::size_t kHeadsPerNode = 8;

}  // namespace

void AnnouncedHeads::add(std::size_t node, Slot slot, const Root& block) {
    std::deque<Head>& heads = heads_[node];
    std::erase_if(heads, [&block](const Head& head) { return head.block == block; });
    heads.push_front({slot, block});
    if (heads.size() > kHeadsPerNode) heads.pop_back();
}

bool AnnouncedHeads::isolated(std::size_t node, Slot now, const std::vector<Polled>& nodes, std::size_t threshold) const {
    const std::deque<Head>& heads = heads_[node];
    const auto earlier = std::ranges::find_if(heads, [now](const Head& head) { return head.slot < now; });
    // If polls show a newer head than events did, its branch is unknown.
    if (earlier == heads.end() || nodes[node].head_slot > heads.front().slot) return false;
    return unsupported(heads.front(), nodes, threshold) && unsupported(*earlier, nodes, threshold);
}

// A node whose events do not arrive gets the benefit of the doubt once polls show that it has reached the slot.
bool AnnouncedHeads::may_have(std::size_t node, Slot its_head, const Head& head) const {
    const std::deque<Head>& heads = heads_[node];
    if (std::ranges::find(heads, head.block, &Head::block) != heads.end()) return true;
    return its_head >= head.slot && (heads.empty() || heads.front().slot < head.slot);
}

bool AnnouncedHeads::unsupported(const Head& head, const std::vector<Polled>& nodes, std::size_t threshold) const {
    std::size_t fit = 0;
    std::size_t having = 0;
    for (std::size_t i = 0; i < nodes.size(); ++i) {
        if (!nodes[i].fit) continue;
        ++fit;
        if (may_have(i, nodes[i].head_slot, head)) ++having;
    }
    return having < std::min(threshold, fit);
}

}  // namespace holdfast::beacon
