#include <spdlog/fmt/fmt.h>

#include <optional>

#include "tests/shared/net/flatten.hpp"
#include "tests/world/installation/configuration.hpp"
#include "tests/world/installation/conflict_probe.hpp"
#include "tests/world/installation/forbidden_requests.hpp"
#include "tests/world/installation/parts.hpp"

namespace holdfast::world {

namespace {

constexpr Duration kApprovalTimeout = std::chrono::seconds{1};

bool posts_to(const net::HttpRequest& request, std::string_view path) { return request.url.contains(std::string{path} + "?"); }

class ApprovalFaults {
public:
    ApprovalFaults(World& world, Installation& installation) : world_{world}, installation_{installation} {
        world.network().tap_clients([this](Process& process, std::unique_ptr<net::HttpClient> client) {
            const std::size_t instance = process.machine().index;
            const auto& instances = installation_.hosts.instances;
            if (instance >= instances.size() || instances[instance].process() != &process) return client;
            return std::unique_ptr<net::HttpClient>{std::make_unique<Tap>(*this, instance, std::move(client))};
        });
        if (const Fault* fault = world.scenario.find(FaultKind::kConflicts, Time{}, Time::max())) {
            installation.shell.spawn(request_conflicts(*fault));
        }
    }

private:
    class Tap final : public net::HttpClient {
    public:
        Tap(ApprovalFaults& faults, std::size_t instance, std::unique_ptr<net::HttpClient> client)
            : faults_{faults}, instance_{instance}, client_{std::move(client)} {}

        Task<Result<net::HttpResponse>> send(net::HttpRequest request, SteadyTime deadline) override {
            if (!posts_to(request, "/v1/attestations") && !posts_to(request, "/v1/blocks"))
                return client_->send(std::move(request), deadline);
            faults_.on_request(instance_, request);
            return faults_.await_approval(instance_, client_->send(std::move(request), deadline));
        }
        Task<Result<void>> stream(net::HttpRequest request, Duration silence_max,
                                  std::function<bool(std::string_view)> on_data) override {
            return client_->stream(std::move(request), silence_max, std::move(on_data));
        }

    private:
        ApprovalFaults& faults_;
        std::size_t instance_;
        std::unique_ptr<net::HttpClient> client_;
    };

    World& world_;
    Installation& installation_;
    std::map<std::size_t, std::unique_ptr<net::HttpClient>> clients_;  // with the certificate of each instance
    std::optional<net::HttpRequest> latest_;                           // request for attestations
    std::size_t latest_instance_{0};
    ConflictProbe probe_{installation_,
                         [this](net::HttpRequest request) { return send_as(latest_instance_, std::move(request)); }};

    void on_request(std::size_t instance, net::HttpRequest request) {
        net::flatten(request);
        if (posts_to(request, "/v1/attestations")) {
            latest_ = request;
            latest_instance_ = instance;
        }
        if (const Fault* fault = world_.active(FaultKind::kDuplicated, instance)) {
            installation_.shell.spawn(repeat(instance, std::move(request), std::chrono::milliseconds{fault->amount}));
        }
    }

    Task<Result<net::HttpResponse>> await_approval(std::size_t instance, Task<Result<net::HttpResponse>> sending) {
        Result<net::HttpResponse> response = co_await std::move(sending);
        if (response) installation_.hosts.on_approval(instance);
        co_return response;
    }

    Task<Result<net::HttpResponse>> send_as(std::size_t instance, net::HttpRequest request) {
        Process& process = installation_.shell.process();
        if (!clients_.contains(instance)) {
            net::HttpClientOptions options;
            options.tls.certificate_file = installation_.home() / instance_name(instance) / (instance_name(instance) + ".pem");
            clients_[instance] = net::make_http_client(process.executor(), process.clock(), options);
        }
        return clients_[instance]->send(std::move(request), process.clock().steady() + kApprovalTimeout);
    }

    Task<void> repeat(std::size_t instance, net::HttpRequest request, Duration delay) {
        co_await installation_.shell.wait(delay);
        static_cast<void>(co_await send_as(instance, std::move(request)));
    }

    // With the generation and the query of the latest real request.
    Task<void> request_forbidden(net::HttpRequest request, std::uint64_t number, bool with_blocks) {
        const protection::RequestHead head = protection::wire::decode_attestation_request(request.body).value().head;
        const ForbiddenRequest forbidden = forbidden_request(installation_, head, number, with_blocks);
        if (forbidden.keys.empty()) co_return;
        const std::string target = forbidden.path + request.url.substr(request.url.find('?'));
        request.body = forbidden.body;
        // It is the position of one protector.
        std::erase_if(request.headers, [](const net::Header& header) { return header.name == protection::kSeenHeader; });
        std::map<std::uint64_t, std::size_t> approvals;
        for (const auto& member : std::map{installation_.members}) {
            request.url = protector_url(installation_, member.first) + target;
            const Result<net::HttpResponse> response = co_await send_as(latest_instance_, request);
            if (!response || !response.value().ok()) continue;
            const protection::VerdictAnswer answer = protection::wire::decode_answer(response.value().body).value();
            for (std::size_t i = 0; i < answer.verdicts.size(); ++i)
                approvals[forbidden.keys.at(i)] += answer.verdicts[i].yes() ? 1U : 0U;
        }
        for (const auto& [key, count] : approvals) {
            if (count > 0) world_.recording.conflicts_recorded.emplace_back(key, world_.now());
            if (count < installation_.quorum) continue;
            world_.recording.forbidden_approvals.push_back(
                fmt::format("{} of validator {} at {}", forbidden.what, key, time_text(world_.now())));
        }
    }

    // For the validators' keys, a double vote in every slot, and one other kind.
    Task<void> request_conflicts(Fault fault) {
        for (std::uint64_t slot = slot_at(fault.start) + 1; start_of(slot) < fault.end(); ++slot) {
            co_await installation_.shell.wait(start_of(slot) + kSlotTime * 5 / 6 - world_.now());
            if (!latest_) continue;
            const protection::RequestHead head = protection::wire::decode_attestation_request(latest_->body).value().head;
            co_await probe_.run_slot(head);
            co_await request_forbidden(*latest_, 0, false);
            co_await request_forbidden(*latest_, slot, fault.amount == 1);
        }
    }
};

}  // namespace

void add_approval_faults(Installation& installation) { installation.world.add<ApprovalFaults>(installation); }

}  // namespace holdfast::world
