#include "tests/world/cluster/peer_traffic.hpp"

#include <algorithm>
#include <array>
#include <map>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "distributed/p2p/frame.hpp"
#include "distributed/p2p/http_transport.hpp"
#include "tests/world/cluster/byzantine.hpp"
#include "tests/world/cluster/node_folders.hpp"

namespace holdfast::world {

namespace {

using distributed::Frame;
using distributed::FrameKind;

constexpr Duration kInjectionTimeout = std::chrono::seconds{2};
constexpr std::uint64_t kReplayedFrames = 10;  // at a time

std::span<const std::uint8_t> body_of(const Frame& frame) {
    return {reinterpret_cast<const std::uint8_t*>(frame.body.data()), frame.body.size()};
}

Task<void> post_and_forget(net::HttpClient& client, net::HttpRequest request, SteadyTime deadline) {
    const Result<net::HttpResponse> response = co_await client.send(std::move(request), deadline);
    static_cast<void>(response);
}

class PeerProxy {
public:
    PeerProxy(World& world, const distributed::DealtCluster& cluster)
        : world_{world},
          scenario_{world.scenario},
          cluster_{cluster},
          keeps_frames_{scenario_.find(FaultKind::kReplays, Time{}, Time::max()) != nullptr} {
        for (std::size_t index = 0; index < scenario_.peers; ++index) {
            Peer& peer = peers_.at(index);
            peer.byzantine = scenario_.byzantine(index);
            if (!peer.byzantine) continue;
            Process& injector = world.system.start_loop(world.instance_machine(index), {"adversary"});
            injector.call([&] { peer.client = net::make_http_client(injector.executor(), injector.clock(), {}); });
            peer.injector = &injector;
        }
        // Before the first proposal of each slot, and before the consensus on aggregates.
        for (std::uint64_t slot = kFirstSlot; slot <= scenario_.end_slot(); ++slot) {
            for (const Duration offset : {kSlotTime / 100, kSlotTime * 6 / 10}) {
                world.scheduler().at(start_of(slot) + offset, [this] {
                    inject(adversary_.on_timer());
                    replay_frames();
                });
            }
        }
    }

    Task<Result<net::HttpResponse>> send(const Process& program, net::HttpClient& client, net::HttpRequest request,
                                         SteadyTime deadline) {
        const std::size_t peer = program.machine().index;
        peers_.at(peer).program = &program;
        if (request.url.ends_with(distributed::kPollPath)) return poll(peer, client, std::move(request), deadline);
        if (request.url.contains("/eth/v1/validator/attestation_data"))
            return get_attestation_data(peer, client, std::move(request), deadline);
        if (request.url.ends_with(distributed::kMessagesPath)) pass(peer, receiver_of(request, peer), request.body);
        return client.send(std::move(request), deadline);
    }

    [[nodiscard]] SigningRecorder& recorder() { return recorder_; }

private:
    struct Peer {
        bool byzantine{false};
        const Process* program{nullptr};
        // Of the current process.
        Frame last;  // without its body
        std::set<std::uint64_t> observed;
        // A Byzantine peer's frames are renumbered, so that others fit between them.
        std::map<std::pair<std::uint64_t, std::size_t>, std::uint64_t> numbers;  // by original number and position
        std::uint64_t last_number{0};
        // These send a Byzantine peer's additional frames.
        Process* injector{nullptr};
        std::unique_ptr<net::HttpClient> client;
    };

    World& world_;
    const Scenario& scenario_;
    const distributed::DealtCluster& cluster_;
    SigningRecorder recorder_{world_, cluster_.lock};
    Adversary adversary_{world_, cluster_, recorder_};
    std::array<Peer, kPeersMax> peers_;
    bool keeps_frames_;
    std::vector<std::string> frames_;
    std::uint64_t replays_{0};

