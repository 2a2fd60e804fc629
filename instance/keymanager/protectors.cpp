#include "instance/keymanager/protectors.hpp"

#include <algorithm>
#include <map>
#include <utility>

#include "shared/protection/bound.hpp"
#include "shared/protection/interchange.hpp"
#include "shared/protection/quorum_overlap.hpp"
#include "shared/protection/stops/confirmed_lifts.hpp"
#include "shared/protection/stops/halt_messages.hpp"

namespace holdfast::keymanager {

namespace {

constexpr Duration kLimit = std::chrono::seconds{15};
constexpr Duration kLimitPerKey = std::chrono::milliseconds{10};

// A deletion is a removal record whose id follows from its time, which tells it from a key that merely left an instance.
protection::HaltId deletion_id(WallTime time) {
    const auto milliseconds = std::chrono::floor<std::chrono::milliseconds>(time).time_since_epoch().count();
    return protection::make_halt_id(protection::HaltReason::kRemoved, "deleted " + std::to_string(milliseconds));
}

}  // namespace

Task<Result<void>> HttpProtectors::enrol(std::vector<Record> history) {
    auto call = protection::import_call(protection::render_interchange(history, cluster_.chain.genesis_validators_root));
    protection::CallOptions options{.timeout = kLimit};
    const auto replies = co_await client_.send(std::move(call), std::move(options));
    co_return protection::require_ok(replies, cluster_.quorum, "imported the slashing-protection data");
}

Task<Result<std::vector<Record>>> HttpProtectors::read(std::vector<PublicKey> keys) {
    protection::CallOptions options{.timeout = kLimit + kLimitPerKey * static_cast<std::int64_t>(keys.size()),
                                    .quorum_suffices = true};
    const auto bound = std::make_shared<protection::Bound>();
    auto call = protection::with_own_bounds(protection::records_call(keys), bound);
    const auto replies = co_await client_.send(std::move(call), std::move(options));
    const std::size_t needed = protection::blocking_set_size(cluster_.members.size(), cluster_.quorum);
    const Result<void> enough = protection::require_ok(replies, needed, "reported their records");
    HOLDFAST_CO_TRY(enough);
    std::map<PublicKey, protection::ValidatorRecord> highest;
    for (const auto& reply : replies) {
        for (const Record& record : reply.value) {
            const auto [entry, is_new] = highest.try_emplace(record.key, record.record);
            if (!is_new) protection::merge_upwards(entry->second, record.record);
        }
    }
    std::vector<Record> result;
    result.reserve(highest.size());
    for (auto& [key, record] : highest) result.push_back({key, protection::with_bound_as_record(std::move(record))});
    protection::ValidatorRecord unknown;
    unknown.bound = *bound;
    for (const PublicKey& key : keys) {
        if (bound->is_set() && !highest.contains(key)) result.push_back({key, unknown});
    }
    co_return result;
}

Task<Result<std::set<PublicKey>>> HttpProtectors::halted() {
    auto call = protection::halts_call();
    protection::CallOptions options{.timeout = kLimit, .quorum_suffices = true};
    const auto replies = co_await client_.send(std::move(call), std::move(options));
    const Result<void> enough = protection::require_ok(replies, cluster_.quorum, "reported which keys are halted");
    HOLDFAST_CO_TRY(enough);
    co_return protection::blocked_keys(cluster_, replies);
}

Task<Result<void>> HttpProtectors::record_deletions(std::map<PublicKey, WallTime> times) {
    const WallTime now = clock_.now();
    protection::HaltRecord record{deletion_id(now), protection::HaltReason::kRemoved, now};
    record.lifted = std::move(times);
    const protection::RequestHead head{cluster_.id(), "", 0, cluster_.chain.genesis_validators_root};
    protection::HaltExchangeRequest request{head, {}, {}};
    request.records.push_back(std::move(record));
    protection::AdminCall<bool> call;
    call.requests.push_back({.method = "POST", .path = "/v1/halts/exchange", .body = render(request)});
    call.read = [](const std::string&, std::size_t, std::string_view, bool&) -> Result<void> { return success(); };
    protection::CallOptions options{.timeout = kLimit, .quorum_suffices = true};
    const auto replies = co_await client_.send(std::move(call), std::move(options));
    co_return protection::require_ok(replies, cluster_.quorum, "recorded the deletion");
}

Task<Result<std::map<PublicKey, WallTime>>> HttpProtectors::deletions() {
    auto call = protection::halt_records_call();
    protection::CallOptions options{.timeout = kLimit, .quorum_suffices = true};
    const auto replies = co_await client_.send(std::move(call), std::move(options));
    const Result<void> enough = protection::require_ok(replies, cluster_.quorum, "reported their deletions");
    HOLDFAST_CO_TRY(enough);
    std::vector<std::vector<protection::HaltRecord>> copies;
    copies.reserve(replies.size());
    for (const auto& reply : replies) copies.push_back(reply.value.records);
    std::map<PublicKey, WallTime> latest;
    // No import could follow a deletion that one protector has dated ahead.
    for (const protection::HaltRecord& record :
         protection::without_unconfirmed_lifts({}, copies, cluster_.quorum, clock_.now())) {
        if (record.id != deletion_id(record.time)) continue;
        for (const auto& [key, time] : record.lifted) latest[key] = std::max(latest[key], time);
    }
    co_return latest;
}

Task<Result<void>> HttpProtectors::halt(std::vector<PublicKey> keys) {
    protection::QuorumClient* const quorum = quorum_();
    if (quorum == nullptr) co_return failure(ErrorCode::kUnavailable, "not connected to the protectors yet");
    co_return co_await quorum->halt(protection::HaltReason::kMoved, std::move(keys), clock_.steady() + kLimit);
}

Task<Result<std::map<std::string, Duration>>> HttpProtectors::instances() {
    protection::QuorumClient* const quorum = quorum_();
    if (quorum == nullptr) co_return failure(ErrorCode::kUnavailable, "not connected to the protectors yet");
    const auto answers = co_await quorum->heartbeats().heard(clock_.steady() + kLimit);
    if (!answers) co_return answers.error();
    std::map<std::string, Duration> heard;
    for (const std::vector<protection::Heard>& answer : answers.value()) {
        for (const protection::Heard& one : answer) {
            const auto [entry, is_new] = heard.emplace(one.beat.instance, one.age);
            if (!is_new) entry->second = std::min(entry->second, one.age);
        }
    }
    co_return heard;
}

}  // namespace holdfast::keymanager
