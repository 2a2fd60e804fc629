#include "shared/net/tagged_exchange.hpp"

#include <openssl/evp.h>

#include <algorithm>
#include <array>
#include <span>
#include <utility>

#include "shared/base/assert.hpp"
#include "shared/base/base64.hpp"

namespace holdfast::net {

namespace {

constexpr int kTaggedStatus = 200;
// Larger messages are exchanged without a tag, which limits the server's memory.
constexpr std::size_t kTaggedBytesMax = 16U << 10U;

// No part before the body can contain a line feed.
std::string content_of(const HttpRequest& request) {
    constexpr std::size_t kUsualBytes = 1000;
    std::string text;
    text.reserve(kUsualBytes);
    text.append(request.method).append(" ").append(request.url).append("\n");
    for (const Header& header : request.headers) text.append(header.name).append(":").append(header.value).append("\n");
    text.append("\n").append(request.content());
    return text;
}

// The header's value is "TAG.NUMBER".
std::string_view tag_in(std::string_view has) { return has.substr(0, has.find('.')); }

std::string_view without_query(std::string_view url) { return url.substr(0, url.find('?')); }

std::string tag_of(const TaggedServer::Request& request, const std::string& body) {
    const std::string asked = content_of(request.message);
    const std::string content = request.sender + '\n' + std::to_string(asked.size()) + '\n' + asked + body;
    constexpr std::size_t kTagBytes = 12;
    std::array<std::uint8_t, 32> digest{};
    const int done = EVP_Digest(content.data(), content.size(), digest.data(), nullptr, EVP_sha256(), nullptr);
    HOLDFAST_ASSERT(done == 1);
    return to_base64url(std::span{digest}.first(kTagBytes));
}

}  // namespace

Task<Result<HttpResponse>> TaggedClient::send(HttpClient& http, HttpRequest request, SteadyTime deadline) {
    std::string content = content_of(request);
    // After a failure or a cancellation, the next request is complete.
    const std::string tag = std::exchange(tag_, {});
    if (!tag.empty() && content == request_) {
        const std::string has = tag + '.' + std::to_string(++sent_);
        HttpRequest brief{.method = request.method, .url = std::string{without_query(request.url)}, .patient = request.patient};
        brief.headers.push_back({kHasHeader, has});
        Result<HttpResponse> response = co_await http.send(std::move(brief), deadline);
        // A restarted server rejects it.
        if (!response || response.value().ok()) co_return expand(std::move(response), has, true);
    }
    request_ = std::move(content);
    const std::string has = tag + '.' + std::to_string(++sent_);
    request.headers.push_back({kHasHeader, has});
    Result<HttpResponse> response = co_await http.send(std::move(request), deadline);
    co_return expand(std::move(response), has, false);
}

Result<HttpResponse> TaggedClient::expand(Result<HttpResponse> result, const std::string& has, bool was_short) {
    if (!result || !result.value().ok()) return result;
    HttpResponse& response = result.value();
    const std::optional<std::string_view> repeated = find_header(response.headers, kHasHeader);
    if (!repeated && !was_short) return result;  // the server does not use tags on this route
    const bool unchanged = response.status == kUnchanged;
    if (repeated != has || (unchanged && !was_short))
        return failure(ErrorCode::kMalformed, "the response belongs to another request");
    if (unchanged) {
        tag_ = tag_in(has);
        response.status = kTaggedStatus;
        response.body = body_;
    } else {
        tag_ = find_header(response.headers, kTagHeader).value_or("");
        body_ = response.body;
    }
    return result;
}

std::optional<TaggedServer::Asked> TaggedServer::expand(ServerRequest& request) const {
    HttpRequest& message = request.message;
    std::string has{find_header(message.headers, kHasHeader).value_or("")};
    if (has.empty()) return Asked{};
    if (!message.body.empty()) {
        std::erase_if(message.headers, [](const Header& header) { return header.name == kHasHeader; });
        if (message.body.size() > kTaggedBytesMax) return Asked{std::move(has)};
        return Asked{std::move(has), std::make_shared<const Request>(Request{request.common_name, message, request.query})};
    }
    const auto found = exchanges_.find(tag_in(has));
    if (found == exchanges_.end()) return std::nullopt;
    const Request& known = *found->second.request;
    if (known.sender != request.common_name || without_query(known.message.url) != message.url) return std::nullopt;
    message = known.message;
    request.query = known.query;
    return Asked{std::move(has), found->second.request};
}

void TaggedServer::shorten(const Asked& asked, HttpResponse& response) {
    if (asked.has.empty() || response.status != kTaggedStatus) return;
    const auto found = exchanges_.find(tag_in(asked.has));
    if (found != exchanges_.end() && found->second.request == asked.request && found->second.body == response.body) {
        found->second.used = ++uses_;
        response = {kUnchanged, {{kHasHeader, asked.has}}, {}};
        return;
    }
    response.headers.push_back({kHasHeader, asked.has});
    if (!asked.request || response.body.size() > kTaggedBytesMax) return;
    if (found != exchanges_.end() && found->second.request->sender == asked.request->sender) exchanges_.erase(found);
    const std::string tag = tag_of(*asked.request, response.body);
    response.headers.push_back({kTagHeader, tag});
    exchanges_.insert_or_assign(tag, Exchange{asked.request, response.body, ++uses_});
    if (exchanges_.size() > kExchangesMax)
        exchanges_.erase(std::ranges::min_element(exchanges_, {}, [](const auto& entry) { return entry.second.used; }));
}

HttpResponse TaggedServer::unknown_tag() { return make_error(412, "the tag is unknown: send the complete request"); }

}  // namespace holdfast::net
