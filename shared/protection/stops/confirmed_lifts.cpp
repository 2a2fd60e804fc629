#include "shared/protection/stops/confirmed_lifts.hpp"

#include <algorithm>
#include <map>
#include <utility>

#include "shared/protection/quorum_overlap.hpp"
#include "shared/protection/rules.hpp"

namespace holdfast::protection {

namespace {

// Far more than the clocks of working machines differ.
constexpr Duration kRemovalAheadMax = std::chrono::minutes{1};

bool is_removal(const HaltRecord& record) { return record.reason == HaltReason::kRemoved; }

// What the protectors and we ourselves have under one id.
struct RecordVersions {
    const HaltRecord* own{nullptr};
    std::map<std::size_t, const HaltRecord*> by_protector;

    // A removal is lifted from the start, so one with the id of a halt must not confirm that halt's lift.
    template <class Claim>
    [[nodiscard]] bool confirm(const HaltRecord& record, std::size_t needed, Claim claim) const {
        const auto agrees = [&](const HaltRecord* other) { return is_removal(*other) == is_removal(record) && claim(*other); };
        if (own != nullptr && agrees(own)) return true;
        const auto count = std::ranges::count_if(by_protector, [&](const auto& entry) { return agrees(entry.second); });
        return std::cmp_greater_equal(count, needed);
    }
};

bool has_ended(const HaltRecord& record) { return record.installation && record.ended; }

}  // namespace

std::vector<HaltRecord> without_unconfirmed_lifts(const HaltRecords& known, const std::vector<std::vector<HaltRecord>>& copies,
                                                  std::size_t quorum, WallTime now,
                                                  const std::vector<SignedLift>& signed_lifts) {
    const std::size_t needed = in_force(Rule::kLiftNeedsSecondProtector) ? confirmations_needed(quorum) : 1;
    std::map<HaltId, RecordVersions> all;
    for (std::size_t protector = 0; protector < copies.size(); ++protector) {
        for (const HaltRecord& record : copies[protector]) all[record.id].by_protector[protector] = &record;
    }
    std::vector<HaltRecord> accepted;
    for (auto& [id, versions] : all) {
        versions.own = known.find(id);
        // For a key, or with null for the whole halt.
        const auto is_signed = [&](const PublicKey* key) {
            return in_force(Rule::kSignedLiftCounts) && std::ranges::any_of(signed_lifts, [&](const SignedLift& lift) {
                       return lift.ids.contains(id) && (lift.whole || (key != nullptr && lift.keys.contains(*key)));
                   });
        };
        for (const auto& [protector, record] : versions.by_protector) {
            const bool is_end_confirmed = !record->ended || is_signed(nullptr) || versions.confirm(*record, needed, has_ended);
            // Without its end, this copy would revive a halt that it does not claim.
            if (!is_end_confirmed && versions.own == nullptr) continue;
            HaltRecord& copy = accepted.emplace_back(*record);
            if (!is_end_confirmed) copy.ended.reset();
            std::erase_if(copy.lifted, [&](const auto& lift) {
                if (!is_removal(*record) && is_signed(&lift.first)) return false;
                // A removal only restricts, but one that is dated ahead would do so until that date.
                if (is_removal(*record) && lift.second <= now + kRemovalAheadMax) return false;
                return !versions.confirm(*record, needed, [&lift](const HaltRecord& other) {
                    return other.lifted.contains(lift.first) || has_ended(other);
                });
            });
        }
    }
    return accepted;
}

}  // namespace holdfast::protection
