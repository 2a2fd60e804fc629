// The Transport over HTTP, with mutual TLS between exactly the certificates of nodes.toml.
//
// Each node listens and posts its frames to all peers. A peer that cannot be connected to is asked to poll for its frames
// instead. frame_filter.hpp decides which frames are accepted, and routes.hpp chooses relays.
#pragma once

#include <array>
#include <deque>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "distributed/lock/node_folder.hpp"
#include "distributed/p2p/frame_filter.hpp"
#include "distributed/p2p/inbox.hpp"
#include "distributed/p2p/nodes_file.hpp"
#include "distributed/p2p/nodes_view.hpp"
#include "distributed/p2p/outbox.hpp"
#include "distributed/p2p/participation_log.hpp"
#include "distributed/p2p/peer_clock.hpp"
#include "distributed/p2p/rate_limiter.hpp"
#include "distributed/p2p/registration_exchange.hpp"
#include "distributed/p2p/routes.hpp"
#include "distributed/p2p/transport_metrics.hpp"
#include "distributed/p2p/violations.hpp"
#include "distributed/qbft/leaders.hpp"
#include "distributed/transport.hpp"
#include "shared/base/log_throttle.hpp"
#include "shared/base/metrics.hpp"
#include "shared/base/notifier.hpp"
#include "shared/base/random.hpp"
#include "shared/base/task_group.hpp"
#include "shared/ethereum/secret_key.hpp"
#include "shared/net/endpoint.hpp"
#include "shared/net/http_client.hpp"
#include "shared/net/http_server.hpp"
#include "shared/net/listener_limits.hpp"

namespace holdfast::distributed {

inline constexpr const char* kMessagesPath = "/v1/messages";
inline constexpr const char* kNodesPath = "/v1/nodes";
inline constexpr const char* kPollPath = "/v1/poll";
inline constexpr const char* kTestPath = "/v1/test";

// Headers of POST /v1/messages. In the response: the server's time in nanoseconds since 1970.
inline constexpr const char* kTimeHeader = "x-holdfast-time";
// In the response: the server's kFrameFormat. Absent means 1.
inline constexpr const char* kFrameFormatHeader = "x-holdfast-letter-form";
// In request and response: the sending process's Frame::boot.
inline constexpr const char* kBootHeader = "x-holdfast-boot";
// In the response: the server cannot connect to the requesting process, which should poll for its frames.
inline constexpr const char* kPollHeader = "x-holdfast-poll";
// In a poll's response: the number to acknowledge in the next poll.
inline constexpr const char* kBatchHeader = "x-holdfast-batch";

// Allowed for each round trip of a new connection (HttpClientOptions::connect_timeout), and for all of them together.
inline constexpr Duration kHandshakeStepTimeout = std::chrono::milliseconds{1500};
inline constexpr Duration kConnectTimeout = 3 * kHandshakeStepTimeout;

struct TransportSettings {
    Root cluster;  // cluster_id()
    std::size_t me{0};
    std::size_t threshold{0};
    NodeConfiguration configuration;
    std::vector<ethereum::Secp256k1PublicKey> keys;  // of the nodes' ENRs
    std::vector<ClusterNode> nodes;
    ethereum::SecretKey enr_key;
    net::TlsFiles tls;  // empty with plain HTTP
    // The first one that is free is used, so that both processes of a pair can run on one machine. See where_to_listen().
    std::vector<net::Endpoint> listen;
    std::string version;  // of this program, for the peers' status
};
// Reads a node's lock, nodes.toml, node.pem, listen.toml and ENR key. kNotFound, kMalformed or kRefused, with one line for each
// problem. Blocks on the disk.
[[nodiscard]] Result<TransportSettings> read_transport_settings(const NodeFolder& folder);

// Reports on the same files, one line each. A node that runs behind Charon has none of them.
void check_transport_files(const ClusterLock& lock, std::size_t node, const std::filesystem::path& folder,
                           const Report& report);

class HttpTransport final : public Transport {
public:
    // Clock, random and metrics must outlive it.
    HttpTransport(Executor executor, Clock& clock, Random& random, Metrics& metrics, TransportSettings settings);
    HttpTransport(const HttpTransport&) = delete;
    HttpTransport& operator=(const HttpTransport&) = delete;
    ~HttpTransport() override;

    // Listens and starts the heartbeats. kIo if the address is in use or not local.
    Result<void> start();
    // Stops sending and receiving. Await it before destroying the transport.
    Task<void> stop();

