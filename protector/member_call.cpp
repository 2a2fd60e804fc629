#include "protector/member_call.hpp"

#include <algorithm>

#include "shared/net/url.hpp"
#include "shared/protection/messages.hpp"
#include "shared/protection/reports/error_message.hpp"

namespace holdfast::protector {

namespace {

constexpr std::size_t kMessageMax = 300;

// The sentence in {"code": 503, "message": "..."}; what is no such answer as it is.
std::string sentence_of(const std::string& body) {
    std::string message = protection::error_message(body);
    if (message.empty()) message = body;
    std::erase_if(message, [](char c) { return static_cast<unsigned char>(c) < ' '; });
    return message.substr(0, kMessageMax);
}

}  // namespace

net::HttpRequest member_request(const std::string& method, const std::string& url, const protection::ClusterId& cluster,
                                const protection::ClusterMember& self) {
    net::HttpRequest request;
    request.method = method;
    request.url = url;
    request.headers.push_back({std::string{protection::kClusterHeader}, to_hex(cluster)});
    request.headers.push_back({std::string{kMemberHeader}, self.name});
    request.headers.push_back({std::string{kMemberUrlHeader}, self.url});
    return request;
}

net::HttpRequest records_request(const protection::ClusterMember& peer, const protection::ClusterId& cluster,
                                 const protection::ClusterMember& self) {
    // Without the parameters, 0.5.0 turns restart bounds into loss bounds.
    net::HttpRequest request = member_request("GET", peer.url + "/v1/records?bounds=true&kinds=true", cluster, self);
    request.headers.push_back({"accept", std::string{protection::kOctetType}});
    return request;
}

std::string place_of(const net::HttpRequest& request, const std::string& address) {
    const auto url = net::find_header(request.headers, kMemberUrlHeader);
    if (!url || !net::check_url(*url)) return address;
    return address + " (" + net::redact(std::string{*url}) + ")";
}

Error not_ok(const net::HttpResponse& response) {
    return failure(ErrorCode::kUnavailable, "status " + std::to_string(response.status) + ": " + sentence_of(response.body));
}

Result<void> check_node(const protection::ClusterMember& expected, const std::string& node) {
    if (node == expected.name) return success();
    return failure(ErrorCode::kRefused,
                   expected.url + " should be " + expected.name + ", but identifies itself as '" + node + "'");
}

}  // namespace holdfast::protector
