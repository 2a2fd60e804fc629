// From Gloas on: the configured builders, in the form that beacon nodes expect with each block request. Every request to a
// builder is authenticated by the proposer's signature for that slot, which is not slashable and is signed ahead and cached.
// Specification: builder-specs, gloas/validator.md, "Request authentication"; Beacon API produceBlockV4.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <tuple>
#include <vector>

#include "shared/beacon/messages/builder_config.hpp"
#include "shared/duties/duty_parts.hpp"
#include "shared/duties/registry/proposer_settings.hpp"

namespace holdfast::duties {

class ExternalBuilders {
public:
    // Everything passed must outlive the object.
    ExternalBuilders(const DutyParts& parts, const ProposerSettings& settings) : parts_{parts}, settings_{settings} {}

    // The configuration for the block of `duty`. A builder is omitted if its authentication cannot be signed. Without --builder
    // the list is empty and the locally built payload is preferred.
    Task<beacon::BuilderConfig> config(beacon::ProposerDuty duty);
    // The same with an empty list, which needs no signature.
    [[nodiscard]] beacon::BuilderConfig config_without_list(const PublicKey& key) const;
    // The preferences to send ahead of the proposal, one per builder.
    Task<std::vector<beacon::BuilderPreferences>> preferences(beacon::ProposerDuty duty);

private:
    using AuthKey = std::tuple<Slot, PublicKey, std::vector<std::uint8_t>>;

    DutyParts parts_;
    const ProposerSettings& settings_;
    std::map<AuthKey, beacon::SignedRequestAuth> signed_;

    Task<std::optional<beacon::SignedRequestAuth>> auth(beacon::ProposerDuty duty, std::vector<std::uint8_t> data);
};

}  // namespace holdfast::duties
