// The calls that set, lift, list and exchange halts.
#include <algorithm>
#include <set>
#include <utility>

#include "protector/service.hpp"
#include "shared/base/log.hpp"
#include "shared/protection/halt_messages.hpp"
#include "shared/protection/halts.hpp"

namespace holdfast::protector {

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

// An older client gives no id. Its retries add no further records.
void name_older_halt(protection::HaltRecord& halt, const protection::HaltRecords& known, const std::string& node) {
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
        name_older_halt(halt, halts_.records(), parts_.membership.node());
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
    const Result<std::uint64_t> changed = co_await halts_.lift(std::move(lift));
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
    if (response.digest != parsed.value().digest) response.records = halts_.records().all();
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
