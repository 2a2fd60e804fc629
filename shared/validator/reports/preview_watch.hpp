// Asks the protectors in every slot what they would say to the keys' next attestations (protection/preview.hpp), so that
// reports show a refusal before it costs a duty. No decision depends on it.
#pragma once

#include <functional>
#include <optional>
#include <string>
#include <vector>

#include "shared/duties/attestation/attestation_duty.hpp"
#include "shared/validator/reports/outcome_checks.hpp"
#include "shared/validator/validator_set.hpp"

namespace holdfast::validator {

class PreviewWatch {
public:
    // The references must outlive the object. `head` returns the newest known block.
    PreviewWatch(const duties::DutyParts& parts, protection::QuorumClient& quorum, const ValidatorSet& validators,
                 const duties::AttestationDuty& attestation, std::function<Root()> head);

    // Until cancelled.
    Task<void> run();
    // None if the last preview is outdated.
    [[nodiscard]] ExpectedRefusals expected() const;

private:
    duties::DutyParts parts_;
    protection::QuorumClient& quorum_;
    const ValidatorSet& validators_;
    const duties::AttestationDuty& attestation_;
    std::function<Root()> head_;
    duties::LiveChain live_chain_;
    ExpectedRefusals expected_;
    std::vector<PublicKey> refused_;  // examples, which are part of every request until they are approved
    std::size_t next_key_{0};

    [[nodiscard]] std::size_t keys_per_slot() const;
    [[nodiscard]] std::vector<PublicKey> choose_keys(Slot slot) const;
    Task<void> request(Slot slot);
    void take(const protection::Preview& preview, const ethereum::AttestationData& data);
};

}  // namespace holdfast::validator
