// A protector's responses are changed where its callers receive them.
#include "shared/protection/stops/halt_messages.hpp"
#include "shared/protection/stops/halts.hpp"
#include "shared/protection/wire.hpp"
#include "tests/world/installation/configuration.hpp"
#include "tests/world/installation/parts.hpp"

namespace holdfast::world {

namespace {

constexpr Epoch kFalseEpoch{1'000'000};

template <class Response>
void lift_all_halts(std::string& body, Result<Response> (*parse)(std::string_view)) {
    Result<Response> response = parse(body);
    if (!response) return;
    for (protection::HaltRecord& halt : response.value().records) {
        for (const PublicKey& key : std::exchange(halt.keys, {})) halt.lifted.emplace(key, halt.time);
        if (halt.installation) halt.ended = halt.time;
    }
    body = render(response.value());
}

void move_into_future(std::string& body, bool as_bound) {
    Result<protection::MemberRecords> records = protection::wire::decode_all_records(body);
    if (!records) return;
    if (as_bound) {
        records.value().bound = {kFalseEpoch, Slot{kFalseEpoch.value * kSlotsPerEpoch}};
    } else {
        for (auto& entry : records.value().entries) {
            entry.record.attestation = protection::AttestationMark{kFalseEpoch - 1, kFalseEpoch, Root{}};
            entry.record.data.reset();
        }
    }
    body = protection::wire::encode_all_records(records.value());
}

class FalseReportTap final : public net::HttpClient {
public:
    FalseReportTap(Installation& installation, std::unique_ptr<net::HttpClient> client)
        : installation_{installation}, client_{std::move(client)} {}

    Task<Result<net::HttpResponse>> send(net::HttpRequest request, SteadyTime deadline) override {
        const std::string url = request.url;
        Result<net::HttpResponse> response = co_await client_->send(std::move(request), deadline);
        if (response && response.value().ok()) falsify(url, response.value().body);
        co_return response;
    }
    Task<Result<void>> stream(net::HttpRequest request, Duration silence_max,
                              std::function<bool(std::string_view)> on_data) override {
        return client_->stream(std::move(request), silence_max, std::move(on_data));
    }

private:
    Installation& installation_;
    std::unique_ptr<net::HttpClient> client_;

    void falsify(const std::string& url, std::string& body) const {
        for (const auto& [protector, member] : installation_.members) {
            if (!url.starts_with(protector_url(installation_, protector) + "/")) continue;
            if (installation_.world.active(FaultKind::kFalseLifts, protector) != nullptr) {
                if (url.contains("/v1/halts/exchange")) lift_all_halts(body, protection::parse_halt_exchange_response);
                if (url.contains("records=true")) lift_all_halts(body, protection::parse_halts_response);
            }
            const Fault* future = installation_.world.active(FaultKind::kFutureRecords, protector);
            if (future != nullptr && url.contains("/v1/records")) move_into_future(body, future->amount == 1);
        }
    }
};

}  // namespace

void add_false_reports(Installation& installation) {
    const auto is_false_report = [](const Fault& fault) {
        return fault.kind == FaultKind::kFalseLifts || fault.kind == FaultKind::kFutureRecords;
    };
    if (std::ranges::none_of(installation.world.scenario.faults, is_false_report)) return;
    installation.world.network().tap_clients([&installation](Process& /*process*/, std::unique_ptr<net::HttpClient> client) {
        return std::unique_ptr<net::HttpClient>{std::make_unique<FalseReportTap>(installation, std::move(client))};
    });
}

}  // namespace holdfast::world
