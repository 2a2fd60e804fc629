// The calls about the cluster: generations, heartbeats, other members, and how this protector is.
#include <algorithm>
#include <iterator>
#include <utility>

#include "protector/member_call.hpp"
#include "protector/service.hpp"
#include "shared/base/json_writer.hpp"
#include "shared/base/log.hpp"
#include "shared/base/program.hpp"

namespace holdfast::protector {

using net::HttpResponse;
using net::make_error;

namespace {

std::optional<std::int64_t> unix_seconds(std::optional<WallTime> time) {
    if (!time) return std::nullopt;
    return std::chrono::floor<std::chrono::seconds>(*time).time_since_epoch().count();
}

}  // namespace

Service::Answer Service::acquire(Question& question) {
    auto parsed = protection::parse_acquire_request(question.body());
    if (!parsed) co_return make_error(400, parsed.error().message);
    const protection::RequestHead& head = parsed.value().head;
    Refused refused = refuse(question, head);
    if (refused) co_return std::move(*refused);
    const std::string holder = question.asker(head);
    if (!protection::good_name(holder)) {
        co_return make_error(400, "instance: expected 1 to 48 letters, digits, '-', '_' or '.'");
    }
    const protection::Mode mode = parts_.membership.succession().find(question.cluster)->mode;
    Command command = AcquireCommand{head.generation, holder, parts_.membership.wall(), mode};
    const Applied applied = co_await parts_.store.apply(std::move(command));
    const StoreCounts counts = parts_.store.counts();
    protection::AcquireAnswer answer;
    answer.head = {parts_.membership.node(), head.request_id, applied.tenure, applied.position};
    answer.promised = applied.promised;
    answer.highest_target = Epoch{counts.highest_asked_target};
    answer.highest_slot = Slot{counts.highest_slot};
    if (!applied.promised || question.request.parameter("records") != "true") co_return json_response(render(answer));
    // Read after the promise, so the predecessor can add nothing to them.
    const Epoch first{std::max<std::uint64_t>(parts_.membership.now().epoch.value, 1) - 1};
    answer.records_from = first;
    answer.groups = co_await parts_.store.records_for(first);
    std::vector<protection::RecordGroup> newer = co_await parts_.store.records_for(first + 1);
    std::ranges::move(newer, std::back_inserter(answer.groups));
    auto work = [answer = std::move(answer)] { return render(answer); };
    std::string text = co_await parts_.workers.run(std::move(work));
    co_return json_response(std::move(text));
}

Service::Answer Service::beat(Question& question) {
    auto parsed = protection::parse_heartbeat_request(question.body());
    if (!parsed) co_return make_error(400, parsed.error().message);
    const protection::HeartbeatRequest& request = parsed.value();
    Refused refused = refuse(question, request.head);
    if (refused) co_return std::move(*refused);
    const std::string name = question.asker(request.head);
    if (!protection::good_name(name)) {
        co_return make_error(400, "instance: expected 1 to 48 letters, digits, '-', '_' or '.'");
    }
    const SteadyTime now = parts_.clock.steady();
    const auto head = protection::parse_chain_head(question.request.parameter("head").value_or(""));
    if (head) parts_.membership.on_chain_head(head->slot, head->own);
    if (const auto others = net::find_header(question.request.message.headers, protection::kSeenOthersHeader))
        parts_.membership.on_relayed(protection::parse_positions(*others));
    const protection::SplitNote split{protection::SplitNote::clean(question.request.parameter("hold").value_or("")),
                                      protection::SplitNote::clean(question.request.parameter("nodes").value_or(""))};
    if (request.well) shutdowns_.on_working(protection::common_name(protection::Role::kInstance, name), request.on_duty, now);
    heartbeats_.on_beat({name, request.head.generation, request.on_duty, request.well, head, split}, now, question.request.peer,
                        request.head.request_id);
    const protection::HeartbeatAnswer answer{answer_head(request.head.request_id), heartbeats_.heard(now),
                                             parts_.certificates_tag()};
    if (!question.uses_tags) co_return json_response(render(answer));
    question.untagged.push_back({std::string{protection::kAgesHeader}, render_ages(answer)});
    co_return json_response(render_without_ages(answer));
}

Service::Answer Service::resume(Question& question) {
    auto parsed = protection::parse_keys_request(question.body());
    if (!parsed) co_return make_error(400, parsed.error().message);
    Refused refused = refuse(question, parsed.value().head);
    if (refused) co_return std::move(*refused);
    const bool changed = co_await parts_.membership.resume();
    if (changed) log_warn("Shortened the wait: {} confirmed that this protector was not restored", question.client.text());
    co_return json_response(render(protection::KeysAnswer{parts_.membership.node(), changed ? 1U : 0U}));
}

Service::Answer Service::complete(Question& question) {
    auto parsed = co_await parse(question, &protection::parse_keys_request);
    if (!parsed) co_return make_error(400, parsed.error().message);
    Refused refused = refuse(question, parsed.value().head);
    if (refused) co_return std::move(*refused);
    Command command = CompleteCommand{std::move(parsed.value().keys)};
    const Applied applied = co_await parts_.store.apply(std::move(command));
    std::uint64_t ended = applied.changed;
    if (question.request.parameter("all") == "true") {
        const std::uint64_t others = co_await parts_.membership.declare_complete();
        ended += others;
    }
    log_warn("{} declared records complete; bounds ended: {}", question.client.text(), ended);
    co_return json_response(render(protection::KeysAnswer{parts_.membership.node(), ended}));
}

Service::Answer Service::heartbeats(Question& /*question*/) {
    const SteadyTime now = parts_.clock.steady();
    co_return json_response(render(protection::HeartbeatAnswer{answer_head(), heartbeats_.heard(now)}));
}

Service::Answer Service::shutdowns(Question& question) {
    const SteadyTime now = parts_.clock.steady();
    if (question.route.method == "POST") {
        const Result<void> added = shutdowns_.add(question.body(), question.request.common_name, now);
        if (!added) co_return make_error(400, added.error().message);
    }
    co_return json_response(shutdowns_.render(now));
}

Service::Answer Service::sealed_messages(Question& question) {
    Result<protection::SealedExchange> request = co_await parse(question, &protection::parse_sealed_exchange);
    if (!request) co_return make_error(400, request.error().message);
    if (!question.client.plain && request.value().from != question.client.caller.name)
        co_return refusal(question, 403, Refusal::kRole, "from: expected the name in the certificate");
    // With a hung disk, the other instance's message is still served in time.
    const SteadyTime deadline = parts_.clock.steady() + std::chrono::milliseconds{1500};
    const auto messages = co_await parts_.messages.exchange(std::move(request).value(), deadline);
    co_return json_response(protection::render_sealed_messages(messages));
}

Service::Answer Service::split_states(Question& question) {
    const Result<protection::SplitStateRequest> request = protection::parse_split_state_request(question.body());
    if (!request) co_return make_error(400, request.error().message);
    Refused refused = refuse(question, request.value().head);
    if (refused) co_return std::move(*refused);
    const std::string name = question.asker(request.value().head);
    if (!protection::good_name(name)) co_return make_error(400, "instance: expected 1 to 48 letters, digits, '-', '_' or '.'");
    if (!request.value().state.empty()) {
        const SteadyTime deadline = parts_.clock.steady() + std::chrono::milliseconds{1500};
        const Result<void> kept = co_await parts_.split_states.keep(name, request.value().state, deadline);
        if (!kept) co_return make_error(503, "cannot store the state: " + kept.error().message);
    }
    co_return json_response(
        render(protection::SplitStateResponse{parts_.membership.node(), parts_.split_states.state_of(name)}));
}

Service::Answer Service::peers(Question& question) {
    auto parsed = protection::parse_peer_request(question.body());
    if (!parsed) co_return make_error(400, parsed.error().message);
    const protection::PeerRequest& request = parsed.value();
    Refused refused = refuse(question, request.head);
    if (refused) co_return std::move(*refused);
    Membership& membership = parts_.membership;
    const std::string name = question.asker(request.head);
    if (membership.member(name) == nullptr || name == membership.node()) {
        co_return refusal(question, 403, Refusal::kRole, "'" + name + "' is not another protector of this cluster");
    }
    // An answer in a cluster says that this one has followed there.
    if (!membership.succession().votes_in(question.cluster)) co_return make_error(409, membership.detail(question.cluster));
    shutdowns_.on_working(protection::common_name(protection::Role::kMember, name), false, parts_.clock.steady());
    if (parts_.on_peer_call) parts_.on_peer_call(name);
    co_await membership.note_peer(name, request.position);
    protection::PeerAnswer answer;
    answer.node = membership.node();
    answer.position = membership.position();
    answer.seen_of_you = membership.seen_of(name);
    answer.rejoining = membership.rejoining();
    membership.look();
    // A database that is known to be old confirms nobody, and must not pass its bounds on.
    answer.interrupted = membership.interrupted() || membership.stale();
    answer.bound = membership.loss_bound();
    answer.restart_bound = membership.restart_bound();
    answer.slot = membership.now().slot;
    answer.certificates = parts_.certificates_tag();
    const std::string place = place_of(question.request.message, question.client.address);
    answer.twin = twins_.note(name, place, parts_.clock.steady()).value_or("");
    co_return json_response(render(answer));
}

protection::StatusAnswer Service::status(const protection::ClusterId& cluster) const {
    const Membership& membership = parts_.membership;
    const StoreCounts counts = parts_.store.counts();
    const Ledger::Facts facts = parts_.store.facts();
    protection::StatusAnswer answer;
    answer.node = membership.node();
    answer.version = "holdfast-protector " + std::string{version()};
    answer.cluster = cluster;
    answer.genesis_validators_root = membership.cluster().chain.genesis_validators_root;
    answer.mode = membership.succession().find(cluster)->mode;
    answer.tenure = facts.tenure;
    answer.state = membership.state(cluster);
    answer.detail = membership.detail(cluster);
    answer.change = membership.succession().explain();
    answer.slot = membership.now().slot;
    answer.position = membership.position();
    answer.validators = counts.validators;
    answer.halted = counts.halted;
    answer.approved = counts.approved;
    answer.repeated = counts.repeated;
    answer.refused = counts.refused;
    answer.highest_target = Epoch{counts.highest_target};
    answer.highest_slot = Slot{counts.highest_slot};
    answer.floor = membership.floor();
    answer.bound = membership.bound();
    answer.restart_bound = membership.restart_bound();
    answer.locked_out = membership.locked_out();
    if (parts_.clock.steady() < refusal_.second) answer.refusal = refusal_.first;
    answer.lagging_source = membership.lagging_source();
    answer.uptime_seconds = static_cast<std::uint64_t>((parts_.clock.steady() - started_) / std::chrono::seconds{1});
    answer.certificate_expires = unix_seconds(parts_.certificates.certificate_expires());
    answer.ca_expires = unix_seconds(parts_.certificates.ca_expires());
    answer.twin = membership.twin();
    answer.certificate_problem = parts_.certificates.problem();
    return answer;
}

Service::Answer Service::answer_status(Question& question) { co_return json_response(render(status(question.cluster))); }

// Liveness: whoever wants to know whether it votes looks at the state.
Service::Answer Service::health(Question& /*question*/) {
    const bool healthy = !parts_.membership.has_lost_file();
    JsonWriter json;
    json.object([&] {
        json.member("healthy", healthy);
        json.member("state", parts_.membership.state());
        json.member("detail", parts_.membership.detail());
    });
    co_return net::make_response(healthy ? 200 : 503, std::string{protection::kJsonType}, json.take());
}

Service::Answer Service::metrics(Question& /*question*/) {
    co_return net::make_response(200, "text/plain; version=0.0.4", parts_.metrics.render());
}

}  // namespace holdfast::protector
