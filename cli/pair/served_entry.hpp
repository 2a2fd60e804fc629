// Reads an entry of GET /v1/validators, which duties::write_entry() has written.
#pragma once

#include "shared/base/json_tree.hpp"
#include "shared/duties/registry/validator_registry.hpp"

namespace holdfast::cli {

// Fails without a public key. A name that only another release knows is read as unknown, none or deleted.
[[nodiscard]] Result<duties::RegistryEntry> read_served_entry(const Json::Value& object);

[[nodiscard]] bool is_at_remote_signer(const duties::RegistryEntry& entry);

}  // namespace holdfast::cli
