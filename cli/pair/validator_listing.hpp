// A running instance's validator list, for commands.
#pragma once

#include <json/value.h>

#include <string>
#include <vector>

#include "cli/pair/instance_client.hpp"

namespace holdfast::cli {

inline constexpr Duration kValidatorsTimeout = std::chrono::seconds{40};

// All pages of GET /validators?form=json.
struct ValidatorListing {
    Json::Value last_page;
    std::vector<Json::Value> validators;
};
// `filter` is appended to the query. Blocks.
[[nodiscard]] Result<ValidatorListing> fetch_validators(InstanceClient& client, const std::string& filter);

// "Validator 17: " or "Key 0x8943ab..a776: ", followed by the explanation of its stage.
[[nodiscard]] std::string stage_line(const Json::Value& validator);

}  // namespace holdfast::cli
