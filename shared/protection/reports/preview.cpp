#include "shared/protection/reports/preview.hpp"

#include <algorithm>
#include <utility>

namespace holdfast::protection {

Verdict preview_attestation(const ValidatorRecord& record, AttestationMark current, VotingTerms terms) {
    current.signing_root = {};
    const auto& last = record.attestation;
    if (last && last->target == current.target && !last->signing_root.is_zero()) {
        current.target = current.target + 1;
        terms.latest.epoch = terms.latest.epoch + 1;
    }
    const Verdict attestation = decide_attestation(record, current, terms);
    const Verdict block = decide_block(record, {terms.latest.slot, {}}, terms);
    return attestation.yes() && std::holds_alternative<BlockMark>(block.record) ? block : attestation;
}

bool ends_with_time(const Verdict& verdict, Epoch target) {
    if (std::holds_alternative<BlockMark>(verdict.record)) return true;
    if (verdict.reason == Reason::kBelowFloor || verdict.reason == Reason::kOtherVoteForTarget) return true;
    const auto* record = std::get_if<AttestationMark>(&verdict.record);
    return verdict.reason == Reason::kTargetBelowRecord && record != nullptr && record->target == target + 1;
}

Preview combine_previews(std::span<const MemberPreview> members, std::size_t quorum, std::span<const PublicKey> keys,
                         Epoch target) {
    const auto count = [members](auto predicate) {
        return static_cast<std::size_t>(std::ranges::count_if(members, predicate));
    };
    const std::size_t available = count([](const MemberPreview& member) { return member.available || member.verdicts; });
    Preview preview{count([](const MemberPreview& member) { return member.verdicts.has_value(); }) >= quorum};
    if (available < quorum) return preview;
    for (std::size_t key = 0; key < keys.size(); ++key) {
        std::vector<std::pair<std::size_t, Verdict>> refusals;
        for (std::size_t member = 0; member < members.size(); ++member) {
            const auto& verdicts = members[member].verdicts;
            if (verdicts && !verdicts->at(key).yes()) refusals.emplace_back(member, verdicts->at(key));
        }
        const std::size_t approving = available - refusals.size();
        if (approving >= quorum) {
            for (const auto& [member, verdict] : refusals) preview.dissenters.insert(member);
            continue;
        }
        // The key signs when the last of the protectors that it still needs approves.
        std::stable_partition(refusals.begin(), refusals.end(),
                              [target](const auto& one) { return ends_with_time(one.second, target); });
        preview.refusals.push_back({keys[key], refusals.at(quorum - approving - 1).second});
    }
    return preview;
}

}  // namespace holdfast::protection
