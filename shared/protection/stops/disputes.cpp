#include "shared/protection/stops/disputes.hpp"

#include <algorithm>
#include <ranges>
#include <utility>

#include "shared/protection/quorum_overlap.hpp"
#include "shared/protection/rules.hpp"

namespace holdfast::protection {

const char* to_string(Dispute::State state) {
    switch (state) {
        case Dispute::State::kOpen: return "open";
        case Dispute::State::kDismissed: return "dismissed";
        case Dispute::State::kResolved: return "resolved";
    }
    return "open";
}

std::string describe(const Dispute& dispute) {
    const auto text_of = [](const ethereum::Checkpoint& checkpoint) {
        return std::to_string(checkpoint.epoch.value) + "/" + to_hex(checkpoint.root);
    };
    std::string claims;
    for (const Dispute::Claim& claim : dispute.claims) {
        if (!claims.empty()) claims += " versus ";
        claims += "target " + text_of(claim.target) + " (source " + text_of(claim.source) + ")";
    }
    return "the beacon nodes of instance " + dispute.witness + " gave conflicting checkpoints in epoch " +
           std::to_string(dispute.epoch().value) + ": " + claims;
}

std::string dismiss_command(const Dispute& dispute) { return "holdfast protection dismiss " + dispute.witness; }

std::vector<Dispute> Disputes::merge(const std::vector<Dispute>& others) {
    std::vector<Dispute> changed;
    for (const Dispute& other : others) {
        const auto known = std::ranges::find(records_, other.witness, &Dispute::witness);
        if (known != records_.end()) {
            if (std::pair{other.sequence, other.state} <= std::pair{known->sequence, known->state}) continue;
            *known = other;
        } else {
            if (!make_room_for(other)) continue;
            records_.push_back(other);
        }
        changed.push_back(other);
    }
    return changed;
}

// Closed records are kept to supersede stale copies; the oldest gives way to an open one.
bool Disputes::make_room_for(const Dispute& dispute) {
    if (records_.size() < kDisputesMax) return true;
    const auto oldest = std::ranges::min_element(records_, {}, [](const Dispute& one) {
        return std::pair{one.open(), one.sequence};
    });
    if (!dispute.open() || oldest->open()) return false;
    records_.erase(oldest);
    return true;
}

const Dispute* Disputes::of(const std::string& witness) const {
    const auto found = std::ranges::find(records_, witness, &Dispute::witness);
    return found == records_.end() ? nullptr : &*found;
}

const Dispute* Disputes::blocking(Epoch target) const {
    const auto found =
        std::ranges::find_if(records_, [target](const Dispute& one) { return one.open() && one.epoch() <= target; });
    return found == records_.end() || !in_force(Rule::kDisputeBlocksAttestations) ? nullptr : &*found;
}

const Dispute* Disputes::resolved_against(const ethereum::Checkpoint& target) const {
    const auto found = std::ranges::find_if(records_, [&target](const Dispute& one) {
        const bool resolved = one.state == Dispute::State::kResolved && one.agreed;
        return resolved && one.epoch() <= target.epoch && target.epoch <= one.agreed->epoch && *one.agreed != target;
    });
    return found == records_.end() ? nullptr : &*found;
}

std::vector<Dispute> without_unconfirmed_changes(const std::vector<Dispute>& known,
                                                 const std::vector<std::vector<Dispute>>& copies, std::size_t quorum, Epoch now,
                                                 std::uint64_t sequence_max) {
    const std::size_t needed = in_force(Rule::kDisputeEndNeedsSecondProtector) ? confirmations_needed(quorum) : 1;
    std::vector<Dispute> accepted;
    for (const Dispute& dispute : copies | std::views::join) {
        const auto confirms = [&dispute](const Dispute& other) {
            if (dispute.open()) return other == dispute;
            return other.witness == dispute.witness && !other.open() &&
                   std::pair{other.sequence, other.state} >= std::pair{dispute.sequence, dispute.state};
        };
        const auto has_it = [&confirms](const std::vector<Dispute>& copy) { return std::ranges::any_of(copy, confirms); };
        if (std::cmp_greater_equal(std::ranges::count_if(copies, has_it), needed)) {
            accepted.push_back(dispute);
            continue;
        }
        const auto own = std::ranges::find(known, dispute.witness, &Dispute::witness);
        if (!dispute.open() || (own != known.end() && own->open())) continue;
        if (dispute.epoch() > now || dispute.sequence > sequence_max) continue;
        Dispute& stop = accepted.emplace_back(dispute);
        // Its target would let another instance resolve it. A confirmed copy can still replace this one.
        if (std::exchange(stop.agreed, std::nullopt) && stop.sequence > 0) --stop.sequence;
    }
    return accepted;
}

}  // namespace holdfast::protection
