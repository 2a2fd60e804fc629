#include "shared/duties/validator_names.hpp"

#include <algorithm>

namespace holdfast::duties {

std::vector<ValidatorIndex> ValidatorNames::lowest(std::size_t count_max) const {
    std::vector<ValidatorIndex> lowest(std::min(count_max, all_.size()));
    std::partial_sort_copy(all_.begin(), all_.end(), lowest.begin(), lowest.end());
    return lowest;
}

std::string ValidatorNames::text() const {
    if (all_.empty()) return {};
    const std::vector<ValidatorIndex> named = lowest(kNamedMax);
    std::string text = count() == 1 ? "validator" : "validators";
    for (std::size_t i = 0; i < named.size(); ++i) text += (i == 0 ? " " : ", ") + to_string(named[i]);
    if (count() > named.size()) text += " and " + std::to_string(count() - named.size()) + " more";
    return text;
}

}  // namespace holdfast::duties
