// The validators of a duty, and their short form for a log line. Pure.
#pragma once

#include <cstddef>
#include <string>
#include <utility>
#include <vector>

#include "shared/base/types.hpp"

namespace holdfast::duties {

class ValidatorNames {
public:
    static constexpr std::size_t kNamedMax = 20;

    ValidatorNames() = default;
    explicit ValidatorNames(ValidatorIndex index) { add(index); }
    explicit ValidatorNames(std::vector<ValidatorIndex> indices) : all_{std::move(indices)} {}

    // The caller adds each validator once.
    void add(ValidatorIndex index) { all_.push_back(index); }
    void add(const ValidatorNames& others) { all_.insert(all_.end(), others.all_.begin(), others.all_.end()); }
    [[nodiscard]] std::size_t count() const { return all_.size(); }
    // In the order in which they were added.
    [[nodiscard]] const std::vector<ValidatorIndex>& all() const { return all_; }
    // Ascending.
    [[nodiscard]] std::vector<ValidatorIndex> lowest(std::size_t count_max) const;
    // "validator 5" or "validators 5, 8 and 12 more": the lowest kNamedMax indices. Empty if there are none.
    [[nodiscard]] std::string text() const;
    // `separator` and text(), or nothing if there are no validators.
    [[nodiscard]] std::string suffix(const char* separator) const { return all_.empty() ? "" : separator + text(); }

private:
    std::vector<ValidatorIndex> all_;
};

// For a map whose values are duties.
template <class Duties>
[[nodiscard]] ValidatorNames names_of_duties(const Duties& duties) {
    ValidatorNames names;
    for (const auto& entry : duties) names.add(entry.second.validator_index);
    return names;
}

}  // namespace holdfast::duties
