// Keeps each validator's latest baseline for the look-back, and stores them in the data directory. It uses the balances of the
// engine's validator lookup, and makes no requests. I/O thread only.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <unordered_map>
#include <vector>

#include "shared/base/notifier.hpp"
#include "shared/base/state_files.hpp"
#include "shared/duties/duty_parts.hpp"
#include "shared/validator/safety/look_back.hpp"
#include "shared/validator/validator_set.hpp"

namespace holdfast::duties {
class DutyOutlook;
class SyncMembers;
}  // namespace holdfast::duties

namespace holdfast::validator {

class BaselineStore {
public:
    static constexpr const char* kFileName = "balances.json";

    // The references must outlive run().
    struct Sources {
        const ValidatorSet& validators;
        const duties::DutyOutlook& proposers;
        const duties::SyncMembers& sync_members;
        // Whether the key is known to be ours alone right now. Any other keeps its baseline.
        std::function<bool(const PublicKey&)> is_ours_alone;
    };

    // Without a `data_dir`, the baselines last until the process ends.
    BaselineStore(const duties::DutyParts& parts, const StateDirectory& data_dir)
        : clock_{parts.clock}, nodes_{parts.nodes}, slots_{parts.slots}, file_{data_dir.file(kFileName)} {}

    // Reads the file, and then takes baselines after each lookup. Runs until cancelled.
    Task<void> run(Sources sources);
    // The validator set has new balances.
    void on_lookup();

    [[nodiscard]] bool loaded() const { return loaded_; }
    [[nodiscard]] std::optional<Baseline> find(ValidatorIndex index) const;

private:
    using ByIndex = std::unordered_map<std::uint64_t, Baseline>;
    struct Duties {
        Epoch until;
        std::unordered_map<std::uint64_t, std::uint32_t> proposals{};
        std::unordered_map<std::uint64_t, std::uint32_t> sync_seats{};
    };

    Clock& clock_;
    beacon::BeaconNodes& nodes_;
    const ethereum::SlotClock& slots_;
    StateFile file_;
    ByIndex baselines_;
    bool loaded_{false};
    std::optional<Epoch> looked_up_in_;                             // empty if the balances may be old, or have been taken
    std::map<Epoch, std::vector<beacon::ProposerDuty>> proposers_;  // the outlook drops the previous epoch's
    Notifier lookups_;

    Task<void> load();
    [[nodiscard]] std::optional<Duties> duties_around(Epoch epoch, const Sources& sources);
    Task<void> take(Epoch epoch, Duties duties, const Sources& sources);
};

}  // namespace holdfast::validator