    // The fencing generation while this process is on duty, else 0. Initially 1, as for a node without fencing.
    void set_generation(std::uint64_t generation);
    // The number of the lock's validators up to the last active one. A peer whose lock has fewer lacks shares that are needed.
    void set_validators_in_use(std::size_t count) { validators_in_use_ = count; }
    // See NodesView::checkpoints.
    void set_checkpoints(Epoch epoch, const Root& hash) {
        std::erase_if(checkpoints_, [epoch](const auto& old) { return old.first + 1 != epoch; });
        checkpoints_.emplace(epoch, hash);
    }
    // See NodesView::awaits_preview.
    void set_awaits_preview(bool awaits) { awaits_preview_ = awaits; }
    // Serves POST /v1/test while this process is on duty. The handler returns the response's JSON.
    using TestHandler = std::function<Task<Result<std::string>>()>;
    void on_test(TestHandler handler) { test_handler_ = std::move(handler); }
    void set_fee_recipients(const Root& hash) { settings_.configuration.fee_recipients = short_hash(hash); }
    void set_builders(const Root& hash) { settings_.configuration.builders = short_hash(hash); }
    // This node's overrides, for RegistrationExchange.
    void set_registrations(const std::vector<SignedRegistration>& overrides);
    // One round of RegistrationExchange; call it once per slot.
    void send_registrations();
    [[nodiscard]] std::vector<std::string> take_registrations() { return exchange_.take_received(); }
    // The response to GET /v1/nodes.
    [[nodiscard]] NodesView view() const;
    [[nodiscard]] std::uint16_t port() const { return server_->port(); }

    void send(Lane lane, std::vector<std::uint8_t> body, std::optional<std::size_t> to) override;
    void on_message(Handler handler) override { handler_ = std::move(handler); }
    [[nodiscard]] std::set<std::size_t> suspects() const override;
    [[nodiscard]] std::vector<std::uint8_t> sign(std::span<const std::uint8_t> bytes) const override;
    [[nodiscard]] bool is_authentic(std::size_t author, std::span<const std::uint8_t> bytes,
                                    std::span<const std::uint8_t> signature) const override;
    void report_violation(std::size_t author, Violation violation, std::size_t times, const std::string& detail) override;
    void set_readiness(const Readiness& readiness) override;
    void report_participation(std::span<const Participation> nodes) override;
    [[nodiscard]] std::map<std::size_t, std::string> unavailable() const override;
    [[nodiscard]] std::map<std::size_t, std::string> dependent() const override;
    [[nodiscard]] std::size_t waiting_for_protectors() const override;

private:
    static constexpr Duration kHeartbeatInterval = std::chrono::milliseconds{500};

    struct LaneRules {
        Outbox::Limits limits;
        std::size_t requests_max;  // concurrent posts or polls, so that a frame need not wait for the previous response
        std::size_t relays;
        Duration response_timeout;  // without the time on the network
    };
    struct LaneState {
        Outbox outbox;
        std::size_t posts{0};  // our requests in flight
        std::size_t polls{0};
        std::shared_ptr<Notifier> queued{std::make_shared<Notifier>()};  // each waiting poll of the peer holds a copy
    };
    // The peer's process that polls for a link's frames.
    struct Poller {
        std::uint64_t boot{0};
        std::uint64_t generation{0};
        SteadyTime last_poll{};
    };
    // The frames in the response to a poll, until the next poll confirms them.
    struct Unacknowledged {
        Lane lane{};
        std::vector<QueuedFrame> batch;
        SteadyTime sent{};
    };
    // The connection state for one URL. A node that is a pair has two links.
    struct Link {
        std::size_t node{0};
        std::string url;
        std::array<LaneState, 2> lanes;
        bool is_up{false};                    // our requests succeed
        bool is_foreign{false};               // it has another frame format
        bool asks_us_to_poll{false};          // see kPollHeader
        std::optional<std::uint64_t> boot{};  // of the process that responded last
        SteadyTime confirmed{};               // when the newest successful request began
        std::size_t heartbeats{0};            // in flight
        std::optional<Poller> poller{};       // only while the link is down
        std::map<std::uint64_t, Unacknowledged> unacknowledged{};
        PeerClock clock{};
        LogThrottle complaint{};

        [[nodiscard]] LaneState& lane(Lane which) { return lanes[static_cast<std::size_t>(which)]; }
    };
    // A peer's latest reports.
    struct Peer {
        Heartbeat heartbeat;
        std::optional<NodeStatus> status;
        std::uint64_t status_boot{0};
        std::uint64_t status_number{0};
        std::optional<std::uint64_t> refused_boot;  // its last process that reported an unsupported release
        LogThrottle doubled_complaint;
        LogThrottle clock_complaint;
        LogThrottle mismatch_complaint;
        LogThrottle readiness_complaint;
    };
    enum class Intake : std::uint8_t { kQueued, kDiscarded, kOverloaded };

