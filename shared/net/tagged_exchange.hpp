// Shortens a request that is repeated all the time, and its response (protector/README.md, "Tags").
//
// A tag is the hash of a sender's name, one request and one response, so it means the same bytes after any restart or restore.
// The server expands a short request and handles it like any other. It omits the response only if that is equal to the tagged
// one. Handlers and callers therefore see complete and current messages, and nothing is reused in place of an exchange.
#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <string>

#include "shared/net/http_client.hpp"
#include "shared/net/http_server.hpp"

namespace holdfast::net {

// The polls of /healthz use these too (healthcheck/pair/poll_exchange.hpp).
inline constexpr const char* kTagHeader = "holdfast-tag";  // identifies what the message carries
inline constexpr const char* kHasHeader = "holdfast-has";  // the tag of what the sender already has
inline constexpr int kUnchanged = 204;

// One series of requests to one server. They must have a body, be safe to send twice, and not overlap.
class TaggedClient {
public:
    // Like http.send(), but an unchanged response has the stored body, and the status 200.
    Task<Result<HttpResponse>> send(HttpClient& http, HttpRequest request, SteadyTime deadline);
    // Whether the last response had a tag. The next one is then matched to its request by a number.
    [[nodiscard]] bool has_tag() const { return !tag_.empty(); }

private:
    std::string tag_;
    std::string request_;  // as content_of() writes it
    std::string body_;
    std::uint64_t sent_{0};

    Result<HttpResponse> expand(Result<HttpResponse> result, const std::string& has, bool was_short);
};

class TaggedServer {
public:
    static constexpr std::size_t kExchangesMax = 256;  // the least recently used one is dropped

    struct Request {
        std::string sender;
        HttpRequest message;  // complete
        std::string query;
    };
    // What shorten() needs to know of a request.
    struct Asked {
        std::string has{};                         // empty if the client uses no tags
        std::shared_ptr<const Request> request{};  // null if it gets no tag

        // The client has received a tag, so no proxy drops the headers.
        [[nodiscard]] bool has_tag() const { return !has.empty() && has.front() != '.'; }
    };

    // Completes a short request. Returns nothing if its tag is unknown: the response is then unknown_tag().
    [[nodiscard]] std::optional<Asked> expand(ServerRequest& request) const;
    void shorten(const Asked& asked, HttpResponse& response);
    [[nodiscard]] static HttpResponse unknown_tag();

private:
    struct Exchange {
        std::shared_ptr<const Request> request;
        std::string body;
        std::uint64_t used{0};
    };

    std::map<std::string, Exchange, std::less<>> exchanges_;  // by tag
    std::uint64_t uses_{0};
};

}  // namespace holdfast::net
