// Gossips DKG messages. Each node polls all others; request and response list the sender's messages and carry those that the
// receiver lacks. Messages are relayed, so nodes need not be online together, and one reachable node is enough.
//
// In a resharing the old node usually still holds the port of the participant's URL. The participant then listens on a fallback
// port, which its peers try as well.
//
// POST /v1/ceremony, over mutual TLS with the plan's certificates, or plain HTTP on loopback. Used on the executor's thread.
#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "distributed/dkg/ceremony.hpp"
#include "shared/base/log_throttle.hpp"
#include "shared/base/notifier.hpp"
#include "shared/base/result.hpp"
#include "shared/base/task_group.hpp"
#include "shared/base/time.hpp"
#include "shared/net/http_client.hpp"
#include "shared/net/http_server.hpp"

namespace holdfast::distributed {

inline constexpr const char* kCeremonyPath = "/v1/ceremony";

// The port plus 1000, or minus 1000 where that is out of range. Part of the protocol: all participants derive it.
[[nodiscard]] std::uint16_t fallback_port(std::uint16_t port);

class DkgTransport {
public:
    // Stores a message on disk before it is sent to any peer.
    using StoreMessage = std::function<Result<void>(const std::string& message)>;

    // `plan`, `ceremony` and `clock` must outlive it. `tls` is empty with plain HTTP.
    DkgTransport(Executor executor, Clock& clock, const CeremonyPlan& plan, std::size_t me, Ceremony& ceremony,
                 net::TlsFiles tls, StoreMessage store_message);
    DkgTransport(const DkgTransport&) = delete;
    DkgTransport& operator=(const DkgTransport&) = delete;
    ~DkgTransport();

    struct Listening {
        std::uint16_t port{0};  // 0: outbound connections only
        std::string problem{};  // why the port of the node's URL is not used; empty if it is
    };
    // Listens and starts polling. Fails if it cannot listen, except in a resharing or a completed ceremony.
    Result<Listening> start();
    // Completes open requests and stops. Must be awaited before destruction.
    Task<void> stop();
    // Creates this node's pending messages. Call it after changing the ceremony's state.
    void advance();

    // Notified when messages or the peers' reachability may have changed.
    [[nodiscard]] Notifier& changed() { return changed_; }
    // Set once a message could not be stored; nothing is sent or accepted afterwards.
    [[nodiscard]] const std::optional<Error>& storage_error() const { return storage_error_; }
    // Why a peer is unreachable: an empty string after recent contact, nullopt until the first attempt ends.
    [[nodiscard]] std::optional<std::string> unreachable_reason(std::size_t node) const;
    // Whether every peer has all of this node's messages, and knows that this node has them.
    [[nodiscard]] bool peers_in_sync() const;
    // The peers that lacked a message at their last contact with this process.
    [[nodiscard]] std::vector<std::size_t> lagging_peers() const;

private:
    struct Peer {
        std::optional<SteadyTime> seen{};
        std::optional<std::string> problem{};  // of the last request; unset before the first response
        std::vector<DkgMessageId> has{};
        std::uint64_t complete_revision{0};  // `revision_` when an earlier packet showed that it had all messages
        std::uint64_t sent_revision{0};      // `revision_` when the peer last received this node's ids
        SteadyTime window{};                 // start of its rate limit window
        std::size_t requests{0};
        LogThrottle refused{};
        std::string responding_url{};  // while it responds, the peer's other URLs are not polled
    };

    const CeremonyPlan& plan_;
    std::size_t me_;
    Ceremony& ceremony_;
    Clock& clock_;
    StoreMessage store_message_;
    Root plan_hash_;
    std::vector<std::string> names_;  // of the nodes' certificates
    std::uint64_t revision_{1};
    std::vector<Peer> peers_;
    Notifier changed_;
    Notifier fresh_;  // signals a new message, so that the peers are polled at once
    std::optional<Error> storage_error_;
    std::shared_ptr<net::HttpClient> http_;
    std::unique_ptr<net::HttpServer> server_;
    TaskGroup tasks_;

    Result<void> listen(bool fallback);
    [[nodiscard]] std::string write_packet(const Peer& to) const;
    [[nodiscard]] bool has_all_messages(const Peer& peer) const;
    void handle_packet(std::size_t from, CeremonyPacket packet);
    void take(const std::string& message, std::size_t from);
    Task<void> poll_peer(std::size_t node, std::string url);
    // Returns whether the peer sent a valid packet.
    bool handle_response(std::size_t node, const Result<net::HttpResponse>& response, std::uint64_t sent_revision);
    Task<net::Reply> handle_request(net::ServerRequest request);
    net::HttpResponse respond_to_packet(const net::ServerRequest& request);
};

}  // namespace holdfast::distributed
