// The list of our aggregators that one instance serves to the other: GET /v1/aggregators?epoch=N (healthcheck/README.md).
#pragma once

#include <string>
#include <string_view>

#include "shared/base/result.hpp"
#include "shared/duties/attestation/aggregator_list.hpp"

namespace holdfast::instance {

[[nodiscard]] std::string render(const duties::AggregatorList& list);
// Fails with kMalformed. Unknown fields are skipped.
[[nodiscard]] Result<duties::AggregatorList> parse_aggregators(std::string_view json);

}  // namespace holdfast::instance
