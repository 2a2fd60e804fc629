// Chooses relays for the nodes that this one cannot reach directly, so that one broken link loses nothing. Pure.
#pragma once

#include <cstdint>
#include <set>
#include <span>
#include <vector>

namespace holdfast::distributed {

class Routes {
public:
    // Initially every node is reached.
    Routes(std::size_t nodes, std::size_t me) : me_{me}, peers_(nodes) {}

    // Whether our frames arrive there without a relay.
    void set_reached(std::size_t node, bool reached) { peers_[node].reached = reached; }
    [[nodiscard]] bool reaches(std::size_t node) const { return peers_[node].reached; }
    [[nodiscard]] std::set<std::uint16_t> reached() const;
    // The nodes that it reports to reach.
    void set_reported_reach(std::size_t node, std::set<std::uint16_t> reaches) { peers_[node].reaches = std::move(reaches); }

    struct Step {
        std::size_t node{0};                 // the first hop
        std::vector<std::uint16_t> pass_on;  // the nodes that it relays to; ascending
    };
    // The first hops of a frame to each of `to`, at most one per node. An unreached node is sent to through up to `relays`
    // peers at once, since one of them may just have lost its link too. Without any relay it gets a hop of its own, in case the
    // link recovers in time.
    [[nodiscard]] std::vector<Step> plan(std::span<const std::size_t> to, std::size_t relays) const;

private:
    struct Peer {
        bool reached{true};
        std::set<std::uint16_t> reaches;
    };
    std::size_t me_;
    std::vector<Peer> peers_;
};

}  // namespace holdfast::distributed
