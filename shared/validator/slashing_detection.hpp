// Stops a validator of ours that is being slashed. The first report, an event or a status from one node, stops it here at once.
// Reports from two nodes (one, if there is only one) halt it until an operator lifts the halt. An unconfirmed stop ends after
// two epochs, so that one node cannot take a validator off duty for good. See docs/concepts/slashing-protection.md.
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
#include "shared/validator/halt_watch.hpp"
#include "shared/validator/health.hpp"

namespace holdfast::validator {

enum class OnSlashing {
    kHaltValidator,  // "halt-validator"
    kHaltAll,        // "halt-all": all keys of this cluster
};
[[nodiscard]] bool is_slashed(const beacon::Validator& validator);

// The rule. Pure.
class SlashingRule {
public:
    struct Change {
        std::vector<PublicKey> suspected;  // stopped here
        std::vector<PublicKey> confirmed;  // to be halted
        std::vector<PublicKey> resumed;
    };

    // `nodes`: how many there are; `threshold` of them must contradict a report to end it.
    SlashingRule(std::size_t nodes, std::size_t threshold);
    void set_nodes(std::size_t nodes, std::size_t threshold) {
        nodes_ = nodes;
        threshold_ = threshold;
    }

    // One sign of it, from whoever; already suspected or confirmed ones stay as they are.
    Change suspect(const std::vector<PublicKey>& keys, Epoch now);
    Change on_event(std::size_t node, const std::vector<PublicKey>& keys, Epoch now);
    // What one node says of ours (all of them, or only those that are suspected).
    Change on_status(std::size_t node, const std::vector<beacon::Validator>& validators, Epoch now);
    // Suspicions that are old and that `threshold` nodes don't share are dropped.
    Change on_epoch(Epoch now);
    // The key is no longer ours.
    void forget(const PublicKey& key);

    [[nodiscard]] std::vector<PublicKey> suspected() const;  // not confirmed
    [[nodiscard]] const std::set<PublicKey>& confirmed() const { return confirmed_; }

private:
    struct Suspicion {
        Epoch since;
        std::set<std::size_t> events;   // nodes
        std::set<std::size_t> slashed;  // nodes whose status says so
        std::set<std::size_t> not_slashed;
    };
    std::size_t nodes_;
    std::size_t threshold_;
    std::map<PublicKey, Suspicion> suspected_;
    std::set<PublicKey> confirmed_;

    void conclude(const PublicKey& key, Change& change);
};

struct SlashingOptions {
    OnSlashing on_slashing{OnSlashing::kHaltValidator};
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
                      const ethereum::SlotClock& slots, HaltWatch& halts, std::function<bool(const PublicKey&)> established,
                      std::function<void()> on_change, SlashingOptions options);

    // A slashing event of any node, as it comes.
    void on_event(std::size_t node, const beacon::SlashingEvent& event);
    // What a lookup of our validators has brought, at the start and each epoch.
    void on_validators(const std::vector<beacon::Validator>& validators);
    // These keys are no longer loaded, so their slashing is not this installation's.
    void forget(const std::vector<PublicKey>& keys);
    void on_halts(const HaltWatch::Change& change);
    // Confirms and halts, for ever; ends by cancellation.
    Task<void> run();

    // False while a report that concerns this key is open. A confirmed one becomes a halt.
    [[nodiscard]] bool allows(const PublicKey& key) const { return !stops_all_ && !reports_.contains(key); }
    [[nodiscard]] const std::set<PublicKey>& slashed() const { return rule_.confirmed(); }  // metric slashing_detected
    // "slashing": fails from a new slashing until the key is removed or an operator lifts a halt. Moves no duty.
    [[nodiscard]] HealthCheck check() const;

private:
    struct Known {
        PublicKey key;
        bool seen_unslashed{false};
    };
    struct Report {
        std::string source;
        std::optional<bool> signed_here;  // nullopt: the protectors' records will tell
    };

    Clock& clock_;
    beacon::BeaconNodes& nodes_;
    protection::QuorumClient& quorum_;
    const ethereum::SlotClock& slots_;
    HaltWatch& halts_;
    std::function<bool(const PublicKey&)> established_;
    std::function<void()> on_change_;
    SlashingOptions options_;
    SlashingRule rule_;
    std::unordered_map<ValidatorIndex, Known> known_;
    std::map<PublicKey, Report> reports_;  // neither halted nor refuted yet
    std::set<PublicKey> fresh_;            // slashed while they were ours, and not yet dealt with
    bool stops_all_{false};                // derived from reports_
    Notifier wake_;

    [[nodiscard]] Epoch current_epoch() const;
    [[nodiscard]] bool halts_all(const PublicKey& key, const Report& report) const;
    void apply(const SlashingRule::Change& change, const std::string& source);
    void halt_confirmed();
    void update();
    Task<void> confirm();
    Task<void> read_records();
};

}  // namespace holdfast::validator
