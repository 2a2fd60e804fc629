// Connects an instance to its beacon nodes and protectors, starts its engine, and records what the engine reports. It fills
// Context::connections.
#pragma once

#include <memory>

#include "instance/earnings/earnings.hpp"
#include "instance/nodes/configured_nodes.hpp"
#include "instance/program/key_runtime.hpp"
#include "instance/signing/history_check.hpp"
#include "shared/protection/http_quorum_client.hpp"

namespace holdfast::instance {

class DutyRuntime {
public:
    // All must outlive the object.
    DutyRuntime(Context& context, KeyRuntime& keys, Extension& extension);

    void create_nodes();
    // Once the nodes are connected. Fails if the protectors' cluster is for another chain.
    Result<protection::QuorumClient*> create_quorum();
    // Reads the CA file, against which the operators' lifts are verified.
    Result<void> load_authorities();
    // After create_nodes(): does the rest, until the engine is ready to run.
    Task<Result<void>> start(SteadyTime deadline);
    // Must be awaited before the object is destroyed.
    Task<void> stop();

    // The start has failed because of the slashing-protection data, so a restart cannot help.
    [[nodiscard]] bool start_refused() const { return start_refused_; }
    // See may_be_clone(). Valid after start().
    [[nodiscard]] bool maybe_cloned() const { return maybe_cloned_; }
    [[nodiscard]] ConfiguredNodes& configured_nodes() { return configured_nodes_; }
    // Null without --earnings-days, and before the nodes are connected.
    [[nodiscard]] Earnings* earnings() const { return earnings_.get(); }

private:
    Context& context_;
    KeyRuntime& keys_;
    Extension& extension_;
    ConfiguredNodes configured_nodes_;
    std::unique_ptr<beacon::BeaconNodes> nodes_;
    std::unique_ptr<protection::HttpQuorumClient> quorum_;
    std::unique_ptr<Earnings> earnings_;
    std::unique_ptr<validator::Engine> engine_;
    std::map<PublicKey, Epoch> seen_signing_;  // see HistoryCheckInput
    bool start_refused_{false};
    bool maybe_cloned_{false};

    void create_engine();
    void add_observers(validator::EngineHooks& hooks);
    void add_sources(validator::EngineHooks& hooks);
    void add_earnings(validator::EngineHooks& hooks);
    [[nodiscard]] HistoryCheckInput history_input(std::vector<PublicKey> keys);
    Task<Result<void>> check_required_history(SteadyTime deadline);
    Task<void> await_history(KeysWithoutHistory stopped);
};

}  // namespace holdfast::instance
