// What the protectors would say to each key's next attestation. A preview records nothing and approves nothing; only reports
// use it. Pure.
#pragma once

#include <optional>
#include <set>
#include <span>
#include <vector>

#include "shared/protection/verdict.hpp"

namespace holdfast::protection {

// The verdict on an attestation with the checkpoints of `current`, or on that of the next epoch if the key has attested
// already.
// If that passes, but an imported record refuses the next block, it is that refusal.
[[nodiscard]] Verdict preview_attestation(const ValidatorRecord& record, AttestationMark current, VotingTerms terms);

// Whether a refusal for `target` ends at a known time, whatever the chain does.
[[nodiscard]] bool ends_with_time(const Verdict& verdict, Epoch target);

struct MemberPreview {
    bool available{false};
    std::optional<std::vector<Verdict>> verdicts{};  // one per key; none if the request failed
};

struct Preview {
    struct Refusal {
        PublicKey key;
        Verdict verdict;
    };
    bool complete{false};                // a quorum has responded
    std::vector<Refusal> refusals{};     // keys that would get no quorum
    std::set<std::size_t> dissenters{};  // protectors that would refuse one of the other keys
};

// An available protector without verdicts counts as approving.
[[nodiscard]] Preview combine_previews(std::span<const MemberPreview> members, std::size_t quorum,
                                       std::span<const PublicKey> keys, Epoch target);

}  // namespace holdfast::protection
