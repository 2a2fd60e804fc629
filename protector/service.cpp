#include "protector/service.hpp"

#include <utility>

#include "shared/base/log.hpp"
#include "shared/net/browser_guard.hpp"
#include "shared/protection/reports/error_message.hpp"

namespace holdfast::protector {

using net::HttpResponse;
using net::make_error;

namespace {

HttpResponse no_route(const NoRoute& none) {
    HttpResponse response = make_error(none.status, none.sentence);
    if (!none.allowed.empty()) response.headers.push_back({"allow", none.allowed});
    return response;
}

}  // namespace

HttpResponse json_response(std::string body) {
    return net::make_response(200, std::string{protection::kJsonType}, std::move(body));
}

bool Service::Question::octets() const {
    const auto type = net::find_header(request.message.headers, "content-type");
    return type && type->starts_with(protection::kOctetType);
}

const std::string& Service::Question::asker(const protection::RequestHead& head) const {
    return client.plain ? head.instance : client.caller.name;
}

Service::Service(Parts parts) : parts_{std::move(parts)}, started_{parts_.clock.steady()} {}

Task<net::Reply> Service::answer(net::ServerRequest request) {
    if (!parts_.tls) {
        Refused page = net::refuse_web_page(request.message.headers);
        if (page) co_return std::move(*page);
    }
    const auto found = find_route(request.message.method, request.path, request.query);
    if (const auto* none = std::get_if<NoRoute>(&found)) co_return no_route(*none);
    const Route& route = *std::get<const Route*>(found);
    const bool is_repeated = route.call == Call::kBeat || route.call == Call::kPeers;
    std::optional<net::TaggedServer::Asked> asked = is_repeated ? tags_.expand(request) : net::TaggedServer::Asked{};
    if (!asked) co_return net::TaggedServer::unknown_tag();
    Client client = make_client(parts_.tls, request.common_name, request.peer);
    Question question{route, std::move(client), std::move(request), {}, asked->has_tag()};
    Refused refused = refuse(question);
    if (refused) co_return std::move(*refused);
    HttpResponse response = co_await perform(question);
    tags_.shorten(*asked, response);
    response.headers.insert(response.headers.end(), question.untagged.begin(), question.untagged.end());
    co_return response;
}

Task<net::Reply> Service::answer_metrics(net::ServerRequest request) {
    const auto found = find_route(request.message.method, request.path, request.query);
    const auto* route = std::get_if<const Route*>(&found);
    if (route == nullptr || ((*route)->call != Call::kMetrics && (*route)->call != Call::kHealth)) {
        co_return make_error(404, "this listener serves only GET /livez, /readyz, /healthz, /metrics and /");
    }
    Question question{**route, {}, std::move(request)};
    HttpResponse response = co_await perform(question);
    co_return response;
}

Service::Answer Service::perform(Question& question) {
    // These end refusals. The next preview shows whether any is left.
    if (question.route.call == Call::kComplete || question.route.call == Call::kEnrol) refusal_ = {};
    switch (question.route.call) {
        case Call::kAttestations: return attestations(question);
        case Call::kPreview: return preview(question);
        case Call::kBlocks: return blocks(question);
        case Call::kAcquire: return acquire(question);
        case Call::kBeat: return beat(question);
        case Call::kHeartbeats: return heartbeats(question);
        case Call::kShutdowns: return shutdowns(question);
        case Call::kSealedMessages: return sealed_messages(question);
        case Call::kSplitStates: return split_states(question);
        case Call::kHalt: return halt(question);
        case Call::kLiftHalt: return lift(question);
        case Call::kExchangeHalts: return exchange_halts(question);
        case Call::kEnrol: return enrol(question);
        case Call::kRecordsOfEpoch: return records_of_epoch(question);
        case Call::kRecordOfKey: return record_of_key(question);
        case Call::kHalts: return halts(question);
        case Call::kAllRecords: return all_records(question);
        case Call::kExport: return export_interchange(question);
        case Call::kImport: return import_interchange(question);
        case Call::kDisputes: return disputes(question);
        case Call::kPeers: return peers(question);
        case Call::kResume: return resume(question);
        case Call::kComplete: return complete(question);
        case Call::kCheck: return check(question);
        case Call::kStatus: return answer_status(question);
        case Call::kHealth: return health(question);
        case Call::kMetrics: break;
    }
    return metrics(question);
}

HttpResponse Service::refusal(const Question& question, int status, Refusal reason, const std::string& sentence) {
    parts_.refusals.note(reason, question.client.text(), sentence);
    return make_error(status, sentence);
}

Service::Refused Service::refuse(Question& question) {
    const std::string why = why_not(question.route, question.client);
    if (!why.empty()) return refusal(question, 403, Refusal::kRole, why);
    if (question.octets() && !question.route.octets) {
        return make_error(415, std::string{question.route.path} + " does not accept application/octet-stream: send JSON");
    }
    const auto header = net::find_header(question.request.message.headers, protection::kClusterHeader);
    const auto cluster = header ? parse_hex<protection::ClusterId>(*header) : protection::ClusterId{};
    switch (question.route.cluster) {
        case Route::ClusterIn::kBody:
            if (parts_.membership.votes()) return std::nullopt;
            return refuse_silent(question, parts_.membership.cluster_id());
        case Route::ClusterIn::kHeader:
            if (!header) return make_error(400, "missing header holdfast-cluster, which must contain the cluster id");
            return refuse_cluster(question, cluster ? cluster.value() : protection::ClusterId{});
        case Route::ClusterIn::kNowhere: break;
    }
    // Whoever says in which cluster he asks hears how it is there.
    const bool known = cluster && parts_.membership.succession().find(cluster.value()) != nullptr;
    question.cluster = known ? cluster.value() : parts_.membership.cluster_id();
    return std::nullopt;
}

Service::Refused Service::refuse_cluster(Question& question, const protection::ClusterId& cluster) {
    Membership& membership = parts_.membership;
    if (membership.succession().find(cluster) == nullptr) {
        return refusal(question, 409, Refusal::kCluster,
                       "this protector belongs to another cluster: " + to_hex(membership.cluster_id()));
    }
    question.cluster = cluster;
    if (question.route.roles == kInstances) membership.on_used(cluster);
    note_seen(question);
    return refuse_silent(question, cluster);
}

Service::Refused Service::refuse_silent(const Question& question, const protection::ClusterId& cluster) {
    const Membership& membership = parts_.membership;
    if (question.route.when == Route::When::kAlways || membership.votes_in(cluster)) return std::nullopt;
    return refusal(question, 503, Refusal::kNotVoting,
                   protection::state_message(membership.state(cluster), membership.detail(cluster)));
}

Service::Refused Service::refuse(Question& question, const protection::RequestHead& head) {
    const Root& root = parts_.membership.cluster().chain.genesis_validators_root;
    if (head.genesis_validators_root != root) {
        return refusal(question, 409, Refusal::kChain,
                       "this protector protects another chain, with genesis validators root " + to_hex(root));
    }
    return refuse_cluster(question, head.cluster);
}

void Service::note_seen(const Question& question) {
    const auto header = net::find_header(question.request.message.headers, protection::kSeenHeader);
    if (!header) return;
    const auto seen = protection::parse_position(*header);
    if (seen && seen.value() > parts_.membership.position())
        parts_.membership.on_seen(question.client.text(), false, seen.value());
}

protection::AnswerHead Service::answer_head(std::uint64_t request_id) const {
    return {parts_.membership.node(), request_id, parts_.store.facts().tenure, parts_.store.position()};
}

}  // namespace holdfast::protector
