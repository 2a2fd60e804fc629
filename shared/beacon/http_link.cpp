#include "shared/beacon/http_link.hpp"

#include <algorithm>
#include <array>
#include <utility>

#include "shared/beacon/clients/unsupported_route.hpp"
#include "shared/beacon/messages/response_decode.hpp"
#include "shared/net/url.hpp"

namespace holdfast::beacon {
namespace {

ErrorCode code_of(int status, std::string_view message) {
    if (is_unsupported_route(status, message)) return ErrorCode::kNotFound;
    switch (status) {
        case 429:
        case 502:
        case 503:
        case 504: return ErrorCode::kUnavailable;
        default: return status >= 500 ? ErrorCode::kInternal : ErrorCode::kRefused;
    }
}

// What a node can't tell of duties says nothing of the data that it gives for votes. So it is "not there", which never counts
// against a node: else one whose state lacks a committee would be left out, and the votes with it.
bool is_about_duties(std::string_view path) { return path.find("/validator/duties/") != std::string_view::npos; }

// Nimbus responds with 400, not 404, when it has nothing to aggregate. Only the message tells that from a rejected request.
bool is_nothing_to_aggregate(std::string_view path, int status, std::string_view message) {
    constexpr std::array<std::string_view, 4> kMessages{
        "Unable to retrieve an aggregated attestation", "Unable to produce contribution",  // Nimbus
        "No matching attestations found", "No subcommittee messages found"};  // Prysm's wording, also used by the simulator
    const std::string_view route = path.substr(0, path.find('?'));
    if (status != 400 || !(route.ends_with("/aggregate_attestation") || route.ends_with("/sync_committee_contribution")))
        return false;
    return std::ranges::any_of(kMessages,
                               [message](std::string_view known) { return message.find(known) != std::string_view::npos; });
}

}  // namespace

net::HttpRequest get_request(std::string path, const char* accept) {
    net::HttpRequest request;
    request.url = std::move(path);
    request.headers.push_back({"accept", accept});
    return request;
}

net::HttpRequest post_request(std::string path, std::string body, const char* type) {
    net::HttpRequest request = get_request(std::move(path));
    request.method = "POST";
    request.headers.push_back({"content-type", type});
    request.body = std::move(body);
    return request;
}

net::HttpRequest post_request(std::string path, std::shared_ptr<const std::string> body) {
    net::HttpRequest request = post_request(std::move(path), std::string{});
    request.shared_body = std::move(body);
    return request;
}

void add_fork(net::HttpRequest& request, ethereum::ForkName fork) {
    request.headers.push_back({"eth-consensus-version", std::string{ethereum::to_string(fork)}});
}

bool is_ssz(const net::HttpResponse& response) {
    const auto type = net::find_header(response.headers, "content-type");
    return type && type->starts_with(kSsz);
}

HttpLink::HttpLink(net::HttpClient& client, NodeAddress address)
    : client_{client}, address_{std::move(address)}, secrets_{net::secrets_of(address_.url)} {
    if (address_.shown.empty()) address_.shown = net::redact(address_.url);
    for (const net::Header& header : address_.headers) secrets_.push_back(header.value);
    std::erase(secrets_, "");
}

std::string HttpLink::context(std::string_view path) const { return shown() + std::string{path.substr(0, path.find('?'))}; }

Error HttpLink::failed(std::string_view path, Error error) const {
    error.message = net::strike_out(std::move(error.message), secrets_);
    return with_context(context(path), std::move(error));
}

Error HttpLink::status_error(std::string_view path, const net::HttpResponse& response) const {
    // Before it is cut to a length that people read: half a secret would be left.
    const std::string said = describe_error(net::strike_out(response.body, secrets_));
    std::string text = "status " + std::to_string(response.status) + (said.empty() ? "" : ": " + said);
    if (response.status == 403 && said.find("Host not authorized") != std::string::npos) {
        text += "; add the URL's host to Teku's --rest-api-host-allowlist";
    }
    const bool not_found = is_about_duties(path) || is_nothing_to_aggregate(path, response.status, said);
    const ErrorCode code = not_found ? ErrorCode::kNotFound : code_of(response.status, said);
    return failed(path, Error{code, std::move(text), response.status});
}

net::HttpRequest HttpLink::addressed(net::HttpRequest request) const {
    request.url = net::join_url(address_.url, request.url);
    request.headers.insert(request.headers.end(), address_.headers.begin(), address_.headers.end());
    return request;
}

Task<Result<net::HttpResponse>> HttpLink::send(net::HttpRequest request, SteadyTime deadline) const {
    const std::string path = request.url;
    net::HttpRequest whole = addressed(std::move(request));
    Result<net::HttpResponse> response = co_await client_.send(std::move(whole), deadline);
    if (!response) co_return failed(path, std::move(response).error());
    co_return std::move(response).value();
}

Task<Result<net::HttpResponse>> HttpLink::send_ok(net::HttpRequest request, SteadyTime deadline) const {
    const std::string path = request.url;
    Result<net::HttpResponse> response = co_await send(std::move(request), deadline);
    if (response && !response.value().ok()) co_return status_error(path, response.value());
    co_return response;
}

Task<Result<void>> HttpLink::tell(net::HttpRequest request, SteadyTime deadline) const {
    const Result<net::HttpResponse> response = co_await send_ok(std::move(request), deadline);
    if (!response) co_return response.error();
    co_return success();
}

Task<Result<Refusals>> HttpLink::tell_list(net::HttpRequest request, SteadyTime deadline) const {
    const std::string path = request.url;
    const Result<net::HttpResponse> response = co_await send(std::move(request), deadline);
    if (!response) co_return response.error();
    if (response.value().ok()) co_return Refusals{};
    Refusals refused;
    if (response.value().status == 400) refused = decode_refusals(net::strike_out(response.value().body, secrets_));
    if (refused.empty()) co_return status_error(path, response.value());
    for (Refusal& refusal : refused) {
        refusal.why = failed(path, failure(ErrorCode::kRefused, std::move(refusal.why))).message;
    }
    co_return refused;
}

}  // namespace holdfast::beacon
