#include "instance/failover/commands.hpp"

#include <algorithm>
#include <utility>

#include "instance/signing/managed_keys.hpp"
#include "shared/base/log.hpp"
#include "shared/base/time_text.hpp"

namespace holdfast::instance {

using healthcheck::Command;

namespace {

// What has just moved needs a moment until everybody knows it: a command that follows another waits for that.
constexpr Duration kSettles = std::chrono::seconds{3};
constexpr Duration kAskAgain = std::chrono::milliseconds{100};

}  // namespace

Task<Result<std::string>> Commands::run(healthcheck::CommandRequest request) {
    const Command command = request.command;
    log_info("Command from {}: {}", request.by, to_string(command));
    if (request.version) {
        const auto until = request.limit ? std::optional{driver_.clock().now() + *request.limit} : std::nullopt;
        driver_.on_peer_pause({command == Command::kPause, until, *request.version});
        co_return std::string{driver_.coordinator().role().paused() ? "paused" : "resumed"};
    }
    bool synchronized = true;
    if (keys_ != nullptr && (command == Command::kFailover || command == Command::kFailback))
        synchronized = co_await keys_->synchronize();
    const Result<void> taken = co_await obey(command, request.limit);
    if (!taken) {
        log_info("Refused the command {}: {}", to_string(command), taken.error().message);
        co_return taken.error();
    }
    Result<std::string> response = answer(command);
    if (peer_ != nullptr) response = co_await pass_on(command);
    if (response && !synchronized) response.value() += "; warning: the instances have not synchronized their keys and settings";
    co_return response;
}

Task<Result<void>> Commands::obey(Command command, std::optional<Duration> limit) {
    Clock& clock = driver_.clock();
    const bool planned = command == Command::kFailover || command == Command::kFailback;
    for (;;) {
        if (part_ == Part::kPrimary && command == Command::kFailover) co_await driver_.look();
        Result<void> taken = driver_.command(command, limit);
        const bool settles = clock.steady() - driver_.coordinator().moved_at() < kSettles;
        if (taken || !planned || !settles) co_return taken;
        co_await sleep_for(clock, kAskAgain);
    }
}

Task<void> Commands::tell_primary(Command command) {
    const Result<std::string> said = co_await peer_->relay(for_primary(command));
    if (said) {
        log_info("Forwarded the command {} to the primary, which had missed it", to_string(command));
    } else if (forwarding_.on_failure(said.error().message, driver_.clock().steady())) {
        log_warn("Cannot forward the command {} to the primary, which had missed it: {}", to_string(command),
                 said.error().message);
    }
}

// What is for the primary, too.
Task<Result<std::string>> Commands::pass_on(Command command) {
    if (!is_passed_on(command)) co_return answer(command);
    Result<std::string> said = co_await peer_->relay(for_primary(command));
    if (command == Command::kFailover) {
        if (said || said.error().code == ErrorCode::kRefused) co_return said;
        co_return failure(said.error().code,
                          said.error().message + "; run holdfast failover --force to take over without the primary");
    }
    // What was asked for holds here in any case.
    if (!said)
        co_return answer(command) + "; applied on the secondary only, until it reaches the primary: " + said.error().message;
    co_return answer(command) + "; also applied on the primary";
}

healthcheck::CommandText Commands::for_primary(Command command) const {
    if (command == Command::kFailover) return {command};
    // The state may have changed since the command, and must match its version.
    const healthcheck::OperatorOverrides& state = driver_.coordinator().operator_overrides();
    healthcheck::CommandText text{state.paused_since ? Command::kPause : Command::kResume};
    if (state.paused_until)
        text.limit = std::max(std::chrono::ceil<std::chrono::seconds>(*state.paused_until - driver_.clock().now()),
                              std::chrono::seconds{1});
    text.version = state.pause_version;
    return text;
}

std::string Commands::answer(Command command) const {
    const bool primary = part_ == Part::kPrimary;
    const std::string alone = primary ? "; a secondary applies it at its next poll" : "";
    switch (command) {
        case Command::kFailover: return "the primary finishes its duties, then the secondary takes duty";
        case Command::kForceFailover: return "the secondary takes duty now";
        case Command::kFailback:
            return primary ? "the primary has requested duty; the secondary hands it back at its next poll"
                           : "the secondary finishes its duties, then the primary takes duty";
        case Command::kForceFailback: return "the primary takes duty now";
        case Command::kPause: {
            const auto& until = driver_.coordinator().operator_overrides().paused_until;
            const std::string end = until ? clock_text(*until, driver_.clock().now()) + " UTC, or " : "";
            return "paused: no automatic failover or failback until " + end + "holdfast resume" + alone;
        }
        case Command::kResume: return "resumed" + alone;
    }
    return "done";
}

}  // namespace holdfast::instance
