#include "shared/duties/proposal/external_builders.hpp"

#include <utility>

#include "shared/duties/proposal/signed_ahead.hpp"
#include "shared/ethereum/signing_root.hpp"

namespace holdfast::duties {

using beacon::BuilderConfig;
using beacon::BuilderPreferences;
using beacon::SignedRequestAuth;

BuilderConfig ExternalBuilders::config_without_list(const PublicKey& key) const {
    const BidTerms terms = settings_.bid_terms(key);
    return {terms.min_bid, terms.boost_factor};
}

Task<BuilderConfig> ExternalBuilders::config(beacon::ProposerDuty duty) {
    const BidTerms terms = settings_.bid_terms(duty.key);
    BuilderConfig config{terms.min_bid, terms.boost_factor};
    for (const ExternalBuilder& builder : terms.builders) {
        const std::optional<SignedRequestAuth> made = co_await auth(duty, builder.auth_data);
        if (!made) continue;
        config.builders.push_back({builder.url, *made, builder.keys, builder.max_execution_payment.value_or(0),
                                   builder.min_bid.value_or(0), builder.boost_factor.value_or(0)});
    }
    co_return config;
}

Task<std::vector<BuilderPreferences>> ExternalBuilders::preferences(beacon::ProposerDuty duty) {
    const BuilderConfig wanted = co_await config(duty);
    std::vector<BuilderPreferences> all;
    all.reserve(wanted.builders.size());
    for (const beacon::BuilderEntry& entry : wanted.builders) {
        all.push_back({duty.key, entry.url, entry.auth, entry.max_execution_payment});
    }
    co_return all;
}

// The domain always uses the genesis fork version.
Task<std::optional<SignedRequestAuth>> ExternalBuilders::auth(beacon::ProposerDuty duty, std::vector<std::uint8_t> data) {
    const AuthKey key{duty.slot, duty.key, data};
    const auto known = signed_.find(key);
    if (known != signed_.end()) co_return known->second;
    // Requests span at most two epochs.
    std::erase_if(signed_, [&duty, epoch = parts_.nodes.spec().slots_per_epoch()](const auto& made) {
        return std::get<Slot>(made.first) + 2 * epoch < duty.slot;
    });
    SignedRequestAuth auth;
    auth.message.data.bytes = std::move(data);
    auth.message.slot = duty.slot;
    const Domain domain =
        ethereum::compute_domain(ethereum::kDomainBuilderRequestAuth, parts_.nodes.genesis().fork_version, Root{});
    signing::Message message = message_of(signing::MessageKind::kBuilderRequestAuth, auth.message, domain);
    const std::optional<Signature> signature = co_await sign_ahead(parts_.door, std::move(message), duty.key);
    if (!signature) co_return std::nullopt;
    auth.signature = *signature;
    signed_.emplace(key, auth);
    co_return auth;
}

}  // namespace holdfast::duties