    [[nodiscard]] std::size_t receiver_of(const net::HttpRequest& request, std::size_t sender) const {
        return world_.network().machine_of(request.url, world_.instance_machine(sender))->index;
    }

    Task<Result<net::HttpResponse>> get_attestation_data(std::size_t peer, net::HttpClient& client, net::HttpRequest request,
                                                         SteadyTime deadline) {
        Result<net::HttpResponse> response = co_await client.send(std::move(request), deadline);
        if (response && response.value().ok()) recorder_.on_attestation_data(peer, response.value());
        co_return response;
    }

    // The request is one frame, and the response has packets of the other peer.
    Task<Result<net::HttpResponse>> poll(std::size_t peer, net::HttpClient& client, net::HttpRequest request,
                                         SteadyTime deadline) {
        const std::size_t other = receiver_of(request, peer);
        if (peers_.at(peer).byzantine) {
            Frame frame = distributed::read_frame(request.body).value();
            frame.number = ++peers_.at(peer).last_number;
            request.body = distributed::write_frame(frame, cluster_.nodes[peer].enr_key.view());
        }
        Result<net::HttpResponse> response = co_await client.send(std::move(request), deadline);
        if (response && response.value().ok()) pass(other, peer, response.value().body);
        co_return response;
    }

    void pass(std::size_t sender, std::size_t receiver, std::string& body) {
        const bool byzantine = peers_.at(sender).byzantine;
        std::string changed;
        const std::vector<distributed::Packet> packets = distributed::read_packets(body).value();
        for (const distributed::Packet& packet : packets) {
            const Frame frame = distributed::read_frame(packet.frame).value();
            if (frame.author == sender) observe(frame, packet.frame);
            if (!byzantine) continue;
            if (frame.author == sender) {
                rewrite(frame, packet.pass_on, receiver, changed);
            } else if (!adversary_.is_silent(sender, receiver)) {
                distributed::append_packet(changed, packet.pass_on, packet.frame);
            }
        }
        if (byzantine) body = std::move(changed);
    }

    void observe(const Frame& frame, std::string_view bytes) {
        Peer& peer = peers_.at(frame.author);
        if (peer.last.boot != frame.boot) {
            peer.observed.clear();
            peer.numbers.clear();
        }
        peer.last = frame;
        peer.last.body = {};
        if (frame.kind == FrameKind::kHeartbeat && !keeps_frames_) return;
        if (!peer.observed.insert(frame.number).second) return;
        if (keeps_frames_ && !peer.byzantine) frames_.emplace_back(bytes);
        if (frame.kind == FrameKind::kHeartbeat) return;
        const Result<distributed::PeerMessage> message = distributed::decode(body_of(frame));
        if (!message) return;
        recorder_.on_message(frame.author, message.value());
        inject(adversary_.on_sent(frame.author, message.value()));
    }

    void append_signed(std::string& to, std::span<const std::uint16_t> pass_on, Frame frame,
                       std::span<const std::uint8_t> body) const {
        frame.body = {reinterpret_cast<const char*>(body.data()), body.size()};
        distributed::append_packet(to, pass_on, distributed::write_frame(frame, cluster_.nodes[frame.author].enr_key.view()));
    }

    void rewrite(const Frame& frame, std::span<const std::uint16_t> pass_on, std::size_t receiver, std::string& to) {
        Peer& peer = peers_.at(frame.author);
        std::vector<distributed::Octets> bodies{{body_of(frame).begin(), body_of(frame).end()}};
        if (frame.kind != FrameKind::kHeartbeat) bodies = adversary_.replace(frame.author, receiver, bodies.front());
        for (std::size_t i = 0; i < bodies.size(); ++i) {
            Frame renumbered = frame;
            renumbered.number = peer.numbers.try_emplace({frame.number, i}, ++peer.last_number).first->second;
            append_signed(to, pass_on, renumbered, bodies[i]);
        }
    }

