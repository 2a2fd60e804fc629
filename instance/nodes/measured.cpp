#include "instance/nodes/measured.hpp"

#include <algorithm>
#include <utility>

#include "shared/net/url.hpp"

namespace holdfast::instance {

namespace {

// Few: there is a line of each for every node, path and outcome.
const std::vector<double> kSeconds{0.005, 0.02, 0.1, 0.5, 2, 10};

bool is_number(std::string_view segment) {
    return !segment.empty() && std::ranges::all_of(segment, [](char c) { return c >= '0' && c <= '9'; });
}

}  // namespace

std::string path_of(const std::string& url) {
    std::string path{net::Url{url}.path()};
    if (path.empty()) return "/";
    // What stands before may be a hosted node's key.
    const std::size_t api = path.rfind("/eth/v");
    if (api != std::string::npos) path.erase(0, api);
    std::string result;
    for (std::size_t at = 1; at <= path.size();) {
        const std::size_t end = std::min(path.find('/', at), path.size());
        const std::string segment = path.substr(at, end - at);
        result += "/" + (is_number(segment) ? "{number}" : segment.starts_with("0x") ? "{root}" : segment);
        at = end + 1;
    }
    return result;
}

const MeasuredHttpClient::OfHost& MeasuredHttpClient::of_host(const std::string& host) {
    const auto known = hosts_.find(host);
    if (known != hosts_.end()) return known->second;
    const MetricLabels labels{{"service_type", "beacon_node"}, {"host", host}};
    return hosts_
        .emplace(host, OfHost{metrics_.counter("transmit_bytes_total", "Bytes sent in HTTP request bodies", labels),
                              metrics_.counter("receive_bytes_total",
                                               "Bytes received in HTTP response bodies and event streams", labels)})
        .first->second;
}

const MeasuredHttpClient::OfRequest& MeasuredHttpClient::of_request(const std::string& host, const std::string& method,
                                                                    const std::string& path, const std::string& status) {
    const std::string name = host + ' ' + method + ' ' + path + ' ' + status;
    const auto known = requests_.find(name);
    if (known != requests_.end()) return known->second;
    // Vero's dashboards find the nodes by it.
    const Gauge created =
        metrics_.gauge("requests_created",
                       "Unix time at which the first request to the host completed; Vero dashboards use it to list the nodes",
                       {{"service_type", "beacon_node"}, {"host", host}});
    if (created.value() == 0) created.set(to_ms(clock_.now().time_since_epoch()) / 1000);
    const MetricLabels labels{
        {"service_type", "beacon_node"}, {"host", host}, {"method", method}, {"path", path}, {"status", status},
        {"request_type", "None"}};
    return requests_
        .emplace(
            name,
            OfRequest{
                metrics_.counter("requests_total",
                                 "HTTP requests by response status, which is `no answer` if there was no response", labels),
                metrics_.histogram("request_duration_seconds", "Duration of HTTP requests in seconds", kSeconds, labels)})
        .first->second;
}

Task<Result<net::HttpResponse>> MeasuredHttpClient::send(net::HttpRequest request, SteadyTime deadline) {
    const std::string host = validator::host_of(request.url);
    const std::string method = request.method;
    const std::string path = path_of(request.url);
    const OfHost bytes = of_host(host);
    bytes.sent.add(static_cast<double>(request.content_size()));
    const SteadyTime start = clock_.steady();
    Result<net::HttpResponse> answer = co_await http_->send(std::move(request), deadline);
    if (answer) bytes.received.add(static_cast<double>(answer.value().body.size()));
    const std::string status = answer ? std::to_string(answer.value().status) : "no answer";
    const OfRequest& figures = of_request(host, method, path, status);
    figures.count.add();
    figures.seconds.observe(to_ms(clock_.steady() - start) / 1000);
    co_return answer;
}

Task<Result<void>> MeasuredHttpClient::stream(net::HttpRequest request, Duration silence_max,
                                              std::function<bool(std::string_view)> on_data) {
    const OfHost bytes = of_host(validator::host_of(request.url));
    auto counted = [bytes, on_data = std::move(on_data)](std::string_view data) {
        bytes.received.add(static_cast<double>(data.size()));
        return on_data(data);
    };
    std::function<bool(std::string_view)> on_piece{std::move(counted)};
    co_return co_await http_->stream(std::move(request), silence_max, std::move(on_piece));
}

Task<Result<std::vector<signing::SignedKey>>> CountedDoor::sign_approved(signing::Approval approval) {
    Result<std::vector<signing::SignedKey>> made = co_await door_->sign_approved(std::move(approval));
    if (made) metrics_.on_signed(std::nullopt, made.value().size());
    co_return made;
}

Task<Result<std::vector<signing::SignedKey>>> CountedDoor::sign(signing::Message message, std::vector<PublicKey> keys,
                                                                signing::Urgency urgency) {
    const signing::MessageKind kind = message.kind;
    Result<std::vector<signing::SignedKey>> made = co_await door_->sign(std::move(message), std::move(keys), urgency);
    if (made) metrics_.on_signed(kind, made.value().size());
    co_return made;
}

}  // namespace holdfast::instance
