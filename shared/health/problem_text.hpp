// Fills in the texts of the table of problems. Pure.
#pragma once

#include <string>
#include <string_view>

namespace holdfast::health {

struct ProblemFields {
    std::string_view machine{};
    std::string_view subject{};
    std::string_view value{};
};

// Replaces {machine}, {subject} and {value} in a text of a row. "on {machine}" is left out if it would say nothing.
[[nodiscard]] std::string fill_in(std::string_view text, const ProblemFields& fields);

}  // namespace holdfast::health
