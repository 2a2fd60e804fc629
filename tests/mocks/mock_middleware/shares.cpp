#include "tests/mocks/mock_middleware/shares.hpp"

#include <vector>

#include "distributed/cryptography/threshold.hpp"

namespace holdfast::testing {

Shares::Gathering& Shares::gathering(const std::string& what) {
    std::unique_ptr<Gathering>& place = gatherings_[what];
    if (!place) place = std::make_unique<Gathering>();
    return *place;
}

std::optional<Signature> Shares::add(const std::string& what, std::size_t node, const Signature& share) {
    Gathering& mine = gathering(what);
    mine.of_nodes.emplace(node, share);
    if (mine.whole || mine.of_nodes.size() < threshold_) return std::nullopt;
    std::vector<ethereum::SignatureShare> shares;
    shares.reserve(mine.of_nodes.size());
    for (const auto& [number, signature] : mine.of_nodes) shares.push_back({number + 1, signature});
    const auto combined = ethereum::combine_signatures(shares);
    if (!combined) return std::nullopt;
    mine.whole = combined.value();
    mine.changed.notify_all();
    return mine.whole;
}

Task<std::optional<Signature>> Shares::whole(std::string what, Clock& clock, SteadyTime deadline) {
    Gathering& mine = gathering(what);
    while (!mine.whole) {
        const bool in_time = co_await mine.changed.wait_until(clock, deadline);
        if (!in_time) break;
    }
    co_return mine.whole;
}

}  // namespace holdfast::testing
