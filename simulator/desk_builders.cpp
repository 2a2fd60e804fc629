// Builders from Gloas on: validates proposer requests, and checks that a published block names its builder.
#include <utility>

#include "simulator/desk.hpp"

namespace holdfast::sim {

Claim Desk::claim_of(const BuilderAddress& address, std::uint64_t proposer) const {
    const Root root = domains_.builder_signing_root(root_of(address.auth), Purpose::kBuilderRequest);
    return {root, {static_cast<std::uint32_t>(proposer), address.signature}};
}

Task<BuilderConfig> Desk::ask_builders(BuilderConfig config, Slot slot) {
    const std::uint64_t index = proposer(ledger_.head(), slot).value;
    std::vector<Claim> claims;
    claims.reserve(config.builders.size());
    for (const BuilderEntry& entry : config.builders) claims.push_back(claim_of(entry.address, index));
    const std::vector<bool> valid = co_await claims_.check_now(std::move(claims));
    BuilderConfig answered{config.min_bid, config.boost, {}};
    for (std::size_t i = 0; i < config.builders.size(); ++i) {
        std::optional<std::string> fault = fault_of(config.builders[i].address, slot);
        if (!fault && !valid[i]) fault = "builder request with an invalid signature";
        score_.count(fault.value_or("builder requests"));
        if (!fault) answered.builders.push_back(std::move(config.builders[i]));
    }
    co_return answered;
}

Task<std::vector<std::optional<std::string>>> Desk::submit_builder_preferences(
    std::vector<Result<BuilderPreferencesEntry>> entries) {
    std::vector<Claim> claims;
    for (const Result<BuilderPreferencesEntry>& entry : entries) {
        const auto index = entry ? keys_.index_of(to_hex(entry.value().proposer)) : std::nullopt;
        claims.push_back(index ? claim_of(entry.value().address, *index) : Claim{{}, {~std::uint32_t{0}, {}}});
    }
    const std::vector<bool> valid = co_await claims_.check_now(std::move(claims));
    std::vector<std::optional<std::string>> faults;
    for (std::size_t i = 0; i < entries.size(); ++i) {
        if (!entries[i]) {
            faults.emplace_back(entries[i].error().message);
            continue;
        }
        const BuilderAddress& address = entries[i].value().address;
        std::optional<std::string> fault = fault_of(address, address.auth.slot);
        if (!fault && address.auth.slot < now()) fault = "builder preferences for a slot that has passed";
        if (!fault && !valid[i]) fault = "builder preferences with an invalid signature";
        score_.count(fault.value_or("builder preferences"));
        faults.push_back(std::move(fault));
    }
    co_return faults;
}

bool Desk::names_builder(const Root& block, const std::string& url) {
    const Offer* const offer = proposals_.find(block);
    if (offer == nullptr || offer->builder_url == url) return true;
    score_.count(url.empty() ? "block without the URL of its builder" : "block with the URL of another builder");
    return false;
}

}  // namespace holdfast::sim
