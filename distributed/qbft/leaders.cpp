#include "distributed/qbft/leaders.hpp"

#include <algorithm>

namespace holdfast::distributed {

void Presence::hear(std::size_t node, SteadyTime now) {
    if (node >= peers_.size()) return;
    peers_[node].last = std::max(peers_[node].last, now);
    peers_[node].ever_heard = true;
}

void Presence::set_ready(std::size_t node, bool ready) {
    if (node < peers_.size()) peers_[node].ready = ready;
}

bool Presence::is_heard(std::size_t node, SteadyTime now) const {
    return peers_[node].ever_heard && now - peers_[node].last < kSilence;
}

std::set<std::size_t> Presence::suspects(SteadyTime now) const {
    std::set<std::size_t> nodes;
    for (std::size_t node = 0; node < peers_.size(); ++node) {
        if (node != me_ && (!peers_[node].ready || now - peers_[node].last >= kSilence)) nodes.insert(node);
    }
    return nodes;
}

}  // namespace holdfast::distributed
