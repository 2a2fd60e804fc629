#include "shared/protection/release_check.hpp"

#include <string_view>
#include <utility>

#include "shared/base/release.hpp"

namespace holdfast::protection {

Result<void> check_release(const StatusAnswer& status) {
    // The program's name precedes the version.
    const std::string_view version = std::string_view{status.version}.substr(status.version.rfind(' ') + 1);
    if (!is_unsupported_release(version)) return success();
    return failure(ErrorCode::kUnsupportedRelease, describe_unsupported_release("protector " + status.node, version));
}

Task<Result<bool>> confirm_release(net::HttpClient& http, ClusterMember member, SteadyTime deadline) {
    net::HttpRequest request;
    request.url = member.url + "/v1/status";
    const Result<net::HttpResponse> response = co_await http.send(std::move(request), deadline);
    if (!response) co_return response.error();
    const Result<StatusAnswer> status = parse_status_answer(response.value().body);
    if (!status) co_return false;
    HOLDFAST_CO_TRY(check_release(status.value()));
    co_return true;
}

}  // namespace holdfast::protection
