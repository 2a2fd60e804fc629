#include "instance/validators/list_builder.hpp"

#include <algorithm>
#include <iterator>
#include <optional>
#include <set>
#include <utility>
#include <vector>

#include "instance/validators/remaining_duties.hpp"

namespace holdfast::instance {

namespace {

// Each step takes well under a millisecond.
constexpr std::size_t kRowsPerStep = 100;
constexpr std::size_t kDutiesPerStep = 1000;

// The engine drops disabled keys, but an operator should still see them.
std::vector<PublicKey> listed_keys(const validator::Engine& engine, const duties::ValidatorRegistry& registry) {
    std::vector<PublicKey> disabled;
    for (const PublicKey& key : registry.disabled_keys()) disabled.push_back(registry.validator_key(key));
    for (const std::set<PublicKey>* keys : {&registry.peer_exclusions().disabled, &registry.peer_exclusions().deleted}) {
        for (const PublicKey& key : *keys) {
            const bool loaded = registry.location(key) != duties::KeyLocation::kUnknown && !registry.is_disabled(key);
            if (loaded && registry.is_excluded_by_peer(key)) disabled.push_back(registry.validator_key(key));
        }
    }
    std::ranges::sort(disabled);
    std::vector<PublicKey> keys;
    keys.reserve(engine.validators().keys().size() + disabled.size());
    std::ranges::set_union(engine.validators().keys(), disabled, std::back_inserter(keys));
    return keys;
}

Suspension suspension_of(const validator::Engine& engine, const PublicKey& key) {
    const validator::EngineSafety& safety = *engine.safety();
    using protection::HaltReason;
    const std::optional<HaltReason> halt = safety.halts().reason(key);
    if (halt == HaltReason::kSlashed || halt == HaltReason::kSlashing) return Suspension::kSlashing;
    if (halt) return halt == HaltReason::kSecondSigner ? Suspension::kDoppelgangerFound : Suspension::kHalted;
    if (!safety.slashing().allows(key)) return Suspension::kSlashing;
    if (const auto absent = engine.validators().absent().find(key); absent != engine.validators().absent().end())
        return absent->second == duties::Absence::kNoHistory ? Suspension::kHistoryMissing : Suspension::kKeyMissing;
    if (safety.doppelganger().rule().found().contains(key)) return Suspension::kDoppelgangerFound;
    return safety.doppelganger().allows(key) ? Suspension::kNone : Suspension::kDoppelgangerCheck;
}

ValidatorRow make_row(const validator::Engine& engine, const duties::ValidatorRegistry& registry, const PublicKey& key,
                      bool has_gloas) {
    const duties::RegistryEntry entry = registry.find(key);
    ValidatorRow row{key};
    if (const PublicKey share = registry.share_key(key); share != key) row.share = share;
    row.location = entry.location;
    row.disabled = registry.is_disabled(key) || registry.is_excluded_by_peer(registry.share_key(key));
    if (!row.disabled) row.chain = engine.validators().find(key);
    if (row.chain && row.chain->attests()) row.suspension = suspension_of(engine, key);
    if (has_gloas || !registry.proposers().behind_middleware) {
        row.fee_recipient = entry.settings.fee_recipient;
        row.builder = registry.proposers().uses_builder(key);
    }
    return row;
}

// Null unless the key is listed and may sign.
ValidatorRow* signing_row(std::vector<ValidatorRow>& rows, const PublicKey& key) {
    const auto found = std::ranges::lower_bound(rows, key, {}, &ValidatorRow::key);
    const bool signs = found != rows.end() && found->key == key && !found->disabled && found->suspension == Suspension::kNone;
    return signs ? &*found : nullptr;
}

}  // namespace

Task<std::vector<ValidatorRow>> build_validator_rows(const validator::Engine& engine, const duties::ValidatorRegistry& registry,
                                                     ethereum::ChainSpec spec, Epoch now, std::function<Task<void>()> pause) {
    // The sources may change during a pause, so every loop runs over a copy.
    const std::vector<PublicKey> keys = listed_keys(engine, registry);
    std::vector<ValidatorRow> rows;
    rows.reserve(keys.size());
    const bool has_gloas = spec.forks().back().name >= ethereum::ForkName::kGloas;
    for (const PublicKey& key : keys) {
        rows.push_back(make_row(engine, registry, key, has_gloas));
        if (ValidatorRow& row = rows.back(); row.chain) row.last_duty = last_duty_of(engine, *row.chain, now);
        if (rows.size() % kRowsPerStep == 0) co_await pause();
    }
    const validator::EngineDuties& known = *engine.duties();
    for (Epoch epoch = now; epoch <= now + 1; ++epoch) {
        const beacon::AttesterDuties attesters = known.attester_duties().book().all(epoch);
        std::size_t done = 0;
        for (const beacon::AttesterDuty& duty : attesters.duties) {
            if (ValidatorRow* row = signing_row(rows, duty.key)) row->attestations.push_back(duty.slot);
            if (++done % kDutiesPerStep == 0) co_await pause();
        }
        const beacon::ProposerDuties proposers = known.outlook().ours(epoch);
        for (const beacon::ProposerDuty& duty : proposers.duties) {
            if (ValidatorRow* row = signing_row(rows, duty.key)) row->proposals.push_back(duty.slot);
        }
    }
    if (known.sync_members().exist()) {
        for (const beacon::SyncDuty& duty : known.sync_members().at(now)) {
            if (ValidatorRow* row = signing_row(rows, duty.key)) row->sync_committee = true;
        }
        const Epoch next = known.sync_members().next_period(now);
        for (const beacon::SyncDuty& duty : known.sync_members().at(next)) {
            if (ValidatorRow* row = signing_row(rows, duty.key)) row->next_sync_committee = spec.first_slot(next) - 1;
        }
    }
    co_return rows;
}

}  // namespace holdfast::instance