    TransportSettings settings_;
    Clock& clock_;
    std::uint64_t boot_;
    std::uint64_t generation_{1};
    std::uint64_t last_number_{0};
    std::uint64_t last_batch_{0};
    Readiness readiness_;
    std::map<Epoch, Root> checkpoints_;
    bool awaits_preview_{false};
    std::size_t validators_in_use_{0};
    Handler handler_;
    TestHandler test_handler_;
    std::shared_ptr<bool> running_{std::make_shared<bool>(false)};  // shared with waiting polls, which may outlive this object

    FrameFilter filter_;
    Routes routes_;
    Presence presence_;
    ParticipationLog participation_;
    RegistrationExchange exchange_;
    std::vector<Peer> peers_;
    std::map<std::size_t, SteadyTime> doubled_here_;  // peers that report a second process with our identity, and when
    LogThrottle malformed_;
    std::deque<Link> links_;                            // tasks hold references to them
    std::map<std::string, RateLimiter> rate_limiters_;  // by sender

    TransportMetrics metrics_;
    Violations violations_;

    Inbox inbox_;
    std::shared_ptr<Notifier> received_{std::make_shared<Notifier>()};  // the inbox has frames
    net::LongPolls long_polls_{net::HttpServerOptions{}};
    std::shared_ptr<net::HttpClient> http_;
    std::shared_ptr<net::HttpClient> poll_http_;  // separate, so that waiting polls never hold the connections of posts
    std::unique_ptr<net::HttpServer> server_;
    TaskGroup tasks_;

    // http_transport.cpp: outgoing frames.
    [[nodiscard]] static const LaneRules& rules_of(Lane lane);
    [[nodiscard]] static Duration timeout_of(const Link& link, Lane lane, bool connected);
    [[nodiscard]] static std::string encode_batch(const Link& link, const std::vector<QueuedFrame>& batch);
    [[nodiscard]] std::string write(FrameKind kind, std::string_view body, std::uint16_t to);
    [[nodiscard]] std::vector<std::size_t> others() const;
    void dispatch(Lane lane, const QueuedFrame& queued);
    void put(Link& link, Lane lane, QueuedFrame queued);
    void pump(Link& link, Lane lane);
    Task<void> deliver(Link& link, Lane lane, std::vector<QueuedFrame> batch);
    void try_other_routes(Link& link, Lane lane, std::vector<QueuedFrame> batch);
    Task<bool> post(Link& link, Lane lane, std::string packets);
    void on_post_succeeded(Link& link, const net::HttpResponse& response, SteadyTime began);
    void on_post_failed(Link& link, const std::string& why, SteadyTime began);
    void update_route(std::size_t node);

    // http_transport_status.cpp: heartbeats and the view.
    Task<void> run_heartbeats();
    void send_heartbeats();
    Task<void> send_heartbeat(Link& link, std::string packets);
    void on_heartbeat(const Frame& frame);
    void monitor_peers();
    void log_changes(const NodesView& seen, std::size_t node);
    [[nodiscard]] Readiness own_readiness() const;
    [[nodiscard]] NodeView view_of_self() const;
    [[nodiscard]] NodeView view_of_peer(std::size_t node) const;

    // Incoming frames.
    Task<net::Reply> respond(net::ServerRequest request);
    net::HttpResponse receive(net::ServerRequest request);
    Intake enqueue(const std::string& common_name, std::string body);
    Task<void> read();
    [[nodiscard]] std::string sender_name(const std::string& common_name, const std::vector<Packet>& packets) const;
    void discard(const std::string& from, const std::string& why);
    void process(const Packet& packet, const Frame& frame);
    void read_registrations(const Frame& frame);
    void relay(const Packet& packet, const Frame& frame);

    // Both sides of polling.
    void start_polls(Link& link);
    Task<void> poll(Link& link, Lane lane);
    Task<net::HttpResponse> serve_poll(net::ServerRequest request);
    [[nodiscard]] bool authenticate_poll(const net::ServerRequest& request, const Frame& frame);
    [[nodiscard]] bool connects_to(std::uint64_t boot) const;
    [[nodiscard]] Link* link_for_poll(const Frame& frame);
    void acknowledge(std::uint64_t batch, const Frame& frame);
    [[nodiscard]] net::HttpResponse take_batch(Link& link, Lane lane);
    void set_poller(Link& link, std::optional<Poller> poller);
    void expire_polls();
};

}  // namespace holdfast::distributed
