#include "stakewise/common/ssv_events.hpp"

#include <algorithm>
#include <chrono>
#include <utility>
#include <vector>

#include "shared/base/json_tree.hpp"
#include "shared/ethereum/address.hpp"
#include "stakewise/common/ssv.hpp"

namespace holdfast::stakewise {

namespace {

// ValidatorAdded(address,uint64[],bytes,bytes,(uint32,uint64,uint64,bool,uint256)), and ValidatorRemoved without the shares.
constexpr std::string_view kAdded = "0x48a3ea0796746043948f6341d17ff8200937b99262a0b48c2663b951ed7114e5";
constexpr std::string_view kRemoved = "0xccf4370403e5fbbde0cd3f13426479dcd8a5916b05db424b7a2c04978cf8ce6e";
// Format 1 lacks the nonce, and its registrations were not verified, so such a scan starts again.
constexpr unsigned kProgressFormat = 2;
constexpr std::uint64_t kReorgDepthMax = 128;
constexpr Duration kSaveInterval = std::chrono::seconds{1};
constexpr Duration kSsvPauseMax = std::chrono::seconds{60};
// Consecutive attempts without progress.
constexpr int kAttemptsMax = 3;
constexpr int kRateLimitedAttemptsMax = 10;

}  // namespace

SsvScan::SsvScan(Dependencies deps)
    : deps_{std::move(deps)}, next_{std::max(deps_.from, deps_.network.ssv_block)}, state_{.nonce = deps_.first_nonce} {}

std::string SsvScan::identity() const {
    return std::string{deps_.network.name} + " " + to_hex(deps_.owner) + " " + std::to_string(deps_.from) + " " +
           std::to_string(deps_.first_nonce);
}

Json::Value SsvScan::keyshares() const {
    Json::Value shares{Json::arrayValue};
    for (const Registered& one : state_.validators) {
        Json::Value entry;
        entry["data"]["ownerAddress"] = ethereum::checksummed(deps_.owner);
        entry["data"]["ownerNonce"] = Json::UInt64{one.nonce};
        entry["payload"]["publicKey"] = one.key;
        for (const std::uint64_t id : one.operators) entry["payload"]["operatorIds"].append(Json::UInt64{id});
        entry["payload"]["sharesData"] = one.shares;
        shares.append(std::move(entry));
    }
    return shares;
}

void SsvScan::save() {
    if (!std::exchange(unsaved_, false) || !deps_.save) return;
    Json::Value state;
    state["format"] = kProgressFormat;
    state["scan"] = identity();
    state["next_block"] = Json::UInt64{next_};
    state["next_nonce"] = Json::UInt64{state_.nonce};
    state["validators"] = keyshares();
    for (const auto& [key, reason] : state_.rejected) state["rejected"][key] = reason;
    deps_.save(json_line(state) + "\n");
}

Result<void> SsvScan::resume(std::string_view state) {
    HOLDFAST_TRY(const Json::Value root, parse_object(state));
    if (holdfast::number_in(root, "format") != kProgressFormat || !root["validators"].isArray())
        return failure(ErrorCode::kMalformed, "it is not a progress file of this version");
    if (text_in(root, "scan") != identity())
        return failure(ErrorCode::kInvalidArgument, "it belongs to a scan with another chain, owner, first block or nonce");
    HOLDFAST_TRY(const std::uint64_t next, required_number(root, "next_block"));
    State saved;
    HOLDFAST_TRY(saved.nonce, required_number(root, "next_nonce"));
    const Json::Value& rejected = root["rejected"];
    for (auto each = rejected.begin(); each != rejected.end(); ++each) saved.rejected.emplace(each.name(), text_of(*each));
    for (const Json::Value& entry : root["validators"]) {
        const Json::Value& payload = part(entry, "payload");
        Registered one;
        HOLDFAST_TRY(one.key, required_text(payload, "publicKey"));
        HOLDFAST_TRY(one.shares, required_text(payload, "sharesData"));
        HOLDFAST_TRY(one.nonce, required_number(part(entry, "data"), "ownerNonce"));
        for (const Json::Value& id : items(part(payload, "operatorIds"))) {
            if (!id.isUInt64()) return failure(ErrorCode::kMalformed, "an operator id is not a number");
            one.operators.push_back(id.asUInt64());
        }
        saved.validators.push_back(std::move(one));
    }
    next_ = next;
    state_ = std::move(saved);
    return success();
}

std::vector<std::string> SsvScan::rejected() const {
    std::vector<std::string> lines;
    lines.reserve(state_.rejected.size());
    for (const auto& [key, reason] : state_.rejected) lines.push_back(std::string{key}.append(": ").append(reason));
    return lines;
}

Result<void> SsvScan::apply(const ChainEvent& event, State& state) const {
    SsvRegistration registration;
    HOLDFAST_TRY(const auto key_bytes, dynamic_bytes(event.data, 1));
    registration.key.assign(key_bytes.begin(), key_bytes.end());
    const std::string key = to_hex(key_bytes.data(), key_bytes.size());
    state.rejected.erase(key);
    if (to_hex(event.topic) != kAdded) {
        std::erase_if(state.validators, [&key](const Registered& other) { return other.key == key; });
        return success();
    }
    HOLDFAST_TRY(registration.operators, dynamic_numbers(event.data, 0));
    HOLDFAST_TRY(const auto shares, dynamic_bytes(event.data, 2));
    registration.shares.assign(shares.begin(), shares.end());
    const std::uint64_t nonce = state.nonce++;
    // The nodes keep the first shares of a validator.
    if (std::ranges::find(state.validators, key, &Registered::key) != state.validators.end()) return success();
    if (const Result<void> valid = check_ssv_registration(registration, deps_.owner, nonce); !valid) {
        state.rejected.emplace(key, valid.error().message);
        return success();
    }
    state.validators.push_back({key, std::move(registration.operators), to_hex(shares.data(), shares.size()), nonce});
    return success();
}

Task<Result<void>> SsvScan::scan(ExecutionNode& node, std::uint64_t head, Clock& clock) {
    Root owner;
    std::ranges::copy(deps_.owner.bytes, owner.bytes.end() - Address::kSize);
    SteadyTime saved_at = clock.steady();
    while (next_ <= head) {
        EventQuery query{
            {deps_.network.ssv}, {parse_hex<Root>(kAdded).value(), parse_hex<Root>(kRemoved).value()}, next_, head, owner};
        const Result<EventPage> page = co_await node.events(std::move(query), ScanOrder::kOldestFirst);
        if (!page) co_return page.error();
        const bool safe = head - page.value().to >= kReorgDepthMax;
        if (!safe) save();
        if (!page.value().events.empty()) {
            State next = state_;  // a page that fails is requested again
            for (const ChainEvent& event : page.value().events) {
                const Result<void> applied = apply(event, next);
                if (!applied) co_return with_context(node.name() + ": block " + std::to_string(event.block), applied.error());
            }
            state_ = std::move(next);
        }
        next_ = page.value().to + 1;
        unsaved_ = safe;
        if (clock.steady() - saved_at >= kSaveInterval) {
            save();
            saved_at = clock.steady();
        }
        if (deps_.on_progress) deps_.on_progress(page.value().to, head);
    }
    co_return success();
}

Task<Result<std::string>> SsvScan::run(ExecutionNodes& nodes, Clock& clock) {
    const std::string chain{deps_.network.name};
    if (deps_.network.ssv == Address{}) co_return failure(ErrorCode::kInvalidArgument, "SSV is not deployed on " + chain);
    int attempts = 0;
    for (;;) {
        const std::uint64_t before = next_;
        ExecutionNodes::Work work = [&](ExecutionNode& node, std::uint64_t head) { return scan(node, head, clock); };
        const Result<void> done = co_await nodes.run(std::move(work));
        if (done) break;
        save();
        attempts = next_ == before ? attempts + 1 : 1;
        if (attempts >= (nodes.is_rate_limited() ? kRateLimitedAttemptsMax : kAttemptsMax)) co_return done.error();
        const Duration pause = std::min<Duration>(std::chrono::seconds{std::int64_t{1} << (attempts - 1)}, kSsvPauseMax);
        co_await sleep_for(clock, pause);
    }
    if (state_.validators.empty())
        co_return failure(ErrorCode::kNotFound, to_hex(deps_.owner) + " has no validators with SSV on " + chain);
    Json::Value file;
    file["version"] = "v1.1.0";
    file["shares"] = keyshares();
    co_return json_line(file) + "\n";
}

}  // namespace holdfast::stakewise
