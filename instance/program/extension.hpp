// How another product puts its signer layers and its Agreement into an instance, and starts and stops them. This class adds
// nothing, and is what holdfast-primary and holdfast-secondary use. The functions are listed in the order of their calls.
#pragma once

#include <vector>

#include "healthcheck/problems/machine_facts.hpp"
#include "instance/process/check_report.hpp"
#include "instance/signing/signer_layers.hpp"
#include "shared/protection/quorum_client.hpp"
#include "shared/validator/agreement_peers.hpp"

namespace holdfast::instance {

// A failure of any step ends the start.
class Extension : public SignerLayers {
public:
    // Before the keys and their settings are loaded.
    virtual Task<Result<void>> open() { co_return success(); }
    // The keys or their settings have been loaded, or have changed.
    virtual void on_configuration() {}
    // The beacon nodes and the quorum client exist, and the engine does not.
    virtual Task<Result<void>> on_connected(SteadyTime /*deadline*/) { co_return success(); }
    // For the engine: where it requests approvals, and with whom its duties agree.
    [[nodiscard]] virtual protection::QuorumClient& approver(protection::QuorumClient& quorum) { return quorum; }
    [[nodiscard]] virtual validator::AgreementPeers* peers() { return nullptr; }
    // The engine knows its validators.
    virtual void on_engine_started() {}
    // Fails if the protectors lack slashing-protection data that these validators need. --check calls it too.
    virtual Task<Result<void>> check_history(const std::vector<PublicKey>& /*validators*/, SteadyTime /*deadline*/) {
        co_return success();
    }
    // All checks of the start have passed.
    virtual Task<Result<void>> start_services() { co_return success(); }
    // Instead of that for --check, if the instance could perform duties.
    virtual Task<Result<void>> check_services(CheckReport& /*out*/) { co_return success(); }
    // At every turn of the duty loop.
    virtual void on_turn() {}
    // Once, also if the start has failed.
    virtual Task<void> stop() { co_return; }

    // These two may be called at any time.
    [[nodiscard]] virtual std::vector<healthcheck::Failure> absent_peers() const { return {}; }
    virtual void update_metrics() {}
};

}  // namespace holdfast::instance
