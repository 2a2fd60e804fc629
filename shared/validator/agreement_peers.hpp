// The peers with which the duties agree on what to sign. An engine without them signs its own candidates.
#pragma once

#include <memory>
#include <optional>

#include "shared/duties/agreement/agreement.hpp"
#include "shared/validator/health.hpp"

namespace holdfast::duties {
struct ProposalOptions;
}  // namespace holdfast::duties

namespace holdfast::validator {

class Engine;
class EngineDuties;

class AgreementPeers {
public:
    virtual ~AgreementPeers() = default;

    // Called once, while `duties` is being constructed. The agreement may use it from the first slot on.
    [[nodiscard]] virtual std::unique_ptr<duties::Agreement> make_agreement(EngineDuties& duties,
                                                                            const duties::DutyParts& parts,
                                                                            const duties::ProposalOptions& options) = 0;
    // Runs beside the engine until it is cancelled.
    virtual Task<void> run() = 0;
    // `participates`: this process has been on duty since the slot began, so it knows everything that it has sent in it.
    virtual void begin_slot(Slot slot, bool participates) = 0;
    // Called at every turn of the duty loop.
    virtual void on_turn(const Engine& engine) = 0;
    // The engine has stood down, and is about to stop.
    virtual void on_stop() = 0;
    // The check `cluster_nodes`. `own_wait`: the end of this instance's planned waits.
    [[nodiscard]] virtual HealthCheck check(std::optional<WallTime> own_wait) const = 0;
};

}  // namespace holdfast::validator
