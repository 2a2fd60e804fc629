// Applies a source that the other instance of a pair follows (signing/keymanager/shared_sources.hpp). Pure.
#pragma once

#include <optional>
#include <string>

#include "shared/duties/registry/validator_registry.hpp"
#include "shared/signing/keymanager/shared_sources.hpp"

namespace holdfast::duties {

// "the proposer-settings of primary"
[[nodiscard]] std::string name_of_received(const keymanager::SourceRow& row);
// The address of a fee recipient file is among the result's defaults.
[[nodiscard]] Result<ProposerFile> parse_received(const keymanager::SourceRow& row);
// Without `parsed`, the source no longer applies.
void apply_received(const std::string& option, std::optional<ProposerFile> parsed, ValidatorRegistry& registry);

}  // namespace holdfast::duties
