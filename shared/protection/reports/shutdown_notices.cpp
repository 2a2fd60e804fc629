#include "shared/protection/reports/shutdown_notices.hpp"

#include <algorithm>
#include <utility>
#include <vector>

#include "shared/base/json_fields.hpp"

namespace holdfast::protection {

namespace {

constexpr const char* kShutdownsPath = "/v1/shutdowns";
constexpr Duration kShutdownCallTimeout = std::chrono::seconds{1};
// A stopping program's last requests may arrive this long after its notice.
constexpr Duration kLastRequestsDelay = std::chrono::seconds{5};
// An instance on duty first finishes its duties and hands over.
constexpr Duration kLastDutiesDelay = std::chrono::minutes{1};
constexpr std::size_t kShutdownNoticesMax = 64;
constexpr std::uint64_t kShutdownAgeMsMax = 86'400'000;

struct ShutdownNotice {
    std::string program;
    std::uint64_t age_ms{0};
};
using ShutdownList = std::vector<ShutdownNotice>;

void shutdown_notice_fields(json::Fields& fields, ShutdownNotice& notice) {
    fields.required("program", notice.program);
    fields.optional("age_ms", notice.age_ms, json::kCount);
}
constexpr json::Object kShutdownNoticeJson{shutdown_notice_fields, {"a shutdown notice", json::Strictness::kExtensible}};

void shutdown_request_fields(json::Fields& fields, std::string& program) { fields.required("program", program); }
constexpr json::Object kShutdownRequestJson{shutdown_request_fields, {"a shutdown notice", json::Strictness::kClosed}};

void shutdown_list_fields(json::Fields& fields, ShutdownList& list) {
    fields.required("shutdowns", list, json::List{kShutdownNoticeJson, kShutdownNoticesMax, "too many shutdown notices"});
}
constexpr json::Object kShutdownListJson{shutdown_list_fields, {"the shutdown notices", json::Strictness::kExtensible}};

Result<void> read_shutdown_list(const std::string& /*member*/, std::size_t /*request*/, std::string_view body,
                                ShutdownList& list) {
    HOLDFAST_TRY(list, kShutdownListJson.parse(body));
    return success();
}

// Posts `body`, unless it is empty.
Task<Replies<ShutdownList>> call_shutdowns(Clock& clock, net::HttpClient& http, Cluster cluster, std::string body) {
    AdminRequest request;
    if (!body.empty()) request.method = "POST";
    request.path = kShutdownsPath;
    request.body = std::move(body);
    AdminCall<ShutdownList> call;
    call.requests.push_back(std::move(request));
    call.read = read_shutdown_list;
    CallOptions options;
    options.timeout = kShutdownCallTimeout;
    AdminClient client{clock, http, cluster};
    Replies<ShutdownList> replies = co_await client.send(std::move(call), std::move(options));
    co_return replies;
}

}  // namespace

Result<void> ShutdownNotices::add(std::string_view body, const std::string& certified, SteadyTime now) {
    HOLDFAST_TRY(const std::string program, kShutdownRequestJson.parse(body));
    const Caller caller = parse_common_name(program);
    if ((caller.role != Role::kInstance && caller.role != Role::kMember) || !good_name(caller.name))
        return failure(ErrorCode::kMalformed, "program: expected instance/NAME or member/NAME");
    received_[certified.empty() ? program : certified] = now;
    if (received_.size() > kShutdownNoticesMax)
        received_.erase(std::ranges::min_element(received_, {}, [](const auto& entry) { return entry.second; }));
    return success();
}

void ShutdownNotices::on_working(const std::string& program, bool on_duty, SteadyTime now) {
    const auto notice = received_.find(program);
    if (notice != received_.end() && now - notice->second >= (on_duty ? kLastDutiesDelay : kLastRequestsDelay))
        received_.erase(notice);
}

std::string ShutdownNotices::render(SteadyTime now) const {
    ShutdownList list;
    for (const auto& [program, time] : received_)
        list.push_back({program, static_cast<std::uint64_t>((now - time) / std::chrono::milliseconds{1})});
    return kShutdownListJson.render(list);
}

Task<void> announce_shutdown(Clock& clock, net::HttpClient& http, Cluster cluster, std::string program) {
    std::string body = kShutdownRequestJson.render(program);
    co_await call_shutdowns(clock, http, std::move(cluster), std::move(body));
}

Task<ShutdownAges> fetch_shutdowns(Clock& clock, net::HttpClient& http, Cluster cluster) {
    std::string no_body;
    const Replies<ShutdownList> replies = co_await call_shutdowns(clock, http, std::move(cluster), std::move(no_body));
    ShutdownAges ages;
    for (const Reply<ShutdownList>& reply : replies) {
        for (const ShutdownNotice& notice : reply.value) {
            if (notice.age_ms > kShutdownAgeMsMax) continue;
            const Duration age = std::chrono::milliseconds{notice.age_ms};
            Duration& least = ages.try_emplace(notice.program, age).first->second;
            least = std::min(least, age);
        }
    }
    co_return ages;
}

}  // namespace holdfast::protection
