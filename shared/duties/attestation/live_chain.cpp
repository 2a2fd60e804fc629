#include "shared/duties/attestation/live_chain.hpp"

#include <algorithm>
#include <memory>

namespace holdfast::duties {

namespace {

constexpr std::uint64_t kRivalBranchEpochs = 2;

struct NodeSource {
    std::size_t node{0};
    std::optional<Epoch> epoch;
};

Task<void> request_source(beacon::BeaconNode& node, std::size_t index, Slot slot, SteadyTime deadline,
                          std::shared_ptr<Channel<NodeSource>> results) {
    const Result<ethereum::AttestationData> data = co_await node.attestation_data(slot, deadline);
    NodeSource result{index, std::nullopt};
    if (data) result.epoch = data.value().source.epoch;
    results->push(result);
}

}  // namespace

Task<Slot> LiveChain::waiver_for(ethereum::AttestationData data) {
    if (data.source.epoch + 1 >= data.target.epoch) co_return Slot{};
    std::set<protection::Bound> bounds;
    for (const protection::MemberStatus& member : quorum_.members()) {
        if (member.restart_bound.refuses_source(data.source.epoch)) bounds.insert(member.restart_bound);
    }
    if (bounds.empty()) co_return Slot{};
    std::vector<OtherHeads> others = update_other_heads();

    std::set<std::size_t> recent;
    Slot head;
    for (const beacon::NodeState& node : parts_.nodes.states()) {
        if (!parts_.nodes.fit(node.index) || node.head_slot + parts_.nodes.spec().slots_per_epoch() / 4 < now()) continue;
        recent.insert(node.index);
        head = std::max(head, node.head_slot);
    }
    std::erase_if(bounds, [head](const protection::Bound& bound) { return bound.slot >= head; });
    if (bounds.empty() || recent.size() < parts_.nodes.threshold()) co_return Slot{};

    // The search starts at the attested block: the nodes may have been stuck when they returned the data.
    if (source_ != data.source || foreign_slot_ <= bounds.rbegin()->slot) {
        const Slot found = co_await find_foreign_block(data.beacon_block_root, bounds.begin()->slot);
        foreign_slot_ = source_ == data.source ? std::max(found, foreign_slot_) : found;
        source_ = data.source;
    }
    const Slot live_slot = foreign_slot_;
    std::erase_if(bounds, [live_slot](const protection::Bound& bound) { return bound.slot >= live_slot; });
    if (bounds.empty()) co_return Slot{};
    const bool same_chain = co_await contains(std::move(others), head);
    if (!same_chain) co_return Slot{};
    const bool latest = co_await is_latest_source(data.source.epoch, std::move(recent));
    if (!latest) co_return Slot{};
    co_return live_slot;
}

// The heads in the other instances' heartbeats, unless their branch is no longer live.
std::vector<LiveChain::OtherHeads> LiveChain::update_other_heads() {
    const ethereum::ChainSpec spec = parts_.nodes.spec();
    std::map<std::string, protection::Heard> youngest;
    std::vector<protection::Heartbeat> relayed;
    for (const std::vector<protection::Heard>& at_protector : quorum_.heartbeats().heard_with_beats()) {
        for (const protection::Heard& heard : at_protector) {
            if (heard.beat.instance == quorum_.instance() || heard.age > spec.slot_duration()) continue;
            relayed.push_back(heard.beat);
            protection::Heard& known = youngest.try_emplace(heard.beat.instance, heard).first->second;
            if (heard.beat.head && (!known.beat.head || heard.age < known.age)) known = heard;
        }
    }
    const auto is_live = [&](const protection::ChainHead& head) {
        return head.slot <= now() + 1 && head.slot + kRivalBranchEpochs * spec.slots_per_epoch() >= now();
    };
    std::vector<OtherHeads> live;
    for (const auto& [instance, heard] : youngest) {
        // An outage of its beacon nodes does not end a split.
        const auto last = other_heads_.find(instance);
        if (!heard.beat.head && last == other_heads_.end()) continue;
        const protection::ChainHead head = heard.beat.head ? *heard.beat.head : last->second.newest;
        if (!is_live(head)) continue;
        OtherHeads& heads = other_heads_.try_emplace(instance, OtherHeads{head, std::nullopt}).first->second;
        if (heads.newest.root != head.root) heads.previous = std::exchange(heads.newest, head);
        live.push_back(heads);
    }
    // One protector must not hide the head that another one relays.
    for (const protection::Heartbeat& beat : relayed) {
        if (!beat.head || !is_live(*beat.head)) continue;
        const auto has_it = [&](const OtherHeads& heads) { return heads.newest.root == beat.head->root; };
        const auto known = other_heads_.find(beat.instance);
        if (std::ranges::none_of(live, has_it))
            live.push_back({*beat.head, known == other_heads_.end() ? std::nullopt : std::optional{known->second.newest}});
    }
    return live;
}

// False during a chain split. Another instance may merely have received the current slot's block first.
Task<bool> LiveChain::contains(std::vector<OtherHeads> others, Slot head) {
    for (const OtherHeads& other : others) {
        const bool is_ahead = other.newest.slot > head && other.newest.slot >= now();
        const protection::ChainHead block = is_ahead ? other.previous.value_or(other.newest) : other.newest;
        const beacon::ChainQuery query{block.slot, block.root, head};
        const SteadyTime deadline = parts_.clock.steady() + 3 * parts_.nodes.fair_wait();
        const Result<bool> found = co_await parts_.nodes.first(&beacon::BeaconNode::is_on_chain, deadline, query);
        // Unknown counts as no, so that nothing is waived.
        if (!found || !found.value()) co_return false;
    }
    co_return true;
}

// Also asks nodes that are behind, which may have stopped on a branch with later justification.
Task<bool> LiveChain::is_latest_source(Epoch source, std::set<std::size_t> recent) {
    SteadyTime deadline = parts_.clock.steady() + 3 * parts_.nodes.fair_wait();
    const auto results = std::make_shared<Channel<NodeSource>>();
    TaskGroup requests{parts_.executor};
    std::size_t open = 0;
    for (const beacon::NodeState& node : parts_.nodes.states()) {
        using enum beacon::Fitness;
        if (node.fitness == kForeign || node.fitness == kUnreachable || node.fitness == kUnknown) continue;
        requests.spawn("justified epoch", request_source(parts_.nodes.node(node.index), node.index, now(), deadline, results));
        ++open;
    }
    std::size_t confirming = 0;
    for (; open > 0; --open) {
        const std::optional<NodeSource> result = co_await results->pop_until(parts_.clock, deadline);
        if (!result) break;
        if (result->epoch && *result->epoch > source) co_return false;
        if (!result->epoch || !recent.contains(result->node)) continue;
        // A slow spare node must not cost the attestation.
        if (++confirming == parts_.nodes.threshold())
            deadline = std::min(deadline, parts_.clock.steady() + parts_.nodes.fair_wait());
    }
    co_return confirming >= parts_.nodes.threshold();
}

// The slot of the newest block by another proposer, from `head` back to `after`; otherwise 0. Our own blocks also extend the
// chain of a stuck node.
Task<Slot> LiveChain::find_foreign_block(Root head, Slot after) {
    const SteadyTime deadline = parts_.clock.steady() + 3 * parts_.nodes.fair_wait();
    for (std::uint64_t left = parts_.nodes.spec().slots_per_epoch(); left > 0; --left) {
        std::string id = to_hex(head);
        const Result<beacon::ChainBlock> block =
            co_await parts_.nodes.first(&beacon::BeaconNode::block, deadline, std::move(id));
        if (!block) break;
        const auto field = [&block](const char* name) { return block.value().object.find({"message", name}); };
        const Slot slot{field("slot").as_uint()};
        if (slot <= after) break;
        if (!is_ours_(ValidatorIndex{field("proposer_index").as_uint()})) co_return slot;
        head = field("parent_root").as_bytes<Root>();
    }
    co_return Slot{};
}

}  // namespace holdfast::duties
