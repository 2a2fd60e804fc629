#include "healthcheck/page/missed.hpp"

#include <algorithm>

#include "shared/page/number_text.hpp"

namespace holdfast::healthcheck {

std::vector<MissedSum> sum_missed_duties(const StatusDocument& status, Epoch from) {
    std::vector<MissedSum> sums;
    for (const SlotOutcome& outcome : status.slots) {
        if (outcome.epoch < from) break;
        for (const MissedInSlot& missed : outcome.missed) {
            auto sum = std::ranges::find_if(
                sums, [&](const MissedSum& old) { return old.duty == missed.duty && old.reason == missed.reason; });
            if (sum == sums.end()) {
                sum = sums.insert(sum, {missed.duty, missed.reason, 0, outcome.slot, outcome.slot, missed.detail});
            }
            sum->count += missed.count;
            sum->first = outcome.slot;
            sum->validators.insert(missed.validators.begin(), missed.validators.end());
            sum->names_all = sum->names_all && missed.validators.size() == missed.count;
        }
    }
    return sums;
}

std::string slots_text(Slot first, Slot last) {
    return first == last ? to_string(last) : to_string(first) + " to " + to_string(last);
}

std::string validators_text(const MissedSum& sum) {
    if (sum.validators.empty()) return {};
    std::string text = sum.validators.size() == 1 && sum.names_all ? "validator" : "validators";
    std::size_t named = 0;
    for (const ValidatorIndex validator : sum.validators) {
        if (named == duties::ValidatorNames::kNamedMax) break;
        text += (named++ == 0 ? " " : ", ") + to_string(validator);
    }
    return text + (sum.names_all && named == sum.validators.size() ? "" : " and others");
}

std::string duties_text(std::size_t count, duties::DutyKind duty) {
    std::string name{duties::to_string(duty)};
    std::ranges::replace(name, '-', ' ');
    return page::count_text(count, name);
}

std::string why_text(duties::MissedReason reason, const std::string& detail) {
    return std::string{text_of(reason).summary} + (detail.empty() ? "" : " (" + detail + ")");
}

}  // namespace holdfast::healthcheck
