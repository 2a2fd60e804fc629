#include "shared/validator/reports/publication_probe.hpp"

#include <chrono>
#include <memory>
#include <utility>

#include "shared/base/bounded_sleep.hpp"
#include "shared/base/log.hpp"
#include "shared/base/tick.hpp"

namespace holdfast::validator {

namespace {

constexpr Duration kProbeTimeout = std::chrono::seconds{10};  // as for real attestations

// Prysm responds to an empty list with 400, which shows that the request reached its handler. A 400 that stands for a missing
// route has the code kNotFound.
bool reached_the_pool(const Result<beacon::Refusals>& response) {
    return response || (response.error().http_status == 400 && response.error().code == ErrorCode::kRefused);
}

}  // namespace

PublicationProbe::PublicationProbe(duties::DutyParts parts) : parts_{std::move(parts)} {}

// After the slot's aggregates, when the nodes are idle.
Task<void> PublicationProbe::run() {
    const Duration length = parts_.nodes.spec().slot_duration();
    for (;;) {
        const Slot slot = parts_.slots.slot_at(parts_.clock.now());
        const WallTime due = at_slot_tick(parts_.clock, parts_.slots.start_of(slot) + length * 5 / 6, length);
        co_await sleep_until_at_most(parts_.clock, due, length);
        for (std::size_t node = 0; node < parts_.nodes.size(); ++node) co_await probe_if_due(node);
        co_await sleep_until_at_most(parts_.clock, parts_.slots.start_of(slot + 1), length);
    }
}

std::vector<RefusingNode> PublicationProbe::refusing_nodes() const {
    std::vector<RefusingNode> refusing;
    for (const auto& [node, known] : records_) {
        if (known.refusals < kRefusalsReported) continue;
        const beacon::NodeState state = parts_.nodes.states()[node];
        if (state.fitness == beacon::Fitness::kFit) refusing.push_back({node, state.url, known.detail});
    }
    return refusing;
}

// A healthy Prysm node responds with 503 while it is syncing.
bool PublicationProbe::can_judge(std::size_t node) const {
    const beacon::NodeState state = parts_.nodes.states()[node];
    return state.fitness == beacon::Fitness::kFit && !state.syncing && !state.slow;
}

Task<void> PublicationProbe::probe_if_due(std::size_t node) {
    const Slot slot = parts_.slots.slot_at(parts_.clock.now());
    const SteadyTime now = parts_.clock.steady();
    const Duration length = parts_.nodes.spec().slot_duration();
    // Half a slot less, so that the turn of that slot finds the probe due.
    const SteadyTime soon = now + kRetrySlots * length - length / 2;
    NodeRecord& known = records_.try_emplace(node, NodeRecord{soon}).first->second;
    const bool reported = known.refusals >= kRefusalsReported;
    const bool wanted = reported || !parts_.may_perform(slot);
    if (!wanted || !can_judge(node) || parts_.before_genesis() || parts_.unknown_fork_at(slot)) {
        if (!reported) known = NodeRecord{soon};
        co_return;
    }
    if (now < known.next_probe) co_return;
    auto empty_list = std::make_shared<const std::string>("[]");
    const Result<beacon::Refusals> response =
        co_await parts_.nodes.node(node).publish_attestations(std::move(empty_list), parts_.fork_of(slot), now + kProbeTimeout);
    const auto epoch_slots = static_cast<std::int64_t>(parts_.nodes.spec().slots_per_epoch());
    known.next_probe = reached_the_pool(response) ? now + epoch_slots * length - length / 2 : soon;
    record(node, response);
}

void PublicationProbe::record(std::size_t node, const Result<beacon::Refusals>& response) {
    NodeRecord& known = records_.at(node);
    if (reached_the_pool(response)) {
        if (std::exchange(known.refusals, 0) >= kRefusalsReported)
            log_info("Beacon node {} accepts publications again", parts_.nodes.node(node).url());
        return;
    }
    // The node may have failed altogether during the request.
    if (!can_judge(node)) return;
    known.detail = response.error().message;
    if (++known.refusals == kRefusalsReported)
        log_warn("A beacon node refuses publications, so attestations cannot be sent through it: {}", known.detail);
}

}  // namespace holdfast::validator
