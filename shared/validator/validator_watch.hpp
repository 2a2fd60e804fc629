// Keeps the ValidatorSet up to date with the signer's keys and the chain.
#pragma once

#include <functional>
#include <map>
#include <optional>

#include "shared/base/notifier.hpp"
#include "shared/validator/engine_safety.hpp"
#include "shared/validator/validator_lookup.hpp"

namespace holdfast::validator {

class ValidatorWatch {
public:
    // The references must outlive the object. `take_keys` updates the set's keys. `on_change`: other validators are active.
    ValidatorWatch(duties::DutyParts parts, ValidatorSet& validators, EngineSafety& safety, Duration call_timeout,
                   std::function<void()> take_keys, std::function<void()> on_change)
        : parts_{std::move(parts)},
          validators_{validators},
          safety_{safety},
          lookup_{parts_.clock, parts_.nodes, call_timeout},
          take_keys_{std::move(take_keys)},
          on_change_{std::move(on_change)} {}

    // The first lookup.
    Task<Result<void>> find(SteadyTime deadline, Duration retry);
    // Until cancelled. `is_due`: it begins with a lookup.
    Task<void> run(bool is_due);
    void look_at_keys();
    void begin_epoch(Epoch epoch);

    [[nodiscard]] std::optional<WallTime> updated() const { return updated_; }
    [[nodiscard]] HealthCheck check() const { return lookup_.check(validators_); }

private:
    duties::DutyParts parts_;
    ValidatorSet& validators_;
    EngineSafety& safety_;
    ValidatorLookup lookup_;
    std::function<void()> take_keys_;
    std::function<void()> on_change_;
    std::optional<WallTime> updated_;
    bool keys_changed_{false};
    Notifier keys_;
    std::map<PublicKey, Epoch> logged_exits_;

    [[nodiscard]] Epoch current_epoch() const { return parts_.epoch_of(parts_.slots.slot_at(parts_.clock.now())); }
    Task<void> wait_for_keys(WallTime until);
    Task<Result<void>> refresh();
    void log_exits();
};

}  // namespace holdfast::validator
