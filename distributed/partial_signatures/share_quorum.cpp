#include "distributed/partial_signatures/share_quorum.hpp"

namespace holdfast::distributed {

using protection::Decision;

template <class Mark>
Decision ShareQuorum::name(Decision decision, Mark asked) {
    for (signing::Approval& approval : decision.approvals) {
        approval.rename([this](const PublicKey& share) { return keys_.validator_key_of(share); });
        asked.signing_root = approval.signing_root();
        for (const PublicKey& key : approval.names()) known_.note(key, asked);
    }
    for (protection::Denial& denial : decision.denials) {
        denial.key = keys_.validator_key_of(denial.key);
        known_.note(denial.key, denial.record);
    }
    return decision;
}

Task<Decision> ShareQuorum::approve_attestation(ethereum::AttestationData data, Domain domain, std::vector<PublicKey> keys,
                                                SteadyTime deadline, Slot live_slot) {
    std::vector<PublicKey> shares = keys_.shares_of(std::move(keys));
    Decision decision = co_await quorum_.approve_attestation(data, domain, std::move(shares), deadline, live_slot);
    co_return name(std::move(decision), protection::AttestationMark{data.source.epoch, data.target.epoch, {}});
}

Task<Decision> ShareQuorum::approve_block(ethereum::BeaconBlockHeader header, Domain domain, PublicKey key,
                                          SteadyTime deadline) {
    const PublicKey share = keys_.share_of(key);
    Decision decision = co_await quorum_.approve_block(header, domain, share, deadline);
    co_return name(std::move(decision), protection::BlockMark{header.slot, {}});
}

Task<protection::Preview> ShareQuorum::preview(ethereum::AttestationData data, std::vector<PublicKey> keys, Slot live_slot,
                                               SteadyTime deadline) {
    std::vector<PublicKey> shares = keys_.shares_of(std::move(keys));
    protection::Preview preview = co_await quorum_.preview(data, std::move(shares), live_slot, deadline);
    for (protection::Preview::Refusal& refusal : preview.refusals) {
        refusal.key = keys_.validator_key_of(refusal.key);
        known_.note(refusal.key, refusal.verdict.record);
    }
    co_return preview;
}

Task<Result<protection::AdoptionPlan>> ShareQuorum::adoption(Epoch target, SteadyTime deadline) {
    Result<protection::AdoptionPlan> plan = co_await quorum_.adoption(target, deadline);
    if (!plan) co_return plan;
    protection::AdoptionPlan named = std::move(plan).value();
    for (protection::AdoptedGroup& group : named.adopt) group.keys = keys_.validator_keys_of(std::move(group.keys));
    named.lost = keys_.validator_keys_of(std::move(named.lost));
    co_return named;
}

Task<Result<std::vector<PublicKey>>> ShareQuorum::used_since(Epoch first, SteadyTime deadline) {
    Result<std::vector<PublicKey>> used = co_await quorum_.used_since(first, deadline);
    if (!used) co_return used;
    co_return keys_.validator_keys_of(std::move(used).value());
}

Task<Result<void>> ShareQuorum::halt(protection::HaltReason reason, std::vector<PublicKey> keys, SteadyTime deadline) {
    std::vector<PublicKey> shares = keys_.shares_of(std::move(keys));
    co_return co_await quorum_.halt(reason, std::move(shares), deadline);
}

}  // namespace holdfast::distributed
