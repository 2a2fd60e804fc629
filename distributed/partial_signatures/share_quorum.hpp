// The protector quorum of a DV node. Duties use validator keys, while protectors keep their records under the public key
// shares; this class translates between them.
#pragma once

#include <utility>
#include <vector>

#include "distributed/partial_signatures/known_records.hpp"
#include "distributed/partial_signatures/share_keys.hpp"
#include "shared/protection/quorum_client.hpp"

namespace holdfast::distributed {

class ShareQuorum final : public protection::QuorumClient {
public:
    // All must outlive the object.
    ShareQuorum(protection::QuorumClient& quorum, const ShareKeys& keys, KnownRecords& known)
        : quorum_{quorum}, keys_{keys}, known_{known} {}

    Task<protection::Decision> approve_attestation(ethereum::AttestationData data, Domain domain, std::vector<PublicKey> keys,
                                                   SteadyTime deadline, Slot live_slot) override;
    Task<protection::Decision> approve_block(ethereum::BeaconBlockHeader header, Domain domain, PublicKey key,
                                             SteadyTime deadline) override;
    void note_keys(const std::vector<PublicKey>& keys, SteadyTime when) override {
        quorum_.note_keys(keys_.shares_of(keys), when);
    }
    Task<protection::Preview> preview(ethereum::AttestationData data, std::vector<PublicKey> keys, Slot live_slot,
                                      SteadyTime deadline) override;
    Task<Result<protection::Promise>> acquire(SteadyTime deadline) override { return quorum_.acquire(deadline); }
    Task<Result<protection::AdoptionPlan>> adoption(Epoch target, SteadyTime deadline) override;
    Task<Result<std::vector<PublicKey>>> used_since(Epoch first, SteadyTime deadline) override;
    Task<Result<void>> halt(protection::HaltReason reason, std::vector<PublicKey> keys, SteadyTime deadline) override;
    Task<protection::HaltExchange> exchange_halts(std::shared_ptr<const protection::HaltRecords> known,
                                                  SteadyTime deadline) override {
        return quorum_.exchange_halts(std::move(known), deadline);
    }
    [[nodiscard]] PublicKey recorded_key(const PublicKey& key) const override { return keys_.share_of(key); }
    [[nodiscard]] bool is_halted(const PublicKey& key) const override { return quorum_.is_halted(keys_.share_of(key)); }
    Task<protection::DisputeExchange> exchange_disputes(std::vector<protection::Dispute> known, SteadyTime deadline) override {
        return quorum_.exchange_disputes(std::move(known), deadline);
    }
    [[nodiscard]] std::string instance() const override { return quorum_.instance(); }
    [[nodiscard]] protection::HeartbeatChannel& heartbeats() override { return quorum_.heartbeats(); }
    [[nodiscard]] std::uint64_t generation() const override { return quorum_.generation(); }
    [[nodiscard]] std::optional<protection::Tenure> fenced_by() const override { return quorum_.fenced_by(); }
    [[nodiscard]] std::vector<protection::MemberStatus> members() const override { return quorum_.members(); }
    [[nodiscard]] std::size_t quorum() const override { return quorum_.quorum(); }
    Task<void> refresh(SteadyTime deadline) override { return quorum_.refresh(deadline); }
    Task<void> warm(SteadyTime deadline) override { return quorum_.warm(deadline); }

private:
    protection::QuorumClient& quorum_;
    const ShareKeys& keys_;
    KnownRecords& known_;

    template <class Mark>
    [[nodiscard]] protection::Decision name(protection::Decision decision, Mark asked);
};

}  // namespace holdfast::distributed
