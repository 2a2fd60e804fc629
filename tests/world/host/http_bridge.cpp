#include "tests/world/host/http_bridge.hpp"

#include <utility>
#include <vector>

#include "shared/base/base64.hpp"

namespace holdfast::world {

namespace {

std::string body_of(const Json::Value& message) {
    const std::vector<std::uint8_t> bytes = from_base64url(message["body"].asString()).value_or(std::vector<std::uint8_t>{});
    return {bytes.begin(), bytes.end()};
}

net::Headers headers_of(const Json::Value& message) {
    net::Headers headers;
    for (const Json::Value& header : message["headers"]) headers.push_back({header[0].asString(), header[1].asString()});
    return headers;
}

void add_content(Json::Value& event, const net::Headers& headers, const std::string& body) {
    event["headers"] = Json::arrayValue;
    for (const net::Header& header : headers) {
        Json::Value& pair = event["headers"].append(Json::arrayValue);
        pair.append(header.name);
        pair.append(header.value);
    }
    event["body"] = to_base64url({reinterpret_cast<const std::uint8_t*>(body.data()), body.size()});
}

}  // namespace

void HttpBridge::request(const Json::Value& command) {
    process_.call([&] { process_.tasks().spawn("request", send(command)); });
}

// NOLINTNEXTLINE(performance-unnecessary-value-param)
Task<void> HttpBridge::send(Json::Value command) {
    // Like urllib, every request has a connection of its own.
    const std::unique_ptr<net::HttpClient> client = net::make_http_client(process_.executor(), process_.clock(), {});
    net::HttpRequest request{command["method"].asString(), command["url"].asString(), headers_of(command), body_of(command)};
    const SteadyTime deadline = process_.clock().steady() + Duration{command["timeout"].asInt64()};
    const Result<net::HttpResponse> response = co_await client->send(std::move(request), deadline);
    Json::Value& event = events_.append(Json::objectValue);
    event["event"] = "response";
    event["id"] = command["id"];
    if (response) {
        event["status"] = response.value().status;
        add_content(event, response.value().headers, response.value().body);
    } else {
        event["error"] = response.error().message;
    }
}

Result<std::uint16_t> HttpBridge::listen(std::uint16_t port) {
    const auto bound = std::make_shared<std::uint16_t>();
    const net::HttpHandler handler = [this, bound](net::ServerRequest request) { return serve(*bound, std::move(request)); };
    std::unique_ptr<net::HttpServer> server;
    process_.call([&] {
        server = std::make_unique<net::HttpServer>(process_.executor(), process_.clock(), net::HttpServerOptions{}, handler);
    });
    HOLDFAST_TRY(server->listen("127.0.0.1", port));
    *bound = server->port();
    servers_[*bound] = std::move(server);
    return *bound;
}

void HttpBridge::close(std::uint16_t port) {
    process_.call([&] { servers_.erase(port); });
}

// NOLINTNEXTLINE(performance-unnecessary-value-param)
Task<net::Reply> HttpBridge::serve(std::uint16_t port, net::ServerRequest request) {
    const auto response = std::make_shared<Response>();
    responses_[++last_request_] = response;
    Json::Value& event = events_.append(Json::objectValue);
    event["event"] = "request";
    event["id"] = Json::UInt64{last_request_};
    event["port"] = port;
    event["method"] = request.message.method;
    event["target"] = request.message.url;
    add_content(event, request.message.headers, request.message.body);
    co_await response->changed.wait();
    if (!response->head) co_return net::DropConnection{};
    net::StreamResponse stream;
    stream.head = *response->head;
    stream.body = [response](net::StreamWriter& writer) { return write_body(response, writer); };
    co_return stream;
}

// NOLINTNEXTLINE(performance-unnecessary-value-param)
Task<void> HttpBridge::write_body(std::shared_ptr<Response> response, net::StreamWriter& writer) {
    for (bool open = true; open;) {
        if (!response->unsent.empty()) {
            std::string part = std::exchange(response->unsent, {});
            open = co_await writer.write(std::move(part));
        } else if (response->complete) {
            break;
        } else {
            co_await response->changed.wait();
        }
    }
}

bool HttpBridge::respond(const Json::Value& command) {
    const std::uint64_t id = command["id"].asUInt64();
    const std::shared_ptr<Response> response = responses_[id].lock();
    if (command["end"].asBool()) responses_.erase(id);
    if (!response) return false;
    if (command.isMember("status")) response->head = net::HttpResponse{command["status"].asInt(), headers_of(command), {}};
    response->unsent += body_of(command);
    response->complete = command["end"].asBool();
    process_.call([&] { response->changed.notify_all(); });
    return true;
}

}  // namespace holdfast::world
