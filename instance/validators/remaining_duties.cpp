#include "instance/validators/remaining_duties.hpp"

#include <algorithm>

namespace holdfast::instance {

std::optional<validator::LastDuty> last_duty_of(const validator::Engine& engine, const beacon::Validator& validator,
                                                Epoch now) {
    if (!validator.exits) return std::nullopt;
    const duties::SyncMembers& members = engine.duties()->sync_members();
    if (!members.exist()) return validator::last_duty(*validator.exits, {}, now, 0);
    const auto member_in = [&](Epoch epoch) -> std::optional<bool> {
        if (std::ranges::binary_search(members.at(epoch), validator.index, {}, &beacon::SyncDuty::validator_index)) return true;
        // No duties are requested for a suspended key.
        if (members.complete(epoch) && engine.validators().with_index().contains(validator.key)) return false;
        return std::nullopt;
    };
    const Epoch next = members.next_period(now);
    return validator::last_duty(*validator.exits, {member_in(now), member_in(next)}, now,
                                next.value - members.first_of_period(now).value);
}

void add_first_and_last_duty(healthcheck::StakeSummary& stake, const validator::Engine& engine, const ethereum::ChainSpec& spec,
                             WallTime now) {
    const validator::ValidatorSet& validators = engine.validators();
    // This runs for every status request, so the usual case does not visit the keys.
    if (validators.by_status().contains("active_ongoing")) return;
    const Epoch epoch = spec.epoch_of(engine.slots()->slot_at(now));
    const Epoch horizon = epoch + 1'000'000;  // beacon nodes may report any epoch
    const auto start_of = [&](Epoch which) { return engine.slots()->start_of(spec.first_slot(std::min(which, horizon))); };
    std::optional<validator::LastDuty> last;
    bool all_exit = true;
    for (const PublicKey& key : validators.keys()) {
        const std::optional<beacon::Validator> validator = validators.find(key);
        if (!validator) continue;
        if (validator->activates && *validator->activates > epoch) {
            const WallTime activation = start_of(*validator->activates);
            stake.first_activation = std::min(activation, stake.first_activation.value_or(activation));
        }
        const std::optional<validator::LastDuty> own = last_duty_of(engine, *validator, epoch);
        all_exit = all_exit && own;
        if (own) last = later_of(*own, last.value_or(*own));
    }
    if (all_exit && last) stake.last_duty = {start_of(last->end), last->sync_committee, start_of(last->latest_end)};
}

}  // namespace holdfast::instance
