#include "cli/pair/instance_client.hpp"

#include <unistd.h>

#include <cerrno>

#include "cli/ask.hpp"
#include "cli/request_loop.hpp"
#include "healthcheck/endpoint.hpp"
#include "shared/base/json_reader.hpp"

namespace holdfast::cli {

namespace {

constexpr std::size_t kAnswerBytesMax = 16U << 20U;
// A report of 100,000 validators.
constexpr std::size_t kResponseBytesMax = 256U << 20U;
constexpr int kOk = 200;
constexpr int kUnhealthy = 503;
constexpr int kNotFoundStatus = 404;
constexpr Duration kRefusalLimit = std::chrono::seconds{2};

// The end of a line may come with the next piece.
bool split(std::string& rest, std::string_view data, const std::function<bool(std::string_view)>& on_line) {
    rest += data;
    std::size_t from = 0;
    for (std::size_t to = rest.find('\n'); to != std::string::npos; to = rest.find('\n', from)) {
        if (!on_line(std::string_view{rest}.substr(from, to - from))) return false;
        from = to + 1;
    }
    rest.erase(0, from);
    return rest.size() <= kAnswerBytesMax;
}

Result<std::string> body_of(Result<net::HttpResponse> response) {
    HOLDFAST_TRY(net::HttpResponse answer, std::move(response));
    if (answer.status == kOk) return std::move(answer.body);
    Error error =
        failure(answer.status == kNotFoundStatus ? ErrorCode::kNotFound : ErrorCode::kRefused, response_message(answer));
    error.http_status = answer.status;
    return error;
}

}  // namespace

InstanceClient::InstanceClient(InstanceAddress address) : address_{std::move(address)} {
    net::HttpClientOptions options;
    options.tls = address_.tls;
    options.unix_socket = address_.socket;
    options.response_bytes_max = kResponseBytesMax;
    http_ = net::make_http_client(loop_.executor(), clock_, std::move(options));
}

InstanceClient::~InstanceClient() = default;

net::HttpRequest InstanceClient::request(const std::string& method, const std::string& path) const {
    net::HttpRequest request;
    request.method = method;
    request.url = address_.url + path;
    return request;
}

Error InstanceClient::explain(const Error& error) const {
    if (address_.socket.empty()) return error;
    if (::access(address_.socket.c_str(), W_OK) != 0 && errno == EACCES) {
        return failure(ErrorCode::kIo, address_.socket + ": Permission denied; run this command with sudo");
    }
    if (error.code == ErrorCode::kNobodyThere) {
        return failure(error.code, "nothing is listening on " + address_.socket + ": the instance is not running");
    }
    return failure(error.code, address_.socket + ": " + without_context(error));
}

Result<net::HttpResponse> InstanceClient::send(net::HttpRequest request, Duration limit) {
    auto response = run_task(loop_, http_->send(std::move(request), clock_.steady() + limit));
    if (!response) return explain(response.error());
    return response;
}

Result<std::string> InstanceClient::get(const std::string& path, Duration limit) {
    return body_of(send(request("GET", path), limit));
}

Result<healthcheck::HealthDocument> InstanceClient::health(Duration limit) {
    HOLDFAST_TRY(const net::HttpResponse response, send(request("GET", "/healthz"), limit));
    if (response.status == kOk || response.status == kUnhealthy) return healthcheck::parse_health(response.body);
    return failure(ErrorCode::kRefused, response_message(response));
}

Result<std::string> InstanceClient::call(const std::string& method, const std::string& path, std::string body, Duration limit) {
    net::HttpRequest asked = request(method, path);
    asked.headers.push_back({"content-type", "application/json"});
    asked.body = std::move(body);
    return body_of(send(std::move(asked), limit));
}

Result<std::string> InstanceClient::command(const healthcheck::CommandText& command, Duration limit) {
    return command_at("/v1/commands", healthcheck::render_command(command), limit);
}

Result<std::string> InstanceClient::command_at(const std::string& path, std::string request, Duration limit) {
    auto answer = call("POST", path, std::move(request), limit);
    if (!answer && answer.error().code == ErrorCode::kNotFound) {
        return failure(ErrorCode::kRefused,
                       name() + " does not accept commands; use the instance's --control-listen address or --socket");
    }
    HOLDFAST_TRY(const std::string body, std::move(answer));
    std::string message;
    JsonReader json{body};
    json.object([&](std::string_view member) {
        if (member == "message") {
            message = json.string();
        } else {
            json.skip();
        }
    });
    HOLDFAST_TRY(json.result());
    return message;
}

Result<void> InstanceClient::lines(const std::string& path, Duration silence_max,
                                   const std::function<bool(std::string_view)>& on_line) {
    std::string rest;
    bool began = false;
    const auto on_data = [&](std::string_view data) {
        began = true;
        return split(rest, data, on_line);
    };
    auto ended = run_task(loop_, http_->stream(request("GET", path), silence_max, on_data));
    if (ended) return success();
    if (began || ended.error().code == ErrorCode::kTimeout) return explain(ended.error());
    // A stream's refusal has no body: the same question once more has, as long as it is refused.
    const auto refusal = send(request("GET", path), kRefusalLimit);
    if (refusal && refusal.value().status != kOk) return failure(ErrorCode::kRefused, response_message(refusal.value()));
    return explain(ended.error());
}

void InstanceClient::sleep(Duration duration) { run_task(loop_, sleep_for(clock_, duration)); }

}  // namespace holdfast::cli
