#include "cli/setup/first_duty.hpp"

#include <algorithm>

#include "cli/pair/instance_client.hpp"
#include "cli/pair/status_text.hpp"
#include "shared/base/config.hpp"
#include "shared/base/json_tree.hpp"
#include "shared/base/output.hpp"
#include "shared/base/time_text.hpp"

namespace holdfast::cli {

namespace {

constexpr Duration kStatusTimeout = std::chrono::seconds{5};
constexpr Duration kStatusPollInterval = std::chrono::milliseconds{500};
constexpr int kMissedPollsMax = 6;

// A progress message; `done` if there is nothing more to wait for.
struct InstanceProgress {
    std::string message;
    bool done{false};
};

std::string check_detail(const InstanceStatus& status, health::Check id) {
    const auto found = std::ranges::find(status.health.checks, health::row_of(id).name, &healthcheck::CheckState::name);
    return found == status.health.checks.end() ? std::string{} : found->detail;
}

std::string failing_check(const InstanceStatus& status) {
    for (const healthcheck::CheckState& check : status.health.checks) {
        if (!check.ok && check.moves_duty) return check.name + ": " + check.detail;
    }
    return {};
}

InstanceProgress first_duty_progress(const InstanceStatus& status) {
    const Json::Value& first = part(status.all, "first_in_chain");
    const Json::Value& validators = part(status.all, "validators");
    const bool silent = text_in(validators, "active") == "0";
    // The keys may have been deleted or halted since.
    if (first.isObject() && !silent) {
        return {"the first attestation is in the chain: slot " + text_in(first, "slot") + ", " + text_in(first, "validators") +
                    " of your validators, in the block of slot " + text_in(first, "block_slot") + " (" +
                    text_in(first, "block").substr(0, 12) + "...)",
                true};
    }
    if (status.health.keys_removed) return {"all keys were deleted or disabled; `holdfast keys add` adds keys"};
    if (!status.health.on_duty) return {code_text(status.health.state) + ": " + status.health.reason};
    const std::string failing = failing_check(status);
    if (!failing.empty()) return {"starting (" + failing + ")"};
    if (silent && text_in(validators, "held_back") == "0") {
        return {"running; none of your validators is active on the chain yet. Duties start automatically", true};
    }
    if (silent) return {check_detail(status, health::Check::kDoppelganger)};
    return {"attesting; waiting for the first attestation to be included"};
}

void print_timestamped(Clock& clock, const std::string& message) {
    const WallTime now = clock.now();
    print_format("%s  %s\n", clock_text(now, now).c_str(), message.c_str());
}

// Halted keys are held back too, but no wait ends that.
bool keys_are_waiting(const InstanceStatus& status) {
    bool halted = false;
    bool watched = false;
    for (const healthcheck::CheckState& check : status.health.checks) {
        if (check.is(health::Check::kHalts)) halted = !check.ok;
        if (check.is(health::Check::kDoppelganger)) watched = check.planned_until || (!check.ok && check.cause.empty());
    }
    return text_in(part(status.all, "validators"), "held_back") != "0" && (watched || !halted);
}

InstanceProgress readiness_of(const InstanceStatus& status) {
    const healthcheck::HealthDocument& health = status.health;
    if (health.ready && keys_are_waiting(status)) {
        return {check_detail(status, health::Check::kDoppelganger)};
    }
    if (health.on_duty) return {"active since " + clock_text(health.since, health.since), true};
    if (health.ready) {
        const std::string action = text_in(part(status.all, "verdict"), "action");
        return {"ready to take over if the other instance fails" + (action.empty() ? "" : ". Action: " + action), true};
    }
    return {"not ready yet (" + (health.why_not_ready.empty() ? health.reason : health.why_not_ready) + ")"};
}

// Only the operator ends a halt, so waiting is useless once every active validator is halted or signs elsewhere.
bool all_keys_are_halted(InstanceClient& client, const InstanceStatus& status) {
    const Json::Value& validators = part(status.all, "validators");
    if (healthcheck::find_failing(status.health.checks, health::Check::kHalts) == nullptr) return false;
    if (number_in(validators, "active") > 0 || number_in(validators, "held_back") == 0) return false;
    const Result<std::string> body = client.get("/validators?form=json&queues=skip", kStatusTimeout);
    const Result<Json::Value> listed = body ? parse_object(body.value()) : body.error();
    return listed && number_in(part(listed.value(), "not_signing"), "halted") >= number_in(validators, "held_back");
}

Result<void> follow_instance(const DutyWait& wait, InstanceProgress (*progress_of)(const InstanceStatus&)) {
    InstanceClient client{{wait.socket, "http://localhost", wait.socket, {}}};
    const SteadyTime give_up = client.clock().steady() + wait.limit;
    std::string last_message;
    int gone = 0;
    while (client.clock().steady() < give_up) {
        const auto body = client.get("/status", kStatusTimeout);
        const auto status = body ? parse_status(body.value()) : Result<InstanceStatus>{body.error()};
        const InstanceProgress progress = status ? progress_of(status.value()) : InstanceProgress{"starting"};
        if (status && !progress.done && all_keys_are_halted(client, status.value())) {
            return failure(ErrorCode::kRefused, "nothing is signed, because " +
                                                    check_detail(status.value(), health::Check::kHalts) +
                                                    ".\nThe instance keeps running; `sudo holdfast status` shows what to do");
        }
        if (progress.message != last_message) print_timestamped(client.clock(), progress.message);
        if (progress.done) return success();
        last_message = progress.message;
        gone = status || wait.is_alive() ? 0 : gone + 1;
        if (gone >= kMissedPollsMax)
            return failure(ErrorCode::kUnavailable, "the instance has exited; " + wait.describe_exit());
        client.sleep(kStatusPollInterval);
    }
    return failure(ErrorCode::kTimeout, "the instance is not ready after " + format_duration(wait.limit) + ": " + last_message);
}

}  // namespace

Result<void> wait_for_first_duty(const DutyWait& wait) {
    auto waited_for_duty = follow_instance(wait, first_duty_progress);
    if (waited_for_duty || waited_for_duty.error().code != ErrorCode::kTimeout) return waited_for_duty;
    return failure(ErrorCode::kTimeout,
                   "no attestation is in the chain yet. The instance keeps running; `sudo holdfast status` shows its state");
}

Result<void> wait_until_ready(const DutyWait& wait) { return follow_instance(wait, readiness_of); }

}  // namespace holdfast::cli
