#include "cli/setup/remote/remote_machine.hpp"

#include <array>
#include <sstream>
#include <utility>

#include "cli/ask.hpp"
#include "cli/command.hpp"
#include "cli/setup/advice.hpp"
#include "cli/setup/remote/receive_protocol.hpp"
#include "cli/setup/remote/ssh_command.hpp"
#include "shared/base/program.hpp"
#include "shared/base/text.hpp"

namespace holdfast::cli {

namespace {

constexpr int kExitOfSshItself = 255;
constexpr int kSshReconnectionsMax = 60;
constexpr Duration kSshReconnectInterval = std::chrono::seconds{10};
constexpr Duration kSshDisconnectLimit = std::chrono::seconds{3};
constexpr Duration kRemoteCheckLimit = std::chrono::minutes{2};
constexpr const char* kSudoPrompt = "holdfast-sudo-password:";

// The only text that a remote shell sees. It is one line in single quotes, which all login shells read alike.
constexpr const char* kReceiverCommand =
    "sh -c 'exec 2>&1; echo; report() { echo holdfast-receive: \"$@\"; }; "
    "program=$(command -v holdfast) || { report missing; exit 1; }; "
    "report version \"$(\"$program\" --version)\"; "
    "\"$program\" setup receive --help | grep -q \"^holdfast setup receive\" || { report unsupported; exit 1; }; "
    "test \"$(id -u)\" = 0 && exec \"$program\" setup receive; "
    "report user \"$(id -un)\"; "
    "exec sudo -S -p holdfast-sudo-password: \"$program\" setup receive'";

// ssh has one exit code for all its failures. Repeating a refused login could get this machine blocked.
bool is_refused_login(const std::string& line) {
    return line.contains("Permission denied") || line.contains("Host key verification");
}

}  // namespace

bool is_older_version(const std::string& one, const std::string& other) {
    const auto numbers_of = [](const std::string& text) {
        std::array<unsigned, 3> numbers{};
        std::istringstream stream{text};
        for (unsigned& number : numbers) (stream >> number).ignore();
        return numbers;
    };
    return numbers_of(one) < numbers_of(other);
}

void print_machine_line(const std::string& machine, const std::string& line) { print_text("[" + machine + "] " + line + "\n"); }

Error RemoteMachine::problem(const std::string& text) const {
    return failure(ErrorCode::kUnavailable, name() + " (" + target_.destination + "): " + text);
}

std::optional<std::string> RemoteMachine::reported(const std::string& name) const {
    const auto found = login_.reports.find(name);
    return found == login_.reports.end() ? std::nullopt : std::optional{found->second};
}

const char* RemoteMachine::state_text() const {
    if (installed_) return "installed";
    return reconnections_ > 0 ? "reconnecting" : "installing";
}

void RemoteMachine::add_field(const std::string& name, const std::string& value) {
    install_fields_ += sender_field(name, value);
}

Result<void> RemoteMachine::open(bool may_prompt) {
    const Result<Argv> argv = ssh_command(target_.destination, kReceiverCommand, may_prompt);
    if (!argv) return problem(argv.error().message);
    HOLDFAST_TRY(auto ssh, PipedProcess::execute(argv.value()));
    login_ = {};
    login_.ssh = std::move(ssh);
    last_contact_ = wall_now();
    return success();
}

Result<void> RemoteMachine::connect(const Prompter& prompter) {
    print_machine_line(name(), "Connecting to " + target_.destination);
    HOLDFAST_TRY(open(prompter.possible()));
    for (Duration waited{}; !reported("checked");) {
        pause_for(kRemotePollInterval);
        // The time that the user takes at a prompt does not count.
        if (reported("version")) waited += kRemotePollInterval;
        if (waited > kRemoteCheckLimit)
            return problem("no response after the login. If sudo asks for more than a password there, work without --ssh");
        HOLDFAST_TRY(read_output(prompter));
        if (login_.ssh->exit_code() == kExitOfSshItself) {
            return problem("ssh failed (" + login_.last_line + "). Make `ssh " + target_.destination +
                           "` work for your user, with a known host key, or give another destination with --ssh-to");
        }
        if (login_.ssh->exit_code()) {
            return problem("cannot run holdfast as root (" + login_.last_line +
                           "). Use --ssh-to to log in as root, or as a user who may run sudo");
        }
    }
    return success();
}

Result<void> RemoteMachine::read_output(const Prompter& prompter) {
    for (const std::string& line : login_.ssh->exchange()) {
        if (const std::size_t start = line.find(kReceiverReport); start != std::string::npos) {
            HOLDFAST_TRY(take_report(line.substr(start + kReceiverReport.size())));
            continue;
        }
        // The sender prints one conclusion for all machines.
        if (line == kNextStepsHeading) login_.hides_output = true;
        if (!login_.hides_output) print_machine_line(name(), line);
        login_.last_line = line;
    }
    if (!reported("ready") && login_.ssh->take_prompt(kSudoPrompt)) return send_password(prompter);
    return success();
}

Result<void> RemoteMachine::take_report(const std::string& report) {
    const std::string kind = report.substr(0, report.find(' '));
    const std::string value = report.size() > kind.size() ? report.substr(kind.size() + 1) : "";
    login_.reports[kind] = value;
    const std::string own{version()};
    const std::string advice =
        "; install the package " + target_.package + " there, of release " + own.substr(0, own.find('+')) + " or later";
    if (kind == "error") return problem(value);
    if (kind == "missing") return problem("Holdfast is not installed" + advice);
    if (kind == "version" && value.empty()) return problem("`holdfast --version` fails" + advice);
    if (kind == "unsupported" || (kind == "version" && is_older_version(value.substr(value.find(' ') + 1), own)))
        return problem(login_.reports["version"] + " is too old" + advice);
    if (kind == "ready") login_.ssh->send(target_.check_fields + sender_field("check", ""));
    return success();
}

Result<void> RemoteMachine::send_password(const Prompter& prompter) {
    const bool was_wrong = std::exchange(login_.sent_password, true);
    if (was_wrong) password_.reset();
    if (!password_) {
        const Result<std::string> typed =
            prompter.ask_secret("sudo password for " + without_controls(login_.reports["user"]) + " on " + target_.destination);
        if (!typed) return problem("sudo needs a password; run this in a terminal, without --yes");
        password_ = typed.value();
    }
    login_.ssh->send(*password_ + "\n");
    return success();
}

Result<void> RemoteMachine::reconnect() {
    if (reconnections_ > kSshReconnectionsMax || is_refused_login(login_.last_line))
        return problem("the connection was lost, and cannot be opened again (" + login_.last_line + ")");
    if (reconnections_ == 0) {
        print_machine_line(name(), "The connection was lost; reconnecting");
    } else if (std::chrono::abs(wall_now() - last_contact_) < kSshReconnectInterval) {
        return success();
    }
    ++reconnections_;
    return open(false);
}

Result<void> RemoteMachine::advance() {
    if (installed_) return success();
    HOLDFAST_TRY(read_output(Prompter{false}));
    if (const std::optional<int> code = login_.ssh->exit_code()) {
        // Ctrl-C ends ssh too.
        HOLDFAST_TRY(DeferredInterrupt::check());
        if (*code == kExitOfSshItself) return reconnect();
        if (*code != 0 || !login_.sent_archive) return problem("the installation failed: " + login_.last_line);
        installed_ = true;
        print_machine_line(name(), "Installed; the archive is deleted");
    } else if (reported("checked") && !std::exchange(login_.sent_archive, true)) {
        reconnections_ = 0;
        login_.ssh->send(install_fields_);
    } else if (login_.sent_archive && std::chrono::abs(wall_now() - last_contact_) >= kSenderHeartbeatInterval) {
        last_contact_ = wall_now();
        login_.ssh->send("\n");
    }
    return success();
}

void RemoteMachine::disconnect() {
    if (!login_.ssh) return;
    login_.ssh->close_input();
    for (Duration waited{}; !login_.ssh->exit_code() && waited < kSshDisconnectLimit; waited += kRemotePollInterval) {
        pause_for(kRemotePollInterval);
        static_cast<void>(login_.ssh->exchange());
    }
    login_.ssh.reset();
}

}  // namespace holdfast::cli