    void inject(const std::vector<Adversary::Injection>& injections) {
        std::map<std::pair<std::size_t, std::size_t>, std::string> requests;
        for (const Adversary::Injection& one : injections) {
            Peer& peer = peers_.at(one.from);
            Frame frame = peer.last;
            frame.kind = FrameKind::kPriority;
            frame.to = static_cast<std::uint16_t>(one.to);
            frame.number = ++peer.last_number;
            frame.sent = world_.system.wall();
            append_signed(requests[{one.from, one.to}], {}, frame, one.body);
        }
        for (auto& [link, packets] : requests) post(link.first, link.second, std::move(packets));
    }

    // Frames of honest peers, unchanged, from any time of the scenario and so also from before a restart.
    void replay_frames() {
        for (std::size_t from = 0; from < scenario_.peers && !frames_.empty(); ++from) {
            if (world_.active(FaultKind::kReplays, from) == nullptr) continue;
            std::string packets;
            for (std::uint64_t i = 0; i < kReplayedFrames; ++i) {
                // Half of them are recent.
                const std::size_t range = i % 2 == 0 ? frames_.size() : std::min<std::size_t>(frames_.size(), 100);
                distributed::append_packet(packets, {}, frames_[frames_.size() - 1 - mix(scenario_.seed, ++replays_) % range]);
            }
            for (std::size_t to = 0; to < scenario_.peers; ++to) post(from, to, packets);
        }
    }

    void post(std::size_t from, std::size_t to, std::string packets) {
        const Peer& peer = peers_.at(from);
        const bool runs =
            peer.program != nullptr && peer.program->alive() && world_.active(FaultKind::kFreeze, from) == nullptr;
        if (from == to || !runs || adversary_.is_silent(from, to)) return;
        net::HttpRequest request;
        request.method = "POST";
        request.url = peer_url(world_, to) + distributed::kMessagesPath;
        request.body = std::move(packets);
        peer.injector->post({}, [&peer, request = std::move(request)] {
            const SteadyTime deadline = peer.injector->clock().steady() + kInjectionTimeout;
            peer.injector->tasks().spawn("injection", post_and_forget(*peer.client, request, deadline));
        });
    }
};

class ProxiedClient final : public net::HttpClient {
public:
    ProxiedClient(PeerProxy& proxy, const Process& program, std::unique_ptr<net::HttpClient> client)
        : proxy_{proxy}, program_{program}, client_{std::move(client)} {}

    Task<Result<net::HttpResponse>> send(net::HttpRequest request, SteadyTime deadline) override {
        return proxy_.send(program_, *client_, std::move(request), deadline);
    }
    Task<Result<void>> stream(net::HttpRequest request, Duration silence_max,
                              std::function<bool(std::string_view)> on_data) override {
        return client_->stream(std::move(request), silence_max, std::move(on_data));
    }

private:
    PeerProxy& proxy_;
    const Process& program_;
    std::unique_ptr<net::HttpClient> client_;
};

}  // namespace

void tap_peer_traffic(World& world, const distributed::DealtCluster& cluster) {
    auto& proxy = world.add<PeerProxy>(cluster);
    world.network().tap_clients([&](Process& process, std::unique_ptr<net::HttpClient> client) {
        const std::size_t peer = process.machine().index;
        if (peer >= world.scenario.peers || process.name() != world.scenario.name(peer)) return client;
        return std::unique_ptr<net::HttpClient>{std::make_unique<ProxiedClient>(proxy, process, std::move(client))};
    });
    // A request binds a share only if it reaches a protector.
    world.network().tap_servers([&](Process& /*server*/, net::HttpHandler handler) -> net::HttpHandler {
        return [&, handler = std::move(handler)](net::ServerRequest request) {
            if (request.path == "/v1/attestations") {
                proxy.recorder().on_approval_request(world.network().machine_of_peer(request.peer)->index,
                                                     request.message.body);
            }
            return handler(std::move(request));
        };
    });
}

}  // namespace holdfast::world
