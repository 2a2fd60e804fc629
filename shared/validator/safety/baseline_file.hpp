// The format of the file with the validators' baselines. Pure.
#pragma once

#include <cstdint>
#include <string>
#include <utility>
#include <vector>

#include "shared/base/result.hpp"
#include "shared/validator/safety/look_back.hpp"

namespace holdfast::validator {

using BaselineRows = std::vector<std::pair<ValidatorIndex, Baseline>>;

// `chain`: the genesis validators root.
[[nodiscard]] std::string render_baselines(const Root& chain, const BaselineRows& rows);
// kMalformed also for another chain or format version.
[[nodiscard]] Result<BaselineRows> parse_baselines(const Root& chain, const std::string& text);

}  // namespace holdfast::validator
