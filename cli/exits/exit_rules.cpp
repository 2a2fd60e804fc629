#include "cli/exits/exit_rules.hpp"

#include <algorithm>

namespace holdfast::cli {

namespace {

std::string last_duty_suffix(const beacon::Validator& validator, const ExitFacts& facts) {
    const auto found = facts.last_duties.find(validator.index);
    return found == facts.last_duties.end() ? "" : ". " + found->second;
}

ExitVerdict exiting_verdict(const beacon::Validator& validator, const ExitFacts& facts) {
    const auto moving = std::ranges::find(facts.leaving.consolidations, validator.index, &beacon::Consolidation::source);
    std::string text = name_of(validator) + " is already exiting";
    if (moving != facts.leaving.consolidations.end()) {
        text += " (its balance is being consolidated into validator " + to_string(moving->target) + ")";
    }
    if (validator.exits) text += ": its attestation duties end when epoch " + to_string(*validator.exits) + " begins";
    if (validator.withdrawable)
        text += ", its balance can be withdrawn from epoch " + to_string(*validator.withdrawable) + " on";
    return {ExitEligibility::kAlreadyExiting, text + last_duty_suffix(validator, facts), std::nullopt};
}

ExitVerdict slashed(const beacon::Validator& validator) {
    std::string text = name_of(validator) + " was slashed: it is exited automatically";
    if (validator.exits) text += ", in epoch " + to_string(*validator.exits);
    return {ExitEligibility::kIneligible, std::move(text), std::nullopt};
}

}  // namespace

std::string name_of(const beacon::Validator& validator) {
    return "validator " + to_string(validator.index) + " (" + to_short_hex(validator.key) + ")";
}

std::string exit_warnings(const beacon::Validator& validator, const ExitFacts& facts) {
    std::string text;
    if (!validator.pays_out)
        text = "! " + name_of(validator) + " has no withdrawal address: its balance stays locked until one is set\n";
    for (const beacon::Consolidation& pending : facts.leaving.consolidations) {
        if (pending.target != validator.index) continue;
        text.append("! validator ").append(to_string(pending.source)).append(" is being consolidated into ");
        text.append(name_of(validator)).append(": that stake exits too, and earns nothing after the exit\n");
    }
    return text;
}

ExitVerdict check_exit_eligibility(const beacon::Validator& validator, const ExitFacts& facts) {
    const std::string name = name_of(validator);
    const std::string& status = validator.status;
    if (status.ends_with("_slashed")) return slashed(validator);
    if (status.starts_with("exited") || status.starts_with("withdrawal")) {
        return {ExitEligibility::kAlreadyExiting,
                name + " has already exited (" + status + ")" + last_duty_suffix(validator, facts), std::nullopt};
    }
    if (!validator.attests()) {
        std::string text = name + " is not active yet (" + status + "): it can exit once it has been active for " +
                           std::to_string(facts.committee_period) + " epochs";
        return {ExitEligibility::kIneligible, std::move(text), std::nullopt};
    }
    if (validator.exits || status == "active_exiting") return exiting_verdict(validator, facts);
    const Epoch earliest = validator.activates.value_or(Epoch{}) + facts.committee_period;
    if (std::ranges::find(facts.leaving.waiting, validator.index) != facts.leaving.waiting.end()) {
        return {ExitEligibility::kAlreadyExiting,
                "the exit of " + name + " is already published and is waiting for inclusion in a block", earliest};
    }
    if (facts.now < earliest) {
        return {ExitEligibility::kNotYet,
                name + " has not been active long enough: it may exit from epoch " + to_string(earliest) +
                    ", and the current epoch is " + to_string(facts.now),
                earliest};
    }
    if (std::ranges::find(facts.leaving.withdrawing, validator.index) != facts.leaving.withdrawing.end()) {
        return {ExitEligibility::kNotYet,
                name + " has a pending partial withdrawal: it can exit only after that has been processed", earliest};
    }
    return {ExitEligibility::kEligible, "", earliest};
}

}  // namespace holdfast::cli
