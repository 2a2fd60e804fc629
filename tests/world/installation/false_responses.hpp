// The false responses of a protector with the fault kFalseLifts, kFutureRecords or kFalseReports.
#pragma once

#include <string>

#include "tests/world/world.hpp"

namespace holdfast::world {

// Replaces the `body` of a successful response to a request for `url`, as the protector's present faults demand.
void falsify_response(const World& world, std::size_t protector, const std::string& url, std::string& body);

}  // namespace holdfast::world
