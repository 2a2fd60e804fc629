// Makes an instance sign with key shares: as a node of a DV cluster (--dv-node-dir), or behind Charon (--distributed).
#pragma once

#include <memory>
#include <string>
#include <vector>

#include "distributed/instance/distributed_runtime.hpp"
#include "distributed/instance/registration_follower.hpp"
#include "instance/program/key_runtime.hpp"

namespace holdfast::distributed {

class NodeExtension : public instance::Extension {
public:
    // Both must outlive the object.
    NodeExtension(instance::Context& context, instance::KeyRuntime& keys) : context_{context}, keys_{keys} {}

    [[nodiscard]] std::unique_ptr<signing::SigningDoor> make_backend() override;
    [[nodiscard]] signing::SigningDoor& make_duty_signer(signing::GuardedSigner& guarded) override;
    [[nodiscard]] signing::SigningDoor& exit_signer(signing::GuardedSigner& guarded) override;
    [[nodiscard]] std::vector<PublicKey> validator_keys(std::vector<PublicKey> loaded) const override;

    Task<Result<void>> open() override;
    void on_configuration() override;
    Task<Result<void>> on_connected(SteadyTime deadline) override;
    [[nodiscard]] protection::QuorumClient& approver(protection::QuorumClient& quorum) override;
    [[nodiscard]] validator::AgreementPeers* peers() override;
    void on_engine_started() override;
    // Doppelganger detection cannot notice lost slashing-protection data, because the peers keep the validators live.
    Task<Result<void>> check_history(const std::vector<PublicKey>& validators, SteadyTime deadline) override;
    Task<Result<void>> start_services() override;
    void on_turn() override;
    Task<void> stop() override;
    [[nodiscard]] std::vector<healthcheck::Failure> absent_peers() const override;

private:
    instance::Context& context_;
    instance::KeyRuntime& keys_;
    // These two are null behind Charon, which presents the shares as validators.
    std::unique_ptr<DistributedRuntime> runtime_;
    std::unique_ptr<RegistrationFollower> registrations_;
    std::unique_ptr<signing::SigningDoor> charon_signer_;
    std::string ineffective_warning_;  // as last logged
};

}  // namespace holdfast::distributed
