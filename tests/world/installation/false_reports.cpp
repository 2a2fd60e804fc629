// A protector's responses are changed where its callers receive them.
#include "tests/world/installation/configuration.hpp"
#include "tests/world/installation/false_responses.hpp"
#include "tests/world/installation/parts.hpp"

namespace holdfast::world {

namespace {

constexpr int kUnknownTag = 412;

bool is_false_report(const Fault& fault) {
    using enum FaultKind;
    return fault.kind == kFalseLifts || fault.kind == kFutureRecords || fault.kind == kFalseReports;
}

class FalseReportTap final : public net::HttpClient {
public:
    FalseReportTap(Installation& installation, std::unique_ptr<net::HttpClient> client)
        : installation_{installation}, client_{std::move(client)} {}

    Task<Result<net::HttpResponse>> send(net::HttpRequest request, SteadyTime deadline) override {
        const std::string url = request.url;
        const std::optional<std::size_t> liar = find_liar(url);
        // It does not support tags, so that each response has a body.
        const auto is_tag = [](const auto& header) { return header.name == "holdfast-has"; };
        if (liar && std::erase_if(request.headers, is_tag) > 0 && request.body.empty())
            co_return net::make_error(kUnknownTag, "unknown tag");
        Result<net::HttpResponse> response = co_await client_->send(std::move(request), deadline);
        if (liar && response && response.value().ok()) falsify_response(installation_.world, *liar, url, response.value().body);
        co_return response;
    }
    Task<Result<void>> stream(net::HttpRequest request, Duration silence_max,
                              std::function<bool(std::string_view)> on_data) override {
        return client_->stream(std::move(request), silence_max, std::move(on_data));
    }

private:
    Installation& installation_;
    std::unique_ptr<net::HttpClient> client_;

    [[nodiscard]] std::optional<std::size_t> find_liar(const std::string& url) const {
        const Time now = installation_.world.now();
        for (const auto& [protector, member] : installation_.members) {
            const auto lies = [&](const Fault& fault) {
                return is_false_report(fault) && fault.hits(protector) && fault.overlaps(now, now);
            };
            if (url.starts_with(protector_url(installation_, protector) + "/") &&
                std::ranges::any_of(installation_.scenario.faults, lies))
                return protector;
        }
        return std::nullopt;
    }
};

}  // namespace

void add_false_reports(Installation& installation) {
    if (std::ranges::none_of(installation.world.scenario.faults, is_false_report)) return;
    installation.world.network().tap_clients([&installation](Process& /*process*/, std::unique_ptr<net::HttpClient> client) {
        return std::unique_ptr<net::HttpClient>{std::make_unique<FalseReportTap>(installation, std::move(client))};
    });
}

}  // namespace holdfast::world
