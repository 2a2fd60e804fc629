// The HTTP client and servers of a test script, on the simulated network. Bodies are in base64url, and headers are lists of
// [name, value].
#pragma once

#include <json/json.h>

#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <string>

#include "shared/base/notifier.hpp"
#include "shared/net/http_client.hpp"
#include "shared/net/http_server.hpp"
#include "tests/world/os/process.hpp"

namespace holdfast::world {

class HttpBridge {
public:
    // `process` is from System::start_loop(). Appends to the list `events`.
    HttpBridge(Process& process, Json::Value& events) : process_{process}, events_{events} {}

    // {id, method, url, headers, body, timeout}. Causes the event "response": {id, status, headers, body} or {id, error}.
    void request(const Json::Value& command);
    // Returns the port. Each request causes the event "request": {id, port, method, target, headers, body}.
    Result<std::uint16_t> listen(std::uint16_t port);
    void close(std::uint16_t port);
    // {id, status, headers, body, end}: the next part of a response. Only the first has a status; if it has none, the
    // connection is closed. False if the client is gone.
    bool respond(const Json::Value& command);

private:
    struct Response {
        std::optional<net::HttpResponse> head;
        std::string unsent;
        bool complete{false};
        Notifier changed;
    };

    Process& process_;
    Json::Value& events_;
    std::map<std::uint16_t, std::unique_ptr<net::HttpServer>> servers_;
    std::map<std::uint64_t, std::weak_ptr<Response>> responses_;
    std::uint64_t last_request_{0};

    Task<void> send(Json::Value command);
    Task<net::Reply> serve(std::uint16_t port, net::ServerRequest request);
    static Task<void> write_body(std::shared_ptr<Response> response, net::StreamWriter& writer);
};

}  // namespace holdfast::world
