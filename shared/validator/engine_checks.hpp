// Is the engine fit for duty? Raw samples, one sentence each; healthcheck steadies them.
#pragma once

#include <deque>
#include <functional>
#include <optional>
#include <string>
#include <vector>

#include "shared/beacon/beacon_nodes.hpp"
#include "shared/duties/attestation/slot_report.hpp"
#include "shared/protection/quorum_client.hpp"
#include "shared/signing/door.hpp"
#include "shared/validator/engine_duties.hpp"
#include "shared/validator/health.hpp"
#include "shared/validator/validator_set.hpp"

namespace holdfast::validator {

class EngineChecks {
public:
    struct Parts {
        Clock& clock;
        const beacon::BeaconNodes& nodes;
        const ethereum::SlotClock& slots;
        const protection::QuorumClient& quorum;
        const signing::SigningDoor& door;
        const ValidatorSet& validators;
        const EngineDuties& duties;
        std::function<std::string()> clock_trouble{};  // as EngineHooks'
    };
    explicit EngineChecks(Parts parts);

    // The duty loop has turned.
    void on_turn();
    void on_head(std::size_t node, const beacon::HeadEvent& event, SteadyTime received);
    void on_report(const duties::SlotReport& report);

    [[nodiscard]] std::vector<HealthCheck> all() const;
    // Whether the threshold needs a node whose reports of its execution client are this bad or worse.
    [[nodiscard]] bool needs_node_with(beacon::ExecutionFault fault) const;

private:
    // When each fit node announced a slot's block, in the order in which they came. By the steady clock: a clock that was set
    // since then is judged by the blocks before, too.
    struct Announced {
        Slot slot;
        std::vector<SteadyTime> received;
    };

    Parts parts_;
    std::optional<SteadyTime> last_turn_;
    // Of the protectors' waits that follow each other without a whole epoch between them.
    std::optional<Epoch> first_wait_;
    Epoch last_wait_;
    std::deque<duties::SlotReport> last_reports_;  // newest first, of two slots
    std::deque<Announced> announced_;              // newest first
    std::vector<Slot> last_event_;                 // of each node

    [[nodiscard]] HealthCheck check_nodes() const;
    [[nodiscard]] HealthCheck check_execution_clients() const;
    // If all protectors run, and a quorum is only a matter of time.
    [[nodiscard]] std::optional<WallTime> end_of_protectors_wait() const;
    [[nodiscard]] HealthCheck check_protectors() const;
    [[nodiscard]] HealthCheck check_signer() const;
    [[nodiscard]] HealthCheck check_duties() const;
    [[nodiscard]] HealthCheck check_all_duties() const;
    // Duties need not be known yet: genesis is far away.
    [[nodiscard]] bool too_early() const;
    [[nodiscard]] HealthCheck check_loop() const;
    [[nodiscard]] HealthCheck check_last_duties() const;
    [[nodiscard]] HealthCheck check_clock() const;
    [[nodiscard]] HealthCheck check_forks() const;
    [[nodiscard]] HealthCheck check_head_events() const;
    [[nodiscard]] std::vector<Duration> offsets(std::size_t nodes) const;
    [[nodiscard]] std::size_t nodes_needed() const;
    [[nodiscard]] std::size_t nodes_with_events() const;
};

}  // namespace holdfast::validator
