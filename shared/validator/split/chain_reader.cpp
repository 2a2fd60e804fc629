#include "shared/validator/split/chain_reader.hpp"

#include <algorithm>
#include <utility>

namespace holdfast::validator {

namespace {

constexpr std::size_t kKnownEntriesMax = 4096;
// Up to this many slots below the head, a query costs no more than checking what is already known.
constexpr std::uint64_t kRecentSlots = 2;
constexpr const char* kBlocksAreLacking = "the beacon nodes lack the blocks up to the last head that both instances had";

}  // namespace

void ChainReader::follow(const protection::ChainHead& head, const std::vector<std::size_t>& sources) {
    head_ = head;
    node_ = sources.at(failures_ % sources.size());
    if (chain_.roots.size() + chain_.sync_bits.size() + contained_.size() > kKnownEntriesMax) chain_ = {};
}

Task<Result<std::optional<Root>>> ChainReader::request_root(Slot slot) {
    std::string id = to_string(slot);
    const Result<Root> root = co_await nodes_.node(node_).block_root(std::move(id), deadline());
    if (root) co_return std::optional{root.value()};
    if (root.error().code == ErrorCode::kNotFound) co_return std::optional<Root>{};
    co_return note_failure(root.error());
}

Error ChainReader::note_failure(Error error) {
    ++failures_;
    problem_ = error.message;
    return error;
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
    if (!ancestor || chain_.roots[chain_.head] != ancestor) {
        chain_.roots.clear();
        contained_.clear();
    }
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

Task<Result<bool>> ChainReader::request_contains(Slot slot, Root root) {
    const beacon::ChainQuery query{slot, root, head_.slot, nodes_.spec().slot_duration()};
    const Result<bool> found = co_await nodes_.node(node_).is_on_chain(query, deadline());
    if (!found) co_return note_failure(found.error());
    co_return found.value();
}

Task<Result<bool>> ChainReader::contains(Slot slot, Root root) {
    if (slot >= head_.slot) co_return root == head_.root;
    if (head_.slot - slot <= kRecentSlots) co_return co_await request_contains(slot, root);
    const Result<void> extended = co_await extend();
    if (!extended) co_return extended.error();
    if (const auto known = contained_.find({slot, root}); known != contained_.end()) co_return known->second;
    const Result<bool> found = co_await request_contains(slot, root);
    if (found) contained_[{slot, root}] = found.value();
    co_return found;
}

Task<Result<bool>> ChainReader::confirm_head() {
    const Result<bool> found = co_await request_contains(head_.slot, head_.root);
    if (found && !found.value()) chain_ = {};
    co_return found;
}

Task<Result<void>> ChainReader::read(StakeStep step) {
    if (const Slot* slot = std::get_if<Slot>(&step)) {
        const Result<std::optional<Root>> root = co_await root_at(*slot);
        if (!root) co_return root.error();
        co_return success();
    }
    std::string id = to_hex(std::get<Root>(step));
    const Result<beacon::ChainBlock> block = co_await nodes_.node(node_).block(std::move(id), deadline());
    if (!block) co_return note_failure(block.error());
    const auto bits = block.value().object.find({"message", "body", "sync_aggregate", "sync_committee_bits"}).bytes;
    const Slot slot{block.value().object.find({"message", "slot"}).as_uint()};
    chain_.sync_bits[std::get<Root>(step)] = count_other_signers(bits, own_seats_(nodes_.spec().epoch_of(slot)));
    co_return success();
}

Task<StakeResult> ChainReader::run(StakeTest test, Slot earliest_head) {
    const StakeStep by_slots = head_.slot < earliest_head ? StakeResult{} : next_step(test, KnownChain{head_.slot});
    if (const auto* result = std::get_if<StakeResult>(&by_slots)) {
        if (result->kind == StakeResult::Kind::kUnreadable) problem_ = kBlocksAreLacking;
        co_return *result;
    }
    Result<void> done = co_await extend();
    while (done) {
        const StakeStep step = next_step(test, chain_);
        if (const auto* result = std::get_if<StakeResult>(&step)) {
            if (result->kind != StakeResult::Kind::kUnreadable) co_return *result;
            // Another node may have the old blocks, or this one later.
            ++failures_;
            problem_ = kBlocksAreLacking;
            chain_.roots.clear();
            co_return *result;
        }
        done = co_await read(step);
    }
    co_return StakeResult{};
}

}  // namespace holdfast::validator
