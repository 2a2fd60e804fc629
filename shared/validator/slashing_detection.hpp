// Stops a validator of ours that is being slashed. An event or a status from one node is evidence (evidence.hpp), and its proof
// halts the validator until an operator lifts the halt. See docs/concepts/slashing-protection.md.
#pragma once

#include <functional>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <unordered_map>
#include <vector>

#include "shared/base/notifier.hpp"
#include "shared/beacon/beacon_nodes.hpp"
#include "shared/protection/quorum_client.hpp"
#include "shared/protection/record_source.hpp"
#include "shared/validator/health.hpp"
#include "shared/validator/safety/evidence_watch.hpp"
#include "shared/validator/safety/halt_watch.hpp"

namespace holdfast::validator {

enum class OnSlashing {
    kHaltValidator,  // "halt-validator"
    kHaltAll,        // "halt-all": all keys of this cluster
};

struct SlashingOptions {
    OnSlashing on_slashing{OnSlashing::kHaltAll};
    // Must outlive the detection. If null, a validator that is slashed when first seen always halts only itself.
    protection::RecordSource* records{nullptr};
    Duration retry{std::chrono::seconds{2}};
    Duration call_timeout{std::chrono::seconds{5}};
};

class SlashingDetection {
public:
    // `established`: whether a key has passed its first doppelganger wait. `on_change`: allows() says something else than
    // before. Everything passed must outlive the object.
    SlashingDetection(Clock& clock, beacon::BeaconNodes& nodes, protection::QuorumClient& quorum,
                      const ethereum::SlotClock& slots, HaltWatch& halts, EvidenceWatch& evidence,
                      std::function<bool(const PublicKey&)> established, std::function<void()> on_change,
                      SlashingOptions options);

    // A slashing event of any node, as it comes.
    void on_event(std::size_t node, const beacon::SlashingEvent& event);
    // What a lookup of our validators has brought, at the start and each epoch.
    void on_validators(const std::vector<beacon::Validator>& validators);
    // These keys are no longer loaded, so their slashing is not this installation's.
    void forget(const std::vector<PublicKey>& keys);
    void on_halts(const HaltWatch::Change& change);
    // Reads whether reported keys have signed here, for ever; ends by cancellation.
    Task<void> run();

    // False while a report that concerns this key is open. A confirmed one becomes a halt.
    [[nodiscard]] bool allows(const PublicKey& key) const { return !stops_all_ && !reports_.contains(key); }
    [[nodiscard]] const std::set<PublicKey>& slashed() const { return confirmed_; }  // metric slashing_detected
    // "slashing": fails from a new slashing until the key is removed or an operator lifts a halt. Moves no duty.
    [[nodiscard]] HealthCheck check() const;

private:
    struct Known {
        PublicKey key;
        bool seen_unslashed{false};
    };
    struct Report {
        Evidence::Status status{Evidence::Status::kPending};
        std::optional<bool> signed_here{};  // nullopt: the protectors' records will tell
    };

    Clock& clock_;
    beacon::BeaconNodes& nodes_;
    protection::QuorumClient& quorum_;
    const ethereum::SlotClock& slots_;
    HaltWatch& halts_;
    EvidenceWatch& evidence_;
    std::function<bool(const PublicKey&)> established_;
    std::function<void()> on_change_;
    SlashingOptions options_;
    std::set<PublicKey> confirmed_;
    std::size_t dismissed_{0};
    std::unordered_map<ValidatorIndex, Known> known_;
    std::map<PublicKey, Report> reports_;  // neither halted nor dismissed yet
    std::set<PublicKey> fresh_;            // slashed while they were ours, and not yet dealt with
    bool stops_all_{false};                // derived from reports_
    Notifier wake_;

    [[nodiscard]] Epoch current_epoch() const;
    [[nodiscard]] bool halts_all(const PublicKey& key, const Report& report) const;
    void on_evidence(const std::vector<Evidence>& proven);
    void update_report(const Evidence& evidence);
    void halt_confirmed();
    void update();
    Task<void> read_records();
};

}  // namespace holdfast::validator
