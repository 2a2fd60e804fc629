#include "distributed/partial_signatures/participation_tracker.hpp"

namespace holdfast::distributed {

void ParticipationTracker::expect(CountedDuty duty, const SharedMessage& message, std::size_t validator, Slot now) {
    const Slot deadline = message.slot + kSlotsAllowed;
    if (now < deadline) pending_.push_back({duty, message.root, validator, deadline});
}

std::vector<Participation> ParticipationTracker::settle(Slot now, const PartialSignatureStore& store) {
    std::vector<Participation> counts(nodes_);
    for (const Pending& pending : pending_) {
        if (pending.deadline > now) continue;
        for (std::size_t node = 0; node < nodes_; ++node) {
            if (node == me_) continue;
            SignatureCount& count = counts[node][static_cast<std::size_t>(pending.duty)];
            ++count.expected;
            if (store.find(pending.root, pending.validator, node)) ++count.received;
        }
    }
    std::erase_if(pending_, [now](const Pending& pending) { return pending.deadline <= now; });
    return counts;
}

}  // namespace holdfast::distributed
