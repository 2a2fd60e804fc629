#include "distributed/instance/share_history.hpp"

#include <algorithm>
#include <string>
#include <string_view>
#include <unordered_map>
#include <utility>

#include "distributed/reshare/history_transfer.hpp"
#include "instance/signing/history_check.hpp"
#include "shared/base/json_reader.hpp"
#include "shared/base/log.hpp"
#include "shared/protection/messages.hpp"
#include "shared/validator/validator_set.hpp"

namespace holdfast::distributed {

namespace {

// A validator that has been active this long must have slashing-protection data.
constexpr Epoch kLongActive{16};
constexpr Duration kHistoryPause = std::chrono::seconds{1};
// Timeout of all requests to one protector.
constexpr Duration kHistoryTimeout = std::chrono::seconds{10};
constexpr Duration kHistoryTimeoutPerKey = std::chrono::milliseconds{10};
constexpr std::size_t kSampleSize = 100;

// Also sets `in_use` if a protector holds more than imports. The call's first request fetches the protector's status.
protection::AdminCall<protection::RecordList> records_and_status_call(std::vector<PublicKey> shares,
                                                                      std::shared_ptr<bool> in_use) {
    auto call = protection::records_call(std::move(shares));
    call.read = [read = std::move(call.read), in_use = std::move(in_use)](const std::string& member, std::size_t request,
                                                                          std::string_view body,
                                                                          protection::RecordList& records) -> Result<void> {
        HOLDFAST_TRY(read(member, request, body, records));
        if (request > 0) {
            if (instance::has_attestation_data(body)) *in_use = true;
            return success();
        }
        HOLDFAST_TRY(const protection::StatusAnswer status, protection::parse_status_answer(body));
        if (status.tenure.generation > 0 || status.approved > 0) *in_use = true;
        return success();
    };
    return call;
}

Epoch current_epoch(const beacon::BeaconNodes& nodes, const Clock& clock) {
    const ethereum::ChainSpec spec = nodes.spec();
    return spec.epoch_of(ethereum::SlotClock{spec, nodes.genesis().time}.slot_at(clock.now()));
}

// Imported data that ends at `last` is complete if the validators have not attested since, as in a migration. Otherwise this
// node may have signed what its protectors have lost.
Task<Result<void>> check_idle_since(beacon::BeaconNodes& nodes, Clock& clock, std::vector<ValidatorIndex> indices, Epoch last,
                                    SteadyTime deadline) {
    Epoch now = current_epoch(nodes, clock);
    auto live = co_await nodes.first(&beacon::BeaconNode::liveness, deadline, now - 1, indices);
    // Beacon nodes serve only the current and the previous epoch, and a new one may have begun meanwhile.
    if (!live && current_epoch(nodes, clock) != now) {
        now = current_epoch(nodes, clock);
        live = co_await nodes.first(&beacon::BeaconNode::liveness, deadline, now - 1, indices);
    }
    const std::string imported =
        "the protectors hold only imported slashing-protection data, which ends at epoch " + to_string(last);
    std::string problem;
    if (live) {
        if (std::ranges::none_of(live.value(), &beacon::Liveness::is_live)) co_return success();
        problem = "the validators attested in epoch " + to_string(now - 1);
    } else {
        problem = "no beacon node reports whether the validators have attested since (" + live.error().message + ")";
        if (now < last + kLongActive.value) {
            log_warn("Continuing although {}, and {}", imported, problem);
            co_return success();
        }
    }
    co_return failure(ErrorCode::kRefused, imported + ", and " + problem +
                                               ". Import newer data, or run `holdfast distributed take FOLDER --no-receipts`, "
                                               "which blocks signing for two epochs");
}

}  // namespace

struct ShareHistory::Round {
    std::vector<PublicKey> shares;
    std::unordered_map<PublicKey, std::size_t> known{};  // by how many protectors
    std::size_t responded;
    std::size_t unresponsive;
    protection::ValidatorRecord newest{};  // all records merged
    bool in_use{false};                    // a protector has served an instance with its current database

    Round(std::vector<PublicKey> asked, const protection::Replies<protection::RecordList>& replies)
        : shares{std::move(asked)}, responded{protection::count_ok(replies)}, unresponsive{replies.size() - responded} {
        for (const auto& reply : replies) {
            for (const auto& entry : reply.value) {
                ++known[entry.key];
                protection::merge_upwards(newest, entry.record);
            }
        }
    }

