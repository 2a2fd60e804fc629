// The JSON form in which the instances send each other their problems, and store those that they have notified.
#pragma once

#include "healthcheck/problems/problem.hpp"
#include "shared/base/json_fields.hpp"

namespace holdfast::healthcheck {

// Without what find_problems() and ProblemTimer derive. The reader ignores unknown fields.
void write_problem(JsonWriter& out, const Problem& problem);
[[nodiscard]] Problem read_problem(JsonReader& reader);
inline constexpr json::Format<Problem> kProblemJson{read_problem, write_problem};

}  // namespace holdfast::healthcheck
