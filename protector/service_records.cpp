// The calls about what is recorded: enrolment, records, interchange, integrity, halts.

#include <algorithm>
#include <set>
#include <utility>

#include "protector/member_call.hpp"
#include "protector/service.hpp"
#include "shared/base/json_writer.hpp"
#include "shared/base/log.hpp"
#include "shared/protection/admin/import_check.hpp"
#include "shared/protection/bound.hpp"
#include "shared/protection/interchange.hpp"
#include "shared/protection/stops/halt_messages.hpp"
#include "shared/protection/stops/halts.hpp"
#include "shared/protection/wire.hpp"

namespace holdfast::protector {

using net::HttpResponse;
using net::make_error;

namespace {

HttpResponse octet_response(std::string body) {
    return net::make_response(200, std::string{protection::kOctetType}, std::move(body));
}

bool accepts_octets(const net::ServerRequest& request) {
    const auto accept = net::find_header(request.message.headers, "accept");
    return accept && accept->find(protection::kOctetType) != std::string_view::npos;
}

void turn_bounds_into_records(std::vector<protection::MemberRecords::Entry>& entries, const protection::Bound& loss,
                              const protection::Bound& restart) {
    for (auto& entry : entries) entry.record = with_bounds_as_record(std::move(entry.record), loss, restart);
}

std::string render_before(const protection::Cluster& cluster) {
    std::string text = std::to_string(cluster.quorum) + (cluster.mode == protection::Mode::kShared ? " shared" : " fenced");
    for (const protection::ClusterMember& member : cluster.members) text += " " + member.name;
    return text;
}

}  // namespace

ImportCommand Service::make_import(std::vector<protection::MemberRecords::Entry> entries) const {
    ImportCommand command{std::move(entries), true, {}, parts_.membership.bound_now(), {}, clients_.snapshot(heard())};
    const protection::ChainIdentity& chain = parts_.membership.cluster().chain;
    for (const auto& entry : command.entries) {
        const std::optional<WallTime> left = halts_.records().lifted_or_removed_at(entry.key);
        if (left && protection::chain_time_at(chain, *left).epoch + 1 >= command.bound.target)
            command.returning.push_back(entry.key);
    }
    return command;
}

Service::Answer Service::enrol(Question& question) {
    auto parsed = co_await parse(question, &protection::parse_keys_request);
    if (!parsed) co_return make_error(400, parsed.error().message);
    Refused refused = refuse(question, parsed.value().head);
    if (refused) co_return std::move(*refused);
    const std::string first = parsed.value().keys.empty() ? "" : to_short_hex(parsed.value().keys.front());
    std::vector<protection::MemberRecords::Entry> entries;
    for (const PublicKey& key : parsed.value().keys) entries.push_back({key, {}});
    Command command = make_import(std::move(entries));
    const Applied applied = co_await parts_.store.apply(std::move(command));
    if (applied.changed > 0) {
        log_warn("{} validators enrolled by {}, first {}", applied.changed, question.client.text(), first);
    }
    co_return json_response(render(protection::KeysAnswer{parts_.membership.node(), applied.changed}));
}

Service::Answer Service::records_of_epoch(Question& question) {
    const auto epoch = parse_decimal(question.request.parameter("target_epoch").value_or(""));
    if (!epoch) co_return make_error(400, "target_epoch: expected a decimal number");
    protection::RecordsAnswer answer;
    const bool with_earlier = question.request.parameter("earlier") == "true";
    answer.groups = co_await parts_.store.records_for(Epoch{epoch.value()}, with_earlier);
    if (const auto from = parse_decimal(question.request.parameter("from_slot").value_or(""))) {
        std::erase_if(answer.groups,
                      [&from](const auto& group) { return !group.data || group.data->slot.value < from.value(); });
    }
    answer.head = answer_head();
    if (accepts_octets(question.request)) co_return octet_response(protection::wire::encode_records(answer));
    auto work = [answer = std::move(answer)] { return render(answer); };
    std::string text = co_await parts_.workers.run(std::move(work));
    co_return json_response(std::move(text));
}

Service::Answer Service::record_of_key(Question& question) {
    const auto key = parse_hex<PublicKey>(question.request.parameter("pubkey").value_or(""));
    if (!key) co_return make_error(400, "pubkey: expected 0x and 96 hexadecimal digits");
    auto record = co_await parts_.store.record(key.value());
    if (!record) co_return make_error(404, "no record of validator " + to_hex(key.value()));
    record->bound = std::max({record->bound, loss_bound_for(*record, parts_.membership.loss_bound()),
                              restart_bound_for(*record, parts_.membership.restart_bound())});
    co_return json_response(protection::render_record(parts_.membership.node(), key.value(), *record));
}

Service::Answer Service::all_records(Question& question) {
    std::string asker = question.client.caller.name;
    if (question.client.plain) {
        asker = net::find_header(question.request.message.headers, kMemberHeader).value_or(std::string_view{});
    }
    if (parts_.membership.member(asker) == nullptr || asker == parts_.membership.node()) {
        co_return refusal(question, 403, Refusal::kRole, "'" + asker + "' is not another protector of this cluster");
    }
    // The header is optional, and without it two machines cannot be told apart.
    const bool says_where = net::find_header(question.request.message.headers, kMemberUrlHeader).has_value();
    const std::string place = place_of(question.request.message, question.client.address);
    if (const auto other = twins_.elsewhere(asker, place, parts_.clock.steady()); other && says_where) {
        co_return refusal(question, 409, Refusal::kNode,
                          "another machine, " + *other + ", already runs as protector " + asker +
                              ": stop that one first or, if it has replaced this one, stop this one permanently");
    }
    Refused refused = co_await refuse_records(question, asker);
    if (refused) co_return std::move(*refused);
    log_info("Sending all records to {}", question.client.text());
    protection::MemberRecords records;
    records.entries = co_await parts_.store.all_records();
    const Ledger::Facts facts = parts_.store.facts();
    const StoreCounts counts = parts_.store.counts();
    records.node = parts_.membership.node();
    records.rejoining =
        parts_.membership.rejoining() || parts_.membership.waits_after_gap() || parts_.membership.future_bound().is_set();
    records.now = parts_.membership.now();
    records.tenure = facts.tenure;
    records.bound = parts_.membership.loss_bound();
    records.restart_bound = parts_.membership.restart_bound();
    records.seen_of_asker = facts.seen.of(asker);
    records.highest_target = counts.highest_asked_target;
    records.highest_slot = std::min(counts.highest_slot, records.now.slot.value + protection::kMarginSlots);
    auto work = [records = std::move(records)] { return protection::wire::encode_all_records(records); };
    std::string bytes = co_await parts_.workers.run(std::move(work));
    HttpResponse response = octet_response(std::move(bytes));
    const protection::ClusterMember* known = parts_.membership.member(asker);
    const auto url = net::find_header(question.request.message.headers, kMemberUrlHeader);
    if (known != nullptr && url && *url != known->url) response.headers.push_back({std::string{kMovedHeader}, "true"});
    const auto next = net::find_header(question.request.message.headers, kNextHeader);
    const auto& before = parts_.membership.succession().memory().before;
    if (next) {
        response.headers.push_back({std::string{kNextHeader}, std::string{*next}});
    } else if (before) {
        response.headers.push_back({std::string{kBeforeHeader}, render_before(*before)});
    }
    co_return response;
}

// A member that changes its cluster relies on what this one promises with its answer; one that rejoins, on what it knows.
Task<Service::Refused> Service::refuse_records(const Question& question, const std::string& asker) {
    Membership& membership = parts_.membership;
    const net::Headers& headers = question.request.message.headers;
    if (const auto next = net::find_header(headers, kNextHeader)) {
        const auto id = parse_hex<protection::ClusterId>(*next);
        if (!id) co_return make_error(400, "holdfast-next: expected a cluster id");
        const auto agreement = co_await membership.agree(question.cluster, id.value());
        if (agreement == protection::MembershipChange::Agreement::kAgreed) co_return std::nullopt;
        if (agreement == protection::MembershipChange::Agreement::kOther) {
            co_return make_error(409, "this protector has already moved to a different successor cluster");
        }
        co_return make_error(503, "the previous membership change is not complete at this protector");
    }
    if (membership.succession().memory().before && membership.succession().memory().before->member(asker) != nullptr) {
        co_await membership.leave_before(false);
    }
    if (const auto left = net::find_header(headers, kLeftHeader)) {
        const auto id = parse_hex<protection::ClusterId>(*left);
        if (id && membership.succession().has_left(id.value())) co_return std::nullopt;
        co_return make_error(503, "validator clients still use the previous cluster at this protector");
    }
    if (membership.succession().may_serve_rejoin(question.cluster, asker)) co_return std::nullopt;
    co_return make_error(
        503,
        "a membership change is in progress: rejoin with the new cluster file once all protectors and validator clients "
        "use it");
}

Service::Answer Service::export_interchange(Question& /*question*/) {
    auto entries = co_await parts_.store.all_records();
    turn_bounds_into_records(entries, parts_.membership.loss_bound(), parts_.membership.restart_bound());
    auto work = [entries = std::move(entries), root = parts_.membership.cluster().chain.genesis_validators_root] {
        return protection::render_interchange(entries, root);
    };
    std::string text = co_await parts_.workers.run(std::move(work));
    co_return json_response(std::move(text));
}

// An instance brings the history of keys that are given to it. That must not do what only an operator may: silence a validator
// for longer than its votes could, or make one known where unknown ones are refused.
Task<Service::Refused> Service::refuse_history(const Question& question,
                                               const std::vector<protection::MemberRecords::Entry>& history) {
    if (question.client.plain || question.client.caller.role != protection::Role::kInstance) co_return std::nullopt;
    const protection::ChainTime now = parts_.membership.now();
    for (const protection::MemberRecords::Entry& entry : history) {
        if (protection::in_future(entry.record, now)) {
            co_return make_error(409, to_hex(entry.key) +
                                          " has an attestation or block in the future, which would stop it from signing until "
                                          "then: an operator can import it with holdfast protection import --allow-future");
        }
        if (!parts_.membership.cluster().refuse_unknown_validators) continue;
        const auto record = co_await parts_.store.record(entry.key);
        if (!record || !record->enrolled) {
            co_return make_error(409,
                                 to_hex(entry.key) +
                                     " is unknown, and this cluster refuses unknown validators: an operator can enrol it with "
                                     "holdfast protection enrol");
        }
    }
    co_return std::nullopt;
}

Service::Answer Service::import_interchange(Question& question) {
    auto work = [body = std::move(question.body()), root = parts_.membership.cluster().chain.genesis_validators_root] {
        return std::optional{protection::parse_interchange(body, root)};
    };
    auto done = co_await parts_.workers.run(std::move(work));
    auto& parsed = *done;
    if (!parsed) {
        co_return make_error(parsed.error().code == ErrorCode::kRefused ? 409 : 400, parsed.error().message);
    }
    Refused refused = co_await refuse_history(question, parsed.value());
    if (refused) co_return std::move(*refused);
    const std::size_t validators = parsed.value().size();
    ImportCommand import = make_import(std::move(parsed.value()));
    if (question.request.parameter("complete") == "true") {
        if (!question.client.plain && question.client.caller.role != protection::Role::kOperator) {
            co_return refusal(question, 403, Refusal::kRole, "only operators may import records as complete");
        }
        for (auto& entry : import.entries) entry.record.complete_at = import.bound.slot;
        import.bound = {};
    }
    Command command{std::move(import)};
    const Applied applied = co_await parts_.store.apply(std::move(command));
    log_warn("Imported slashing-protection data for {} validators from {}; {} changed", validators, question.client.text(),
             applied.changed);
    co_return json_response(render(protection::KeysAnswer{parts_.membership.node(), applied.changed}));
}

Service::Answer Service::check(Question& question) {
    const auto result = co_await parts_.store.check_integrity();
    const std::string sentence = result ? result.value() : result.error().message;
    if (result) log_info("Integrity check requested by {}: {}", question.client.text(), sentence);
    if (!result) log_error("Integrity check requested by {}: {}", question.client.text(), sentence);
    JsonWriter json;
    json.object([&] {
        json.member("node", parts_.membership.node());
        json.member("whole", result.has_value());
        json.member("detail", sentence);
    });
    co_return json_response(json.take());
}

// The calls that set, lift, list and exchange halts.

namespace {

using protection::HaltReason;

// "17,4"
Result<std::set<protection::HaltId>> parse_halt_ids(std::string_view text) {
    std::set<protection::HaltId> ids;
    while (!text.empty()) {
        const std::string_view one = text.substr(0, text.find(','));
        const Result<std::uint64_t> id = parse_decimal(one);
        if (!id) return failure(ErrorCode::kMalformed, "ids: expected decimal numbers, separated by commas");
        ids.insert(id.value());
        text.remove_prefix(std::min(one.size() + 1, text.size()));
    }
    return ids;
}

// For a request without an id. Its retries add no further records.
void name_halt(protection::HaltRecord& halt, const protection::HaltRecords& known, const std::string& node) {
    halt.id = protection::make_halt_id(halt.reason,
                                       node + to_hex(known.digest()) + std::to_string(halt.time.time_since_epoch().count()));
    for (const protection::HaltRecord* other : known.active()) {
        if (other->reason != halt.reason) continue;
        std::erase_if(halt.keys, [other](const PublicKey& key) { return other->keys.contains(key); });
    }
}

net::HttpResponse cannot_record_halts(const Error& error) {
    return net::make_error(503, "cannot record halts: " + error.message);
}

}  // namespace

Service::Answer Service::halt(Question& question) {
    auto parsed = co_await parse(question, &protection::parse_keys_request);
    if (!parsed) co_return net::make_error(400, parsed.error().message);
    Refused refused = refuse(question, parsed.value().head);
    if (refused) co_return std::move(*refused);
    protection::HaltRecord halt;
    halt.reason = protection::parse_halt_reason(question.request.parameter("reason").value_or(""));
    if (halt.reason == HaltReason::kRemoved) halt.reason = HaltReason::kUnspecified;
    halt.time = parts_.clock.now();
    halt.evidence = "requested by " + question.client.text();
    std::ranges::replace_if(
        halt.evidence, [](char c) { return c < ' ' || c > '~'; }, '?');
    halt.keys.insert(parsed.value().keys.begin(), parsed.value().keys.end());
    if (const auto text = question.request.parameter("id")) {
        const Result<std::uint64_t> id = parse_decimal(*text);
        if (!id) co_return net::make_error(400, "id: expected a decimal number");
        const protection::HaltRecord* known = halts_.records().find(id.value());
        if (known != nullptr && (!known->lifted.empty() || known->ended))
            co_return net::make_error(400, "id: this halt was lifted; use a new id");
        halt.id = id.value();
    } else {
        name_halt(halt, halts_.records(), parts_.membership.node());
    }
    const bool by_operator = question.client.caller.role == protection::Role::kOperator;
    const Result<std::uint64_t> changed = co_await halts_.halt(std::move(halt), by_operator);
    if (!changed) co_return cannot_record_halts(changed.error());
    co_return json_response(render(protection::KeysAnswer{parts_.membership.node(), changed.value()}));
}

Service::Answer Service::lift(Question& question) {
    auto parsed = co_await parse(question, &protection::parse_keys_request);
    if (!parsed) co_return net::make_error(400, parsed.error().message);
    Refused refused = refuse(question, parsed.value().head);
    if (refused) co_return std::move(*refused);
    protection::Lift lift;
    lift.keys = std::move(parsed.value().keys);
    lift.whole = question.request.parameter("whole") == "true";
    if (const auto text = question.request.parameter("ids")) {
        Result<std::set<protection::HaltId>> ids = parse_halt_ids(*text);
        if (!ids) co_return net::make_error(400, ids.error().message);
        lift.ids = std::move(ids).value();
    }
    std::string proof = question.request.parameter("proof").value_or("");
    const Result<std::uint64_t> changed = co_await halts_.lift(std::move(lift), std::move(proof));
    if (!changed) co_return cannot_record_halts(changed.error());
    if (changed.value() > 0) log_warn("{} validators no longer halted by {}", changed.value(), question.client.text());
    co_return json_response(render(protection::KeysAnswer{parts_.membership.node(), changed.value()}));
}

Service::Answer Service::exchange_halts(Question& question) {
    auto parsed = co_await parse(question, &protection::parse_halt_exchange_request);
    if (!parsed) co_return net::make_error(400, parsed.error().message);
    Refused refused = refuse(question, parsed.value().head);
    if (refused) co_return std::move(*refused);
    const bool from_instance = question.client.caller.role == protection::Role::kInstance;
    const Result<std::uint64_t> changed = co_await halts_.merge(std::move(parsed.value().records), from_instance);
    if (!changed) co_return cannot_record_halts(changed.error());
    if (changed.value() > 0) log_warn("The halts of {} validators were updated by {}", changed.value(), question.client.text());
    protection::HaltExchangeResponse response;
    response.flagged = co_await halts_.flagged_only();
    response.node = parts_.membership.node();
    response.digest = halts_.records().digest();
    if (response.digest != parsed.value().digest) {
        response.records = halts_.records().all();
        response.signed_lifts = halts_.signed_lifts();
    }
    co_return json_response(render(response));
}

Service::Answer Service::halts(Question& question) {
    protection::HaltsResponse response;
    response.halts = co_await parts_.store.halts();
    response.node = parts_.membership.node();
    if (question.request.parameter("records") == "true") response.records = halts_.records().all();
    co_return json_response(render(response));
}

}  // namespace holdfast::protector
