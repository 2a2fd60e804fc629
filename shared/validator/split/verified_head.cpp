#include "shared/validator/split/verified_head.hpp"

#include <algorithm>
#include <functional>
#include <set>
#include <utility>

#include "shared/base/tick.hpp"
#include "shared/signing/safety_rule.hpp"

namespace holdfast::validator {

namespace {

// How far below a node's head a common block is sought. In a longer disagreement, the one that was found stays.
constexpr std::uint64_t kAgreementDepth = 8;

}  // namespace

Task<void> VerifiedHead::run(Duration period) {
    for (;;) {
        if (clock_.now() >= slots_.genesis()) co_await update();
        co_await wanted_.wait_until(clock_, next_aligned_tick(clock_.steady(), period));
    }
}

// Any new head may be a reorg. The previous one is kept, because the other nodes are still there for a moment.
void VerifiedHead::move_head(std::size_t node, Slot slot) {
    NodeChain& chain = chains_[node];
    if (slot == chain.head) return;
    std::erase_if(chain.roots, [&](const auto& root) { return root.first != chain.head && root.first != slot; });
    if (slot < chain.head) chain.roots.clear();
    chain.head = slot;
}

void VerifiedHead::on_head(std::size_t node, const beacon::HeadEvent& event) {
    if (event.execution_optimistic) return;
    move_head(node, event.slot);
    chains_[node].roots[event.slot] = event.block;
    wanted_.raise();
}

std::vector<protection::ChainHead> VerifiedHead::spare_heads() const {
    std::vector<protection::ChainHead> heads;
    for (const auto& [node, chain] : chains_) {
        const auto known = chain.roots.find(chain.head);
        const std::optional<Root> root = known == chain.roots.end() ? std::nullopt : known->second;
        if (root && std::ranges::count(sources_, node) == 0) heads.push_back({chain.head, *root});
    }
    return heads;
}

std::vector<std::size_t> VerifiedHead::responding_nodes() {
    std::vector<beacon::NodeState> states = nodes_.states();
    std::ranges::stable_sort(states, {}, [](const beacon::NodeState& node) { return std::pair{node.slow, -node.score}; });
    std::vector<std::size_t> plausible;
    std::vector<std::size_t> in_future;
    for (const beacon::NodeState& node : states) {
        if (!node.verified_slot || (!nodes_.fit(node.index) && !in_force(SafetyRule::kSyncingNodeHasHead))) {
            chains_[node.index].roots.clear();
            continue;
        }
        move_head(node.index, *node.verified_slot);
        (*node.verified_slot > slots_.slot_at(clock_.now()) + 1 ? in_future : plausible).push_back(node.index);
    }
    // If all heads are in the future, the clock is wrong.
    return plausible.empty() ? in_future : plausible;
}

Task<void> VerifiedHead::update() {
    const std::vector<std::size_t> nodes = responding_nodes();
    if (nodes.size() < nodes_.threshold()) {
        head_.reset();
        co_return;
    }
    std::set<Slot, std::greater<>> candidates;
    for (const std::size_t node : nodes) {
        const Slot head = chains_[node].head;
        for (std::uint64_t depth = 0; depth <= std::min(head.value, kAgreementDepth); ++depth) candidates.insert(head - depth);
    }
    for (const Slot slot : candidates) {
        std::vector<std::size_t> reached = nodes;
        std::erase_if(reached, [&](std::size_t node) { return chains_[node].head < slot; });
        if (reached.size() < nodes_.threshold()) continue;
        const bool done = co_await agree_at(slot, std::move(reached));
        if (done) co_return;
    }
}

// False if the nodes are known not to agree on a block in this slot. After a failed request, the next update asks again.
Task<bool> VerifiedHead::agree_at(Slot slot, std::vector<std::size_t> nodes) {
    bool failed = false;
    for (const std::size_t node : nodes) {
        if (adopt_known(slot, nodes)) co_return true;
        if (chains_[node].roots.contains(slot)) continue;
        std::string id = to_string(slot);
        const SteadyTime deadline = clock_.steady() + nodes_.spec().slot_duration();
        const Result<Root> root = co_await nodes_.node(node).block_root(std::move(id), deadline);
        if (root) {
            chains_[node].roots.emplace(slot, root.value());
        } else if (root.error().code == ErrorCode::kNotFound) {
            chains_[node].roots.emplace(slot, std::nullopt);
        } else {
            failed = true;
        }
    }
    has_failed_ = failed;
    co_return adopt_known(slot, nodes) || failed;
}

bool VerifiedHead::adopt_known(Slot slot, const std::vector<std::size_t>& nodes) {
    std::map<Root, std::vector<std::size_t>> having;
    std::optional<Root> agreed;
    for (const std::size_t node : nodes) {
        const auto known = chains_[node].roots.find(slot);
        const std::optional<Root> root = known == chains_[node].roots.end() ? std::nullopt : known->second;
        if (!root) continue;
        having[*root].push_back(node);
        if (!agreed && having[*root].size() >= nodes_.threshold()) agreed = root;
    }
    if (!agreed) return false;
    head_ = protection::ChainHead{slot, *agreed};
    sources_ = having[*agreed];
    has_failed_ = false;
    return true;
}

}  // namespace holdfast::validator
