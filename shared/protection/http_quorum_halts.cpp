// Halts, exchanged with all protectors.
#include <algorithm>
#include <iterator>
#include <map>
#include <set>
#include <utility>

#include "shared/protection/halt_messages.hpp"
#include "shared/protection/halts.hpp"
#include "shared/protection/http_quorum_client.hpp"
#include "shared/protection/http_quorum_gathering.hpp"
#include "shared/protection/quorum_overlap.hpp"

namespace holdfast::protection {

// A failure does not count against the protector.
Task<Result<MemberHalts>> QuorumMember::exchange_halts(RequestHead head, std::shared_ptr<const HaltRecords> known,
                                                       SteadyTime deadline) {
    constexpr int kUnknownRoute = 404;
    HaltExchangeRequest request{std::move(head), known->digest(), {}};
    // The first request compares digests. A second one sends what the protector lacks.
    for (;;) {
        const Question question{"POST", "/v1/halts/exchange", std::make_shared<const std::string>(render(request))};
        net::HttpRequest message = make_request(question);
        const Result<net::HttpResponse> sent = co_await http_.send(std::move(message), deadline);
        if (!sent) co_return sent.error();
        if (sent.value().status == kUnknownRoute) break;
        if (!sent.value().ok()) co_return failure(ErrorCode::kUnavailable, "HTTP " + std::to_string(sent.value().status));
        Result<HaltExchangeResponse> parsed = parse_halt_exchange_response(sent.value().body);
        if (!parsed) co_return parsed.error();
        HaltExchangeResponse& response = parsed.value();
        HOLDFAST_CO_TRY(check_node(response.node));
        const bool done = response.digest == known->digest() || !request.records.empty();
        if (!done) request.records = known->differing_from(response.records);
        if (!done && !request.records.empty()) continue;
        MemberHalts halts{status_.name, true, std::move(response.records), std::move(response.flagged)};
        co_return halts;
    }
    Question question{"GET", "/v1/records?halted=true", nullptr, kJsonType, false};
    const Result<std::string> text = co_await send(std::move(question), deadline);
    if (!text) co_return text.error();
    const Result<HaltsResponse> flags = parse_halts_response(text.value());
    if (!flags) co_return flags.error();
    HOLDFAST_CO_TRY(check_node(flags.value().node));
    MemberHalts halts{status_.name};
    for (const Halt& halt : flags.value().halts) halts.flagged.push_back(halt.key);
    co_return halts;
}

Task<HaltExchange> HttpQuorumClient::exchange_halts(std::shared_ptr<const HaltRecords> known, SteadyTime deadline) {
    auto gathering = std::make_shared<Gathering<MemberHalts>>();
    for (const MemberPtr& member : members_) {
        requests_.spawn("halts at protector",
                        ask_into(member, gathering, member->exchange_halts(make_head(), known, deadline)));
    }
    co_await gather(gathering, deadline);

    HaltExchange exchange;
    std::map<PublicKey, std::size_t> flags;
    for (MemberHalts& response : gathering->answers) {
        exchange.keeps_records = exchange.keeps_records || response.keeps_records;
        std::ranges::move(response.records, std::back_inserter(exchange.records));
        for (const PublicKey& key : response.flagged) ++flags[key];
    }
    if (!exchange.records.empty()) {
        auto merged = std::make_shared<HaltRecords>(*known);
        merged->merge(exchange.records);
        known = std::move(merged);
    }
    for (const MemberHalts& response : gathering->answers) {
        if (!response.keeps_records) flag_at_older_protector(response, *known, deadline);
    }
    exchange.quorum = gathering->answers.size() >= quorum();
    if (!exchange.quorum) co_return exchange;
    for (const auto& [key, count] : flags) {
        if (count >= blocking_set_size(members_.size(), quorum())) exchange.blocked.insert(key);
        if (gathering->answers.size() < count + quorum()) exchange.flagged.insert(key);
    }
    halted_ = known->listed();
    halted_.insert(exchange.blocked.begin(), exchange.blocked.end());
    co_return exchange;
}

// A flag is set only if two responses in a row lack it. One that has just disappeared may have been lifted, which the caller
// learns from this exchange or the next.
void HttpQuorumClient::flag_at_older_protector(const MemberHalts& response, const HaltRecords& known, SteadyTime deadline) {
    std::unordered_set<PublicKey> current{response.flagged.begin(), response.flagged.end()};
    const auto [previous, is_first] = older_flags_.try_emplace(response.member);
    std::vector<PublicKey> missing;
    for (const PublicKey& key : known.listed()) {
        if (!current.contains(key) && !previous->second.contains(key)) missing.push_back(key);
    }
    previous->second = std::move(current);
    if (is_first || missing.empty()) return;
    std::ranges::sort(missing);
    missing.resize(std::min(missing.size(), kRequestKeysMax));
    const auto body = std::make_shared<const std::string>(render(KeysRequest{make_head(), std::move(missing)}));
    const MemberPtr& member =
        *std::ranges::find_if(members_, [&response](const MemberPtr& one) { return one->status().name == response.member; });
    requests_.spawn("halt at protector",
                    ask_into(member, std::make_shared<Gathering<KeysAnswer>>(), member->halt("/v1/halts", body, deadline)));
}

Task<Result<void>> HttpQuorumClient::halt(HaltReason reason, std::vector<PublicKey> keys, SteadyTime deadline) {
    const std::string target = halt_target(reason, make_halt_id(reason, std::to_string(random_.next())));
    const auto body = std::make_shared<const std::string>(render(KeysRequest{make_head(), std::move(keys)}));
    auto gathering = std::make_shared<Gathering<KeysAnswer>>();
    for (const MemberPtr& member : members_) {
        requests_.spawn("halt at protector", ask_into(member, gathering, member->halt(target, body, deadline)));
    }
    co_await gather(gathering, deadline);
    if (gathering->answers.size() < quorum()) co_return too_few(*gathering, "recorded the halt");
    co_return success();
}

}  // namespace holdfast::protection
