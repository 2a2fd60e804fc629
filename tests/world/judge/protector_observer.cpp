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

class ProtectorObserver {
public:
    explicit ProtectorObserver(World& world) : world_{world} {
        for (std::size_t protector = 0; protector < kProtectorsMax; ++protector) {
            protectors_[protector_machine(world, protector).index] = protector;
        }
        world.network().tap_clients([this](Process& process, std::unique_ptr<net::HttpClient> client) {
            const std::size_t instance = world_.instance_on(process.machine());
            if (instance == kForeignSigner) return client;
            const bool is_clone = instance != process.machine().index;
            if (!is_clone && process.name() == process.machine().name &&
                std::exchange(processes_.at(instance), &process) != &process)
                on_duty_.at(instance) = false;
            client = std::make_unique<Tap>(*this, instance, is_clone, std::move(client));
            return client;
        });
        world.network().tap_servers([this](Process& process, net::HttpHandler handler) -> net::HttpHandler {
            const auto found = protectors_.find(process.machine().index);
            if (found == protectors_.end()) return handler;
            return [this, protector = found->second, handler = std::move(handler)](net::ServerRequest request) {
                if (request.path == "/v1/records") return observe_records(protector, std::move(request), &handler);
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
    // Heartbeats are read as they leave, because a cut link would hide them from the protectors.
    class Tap final : public net::HttpClient {
    public:
        Tap(ProtectorObserver& observer, std::size_t instance, bool is_clone, std::unique_ptr<net::HttpClient> client)
            : observer_{observer}, instance_{instance}, is_clone_{is_clone}, client_{std::move(client)} {}

        Task<Result<net::HttpResponse>> send(net::HttpRequest request, SteadyTime deadline) override {
            // A heartbeat without a body repeats the previous one.
            if (!is_clone_ && !request.content().empty() && request.url.contains("/v1/heartbeats")) {
                observer_.note_duty(instance_, request.content().contains(R"("on_duty":true)"));
            }
            const bool block = request.url.contains("/v1/blocks");
            if (!block && !request.url.contains("/v1/attestations?")) return client_->send(std::move(request), deadline);
            std::string body{request.content()};
            return observer_.observe_approval(instance_, block, std::move(body), client_->send(std::move(request), deadline));
        }
        Task<Result<void>> stream(net::HttpRequest request, Duration silence_max,
                                  std::function<bool(std::string_view)> on_data) override {
            return client_->stream(std::move(request), silence_max, std::move(on_data));
        }

    private:
        ProtectorObserver& observer_;
        std::size_t instance_;
        bool is_clone_;
        std::unique_ptr<net::HttpClient> client_;
    };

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

    void record_approval(ReceivedApproval approval, const std::string& request, const std::string& response) {
        std::vector<PublicKey> keys;
        if (approval.block) {
            const protection::BlockRequest asked = protection::wire::decode_block_request(request).value();
            approval.target = asked.marks.at(0).slot.value;
            keys = asked.keys;
        } else {
            const protection::AttestationRequest asked = protection::wire::decode_attestation_request(request).value();
            approval.target = asked.data->target.epoch.value;
            keys = asked.keys;
        }
        const protection::VerdictAnswer answer = protection::wire::decode_answer(response).value();
        approval.protector = answer.head.node;
        for (std::size_t i = 0; i < answer.verdicts.size(); ++i) {
            const std::optional<std::uint64_t> key = world_.chain().key_of(keys.at(i));
            if (key && answer.verdicts[i].yes()) approval.keys.push_back(*key);
        }
        world_.recording.received_approvals.push_back(std::move(approval));
    }

    // These record in events of the world, so that the recording does not count as the program's memory.
    Task<Result<net::HttpResponse>> observe_approval(std::size_t instance, bool block, std::string request,
                                                     Task<Result<net::HttpResponse>> sending) {
        const Time sent = world_.now();
        Result<net::HttpResponse> response = co_await std::move(sending);
        if (!response || !response.value().ok()) co_return response;
        const ReceivedApproval approval{world_.now() - sent, instance, {}, 0, {}, block};
        world_.scheduler().at(world_.now(), [this, approval, request, body = response.value().body] {
            record_approval(approval, request, body);
        });
        co_return response;
    }

    Task<net::Reply> observe_records(std::size_t peer, net::ServerRequest request, const net::HttpHandler* handler) {
        const Machine* machine = world_.network().machine_of_peer(request.peer);
        net::Reply reply = co_await (*handler)(std::move(request));
        const auto* response = std::get_if<net::HttpResponse>(&reply);
        if (machine == nullptr || !protectors_.contains(machine->index) || response == nullptr || !response->ok())
            co_return reply;
        const RecordsRead read{world_.now(), protectors_.at(machine->index), peer,
                               machine->clock_error - protector_machine(world_, peer).clock_error};
        world_.scheduler().at(world_.now(), [this, read] { world_.recording.records_reads.push_back(read); });
        co_return reply;
    }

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
