#include "instance/validators/validator_text.hpp"

#include <algorithm>

#include "healthcheck/page/verdict.hpp"
#include "instance/validators/life_stage.hpp"
#include "shared/duties/registry/registry_json.hpp"
#include "shared/health/problems.hpp"
#include "shared/page/number_text.hpp"

namespace holdfast::instance {

namespace {

constexpr Duration kCentury = std::chrono::days{36'500};

std::string epoch_with_time(Epoch epoch, const ViewContext& context) {
    const std::optional<WallTime> start = context.start_of(epoch);
    return "epoch " + to_string(epoch) + (start ? ", " + context.relative(start) : "");
}

std::string slot_with_time(Slot slot, const ViewContext& context) {
    return "slot " + to_string(slot) + ", " +
           (slot == context.slot() && context.now >= context.genesis ? "now" : context.relative(context.start_of(slot)));
}

std::string origin_note(duties::SettingOrigin origin) {
    switch (origin) {
        case duties::SettingOrigin::kClusterOverrides: return "from the DV cluster's signed overrides";
        case duties::SettingOrigin::kClusterLock: return "from the DV cluster's lock";
        case duties::SettingOrigin::kKeymanager: return "set through the Keymanager API";
        case duties::SettingOrigin::kProposerSettings: return "from this key's entry in proposer-settings";
        case duties::SettingOrigin::kKeyFolder: return "from the key folder";
        case duties::SettingOrigin::kFeeRecipientFile: return "from the fee recipient file";
        case duties::SettingOrigin::kProposerDefaults: return "from the defaults in proposer-settings";
        case duties::SettingOrigin::kCommand: return "holdfast set";
        case duties::SettingOrigin::kOptions: return "from the instance's options";
        case duties::SettingOrigin::kNone: break;
    }
    return {};
}

std::string location_label(duties::KeyLocation location) {
    switch (location) {
        case duties::KeyLocation::kFolder: return "Keystore in the key folder";
        case duties::KeyLocation::kKeymanager: return "Keystore imported through the Keymanager API";
        case duties::KeyLocation::kKeymanagerRemote: return "Remote signer, added through the Keymanager API";
        case duties::KeyLocation::kRemoteSigner: return "Remote signer";
        case duties::KeyLocation::kUnknown: break;
    }
    return "Not loaded";
}

ValidatorFact withdrawal_fact(const ValidatorRow& row, const beacon::Validator& chain, const page::Currency& currency) {
    const auto whole = [&currency](std::int64_t amount) {
        return page::grouped_text(static_cast<std::uint64_t>(amount / currency.scale)) + " " + currency.unit;
    };
    const std::string type = credentials_type(row);
    if (const std::optional<Address> address = chain.withdrawal_address()) {
        return {"Withdrawal address", to_hex(*address),
                type == "0x02" ? "0x02 credentials: rewards compound up to " + whole(2048)
                               : "0x01 credentials: the balance above " + whole(32) + " is withdrawn automatically",
                true};
    }
    if (type == "0x00") {
        return {"Withdrawal address", "Not set",
                "0x00 credentials: nothing can be withdrawn until they are changed to an address"};
    }
    return {"Withdrawal address", "Not known", type.empty() ? "" : "credentials of the unknown type " + type};
}

void add_chain_facts(std::vector<ValidatorFact>& facts, const ValidatorRow& row, const ViewContext& context) {
    if (!row.chain) return;
    const beacon::Validator& chain = *row.chain;
    if (row.has_balance()) {
        facts.push_back(
            {"Balance", context.stake.currency.text(static_cast<std::int64_t>(chain.balance.value), 6),
             "effective balance " + context.stake.currency.text(static_cast<std::int64_t>(chain.effective_balance.value), 1)});
    }
    facts.push_back(withdrawal_fact(row, chain, context.stake.currency));
    if (chain.activates) facts.push_back({"Activation", epoch_with_time(*chain.activates, context)});
    if (chain.exits) facts.push_back({"Exit", epoch_with_time(*chain.exits, context)});
    if (chain.withdrawable) facts.push_back({"Withdrawable", epoch_with_time(*chain.withdrawable, context)});
}

void add_setting_facts(std::vector<ValidatorFact>& facts, const ValidatorRow& row, const duties::RegistryEntry& entry) {
    if (!row.builder) {
        facts.push_back({"Fee recipient and builder", "Set by the DV middleware"});
        return;
    }
    if (row.fee_recipient) {
        facts.push_back({"Fee recipient", to_hex(*row.fee_recipient), origin_note(entry.origins.fee_recipient), true});
    } else {
        facts.push_back({"Fee recipient", "Not set", "the beacon node chooses who gets the fees; set --fee-recipient"});
    }
    facts.push_back({"Builder (MEV-Boost)", *row.builder ? "On" : "Off", origin_note(entry.origins.builder)});
    if (entry.settings.gas_limit) {
        facts.push_back({"Gas limit", page::grouped_text(*entry.settings.gas_limit), origin_note(entry.origins.gas_limit)});
    }
    if (const std::string graffiti = duties::printable_graffiti(entry.settings); !graffiti.empty()) {
        facts.push_back({"Graffiti", graffiti, origin_note(entry.origins.graffiti)});
    }
}

void add_duty_facts(std::vector<ValidatorFact>& facts, const ValidatorRow& row, const ViewContext& context) {
    if (row.chain && row.chain->attests() && row.suspension == Suspension::kNone) {
        const std::optional<Slot> attestation = next_slot_of(row.attestations, context.slot());
        const std::optional<Slot> proposal = next_slot_of(row.proposals, context.slot());
        facts.push_back({"Next attestation", attestation ? slot_with_time(*attestation, context) : "Not known yet"});
        facts.push_back({"Next proposal", proposal ? slot_with_time(*proposal, context) : "None scheduled",
                         proposal ? "" : "proposals are known at most one epoch ahead"});
    }
    if (row.sync_committee) facts.push_back({"Sync committee", "Member", "signs in every slot"});
    if (row.next_sync_committee)
        facts.push_back({"Next sync committee", "Member", "from " + slot_with_time(*row.next_sync_committee, context)});
}

std::string suspension_explanation(Suspension suspension, const ViewContext& context) {
    if (is_standby_wait(suspension, context)) {
        return std::string{context.other == OtherDuty::kSigning
                               ? "The other instance is on duty and signs for it."
                               : "The other instance is on duty; holdfast status shows whether it signs."} +
               " This standby can sign for it after its doppelganger check, which takes up to three epochs.";
    }
    if (context.other == OtherDuty::kSigning) {
        return "The other instance is on duty and signs for it, but this standby has suspended it. See holdfast status.";
    }
    switch (suspension) {
        case Suspension::kDoppelgangerCheck:
            return "It does not sign until the doppelganger check has shown that no other client uses its key. That takes up "
                   "to "
                   "three epochs.";
        case Suspension::kDoppelgangerFound: return "Another client is using its key, so it does not sign. Stop that client.";
        case Suspension::kSlashing:
            return "It does not sign because a slashing was detected. Stop every other client that has these keys.";
        case Suspension::kHalted: return "It is halted at the protectors and does not sign. See holdfast protection halts.";
        case Suspension::kKeyMissing: return "Its key has disappeared, so it does not sign. See holdfast status.";
        case Suspension::kHistoryMissing:
            return "Its slashing-protection data is incomplete, so it does not sign. See holdfast status.";
        case Suspension::kNone: break;
    }
    return {};
}

}  // namespace

std::optional<Outage> find_outage(const healthcheck::StatusDocument& status) {
    using health::ProblemCode;
    using healthcheck::SigningState;
    const SigningState state = status.verdict.state;
    const bool total = state == SigningState::kStopped || state == SigningState::kWaiting;
    if (!total && state != SigningState::kSomeStopped && state != SigningState::kLosing && state != SigningState::kUnconfirmed)
        return std::nullopt;
    const auto explains = [state](const healthcheck::Problem& problem) {
        const bool names_keys = problem.code == ProblemCode::kHalted || problem.code == ProblemCode::kSlashed ||
                                problem.code == ProblemCode::kSlashingReported || problem.code == ProblemCode::kSlashingDenied;
        return problem.effect >= health::Effect::kSomeLost && !problem.planned &&
               !(names_keys && state == SigningState::kSomeStopped);
    };
    // The list has causes before their consequences.
    const auto cause = std::ranges::find_if(status.problems, explains);
    Outage outage{total, healthcheck::headline_of(state)};
    if (cause == status.problems.end()) {
        if (state == SigningState::kSomeStopped) return std::nullopt;
        outage.cause = "Signing: " + status.verdict.signing_text;
        return outage;
    }
    outage.code = health::row_of(cause->code).name;
    outage.cause = title_of(*cause);
    outage.action = action_of(*cause);
    return outage;
}

std::string outage_text(const Outage& outage) {
    return outage.cause + "." + (outage.action.empty() ? "" : " " + outage.action);
}

Slot ViewContext::slot() const { return Slot{now < genesis ? 0 : static_cast<std::uint64_t>((now - genesis) / slot_duration)}; }

std::optional<WallTime> ViewContext::start_of(Slot slot) const {
    if (slot.value > static_cast<std::uint64_t>(kCentury / slot_duration)) return std::nullopt;
    return genesis + static_cast<std::int64_t>(slot.value) * slot_duration;
}

std::optional<WallTime> ViewContext::start_of(Epoch epoch) const {
    if (epoch.value > static_cast<std::uint64_t>(kCentury / epoch_duration())) return std::nullopt;
    return start_of(Slot{epoch.value * slots_per_epoch});
}

std::string ViewContext::relative(std::optional<WallTime> when) const {
    if (!when) return "in the far future";
    if (*when - now >= std::chrono::seconds{1}) return "in " + page::age_text(*when - now);
    return now - *when < slot_duration ? "now" : page::age_text(now - *when) + " ago";
}

std::optional<NextDuty> next_duty_of(const ValidatorRow& row, Slot now) {
    const std::optional<Slot> attestation = next_slot_of(row.attestations, now);
    const std::optional<Slot> proposal = next_slot_of(row.proposals, now);
    if (proposal && (!attestation || *proposal <= *attestation)) return NextDuty{"proposal", *proposal};
    if (attestation) return NextDuty{"attestation", *attestation};
    if (row.sync_committee) return NextDuty{"sync_committee", now};
    if (row.next_sync_committee) return NextDuty{"sync_committee", *row.next_sync_committee};
    return std::nullopt;
}

std::string_view to_string(Suspension suspension) {
    switch (suspension) {
        case Suspension::kDoppelgangerCheck: return "doppelganger_check";
        case Suspension::kDoppelgangerFound: return "doppelganger_found";
        case Suspension::kSlashing: return "slashing_detected";
        case Suspension::kHalted: return "halted";
        case Suspension::kKeyMissing: return "key_missing";
        case Suspension::kHistoryMissing: return "history_missing";
        case Suspension::kNone: break;
    }
    return {};
}

std::string_view to_string(OtherDuty other) {
    switch (other) {
        case OtherDuty::kOnDuty: return "on_duty";
        case OtherDuty::kSigning: return "signing";
        case OtherDuty::kNone: break;
    }
    return {};
}

bool is_standby_wait(Suspension suspension, const ViewContext& context) {
    return suspension == Suspension::kDoppelgangerCheck && context.other != OtherDuty::kNone;
}

bool is_unhindered(Suspension suspension, const ViewContext& context) {
    return suspension == Suspension::kNone || (is_standby_wait(suspension, context) && context.other == OtherDuty::kSigning);
}

// A doppelganger check that an outage has caused, or cannot end during it, is not the reason to show.
bool is_stopped_by_outage(const ValidatorRow& row, const ViewContext& context) {
    if (!context.outage || !context.outage->total || !row.chain || !row.chain->attests()) return false;
    return row.suspension == Suspension::kNone ||
           (row.suspension == Suspension::kDoppelgangerCheck && !context.outage->code.empty());
}

bool is_not_signing(const ValidatorRow& row, const ViewContext& context) {
    if (context.outage && context.outage->total) return row.chain && row.chain->attests();
    return row.suspension != Suspension::kNone && context.other != OtherDuty::kSigning &&
           !is_standby_wait(row.suspension, context);
}

std::string suspension_label(const ValidatorRow& row, const ViewContext& context) {
    if (is_stopped_by_outage(row, context))
        return context.outage->code.empty() ? "not signing" : "not signing: " + page::code_text(context.outage->code);
    const Suspension suspension = row.suspension;
    if (suspension == Suspension::kNone) return {};
    const std::string reason = page::code_text(to_string(suspension));
    if (context.other == OtherDuty::kSigning) return "signed by the other instance; this standby: " + reason;
    return (is_standby_wait(suspension, context) ? "this standby: " : "not signing: ") + reason;
}

std::string status_explanation(const ValidatorRow& row, const ViewContext& context) {
    if (row.status().ends_with("_slashed")) {
        return "It was slashed, and loses part of its balance. Stop every other client that has this key.";
    }
    const LifeStage life = life_stage_of(row, context);
    const std::string stage = life.stage == Stage::kActive ? "" : " " + life.text;
    if (is_stopped_by_outage(row, context)) return "It does not sign. " + outage_text(*context.outage) + stage;
    if (row.suspension == Suspension::kNone) return life.text;
    return suspension_explanation(row.suspension, context) + stage;
}

std::string credentials_type(const ValidatorRow& row) {
    if (!row.chain || !row.chain->withdrawal_credentials) return {};
    return to_hex(row.chain->withdrawal_credentials->data(), 1);
}

std::string validator_title(const ValidatorRow& row) {
    return "Validator " + (row.index() ? to_string(*row.index()) : to_short_hex(row.key));
}

std::vector<ValidatorFact> validator_facts(const ValidatorRow& row, const duties::RegistryEntry& settings,
                                           const ViewContext& context) {
    std::vector<ValidatorFact> facts;
    add_chain_facts(facts, row, context);
    add_setting_facts(facts, row, settings);
    add_duty_facts(facts, row, context);
    facts.push_back({"Public key", to_hex(row.key), "", true});
    if (row.share) facts.push_back({"Key share", to_hex(*row.share), "this node's share of the distributed validator", true});
    facts.push_back({"Signer", location_label(row.location)});
    return facts;
}

}  // namespace holdfast::instance
