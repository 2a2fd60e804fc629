#include "cli/pair/instance_commands.hpp"

#include <algorithm>
#include <cstdio>
#include <ranges>

#include "cli/pair/instance_client.hpp"
#include "cli/pair/status_text.hpp"
#include "cli/prompter.hpp"
#include "healthcheck/endpoint.hpp"
#include "healthcheck/page/wording.hpp"
#include "shared/base/json_tree.hpp"
#include "shared/base/json_writer.hpp"
#include "shared/base/output.hpp"
#include "shared/base/program.hpp"
#include "shared/base/time_text.hpp"

namespace holdfast::cli {

using healthcheck::HealthDocument;

namespace {

constexpr Duration kAskLimit = std::chrono::seconds{10};
constexpr Duration kHealthLimit = std::chrono::seconds{1};
constexpr Duration kPollPause = std::chrono::milliseconds{200};
constexpr Duration kWaitMax = std::chrono::hours{1};
constexpr Duration kHeartbeatWait = std::chrono::seconds{5};

// One command, as it is typed.
struct Typed {
    const char* program;
    const char* summary;
    healthcheck::Command command;
    healthcheck::Command by_force;
    const char* force_help;
    const char* to_role;  // who is on duty in the end
};

std::string state_of(const HealthDocument& health) {
    return health.instance + " is " + healthcheck::plain_state(health) + ": " + health.reason;
}

// How it ended, for programs.
int print_outcome(bool done, const std::string& message) {
    JsonWriter text;
    text.object([&] {
        text.member("done", done);
        text.member("message", message);
    });
    print_json(text.take_line());
    return done ? kExitDone : kExitFailed;
}

int fail_with(const char* program, bool json, const std::string& message) {
    return json ? print_outcome(false, message) : fail(program, message);
}

void declare_json(OptionSet& set, bool& json) {
    set.toggle({.name = "json", .help = "print the result as JSON", .in_file = false}, json);
}

// What is printed while a command does its work: each line with the time since it began. With `json` only how it ended.
class Story {
public:
    Story(InstanceClient& client, const char* program, bool json)
        : client_{client}, program_{program}, json_{json}, begun_{client.clock().steady()} {}

