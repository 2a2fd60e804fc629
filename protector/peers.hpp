// Once a second this protector tells every other member how far its memory has come, and hears how far theirs has and how far
// they have seen it: that is how a restored backup, a snapshot or a wrong --init is noticed, before it votes.
#pragma once

#include <functional>
#include <string>
#include <vector>

#include "protector/membership.hpp"
#include "protector/refusals.hpp"
#include "shared/base/metrics.hpp"
#include "shared/base/notifier.hpp"
#include "shared/base/task_group.hpp"
#include "shared/base/time.hpp"
#include "shared/net/http_client.hpp"
#include "shared/net/tagged_exchange.hpp"

namespace holdfast::protector {

// Another member, and whether it has answered when it was last asked.
struct PeerSeen {
    std::string name;
    bool answers{false};
};

class Peers {
public:
    // All must outlive it.
    struct Parts {
        Clock& clock;
        net::HttpClient& http;
        Membership& membership;
        Refusals& refusals;
        Metrics& metrics;
        // Gets a peer's URL and PeerAnswer::certificates. May be empty.
        std::function<void(const std::string& url, const std::string& tag)> on_certificates{};
    };
    explicit Peers(Parts parts);

    // One task for each other member, until the group is cancelled.
    void start(TaskGroup& group);
    // That member has just asked us: one that has not answered us yet is asked again at once, so that a cluster whose members
    // start one after the other needs no second more.
    void called_by(const std::string& name);
    [[nodiscard]] std::vector<PeerSeen> seen() const;

private:
    struct Peer {
        protection::ClusterMember member;
        Gauge up;
        bool heard{false};
        bool refused{false};  // for its release
        bool failed{false};
        net::TaggedClient requests{};
        std::string refused_copy{};  // the reason that was last logged
    };

    Parts parts_;
    std::vector<Peer> peers_;
    Notifier news_;

    Task<void> follow(Peer& peer);
    // In the newest cluster; or, while it does not vote there, in the one before.
    Task<Result<protection::PeerAnswer>> exchange(Peer& peer);
    Task<Result<protection::PeerAnswer>> exchange_in(Peer& peer, protection::ClusterId cluster);
    // Returns whether the peer is fit to confirm this protector.
    bool take(Peer& peer, const Result<protection::PeerAnswer>& answer);
    Task<void> confirm(Peer& peer, protection::PeerAnswer answer);
};

}  // namespace holdfast::protector