    // The epoch at which the records end, if all of them were imported and are outdated.
    [[nodiscard]] std::optional<Epoch> outdated_import(Epoch now) const {
        if (in_use || !newest.attestation) return std::nullopt;
        return is_outdated(newest, now) ? std::optional{newest.attestation->target} : std::nullopt;
    }

    [[nodiscard]] std::size_t holders_of(const PublicKey& share) const {
        const auto found = known.find(share);
        return found == known.end() ? 0 : found->second;
    }
};

Task<Result<void>> ShareHistory::query_until(std::vector<PublicKey> shares, SteadyTime deadline, Evaluator evaluate) {
    const Duration limit = kHistoryTimeout + kHistoryTimeoutPerKey * static_cast<std::int64_t>(shares.size());
    for (;;) {
        const auto in_use = std::make_shared<bool>(false);
        auto call = records_and_status_call(shares, in_use);
        protection::CallOptions options{.timeout = std::min<Duration>(deadline - clock_.steady(), limit)};
        const auto replies = co_await client_.send(std::move(call), std::move(options));
        Round round{shares, replies};
        round.in_use = *in_use;
        const std::optional<Result<void>> result = evaluate(round);
        if (result) co_return *result;
        if (clock_.steady() + kHistoryPause >= deadline) {
            co_return failure(ErrorCode::kUnavailable,
                              "too few protectors reported their records of the shares; " + protection::list_problems(replies));
        }
        co_await sleep_for(clock_, kHistoryPause);
    }
}

Task<Result<void>> ShareHistory::require_records(std::vector<PublicKey> shares, SteadyTime deadline) {
    if (shares.empty()) co_return success();
    Evaluator evaluate = [needed = enough()](const Round& round) -> std::optional<Result<void>> {
        const auto lacks = [&](std::size_t others) {
            return std::ranges::count_if(round.shares,
                                         [&](const PublicKey& share) { return round.holders_of(share) + others < needed; });
        };
        if (lacks(0) == 0) return success();
        const auto missing = lacks(round.unresponsive);
        if (missing == 0) return std::nullopt;
        return failure(ErrorCode::kRefused, "the protectors lack the slashing-protection data of the replaced shares for " +
                                                std::to_string(missing) + " of " + std::to_string(round.shares.size()) +
                                                " validators: import it with `holdfast distributed take`");
    };
    const Result<void> result = co_await query_until(std::move(shares), deadline, std::move(evaluate));
    co_return result;
}

Task<Result<void>> ShareHistory::check_active_validators(beacon::BeaconNodes& nodes, std::vector<PublicKey> validators,
                                                         const ShareKeys* keys, SteadyTime deadline) {
    const Epoch now = current_epoch(nodes, clock_);
    if (now.value <= kHistoryEpochsMax || validators.empty()) co_return success();
    validator::ValidatorSet ours{validators};
    const auto found = co_await nodes.validators(std::move(validators), deadline - clock_.steady());
    if (!found) co_return found.error();
    ours.apply(found.value());
    std::vector<PublicKey> sample = ours.active_since(now);
    if (sample.empty()) co_return success();
    sample.resize(std::min(sample.size(), kSampleSize));
    std::vector<ValidatorIndex> indices;
    indices.reserve(sample.size());
    for (const PublicKey& key : sample) indices.push_back(ours.active_on_chain().at(key));
    if (keys != nullptr) sample = keys->shares_of(std::move(sample));

    const bool long_active = now >= kLongActive && !ours.active_since(now - kLongActive.value).empty();
    const auto outdated = std::make_shared<std::optional<Epoch>>();
    Evaluator evaluate = [needed = enough(), long_active, now, outdated](const Round& round) -> std::optional<Result<void>> {
        *outdated = round.outdated_import(now);
        if (round.responded < needed && *outdated) return std::nullopt;
        if (!round.known.empty() || !long_active) return success();
        if (round.responded < needed) return std::nullopt;
        return failure(
            ErrorCode::kRefused,
            "these validators have long been active, but the protectors have no record of this node's shares. Import their "
            "slashing-protection data with `holdfast distributed history` and `holdfast protection import`. If there "
            "is none, run `holdfast distributed take FOLDER --no-receipts`, which blocks signing for two epochs");
    };
    const Result<void> known = co_await query_until(std::move(sample), deadline, std::move(evaluate));
    if (!known || !*outdated) co_return known;
    const Result<void> idle = co_await check_idle_since(nodes, clock_, std::move(indices), **outdated, deadline);
    co_return idle;
}

}  // namespace holdfast::distributed
