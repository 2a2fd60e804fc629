// What the Byzantine peers of a cluster send (tests/world/README.md). They collude and see every message as it is sent, but
// sign only with their own keys.
#pragma once

#include <map>
#include <utility>
#include <vector>

#include "distributed/lock/dealer.hpp"
#include "distributed/peer_messages.hpp"
#include "tests/world/cluster/signing_recorder.hpp"

namespace holdfast::world {

class Adversary {
public:
    struct Injection {
        std::size_t from{0};
        std::size_t to{0};
        distributed::Octets body;
    };
    using Injections = std::vector<Injection>;

    Adversary(World& world, const distributed::DealtCluster& cluster, SigningRecorder& recorder)
        : world_{world}, cluster_{cluster}, recorder_{recorder} {}

    // The messages that `to` receives instead of `body`, which the program of `from` sent.
    [[nodiscard]] std::vector<distributed::Octets> replace(std::size_t from, std::size_t to, const distributed::Octets& body);
    // The response to a message that any peer's program sends.
    [[nodiscard]] Injections on_sent(std::size_t author, const distributed::PeerMessage& message);
    [[nodiscard]] Injections on_timer();
    [[nodiscard]] bool is_silent(std::size_t from, std::size_t to) const;

private:
    struct Forgery {
        distributed::Octets value;
        distributed::Octets contents;
    };

    World& world_;
    const distributed::DealtCluster& cluster_;
    SigningRecorder& recorder_;
    std::map<std::pair<std::size_t, Root>, Forgery> forgeries_;  // by peer and the value that its program proposed
    std::vector<distributed::PeerMessage> history_;
    std::uint64_t draws_{0};

    [[nodiscard]] bool does(std::size_t peer, FaultKind kind) const;
    std::uint64_t below(std::uint64_t end);
    distributed::Octets random_bytes(std::size_t size);
    [[nodiscard]] distributed::QbftMessage signed_by(std::size_t peer, distributed::QbftMessage message) const;
    void pad(std::size_t peer, distributed::QbftMessage& message, int levels) const;
    void broadcast(std::size_t from, const distributed::PeerMessage& message, Injections& all) const;

    Forgery forge(std::size_t peer, const distributed::ConsensusMessage& proposal);
    Forgery forge_attestation(std::size_t peer, const distributed::Octets& value);
    Forgery forge_block(std::size_t peer, const distributed::Octets& value);
    [[nodiscard]] const Forgery* forgery_for(std::size_t from, std::size_t to, const Root& value) const;
    void change(std::size_t from, std::size_t to, distributed::ConsensusMessage& message);
    std::vector<distributed::Octets> spoil(std::size_t from, const distributed::PartialSignatures& partials);

    void support(std::size_t peer, const distributed::QbftMessage& proposal, Injections& all) const;
    void jump_ahead(std::size_t peer, const distributed::ConsensusId& id, Injections& all);
    void send_garbage(std::size_t peer, const distributed::ConsensusId& id, Injections& all);
    void replay(std::size_t peer, Injections& all);
};

}  // namespace holdfast::world
