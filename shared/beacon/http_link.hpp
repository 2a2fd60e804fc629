// The way to one beacon node: requests by path, failures that name the node and the path.
#pragma once

#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "shared/base/result.hpp"
#include "shared/base/task.hpp"
#include "shared/base/time.hpp"
#include "shared/beacon/messages/response_types.hpp"
#include "shared/ethereum/chain_spec.hpp"
#include "shared/net/http_client.hpp"

namespace holdfast::beacon {

inline constexpr const char* kJson = "application/json";
inline constexpr const char* kSsz = "application/octet-stream";
inline constexpr const char* kSszOrJson = "application/octet-stream;q=1.0,application/json;q=0.9";

[[nodiscard]] net::HttpRequest get_request(std::string path, const char* accept = kJson);
[[nodiscard]] net::HttpRequest post_request(std::string path, std::string body, const char* type = kJson);
// With a body that other nodes get, too.
[[nodiscard]] net::HttpRequest post_request(std::string path, std::shared_ptr<const std::string> body);
// Header Eth-Consensus-Version.
void add_fork(net::HttpRequest& request, ethereum::ForkName fork);
// Is the body said to be SSZ?
[[nodiscard]] bool is_ssz(const net::HttpResponse& response);

// How a node is reached.
struct NodeAddress {
    std::string url;         // as configured: user, password, path and query may be secrets
    net::Headers headers{};  // of every request; their values may be secrets
    std::string shown{};     // what people call it; empty: the URL without what may be a secret
};

class HttpLink {
public:
    // `client` must outlive the object.
    HttpLink(net::HttpClient& client, NodeAddress address);

    // The node's name for people.
    [[nodiscard]] const std::string& shown() const { return address_.shown; }
    // `request`, whose URL is a path, with the node's address and headers.
    [[nodiscard]] net::HttpRequest addressed(net::HttpRequest request) const;

    // Node and path without query: a query may be kilobytes of keys.
    [[nodiscard]] std::string context(std::string_view path) const;
    // `error` of the HTTP client, or of what the node said, with its context and without secrets: servers like to repeat what
    // they were asked.
    [[nodiscard]] Error failed(std::string_view path, Error error) const;
    [[nodiscard]] Error status_error(std::string_view path, const net::HttpResponse& response) const;
    // What was decoded of an answer to `path`; the error with its context.
    template <class T>
    [[nodiscard]] Result<T> decoded(std::string_view path, Result<T> value) const {
        if (!value) return failed(path, std::move(value).error());
        return value;
    }

    // `request.url` is the path. Whatever status.
    Task<Result<net::HttpResponse>> send(net::HttpRequest request, SteadyTime deadline) const;
    // A status other than 2xx is a failure.
    Task<Result<net::HttpResponse>> send_ok(net::HttpRequest request, SteadyTime deadline) const;
    // An answer of which only the status matters.
    Task<Result<void>> tell(net::HttpRequest request, SteadyTime deadline) const;
    // A list, of which a node may refuse some elements and take the others: 400 with "failures" (beacon-APIs,
    // types/http.yaml, IndexedErrorMessage). What it has already it takes, too.
    Task<Result<Refusals>> tell_list(net::HttpRequest request, SteadyTime deadline) const;

private:
    net::HttpClient& client_;
    NodeAddress address_;
    std::vector<std::string> secrets_;
};

}  // namespace holdfast::beacon
