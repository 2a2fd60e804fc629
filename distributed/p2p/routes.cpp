#include "distributed/p2p/routes.hpp"

#include <algorithm>
#include <map>

namespace holdfast::distributed {

std::set<std::uint16_t> Routes::reached() const {
    std::set<std::uint16_t> nodes;
    for (std::size_t node = 0; node < peers_.size(); ++node) {
        if (node != me_ && peers_[node].reached) nodes.insert(static_cast<std::uint16_t>(node));
    }
    return nodes;
}

std::vector<Routes::Step> Routes::plan(std::span<const std::size_t> to, std::size_t relays) const {
    std::map<std::size_t, std::vector<std::uint16_t>> steps;
    for (const std::size_t target : to) {
        if (peers_[target].reached) {
            steps[target];
            continue;
        }
        std::size_t found = 0;
        // Starts at the target's neighbour to spread the load.
        for (std::size_t i = 1; i < peers_.size() && found < relays; ++i) {
            const std::size_t relay = (target + i) % peers_.size();
            if (relay == me_ || !peers_[relay].reached || !peers_[relay].reaches.contains(static_cast<std::uint16_t>(target)))
                continue;
            steps[relay].push_back(static_cast<std::uint16_t>(target));
            ++found;
        }
        if (found == 0) steps[target];
    }
    std::vector<Step> all;
    for (auto& [node, pass_on] : steps) {
        std::ranges::sort(pass_on);
        all.push_back({node, std::move(pass_on)});
    }
    return all;
}

}  // namespace holdfast::distributed
