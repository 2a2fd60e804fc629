#include "shared/validator/split/chain_reader.hpp"

#include <algorithm>
#include <utility>

#include "shared/duties/fullest.hpp"

namespace holdfast::validator {

namespace {

constexpr std::size_t kKnownEntriesMax = 4096;
// A branch that finalizes has two thirds of the blocks, so this many orphans in a row are rare.
constexpr std::size_t kDescendantsChecked = 4;

}  // namespace

void ChainReader::follow(const protection::ChainHead& head, const std::vector<std::size_t>& sources) {
    head_ = head;
    node_ = sources.at(failures_ % sources.size());
    if (chain_.roots.size() + chain_.sync_bits.size() > kKnownEntriesMax) chain_ = {};
}

Task<Result<std::optional<Root>>> ChainReader::request_root(Slot slot) {
    std::string id = to_string(slot);
    const Result<Root> root = co_await nodes_.node(node_).block_root(std::move(id), deadline());
    if (root) co_return std::optional{root.value()};
    if (root.error().code == ErrorCode::kNotFound) co_return std::optional<Root>{};
    ++failures_;
    co_return root.error();
}

// Keeps the known roots only if the head descends from the one under which they were read.
Task<Result<void>> ChainReader::extend() {
    std::optional<Root> ancestor;
    if (chain_.head == head_.slot) ancestor = head_.root;
    if (chain_.head < head_.slot && !chain_.roots.empty()) {
        const Result<std::optional<Root>> found = co_await request_root(chain_.head);
        if (!found) co_return found.error();
        ancestor = found.value();
    }
    if (!ancestor || chain_.roots[chain_.head] != ancestor) chain_.roots.clear();
    chain_.head = head_.slot;
    chain_.roots[head_.slot] = head_.root;
    co_return success();
}

Task<Result<std::optional<Root>>> ChainReader::root_at(Slot slot) {
    if (slot == head_.slot) co_return std::optional{head_.root};
    const Result<void> extended = co_await extend();
    if (!extended) co_return extended.error();
    if (const auto known = chain_.roots.find(slot); known != chain_.roots.end()) co_return known->second;
    const Result<std::optional<Root>> root = co_await request_root(slot);
    if (root) chain_.roots[slot] = root.value();
    co_return root;
}

Task<Result<bool>> ChainReader::reaches_back_to(Slot slot) {
    for (std::uint64_t back = 0; back <= std::min(slot.value, nodes_.spec().slots_per_epoch()); ++back) {
        const Result<std::optional<Root>> root = co_await root_at(slot - back);
        if (!root) co_return root.error();
        if (root.value()) co_return true;
    }
    co_return false;
}

Task<Result<bool>> ChainReader::is_built_on(protection::ChainHead block) {
    Root parent = block.root;
    std::size_t checked = 0;
    for (Slot slot = block.slot + 1; slot <= head_.slot && checked < kDescendantsChecked; slot = slot + 1) {
        const Result<std::optional<Root>> root = co_await root_at(slot);
        if (!root) co_return root.error();
        const std::optional<Root> child = root.value();
        if (!child) continue;
        if (!chain_.parents.contains(*child)) {
            const Result<void> done = co_await read(*child);
            if (!done) co_return done.error();
        }
        if (chain_.parents.at(*child) != parent) co_return false;
        parent = *child;
        ++checked;
    }
    co_return true;
}

Task<Result<void>> ChainReader::read(StakeStep step) {
    if (const Slot* slot = std::get_if<Slot>(&step)) {
        const Result<std::optional<Root>> root = co_await root_at(*slot);
        if (!root) co_return root.error();
        co_return success();
    }
    std::string id = to_hex(std::get<Root>(step));
    const Result<beacon::ChainBlock> block = co_await nodes_.node(node_).block(std::move(id), deadline());
    if (!block) {
        ++failures_;
        co_return block.error();
    }
    const auto bits = block.value().object.find({"message", "body", "sync_aggregate", "sync_committee_bits"}).bytes;
    chain_.sync_bits[std::get<Root>(step)] = duties::count_set_bits(bits);
    chain_.parents[std::get<Root>(step)] = block.value().object.find({"message", "parent_root"}).as_bytes<Root>();
    co_return success();
}

Task<StakeResult> ChainReader::run(StakeTest test) {
    problem_ = "the beacon nodes lack the blocks up to the last head that both instances had";
    const StakeStep by_slots = next_step(test, KnownChain{head_.slot});
    if (const auto* result = std::get_if<StakeResult>(&by_slots)) co_return *result;
    Result<void> done = co_await extend();
    while (done) {
        const StakeStep step = next_step(test, chain_);
        if (const auto* result = std::get_if<StakeResult>(&step)) {
            if (result->kind != StakeResult::Kind::kUnreadable) co_return *result;
            // Another node may have the old blocks, or this one later.
            ++failures_;
            chain_.roots.clear();
            co_return *result;
        }
        done = co_await read(step);
    }
    problem_ = done.error().message;
    co_return StakeResult{};
}

Task<bool> is_canonical(beacon::BeaconNode& node, Root block, SteadyTime deadline) {
    std::string id = to_hex(block);
    const Result<beacon::ChainBlock> found = co_await node.block(std::move(id), deadline);
    if (!found) co_return false;
    std::string slot = std::to_string(found.value().object.find({"message", "slot"}).as_uint());
    const Result<Root> root = co_await node.block_root(std::move(slot), deadline);
    co_return root.has_value() && root.value() == block;
}

}  // namespace holdfast::validator
