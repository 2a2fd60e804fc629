#include "shared/beacon/chain_view.hpp"

#include <optional>
#include <set>
#include <string>
#include <utility>

#include "shared/beacon/beacon_node.hpp"

namespace holdfast::beacon {
namespace {

// Prysm serves orphans by slot, once a finalized checkpoint has removed them from its fork choice. A branch that finalizes has
// two thirds of the blocks, so this many orphans in a row are rare.
constexpr std::size_t kDescendantsChecked = 4;
// A node that was synced from a checkpoint reports older slots as empty. It has the blocks since finality, two mainnet epochs.
constexpr std::uint64_t kSlotsEveryNodeHas = 64;
constexpr std::uint64_t kEmptySlotsMax = 8;

class HeaderRequests {
public:
    HeaderRequests(BeaconNode& node, SteadyTime deadline, Duration extension)
        : node_{node}, deadline_{deadline}, extension_{extension} {}

    Task<Result<BlockHeader>> read(std::string id) {
        Result<BlockHeader> header = co_await node_.block_header(std::move(id), deadline_);
        deadline_ += extension_;
        co_return header;
    }

private:
    BeaconNode& node_;
    SteadyTime deadline_;
    Duration extension_;
};

// Whether the next few blocks descend from the queried one. Nothing if the node serves none.
Task<Result<std::optional<bool>>> is_built_on(HeaderRequests& headers, ChainQuery query) {
    std::set<Root> branch{query.root};
    std::uint64_t empty_slots = 0;
    for (Slot slot = query.slot + 1; slot <= query.head && branch.size() <= kDescendantsChecked; slot = slot + 1) {
        const bool is_first = branch.size() == 1;
        const Result<BlockHeader> child = co_await headers.read(to_string(slot));
        if (!child && child.error().code != ErrorCode::kNotFound) co_return child.error();
        if (!child) {
            const bool finds_block = is_first && query.head - query.slot <= kSlotsEveryNodeHas;
            if (++empty_slots >= kEmptySlotsMax && !finds_block) break;
            continue;
        }
        const Slot first_empty = slot - std::exchange(empty_slots, 0);
        if (branch.contains(child.value().parent)) {
            branch.insert(child.value().root);
            continue;
        }
        if (first_empty < slot) {
            // Just after a finalization, Lodestar serves the newly finalized blocks only by root.
            const Result<BlockHeader> parent = co_await headers.read(to_hex(child.value().parent));
            if (parent && parent.value().slot >= first_empty)
                co_return failure(ErrorCode::kNotFound, "the beacon node has a block in a slot that it reported as empty");
            if (parent) co_return std::optional{false};
            if (parent.error().code != ErrorCode::kNotFound) co_return parent.error();
        }
        if (is_first) {
            // The node's oldest block says nothing about the slots before it.
            Result<BlockHeader> earlier = co_await headers.read(to_string(query.slot));
            if (!earlier && earlier.error().code == ErrorCode::kNotFound)
                earlier = co_await headers.read(to_hex(child.value().parent));
            if (!earlier) co_return earlier.error();
        }
        co_return std::optional{false};
    }
    co_return branch.size() > 1 ? std::optional{true} : std::nullopt;
}

}  // namespace

Task<Result<bool>> BeaconNode::is_on_chain(ChainQuery query, SteadyTime deadline) {
    HeaderRequests headers{*this, deadline, query.extension};
    const Result<std::optional<bool>> built_on = co_await is_built_on(headers, query);
    if (!built_on) co_return built_on.error();
    if (const std::optional<bool> result = built_on.value()) co_return *result;
    const Result<BlockHeader> block = co_await headers.read(to_string(query.slot));
    if (block) co_return block.value().root == query.root;
    if (block.error().code == ErrorCode::kNotFound && query.slot >= query.head) co_return false;
    co_return block.error();
}

}  // namespace holdfast::beacon
