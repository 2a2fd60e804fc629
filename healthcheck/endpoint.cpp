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

namespace holdfast::healthcheck {

namespace {

using net::HttpResponse;

constexpr std::size_t kCommandBytesMax = 1024;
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

HttpResponse command_response(const Result<std::string>& done) {
    if (!done) return net::make_error(status_of(done.error().code), done.error().message);
    JsonWriter text;
    text.object([&] { text.member("message", done.value()); });
    return json_response(200, text.take_line());
}

Task<net::Reply> run_command(const std::function<Task<Result<std::string>>(CommandRequest)>& run,
                             const RoutedRequest& request) {
    const Result<CommandText> wanted = parse_command(request.message.body);
    if (!wanted) co_return net::make_error(400, wanted.error().message);
    CommandRequest asked{wanted.value().command, request.caller(), wanted.value().limit, wanted.value().version};
    const Result<std::string> done = co_await run(std::move(asked));
    co_return command_response(done);
}

HttpResponse offer_response(const Result<BranchOffer>& offer) {
    if (!offer) return net::make_error(status_of(offer.error().code), offer.error().message);
    JsonWriter text;
    text.object([&] {
        text.member("message", offer.value().message);
        text.member("head", offer.value().head);
    });
    return json_response(200, text.take_line());
}

Task<net::Reply> accept_branch(const BranchCommands& commands, const RoutedRequest& request) {
    if (request.message.method == "GET") co_return offer_response(commands.offer());
    std::string head;
    JsonReader body{request.message.body};
    body.object([&](std::string_view name) {
        if (name == "head") {
            head = body.string();
        } else {
            body.fail("unknown field");
        }
    });
    body.end();
    if (!body.result()) co_return net::make_error(400, request.path + R"( expects the body {} or {"head": "..."})");
    std::string by = request.caller();
    const Result<std::string> done = co_await commands.accept(std::move(by), std::move(head));
    co_return command_response(done);
}

Task<net::Reply> change_nodes(Task<Result<std::string>> change) {
    const Result<std::string> done = co_await std::move(change);
    if (done) co_return json_response(200, done.value());
    const ErrorCode code = done.error().code;
    co_return net::make_error(code == ErrorCode::kMalformed ? 400 : status_of(code), done.error().message);
}

HttpResponse keys_not_loaded() { return net::make_error(503, "starting: the keys are not loaded yet"); }

Task<net::Reply> take_excluded_keys(const std::function<Task<Result<void>>(std::string)>& take, bool loaded,
                                    RoutedRequest& request) {
    if (!loaded) co_return keys_not_loaded();
    const Result<void> taken = co_await take(std::move(request.message.body));
    if (!taken) co_return net::make_error(400, taken.error().message);
    co_return json_response(200, "{}\n");
}

net::StreamResponse stream_response(const char* type, std::function<Task<void>(net::StreamWriter&)> body) {
    net::StreamResponse response;
    response.head.status = 200;
    response.head.headers = {{"content-type", type}, {"cache-control", "no-store"}};
    response.body = std::move(body);
    return response;
}

void serve_document(Router& router, const Route& route, std::function<HttpResponse(const RoutedRequest&)> make) {
    router.add(route, [make = std::move(make), methods = route.methods](const RoutedRequest& request) {
        HttpResponse response = make(request);
        // HAProxy's default check, which uses only the status.
        if (request.message.method == "OPTIONS") {
            response.body.clear();
            response.headers = {{"allow", std::string{methods}}};
        }
        return response;
    });
}

HttpResponse answer_poll(const DocumentSources& sources, PolledSide& exchange, const RoutedRequest& request) {
    const net::Headers& headers = request.message.headers;
    const bool from_peer = request.has_access(route::kPollReportAccess);
    const auto redundancy = net::find_header(headers, kRedundancyHeader);
    if (from_peer && redundancy) sources.on_peer_redundancy(parse_redundancy(*redundancy));
    if (request.message.method != "GET" || !PolledSide::is_poll(headers)) return healthy(sources.health());
    const bool accepts = from_peer && (request.listener == Listener::kTlsControl || !net::refuse_web_page(headers));
    if (const PairReport* report = accepts ? exchange.receive(headers) : nullptr) {
        sources.on_peer_report(*report);
    } else if (const std::optional<PairReport> starting = accepts ? report_in(headers) : std::nullopt) {
        sources.on_peer_report(*starting);
    }
    HttpResponse response = healthy(sources.health());
    exchange.complete(response, headers, sources.own_report(), accepts);
    return response;
}

}  // namespace

void serve_documents(Router& router, const DocumentSources& sources) {
    serve_document(router, route::kLivez, [](const RoutedRequest&) { return text_response(true, "ok"); });
    serve_document(router, route::kReadyz, [sources](const RoutedRequest&) {
        return sources.awaits_keys && sources.awaits_keys() ? text_response(true, "ready to import keys")
                                                            : ready(sources.health());
    });
    serve_document(router, route::kHealthz, [sources, exchange = std::make_shared<PolledSide>()](const RoutedRequest& request) {
        return sources.own_report ? answer_poll(sources, *exchange, request) : healthy(sources.health());
    });
    serve_document(router, route::kActivez, [sources](const RoutedRequest&) { return active(sources.health()); });
    serve_document(router, route::kStatus,
                   [sources](const RoutedRequest&) { return json_response(200, render(sources.status())); });
    serve_document(router, route::kMetrics, [sources](const RoutedRequest&) {
        return net::make_response(200, "text/plain; version=0.0.4; charset=utf-8", sources.metrics());
    });
}

void serve_presence(Router& router, std::function<Task<void>(net::StreamWriter&)> hold) {
    router.add(route::kPresence, [hold = std::move(hold)](const RoutedRequest& request) -> net::Reply {
        if (!net::is_from_web_page(request.message.headers)) return stream_response("text/plain", hold);
        return net::make_error(403, request.path + " cannot be called from a web page");
    });
}

void serve_aggregators(Router& router, std::function<std::optional<std::string>(Epoch)> list) {
    router.add(route::kAggregators, [list = std::move(list)](const RoutedRequest& request) {
        const Result<std::uint64_t> epoch = parse_decimal(request.parameter("epoch").value_or(""));
        if (!epoch) return net::make_error(400, "epoch: expected a number");
        std::optional<std::string> body = list(Epoch{epoch.value()});
        return body ? json_response(200, std::move(*body)) : net::make_error(503, "starting: duties are not known yet");
    });
}

void serve_registry(Router& router, std::function<std::optional<std::string>(const std::optional<PublicKey>&)> page_after) {
    router.add(route::kRegistry, [page_after = std::move(page_after)](const RoutedRequest& request) {
        std::optional<PublicKey> after;
        if (const std::optional<std::string> given = request.parameter("after")) {
            const Result<PublicKey> key = parse_hex<PublicKey>(*given);
            if (!key) return net::make_error(400, "after: expected a public key");
            after = key.value();
        }
        std::optional<std::string> page = page_after(after);
        return page ? json_response(200, std::move(*page)) : keys_not_loaded();
    });
}

void serve_excluded_keys(Router& router, std::function<std::string()> own,
                         std::function<Task<Result<void>>(std::string)> take) {
    router.add(route::kExcludedKeys, [own](const RoutedRequest&) {
        std::string body = own();
        return body.empty() ? keys_not_loaded() : json_response(200, std::move(body));
    });
    router.add(route::kPeerExcludedKeys, [own = std::move(own), take = std::move(take)](RoutedRequest& request) {
        return take_excluded_keys(take, !own().empty(), request);
    });
}

void serve_evidence(Router& router, std::function<Result<std::string>(std::string_view)> exchange) {
    router.add(route::kEvidence, [exchange = std::move(exchange)](const RoutedRequest& request) {
        const Result<std::string> response = exchange(request.message.body);
        if (response) return json_response(200, response.value());
        return net::make_error(response.error().code == ErrorCode::kUnavailable ? 503 : 400, response.error().message);
    });
}

void serve_commands(Router& router, std::function<Task<Result<std::string>>(CommandRequest)> run) {
    router.add(route::kCommands, [run = std::move(run)](const RoutedRequest& request) { return run_command(run, request); });
}

void serve_accept_branch(Router& router, BranchCommands commands) {
    router.add(route::kAcceptBranch,
               [commands = std::move(commands)](const RoutedRequest& request) { return accept_branch(commands, request); });
}

void serve_beacon_nodes(Router& router, std::function<Task<Result<std::string>>(std::string, std::string)> change) {
    router.add(route::kBeaconNodes, [change = std::move(change)](const RoutedRequest& request) {
        return change_nodes(change(request.message.body, request.caller_with_address()));
    });
}

void serve_drill(Router& router, std::function<std::string()> why_not,
                 std::function<Task<void>(std::uint64_t, net::StreamWriter&)> run) {
    router.add(route::kDrill, [why_not = std::move(why_not), run = std::move(run)](const RoutedRequest& request) -> net::Reply {
        if (const std::string why = why_not(); !why.empty()) return net::make_error(409, why);
        const Result<std::uint64_t> slots = parse_decimal(request.parameter("slots").value_or("1"));
        if (!slots || slots.value() == 0 || slots.value() > kDrillSlotsMax) {
            return net::make_error(400, "slots: expected a number from 1 to " + std::to_string(kDrillSlotsMax));
        }
        return stream_response("application/x-ndjson",
                               [run, count = slots.value()](net::StreamWriter& writer) { return run(count, writer); });
    });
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
