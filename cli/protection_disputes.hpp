// `holdfast protection disputes` and `dismiss`.
#pragma once

#include "cli/command.hpp"

namespace holdfast::cli {

int run_protection_disputes(const Words& words);
int run_protection_dismiss(const Words& words);

}  // namespace holdfast::cli
