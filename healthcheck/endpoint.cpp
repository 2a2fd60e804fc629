#include "healthcheck/endpoint.hpp"

#include <algorithm>
#include <array>
#include <memory>
#include <optional>
#include <utility>

#include "healthcheck/operator_overrides.hpp"
#include "healthcheck/pair/poll_exchange.hpp"
#include "shared/base/json_reader.hpp"
#include "shared/base/json_writer.hpp"
#include "shared/net/browser_guard.hpp"
#include "shared/net/listener_limits.hpp"
#include "shared/protection/cluster.hpp"

namespace holdfast::healthcheck {

namespace {

using net::HttpResponse;
using net::ServerRequest;

constexpr std::size_t kCommandBytesMax = 1024;
constexpr const char* kDocumentMethods = "GET, HEAD, OPTIONS";
constexpr std::array kCommands{Command::kFailover,      Command::kForceFailover, Command::kFailback,
                               Command::kForceFailback, Command::kPause,         Command::kResume};

std::string all_commands() {
    std::string all;
    for (const Command command : kCommands) all += (all.empty() ? "" : ", ") + std::string{to_string(command)};
    return all;
}

std::optional<Command> command_of(std::string_view word) {
    const auto* found = std::ranges::find(kCommands, word, [](Command command) { return to_string(command); });
    if (found == kCommands.end()) return std::nullopt;
    return *found;
}

HttpResponse text_response(bool good, const std::string& text) {
    return net::make_response(good ? 200 : 503, "text/plain", text + "\n");
}

HttpResponse json_response(int status, std::string body) {
    return net::make_response(status, "application/json", std::move(body));
}

HttpResponse wrong_method(const ServerRequest& request, const char* allowed) {
    HttpResponse response = net::make_error(405, request.path + " accepts only " + allowed);
    response.headers.push_back({"allow", allowed});
    return response;
}

// Some load balancers look for a word alone, whatever the status: no "no" may contain the "yes".
HttpResponse active(const HealthDocument& health) {
    const std::string state = health.state == "on_duty" ? "" : ": " + health.state;
    return text_response(health.on_duty, health.on_duty ? "on duty" : "off duty" + state);
}

HttpResponse ready(const HealthDocument& health) {
    if (health.ready) return text_response(true, "ready");
    std::string why = health.why_not_ready;
    for (std::size_t at = why.find("ready"); at != std::string::npos; at = why.find("ready")) why.replace(at, 5, "prepared");
    return text_response(false, "cannot take duty: " + why);
}

HttpResponse healthy(const HealthDocument& health) { return json_response(health.healthy ? 200 : 503, render(health)); }

// One of the documents; nothing if `path` is none.
std::optional<HttpResponse> document(const EndpointSources& sources, std::string_view path) {
    if (path == "/livez") return text_response(true, "ok");
    if (path == "/readyz" && sources.awaits_keys && sources.awaits_keys()) return text_response(true, "ready to import keys");
    if (path == "/readyz") return ready(sources.health());
    if (path == "/activez") return active(sources.health());
    if (path == "/healthz") return healthy(sources.health());
    if (path == "/status") return json_response(200, render(sources.status()));
    if (path == "/metrics") return net::make_response(200, "text/plain; version=0.0.4; charset=utf-8", sources.metrics());
    return std::nullopt;
}

// Why whoever shows this certificate gets nothing here; nothing if it may ask.
std::optional<HttpResponse> refuse_caller(const EndpointSources& sources, const ServerRequest& request) {
    if (!sources.mutual_tls || request.peer == net::kUnixPeer) return std::nullopt;
    const protection::Role role = protection::parse_common_name(request.common_name).role;
    if (role == protection::Role::kOperator || role == protection::Role::kInstance) return std::nullopt;
    const std::string who = request.common_name.empty() ? "a client without a certificate" : "\"" + request.common_name + "\"";
    return net::make_error(403, who + " is not authorized: this API is for operators and validator instances");
}

std::optional<HttpResponse> refuse_web_page(const ServerRequest& request) {
    if (!net::is_from_web_page(request.message.headers)) return std::nullopt;
    return net::make_error(403, request.path + " cannot be called from a web page; use the holdfast command");
}

bool is_json(const ServerRequest& request) {
    const auto type = net::find_header(request.message.headers, "content-type");
    if (!type) return false;
    std::string word{type->substr(0, type->find(';'))};
    word.erase(word.find_last_not_of(" \t") + 1);
    std::ranges::transform(word, word.begin(),
                           [](char c) { return c >= 'A' && c <= 'Z' ? static_cast<char>(c - 'A' + 'a') : c; });
    return word == "application/json";
}

int status_of(ErrorCode code) {
    switch (code) {
        case ErrorCode::kUnavailable:
        case ErrorCode::kNobodyThere:
        case ErrorCode::kTimeout: return 503;
        case ErrorCode::kInternal:
        case ErrorCode::kIo: return 500;
        default: return 409;
    }
}

std::string asker(const EndpointSources& sources, const ServerRequest& request) {
    if (request.peer == net::kUnixPeer) return request.peer;
    return sources.mutual_tls ? request.common_name : "a client at " + request.peer;
}

std::optional<HttpResponse> refuse_command(const ServerRequest& request) {
    if (request.message.method != "POST") return wrong_method(request, "POST");
    if (auto refused = refuse_web_page(request)) return refused;
    if (!is_json(request)) return net::make_error(415, "a command requires content-type application/json");
    return std::nullopt;
}

Task<HttpResponse> change_nodes(const EndpointSources& sources, const ServerRequest& request) {
    if (auto refused = refuse_command(request)) co_return std::move(*refused);
    std::string body = request.message.body;
    const Result<std::string> done = co_await sources.change_nodes(std::move(body));
    if (done) co_return json_response(200, done.value());
    const ErrorCode code = done.error().code;
    co_return net::make_error(code == ErrorCode::kMalformed ? 400 : status_of(code), done.error().message);
}

HttpResponse exchange_evidence(const EndpointSources& sources, const ServerRequest& request) {
    if (auto refused = refuse_command(request)) return std::move(*refused);
    const Result<std::string> response = sources.exchange_evidence(request.message.body);
    if (response) return json_response(200, response.value());
    return net::make_error(response.error().code == ErrorCode::kUnavailable ? 503 : 400, response.error().message);
}

HttpResponse command_response(const Result<std::string>& done) {
    if (!done) return net::make_error(status_of(done.error().code), done.error().message);
    JsonWriter text;
    text.object([&] { text.member("message", done.value()); });
    return json_response(200, text.take_line());
}

Task<HttpResponse> command(const EndpointSources& sources, const ServerRequest& request) {
    if (auto refused = refuse_command(request)) co_return std::move(*refused);
    const Result<CommandText> wanted = parse_command(request.message.body);
    if (!wanted) co_return net::make_error(400, wanted.error().message);
    CommandRequest asked{wanted.value().command, asker(sources, request), wanted.value().limit, wanted.value().version};
    const Result<std::string> done = co_await sources.command(std::move(asked));
    co_return command_response(done);
}

Task<HttpResponse> accept_branch(const EndpointSources& sources, const ServerRequest& request) {
    if (auto refused = refuse_command(request)) co_return std::move(*refused);
    JsonReader body{request.message.body};
    body.object([&body](std::string_view) { body.fail("unknown field"); });
    body.end();
    if (!body.result()) co_return net::make_error(400, request.path + " expects the body {}");
    std::string by = asker(sources, request);
    const Result<std::string> done = co_await sources.accept_branch(std::move(by));
    co_return command_response(done);
}

net::Reply drill(const std::shared_ptr<const EndpointSources>& sources, const ServerRequest& request) {
    if (request.message.method != "GET") return wrong_method(request, "GET");
    if (auto refused = refuse_web_page(request)) return std::move(*refused);
    // After DNS rebinding a page's GET has neither Origin nor Sec-Fetch-Site: only its Host gives it away.
    if (!sources->mutual_tls && request.peer != net::kUnixPeer) {
        if (auto refused = net::refuse_web_page(request.message.headers)) return std::move(*refused);
    }
    const Result<std::uint64_t> slots = parse_decimal(request.parameter("slots").value_or("1"));
    if (!slots || slots.value() == 0 || slots.value() > kDrillSlotsMax) {
        return net::make_error(400, "slots: expected a number from 1 to " + std::to_string(kDrillSlotsMax));
    }
    net::StreamResponse response;
    response.head.status = 200;
    response.head.headers = {{"content-type", "application/x-ndjson"}, {"cache-control", "no-store"}};
    response.body = [sources, count = slots.value()](net::StreamWriter& writer) { return sources->drill(count, writer); };
    return response;
}

net::Reply presence(const std::shared_ptr<const EndpointSources>& sources, const ServerRequest& request) {
    if (request.message.method != "GET") return wrong_method(request, "GET");
    if (auto refused = refuse_web_page(request)) return std::move(*refused);
    net::StreamResponse response;
    response.head.status = 200;
    response.head.headers = {{"content-type", "text/plain"}, {"cache-control", "no-store"}};
    response.body = [sources](net::StreamWriter& writer) { return sources->presence(writer); };
    return response;
}

HttpResponse aggregators(const EndpointSources& sources, const ServerRequest& request) {
    if (request.message.method != "GET") return wrong_method(request, "GET");
    const Result<std::uint64_t> epoch = parse_decimal(request.parameter("epoch").value_or(""));
    if (!epoch) return net::make_error(400, "epoch: expected a number");
    std::optional<std::string> list = sources.aggregators(Epoch{epoch.value()});
    if (!list) return net::make_error(503, "starting: duties are not known yet");
    return json_response(200, std::move(*list));
}

HttpResponse validators_page(const EndpointSources& sources, const ServerRequest& request) {
    if (request.message.method != "GET") return wrong_method(request, "GET");
    std::optional<PublicKey> after;
    if (const std::optional<std::string> given = request.parameter("after")) {
        const Result<PublicKey> key = parse_hex<PublicKey>(*given);
        if (!key) return net::make_error(400, "after: expected a public key");
        after = key.value();
    }
    std::optional<std::string> page = sources.validators(after);
    if (!page) return net::make_error(503, "starting: the keys are not loaded yet");
    return json_response(200, std::move(*page));
}

Task<HttpResponse> excluded_keys(const EndpointSources& sources, ServerRequest request) {
    const bool writes = request.message.method == "POST" && sources.take_excluded_keys;
    if (!writes && request.message.method != "GET") {
        co_return wrong_method(request, sources.take_excluded_keys ? "GET, POST" : "GET");
    }
    std::string own = sources.excluded_keys();
    if (own.empty()) co_return net::make_error(503, "starting: the keys are not loaded yet");
    if (!writes) co_return json_response(200, std::move(own));
    if (auto refused = refuse_web_page(request)) co_return std::move(*refused);
    if (!is_json(request)) co_return net::make_error(415, request.path + " requires content-type application/json");
    const Result<void> taken = co_await sources.take_excluded_keys(std::move(request.message.body));
    if (!taken) co_return net::make_error(400, taken.error().message);
    co_return json_response(200, "{}\n");
}

std::string what_there_is(const EndpointSources& sources) {
    std::string all = "not found; available paths: /livez, /readyz, /healthz, /activez, /status, /metrics";
    if (sources.page) all += ", / (status page)";
    if (sources.stake) all += ", /validators";
    if (sources.earnings) all += ", /earnings";
    if (sources.presence) all += ", /v1/presence";
    if (sources.aggregators) all += ", /v1/aggregators";
    if (sources.validators) all += ", /v1/validators";
    if (sources.excluded_keys) all += ", /v1/excluded-keys";
    if (sources.exchange_evidence) all += ", /v1/evidence";
    if (sources.command) all += ", /v1/commands";
    if (sources.accept_branch) all += ", /v1/accept-branch";
    if (sources.change_nodes) all += ", /v1/beacon-nodes";
    if (sources.drill) all += ", /v1/drill";
    return all;
}

// A report waits for a worker thread, so it keeps its connection busy as a long poll does.
Task<HttpResponse> earnings(const EndpointSources& sources, net::LongPolls::Permit permit, ServerRequest request) {
    if (request.message.method != "GET") co_return wrong_method(request, "GET");
    if (!permit) co_return net::make_error(503, "too many reports are in progress: try again later");
    HttpResponse report = co_await sources.earnings(std::move(request));
    co_return report;
}

// These requests wait for their turn, so they need a permit too.
Task<HttpResponse> stake_page(const EndpointSources& sources, net::LongPolls::Permit permit, ServerRequest request) {
    if (request.message.method != "GET" && request.message.method != "HEAD") co_return wrong_method(request, "GET, HEAD");
    if (!permit) co_return net::make_error(503, "too many requests are waiting: try again later");
    HttpResponse response = co_await sources.stake(std::move(request));
    co_return response;
}

// HAProxy asks so by default: the status alone counts.
HttpResponse options_of(HttpResponse response) {
    response.body.clear();
    response.headers = {{"allow", kDocumentMethods}};
    return response;
}

void take_redundancy(const EndpointSources& sources, const ServerRequest& request) {
    const auto reported = net::find_header(request.message.headers, kRedundancyHeader);
    if (reported && sources.on_peer_redundancy) sources.on_peer_redundancy(parse_redundancy(*reported));
}

HttpResponse answer_poll(const EndpointSources& sources, PolledSide& exchange, const net::Headers& request) {
    // A report can move duty, so it needs the same access as a command.
    const bool accepts = sources.on_peer_report && (sources.mutual_tls || !net::refuse_web_page(request));
    if (const PairReport* report = accepts ? exchange.receive(request) : nullptr) sources.on_peer_report(*report);
    HttpResponse response = healthy(sources.health());
    exchange.complete(response, request, sources.own_report(), accepts);
    return response;
}

Task<net::Reply> find_answer(std::shared_ptr<const EndpointSources> sources, std::shared_ptr<const net::LongPolls> reports,
                             std::shared_ptr<PolledSide> exchange, ServerRequest request) {
    if (auto refused = refuse_caller(*sources, request)) co_return std::move(*refused);
    if (request.path == "/v1/commands" && sources->command) {
        HttpResponse done = co_await command(*sources, request);
        co_return std::move(done);
    }
    if (request.path == kAcceptBranchPath && sources->accept_branch) {
        HttpResponse done = co_await accept_branch(*sources, request);
        co_return std::move(done);
    }
    if (request.path == "/v1/beacon-nodes" && sources->change_nodes) {
        HttpResponse done = co_await change_nodes(*sources, request);
        co_return std::move(done);
    }
    if (request.path == kExcludedKeysPath && sources->excluded_keys) {
        HttpResponse response = co_await excluded_keys(*sources, std::move(request));
        co_return std::move(response);
    }
    if (request.path == kEvidencePath && sources->exchange_evidence) co_return exchange_evidence(*sources, request);
    if (request.path == "/" && sources->page) co_return sources->page(request);
    if (request.path == "/earnings" && sources->earnings) {
        net::LongPolls::Permit permit = reports->try_acquire();
        HttpResponse report = co_await earnings(*sources, std::move(permit), std::move(request));
        co_return std::move(report);
    }
    if ((request.path == "/validators" || request.path.starts_with("/validators/")) && sources->stake) {
        net::LongPolls::Permit permit = reports->try_acquire();
        HttpResponse response = co_await stake_page(*sources, std::move(permit), std::move(request));
        co_return std::move(response);
    }
    if (request.path == "/v1/drill" && sources->drill) co_return drill(sources, request);
    if (request.path == "/v1/presence" && sources->presence) co_return presence(sources, request);
    if (request.path == "/v1/aggregators" && sources->aggregators) co_return aggregators(*sources, request);
    if (request.path == "/v1/validators" && sources->validators) co_return validators_page(*sources, request);
    take_redundancy(*sources, request);
    const bool is_poll =
        request.path == "/healthz" && request.message.method == "GET" && PolledSide::is_poll(request.message.headers);
    if (is_poll && sources->own_report) co_return answer_poll(*sources, *exchange, request.message.headers);
    std::optional<HttpResponse> response = document(*sources, request.path);
    if (!response) co_return net::make_error(404, what_there_is(*sources));
    const std::string& method = request.message.method;
    if (method == "OPTIONS") co_return options_of(std::move(*response));
    if (method != "GET" && method != "HEAD") co_return wrong_method(request, kDocumentMethods);
    co_return std::move(*response);
}

Task<net::Reply> answer(std::shared_ptr<const EndpointSources> sources, std::shared_ptr<const net::LongPolls> reports,
                        std::shared_ptr<PolledSide> exchange, ServerRequest request) {
    Task<net::Reply> work = find_answer(std::move(sources), std::move(reports), std::move(exchange), std::move(request));
    net::Reply reply = co_await std::move(work);
    // What is true now isn't a second later.
    auto* response = std::get_if<HttpResponse>(&reply);
    const bool said = response == nullptr || net::find_header(response->headers, "cache-control").has_value();
    if (!said) response->headers.push_back({"cache-control", "no-store"});
    co_return std::move(reply);
}

}  // namespace

net::HttpHandler make_handler(EndpointSources sources) {
    auto shared = std::make_shared<const EndpointSources>(std::move(sources));
    auto reports = std::make_shared<const net::LongPolls>(net::HttpServerOptions{});
    auto exchange = std::make_shared<PolledSide>();
    return [shared, reports, exchange](ServerRequest request) { return answer(shared, reports, exchange, std::move(request)); };
}

Result<CommandText> parse_command(std::string_view json) {
    if (json.size() > kCommandBytesMax) return failure(ErrorCode::kMalformed, "the command exceeds 1024 bytes");
    std::optional<Command> command;
    std::optional<Duration> limit;
    std::optional<PauseVersion> version;
    JsonReader reader{json};
    reader.object([&](std::string_view name) {
        if (name == "seconds" && !limit) {
            const std::uint64_t count = reader.count();
            constexpr auto kMost = kPauseMax / std::chrono::seconds{1};
            const bool good = count > 0 && count <= static_cast<std::uint64_t>(kMost);
            if (!good) return reader.fail("seconds: expected a number from 1 to " + std::to_string(kMost));
            limit = std::chrono::seconds{count};
            return;
        }
        if (name == "pause_version" && !version) {
            version = read_pause_version(reader);
            return;
        }
        if (name != "command") return reader.fail("unknown field \"" + std::string{name} + "\" in the command");
        if (command) return reader.fail("duplicate field \"command\"");
        const std::string word = reader.string();
        command = command_of(word);
        if (!command) reader.fail("unknown command \"" + word + "\"; expected one of " + all_commands());
    });
    reader.end();
    HOLDFAST_TRY(reader.result());
    if (!command) return failure(ErrorCode::kMalformed, "expected {\"command\": ...} with one of " + all_commands());
    if (limit && *command != Command::kPause)
        return failure(ErrorCode::kMalformed, "\"seconds\" applies only to the pause command");
    if (version && *command != Command::kPause && *command != Command::kResume)
        return failure(ErrorCode::kMalformed, "\"pause_version\" applies only to pause and resume");
    return CommandText{*command, limit, version};
}

std::string render_command(const CommandText& asked) {
    JsonWriter text;
    text.object([&] {
        text.member("command", to_string(asked.command));
        if (asked.version) text.member("pause_version", to_string(*asked.version));
        if (asked.limit) text.count("seconds", static_cast<std::uint64_t>(*asked.limit / std::chrono::seconds{1}));
    });
    return text.take_line();
}

}  // namespace holdfast::healthcheck