    // Only where it is another one than before.
    void state(const std::string& text) {
        if (text != state_) tell(text);
        state_ = text;
    }
    void tell(const std::string& text) {
        if (json_) return;
        Screen screen;
        char since[32];
        std::snprintf(since, sizeof since, "+%.1f s  ", to_ms(elapsed()) / 1000);
        screen.line(clock_text(client_.clock().now(), client_.clock().now()) + "  " + since + text);
        print_text(screen.text(false));
    }
    // The exit codes.
    int done(const std::string& text) {
        tell("done: " + text);
        return json_ ? print_outcome(true, text) : kExitDone;
    }
    [[nodiscard]] int failed(const std::string& why) const { return fail_with(program_, json_, why); }
    [[nodiscard]] Duration elapsed() const { return client_.clock().steady() - begun_; }

private:
    InstanceClient& client_;
    const char* program_;
    bool json_;
    SteadyTime begun_;
    std::string state_;
};

// Why it takes so long, as far as the instance knows.
std::string unfinished(InstanceClient& client, const std::string& last, Duration waited) {
    std::string text = "the handover did not finish within " + format_duration(waited) + "; " + last;
    const auto body = client.get("/status", kHealthLimit);
    const auto status = body ? parse_status(body.value()) : Result<InstanceStatus>{body.error()};
    const std::string other =
        status ? text_in(part(part(status.value().all, "peer"), "last_poll"), "sentence") : status.error().message;
    if (!other.empty()) text += "; " + other;
    return text + ". It may still finish; follow it with `holdfast status --watch`";
}

int wait_for(InstanceClient& client, Story& story, const HealthDocument& before, bool goes_on_duty, Duration wait) {
    std::string last = state_of(before);
    while (story.elapsed() < wait) {
        const auto health = client.health(kHealthLimit);
        last = health ? state_of(health.value()) : health.error().message;
        const Handover handover = health ? judge_handover(before, health.value(), goes_on_duty) : Handover::kUnderWay;
        story.state(last);
        if (handover == Handover::kDone) {
            return story.done(health.value().instance + (goes_on_duty ? " is on duty" : " is off duty"));
        }
        if (handover == Handover::kGivenUp) return story.failed("the handover was abandoned: " + last);
        client.sleep(kPollPause);
    }
    return story.failed(unfinished(client, last, wait));
}

// False also if the status cannot be read, or is from a version without this field.
bool reports_no_ready_standby(InstanceClient& client, Duration limit) {
    const auto body = client.get("/status", limit);
    if (!body) return false;
    const auto status = parse_object(body.value());
    return status && status.value().isMember("other") && !bool_in(part(status.value(), "other"), "ready");
}

// The primary learns from heartbeats at the protectors that the secondary is ready, about a second after the secondary reports
// it. It refuses a failover until then.
void wait_for_ready_standby(InstanceClient& client, Story& story, Duration limit) {
    for (Duration spent = story.elapsed(); spent < limit; spent = story.elapsed()) {
        if (!reports_no_ready_standby(client, limit - spent)) return;
        story.state("waiting for the secondary to be ready");
        client.sleep(kPollPause);
    }
}

int run_handover(const Typed& typed, const Words& words) {
    InstanceOptions options;
    bool force = false;
    bool json = false;
    Duration wait = std::chrono::seconds{30};
    OptionSet set{typed.program, typed.summary,
                  std::string{"Example:\n  "} + typed.program +
                      "\n\nExit codes: 0 duty was handed over, 1 refused, abandoned or timed out, 2 usage error.\n"};
    options.declare(set);
    set.toggle({.name = "force", .help = typed.force_help, .in_file = false}, force);
    set.duration({.name = "wait", .help = "how long to wait for the handover to finish"}, wait, Duration{}, kWaitMax);
    declare_json(set, json);
    std::vector<InstanceAddress> addresses;
    if (const auto code = read_instance_words(set, typed.program, words, options, addresses)) return *code;
    InstanceClient client{addresses.front()};
    Story story{client, typed.program, json};
    const auto before = client.health(kAskLimit);
    if (!before) return story.failed(before.error().message);
    story.state(state_of(before.value()));
    const healthcheck::Command command = force ? typed.by_force : typed.command;
    if (command == healthcheck::Command::kFailover && before.value().role == "primary" && before.value().on_duty) {
        wait_for_ready_standby(client, story, std::min(wait / 2, kHeartbeatWait));
    }
    const auto said = client.command({command}, kAskLimit);
    if (!said) return story.failed(said.error().message);
    story.tell(said.value());
    if (wait == Duration::zero()) return json ? print_outcome(true, said.value()) : kExitDone;
    return wait_for(client, story, before.value(), before.value().role == typed.to_role, wait);
}

int print_response(const char* program, bool json, const Result<std::string>& said) {
    if (!said) return fail_with(program, json, said.error().message);
    if (json) return print_outcome(true, said.value());
    Screen screen;
    screen.line(said.value());
    print_text(screen.text(false));
    return kExitDone;
}

// Shows what would be accepted, and asks. Returns the body of the request that accepts exactly that.
Result<std::string> confirm_branch(InstanceClient& client, const Prompter& prompter) {
    HOLDFAST_TRY(const std::string body, client.get(std::string{healthcheck::route::kAcceptBranch.path}, kAskLimit));
    HOLDFAST_TRY(const Json::Value offer, parse_object(body));
    Screen screen;
    for (const auto line : std::views::split(text_in(offer, "message"), '\n')) screen.line(std::string{std::from_range, line});
    screen.line("If this branch is invalid, the validators can lose most of their stake. Attestations cannot be taken back.");
    print_text(screen.text(false));
    HOLDFAST_TRY(const bool agreed, prompter.agree("Accept this branch?", false));
    if (!agreed) return failure(ErrorCode::kCancelled, "nothing was accepted");
    JsonWriter request;
    request.object([&] { request.member("head", text_in(offer, "head")); });
    return request.take();
}

int run_switch(const char* program, const char* summary, healthcheck::Command command, const Words& words) {
    InstanceOptions options;
    const bool pause = command == healthcheck::Command::kPause;
    Duration limit{};
    bool json = false;
    OptionSet set{program, summary,
                  std::string{"Example:\n  "} + program + (pause ? " --for 2h" : "") +
                      "\n\nExit codes: 0 done, 1 refused or failed, 2 usage error.\n"};
    options.declare(set);
    if (pause) {
        set.duration(
            {.name = "for", .help = "resume automatically after this time", .standard = "until resume", .in_file = false},
            limit, std::chrono::seconds{1}, healthcheck::kPauseMax);
    }
    declare_json(set, json);
    std::vector<InstanceAddress> addresses;
    if (const auto code = read_instance_words(set, program, words, options, addresses)) return *code;
    InstanceClient client{addresses.front()};
    const auto said = client.command({command, limit > Duration{} ? std::optional{limit} : std::nullopt}, kAskLimit);
    return print_response(program, json, said);
}

}  // namespace

std::vector<Command> instance_commands() {
    return {{"status", "show whether duties are done and failover is ready, and what to do", run_status},
            {"validators", "list the validators: status, balance, addresses and next duty", run_validators},
            {"failover", "hand duty over to the secondary", run_failover},
            {"failback", "hand duty back to the primary", run_failback},
            {"pause", "suspend automatic failover and failback", run_pause},
            {"resume", "re-enable automatic failover and failback", run_resume},
            {"accept-branch", "end an instance's hold in a chain split, if its branch is the valid one", run_accept_branch},
            {"drill", "rehearse duties on the secondary without signing, and compare with the primary", run_drill},
            {"report", "show the validators' earnings, compared with the network average", run_report}};
}

Handover judge_handover(const HealthDocument& before, const HealthDocument& now, bool goes_on_duty) {
    if (goes_on_duty) return now.on_duty && now.state == "on_duty" ? Handover::kDone : Handover::kUnderWay;
    const bool off = now.state == "standby" || now.state == "fenced";
    if (off && !now.on_duty) return Handover::kDone;
    // On duty anew: it had drained, nobody came, and it went on.
    const bool again = now.on_duty && now.state == "on_duty" && before.state == "on_duty" && now.since != before.since;
    return again ? Handover::kGivenUp : Handover::kUnderWay;
}

int run_failover(const Words& words) {
    return run_handover({"holdfast failover", "hand duty over to the secondary at the end of a slot, without missing a duty",
                         healthcheck::Command::kFailover, healthcheck::Command::kForceFailover,
                         "make the secondary take over immediately, without asking the primary", "secondary"},
                        words);
}

int run_failback(const Words& words) {
    return run_handover({"holdfast failback", "hand duty back to the primary at the end of a slot, without missing a duty",
                         healthcheck::Command::kFailback, healthcheck::Command::kForceFailback,
                         "make the primary take over immediately, without asking the secondary", "primary"},
                        words);
}

int run_pause(const Words& words) {
    return run_switch("holdfast pause", "suspend automatic failover and failback until `holdfast resume`",
                      healthcheck::Command::kPause, words);
}

int run_resume(const Words& words) {
    return run_switch("holdfast resume", "re-enable automatic failover and failback", healthcheck::Command::kResume, words);
}

int run_accept_branch(const Words& words) {
    constexpr const char* kName = "holdfast accept-branch";
    InstanceOptions options;
    bool json = false;
    OptionSet set{
        kName, "end an instance's hold in a chain split, if its branch is the valid one",
        "Validators that attest on an invalid branch can be locked out of the valid one, and lose most of their\n"
        "stake. On a terminal, the command shows the beacon nodes, their branch and the loss, and asks. It applies to one\n"
        "instance, until both share a newer block. The hold returns if that instance leaves the accepted branch.\n\n"
        "Example:\n  holdfast accept-branch\n\nExit codes: 0 done, 1 no hold or failed, 2 usage error.\n"};
    options.declare(set);
    bool yes = false;
    set.toggle({.name = "yes", .help = "do not ask for confirmation", .in_file = false}, yes);
    declare_json(set, json);
    std::vector<InstanceAddress> addresses;
    if (const auto code = read_instance_words(set, kName, words, options, addresses)) return *code;
    InstanceClient client{addresses.front()};
    const Prompter prompter{!yes && !json};
    const Result<std::string> request = prompter.possible() ? confirm_branch(client, prompter) : std::string{"{}"};
    if (!request) return print_response(kName, json, request);
    return print_response(kName, json,
                          client.command_at(std::string{healthcheck::route::kAcceptBranch.path}, request.value(), kAskLimit));
}

}  // namespace holdfast::cli
