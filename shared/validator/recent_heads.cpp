#include "shared/validator/recent_heads.hpp"

#include <algorithm>
#include <string>
#include <utility>

#include "shared/base/tick.hpp"

namespace holdfast::validator {

RecentHeads::RecentHeads(Clock& clock, beacon::BeaconNodes& nodes, const ethereum::SlotClock& slots, OnRequested on_requested)
    : clock_{clock}, nodes_{nodes}, slots_{slots}, on_requested_{std::move(on_requested)} {}

Task<void> RecentHeads::run() {
    const Duration period = std::max<Duration>(nodes_.spec().slot_duration() / 8, std::chrono::milliseconds{250});
    for (;;) {
        co_await update();
        co_await sleep_until(clock_, next_aligned_tick(clock_.steady(), period));
    }
}

void RecentHeads::on_head(std::size_t node, const beacon::HeadEvent& event) {
    std::deque<RecentHead>& events = events_[node];
    const WallTime now = clock_.now();
    // A block that is older than an epoch shows a wrong clock or a node that catches up, not a slow node.
    const Slot current = slots_.slot_at(now);
    const bool late = event.slot <= current && current - event.slot <= nodes_.spec().slots_per_epoch() &&
                      now > slots_.start_of(event.slot) + nodes_.spec().attestation_due(event.slot);
    // A block may be announced again, for example with its payload.
    const auto earlier = std::ranges::find(events, event.block, &RecentHead::root);
    events.push_front({event.slot, event.block, false, earlier == events.end() ? late : earlier->late});
    if (events.size() > kKept) events.pop_back();
}

void RecentHeads::on_own_block(const Root& root) {
    own_.push_front(root);
    if (own_.size() > kKept) own_.pop_back();
}

bool RecentHeads::is_own(const Root& root) const { return std::ranges::find(own_, root) != own_.end(); }

std::vector<RecentHead> RecentHeads::all() const {
    std::vector<RecentHead> heads{heads_.begin(), heads_.end()};
    for (RecentHead& head : heads) head.own = is_own(head.root);
    return heads;
}

bool RecentHeads::lags() const {
    constexpr std::size_t kOverdueMin = 3;
    return overdue_.count() >= kOverdueMin;
}

// Highest head first.
std::vector<beacon::NodeState> RecentHeads::usable_nodes() const {
    std::vector<beacon::NodeState> states = nodes_.states();
    std::erase_if(states, [](const beacon::NodeState& state) { return state.fitness != beacon::Fitness::kFit; });
    // A node on a branch of its own decides no attestation while the others meet the threshold.
    const auto isolated = static_cast<std::size_t>(std::ranges::count_if(states, &beacon::NodeState::isolated));
    if (states.size() - isolated >= nodes_.threshold()) std::erase_if(states, [](const auto& state) { return state.isolated; });
    std::ranges::stable_sort(states, std::ranges::greater{}, [](const auto& state) { return state.head_slot.value; });
    return states;
}

std::optional<Root> RecentHeads::announced(std::size_t node, Slot slot) const {
    const auto events = events_.find(node);
    if (events == events_.end()) return std::nullopt;
    const auto found = std::ranges::find(events->second, slot, &RecentHead::slot);
    return found == events->second.end() ? std::nullopt : std::optional{found->root};
}

bool RecentHeads::is_late(const Root& root) const {
    std::size_t timely = 0;
    std::size_t late = 0;
    for (const auto& [node, events] : events_) {
        const auto event = std::ranges::find(events, root, &RecentHead::root);
        if (event != events.end()) ++(event->late ? late : timely);
    }
    return late > 0 && timely < nodes_.threshold();
}

void RecentHeads::record(Slot slot, const Root& root) {
    std::erase_if(heads_, [&root](const RecentHead& head) { return head.root == root; });
    heads_.push_front({slot, root, false, is_late(root)});
    if (heads_.size() > kKept) heads_.pop_back();
}

Task<void> RecentHeads::update() {
    const std::vector<beacon::NodeState> usable = usable_nodes();
    if (usable.empty() || clock_.now() < slots_.genesis()) co_return;
    // Attestations need a threshold of confirmations, so they are only as recent as the slowest node within it.
    const beacon::NodeState& source = usable[std::min(nodes_.threshold(), usable.size()) - 1];
    const Slot head = source.head_slot;
    head_slot_ = head;
    // No branch has a threshold of the nodes. The source then alternates between the branches, and a list with the blocks of
    // both would look like one chain that is ahead of the other instance's.
    if (source.isolated && recorded_) co_return;
    const Slot oldest{head.value - std::min<std::uint64_t>(head.value, kKept - 1)};
    // After a start the list is filled at once, so that a stuck instance on duty is recognised without further blocks.
    const Slot first = recorded_ ? std::clamp(std::min(*recorded_, head) + 1, oldest, head) : oldest;
    // A gap in the list would look like another branch to an instance whose head lies in the gap.
    if (recorded_ && *recorded_ < head && *recorded_ + 1 < first) heads_.clear();
    const Slot now = slots_.slot_at(clock_.now());
    bool advanced = false;
    // Iterate by count, because a faulty node may report the maximum slot number.
    for (std::uint64_t offset = 0; offset <= head - first; ++offset) {
        const Slot slot = first + offset;
        std::optional<Root> root = announced(source.index, slot);
        if (!root && recorded_ != head) {
            std::string id = to_string(slot);
            const SteadyTime deadline = clock_.steady() + nodes_.spec().slot_duration();
            const Result<Root> found = co_await nodes_.node(source.index).block_root(std::move(id), deadline);
            // An empty slot is "not found". After any other failure the next update asks again.
            if (!found && found.error().code != ErrorCode::kNotFound) co_return;
            if (found) root = found.value();
        }
        // Only the oldest new block counts, so that catching up after an outage is not taken for a lag.
        const bool is_new = root && std::ranges::find(heads_, *root, &RecentHead::root) == heads_.end();
        if (is_new && !std::exchange(advanced, true)) {
            overdue_ <<= 1U;
            overdue_[0] = slot < now;
        }
        if (root) record(slot, *root);
        recorded_ = slot;
    }
    if (heads_.empty() || heads_.front().slot != head) co_return;
    beacon::HeadEvent event;
    event.slot = head;
    event.block = heads_.front().root;
    for (const beacon::NodeState& node : usable) {
        // A poll can lag behind the node's events, and must not undo them.
        const bool has_event = !events_[node.index].empty() && events_[node.index].front().slot >= head;
        if (node.head_slot == head && !has_event) on_requested_(node.index, event);
    }
}

}  // namespace holdfast::validator
