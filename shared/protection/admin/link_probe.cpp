#include "shared/protection/admin/link_probe.hpp"

#include <memory>
#include <utility>

#include "shared/base/json_writer.hpp"
#include "shared/base/task_group.hpp"
#include "shared/net/endpoint.hpp"
#include "shared/net/http_client.hpp"
#include "shared/net/peer_certificates.hpp"
#include "shared/net/url.hpp"

namespace holdfast::protection {

namespace {

// Shared, because the probes end later than a cancelled caller.
struct LinkRound {
    std::unique_ptr<net::HttpClient> http;
    std::vector<LinkProbe> links;
};

Task<void> probe_link(std::shared_ptr<LinkRound> round, std::size_t index, SteadyTime deadline) {
    LinkProbe& link = round->links[index];
    net::HttpRequest request;
    request.url = link.url + "/healthz";
    const Result<net::HttpResponse> response = co_await round->http->send(std::move(request), deadline);
    if (!response) {
        link.problem = without_context(response.error());
        link.refused = response.error().code == ErrorCode::kNobodyThere;
    } else if (response.value().status == 403 && response.value().body.contains(net::kReplacedMachine)) {
        link.problem = "its certificate " + std::string{net::kReplacedMachine};
    }
}

std::string render_links(const std::vector<LinkProbe>& links) {
    JsonWriter json;
    json.list(links, [&json](const LinkProbe& link) {
        json.object([&] {
            json.member("member", link.member);
            json.member("url", link.url);
            json.member("problem", link.problem);
            json.member("refused", link.refused);
        });
    });
    return json.take();
}

// The caller never chooses the host, and a protector's certificate cannot choose the port.
std::variant<std::vector<LinkProbe>, net::HttpResponse> requested_links(const Cluster& cluster,
                                                                        const net::ServerRequest& request) {
    if (request.message.method != "GET") {
        net::HttpResponse refusal = net::make_error(405, request.path + " accepts only GET");
        refusal.headers.push_back({"allow", "GET"});
        return refusal;
    }
    const Role role = parse_common_name(request.common_name).role;
    if (role == Role::kNone) return net::make_error(403, "this certificate has no role in the protector cluster");
    std::vector<LinkProbe> links;
    if (request.query.empty()) {
        for (const ClusterMember& member : cluster.members) links.push_back({member.name, member.url});
        return links;
    }
    if (role == Role::kMember) return net::make_error(403, "testing another port is restricted to instances and operators");
    const ClusterMember* member = cluster.member(request.parameter("member").value_or(""));
    const auto port = parse_decimal(request.parameter("port").value_or(""));
    if (member == nullptr) return net::make_error(400, "member: expected the name of a protector of this cluster");
    if (!port || port.value() == 0 || port.value() > UINT16_MAX) return net::make_error(400, "port: expected 1 to 65535");
    links.push_back({member->name, url_with_port(*member, port.value())});
    return links;
}

}  // namespace

std::string url_with_port(const ClusterMember& member, std::uint64_t port) {
    return "https://" + net::Endpoint{net::host_of(member.url), static_cast<std::uint16_t>(port)}.text();
}

Task<std::vector<LinkProbe>> probe_links(Clock& clock, net::TlsFiles tls, std::vector<LinkProbe> links) {
    const auto executor = co_await boost::asio::this_coro::executor;
    net::HttpClientOptions options;
    options.tls = std::move(tls);
    options.response_bytes_max = 1U << 20U;
    const auto round = std::make_shared<LinkRound>();
    round->http = net::make_http_client(executor, clock, std::move(options));
    round->links = std::move(links);
    TaskGroup group{executor};
    for (std::size_t i = 0; i < round->links.size(); ++i)
        group.spawn("link probe", probe_link(round, i, clock.steady() + kLinkProbeTimeout));
    co_await group.join();
    co_return round->links;
}

Task<net::Reply> respond_with_links(Clock& clock, net::TlsFiles tls, Cluster cluster, net::ServerRequest request) {
    auto requested = requested_links(cluster, request);
    if (auto* refusal = std::get_if<net::HttpResponse>(&requested)) co_return std::move(*refusal);
    const std::vector<LinkProbe> links =
        co_await probe_links(clock, std::move(tls), std::get<std::vector<LinkProbe>>(std::move(requested)));
    co_return net::make_response(200, "application/json", render_links(links));
}

}  // namespace holdfast::protection
