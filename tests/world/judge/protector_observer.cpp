// Reads what the instances and the protectors send to each other.
#include <algorithm>
#include <array>
#include <set>
#include <utility>

#include "shared/protection/wire.hpp"
#include "tests/world/installation/layout.hpp"
#include "tests/world/judge/observers.hpp"

namespace holdfast::world {

namespace {

// Heartbeats are read as they leave, because a cut link would hide them from the protectors.
class HeartbeatTap final : public net::HttpClient {
public:
    HeartbeatTap(std::unique_ptr<net::HttpClient> client, std::function<void(bool)> on_heartbeat)
        : client_{std::move(client)}, on_heartbeat_{std::move(on_heartbeat)} {}

    Task<Result<net::HttpResponse>> send(net::HttpRequest request, SteadyTime deadline) override {
        if (request.method == "POST" && request.url.find("/v1/heartbeats") != std::string::npos) {
            on_heartbeat_(request.content().find(R"("on_duty":true)") != std::string::npos);
        }
        return client_->send(std::move(request), deadline);
    }
    Task<Result<void>> stream(net::HttpRequest request, Duration silence_max,
                              std::function<bool(std::string_view)> on_data) override {
        return client_->stream(std::move(request), silence_max, std::move(on_data));
    }

private:
    std::unique_ptr<net::HttpClient> client_;
    std::function<void(bool)> on_heartbeat_;
};

class ProtectorObserver {
public:
    explicit ProtectorObserver(World& world) : world_{world} {
        for (std::size_t protector = 0; protector < kProtectorsMax; ++protector) {
            protectors_[protector_machine(world, protector).index] = protector;
        }
        world.network().tap_clients([this](Process& process, std::unique_ptr<net::HttpClient> client) {
            const std::size_t instance = process.machine().index;
            if (instance >= world_.scenario.instances()) return client;
            if (process.name() == process.machine().name && std::exchange(processes_.at(instance), &process) != &process)
                on_duty_.at(instance) = false;
            client = std::make_unique<HeartbeatTap>(std::move(client), [this, instance](bool on) { note_duty(instance, on); });
            return client;
        });
        world.network().tap_servers([this](Process& process, net::HttpHandler handler) -> net::HttpHandler {
            const auto found = protectors_.find(process.machine().index);
            if (found == protectors_.end()) return handler;
            return [this, protector = found->second, handler = std::move(handler)](net::ServerRequest request) {
                const bool matters =
                    request.path == "/v1/attestations" || request.path == "/v1/blocks" || request.path == "/v1/generations";
                return matters ? observe(protector, std::move(request), &handler) : handler(std::move(request));
            };
        });
        world.on_end([this] {
            for (Recording::Attestation& request : world_.recording.approval_requests) world_.chain().place(request);
        });
    }

private:
    World& world_;
    std::map<std::size_t, std::size_t> protectors_;  // by machine index
    std::array<const Process*, kInstances> processes_{};
    std::array<bool, kInstances> on_duty_{};
    std::set<std::pair<std::uint64_t, std::uint64_t>> requested_;  // key and data

    void note_duty(std::size_t instance, bool on_duty) {
        if (std::exchange(on_duty_.at(instance), on_duty) == on_duty) return;
        world_.recording.duty_changes.push_back({world_.now(), instance, on_duty});
    }

    struct Exchange {
        Time asked{};
        std::size_t instance{0};
        std::size_t protector{0};
        std::string path;
        std::string body;
    };

    void record_request(const Exchange& exchange) {
        if (exchange.path != "/v1/attestations") return;
        const protection::AttestationRequest asked = protection::wire::decode_attestation_request(exchange.body).value();
        for (const PublicKey& public_key : asked.keys) {
            const std::optional<std::uint64_t> key = world_.chain().key_of(public_key);
            if (!key || !asked.data) continue;
            const Recording::Attestation attestation = world_.chain().describe(*asked.data, exchange.instance, *key);
            if (requested_.emplace(*key, attestation.data).second) world_.recording.approval_requests.push_back(attestation);
        }
    }

    void record_response(const Exchange& exchange, const std::string& response) {
        if (exchange.path == "/v1/generations") {
            if (!protection::parse_acquire_answer(response).value().promised) return;
            const std::uint64_t generation = protection::parse_acquire_request(exchange.body).value().head.generation;
            return world_.recording.grants.push_back({world_.now(), exchange.instance, exchange.protector, generation});
        }
        const protection::VerdictAnswer verdicts = protection::wire::decode_answer(response).value();
        if (std::ranges::none_of(verdicts.verdicts, &protection::Verdict::yes)) return;
        const protection::RequestHead head = exchange.path == "/v1/blocks"
                                                 ? protection::wire::decode_block_request(exchange.body).value().head
                                                 : protection::wire::decode_attestation_request(exchange.body).value().head;
        world_.recording.approvals.push_back({exchange.asked, exchange.instance, exchange.protector, head.generation});
    }

    // It records in events of the world, so that the recording does not count as the protector's memory.
    Task<net::Reply> observe(std::size_t protector, net::ServerRequest request, const net::HttpHandler* handler) {
        const Machine* machine = world_.network().machine_of_peer(request.peer);
        const std::size_t instance = machine == nullptr ? kForeignSigner : world_.instance_on(*machine);
        if (instance == kForeignSigner) co_return co_await (*handler)(std::move(request));

        const Exchange exchange{world_.now(), instance, protector, request.path, request.message.body};
        world_.scheduler().at(world_.now(), [this, exchange] { record_request(exchange); });
        net::Reply reply = co_await (*handler)(std::move(request));
        const auto* response = std::get_if<net::HttpResponse>(&reply);
        if (response != nullptr && response->ok()) {
            world_.scheduler().at(world_.now(), [this, exchange, body = response->body] { record_response(exchange, body); });
        }
        co_return reply;
    }
};

}  // namespace

void add_protector_observer(World& world) { world.add<ProtectorObserver>(); }

}  // namespace holdfast::world
