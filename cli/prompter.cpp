#include "cli/prompter.hpp"
#include "shared/base/output.hpp"

#include <poll.h>
#include <termios.h>
#include <unistd.h>

#include <iostream>

namespace holdfast::cli {

namespace {

Error no_input_error() { return failure(ErrorCode::kCancelled, "no input; nothing more was done"); }

// Prompts go to standard error, so that standard output stays parseable.
void put(const std::string& text) { print_error_text(text); }

// Does not repeat the answer, which may be a pasted secret.
Result<bool> parse_yes_or_no(const std::string& answer) {
    if (answer == "yes" || answer == "y" || answer == "Yes" || answer == "Y") return true;
    if (answer == "no" || answer == "n" || answer == "No" || answer == "N") return false;
    return failure(ErrorCode::kInvalidArgument, "enter yes or no");
}

// Disables terminal echo for its lifetime. Pending input is kept, because users type ahead.
class EchoGuard {
public:
    EchoGuard() {
        if (::tcgetattr(STDIN_FILENO, &before_) != 0) return;
        termios silent = before_;
        silent.c_lflag &= ~static_cast<tcflag_t>(ECHO);
        changed_ = ::tcsetattr(STDIN_FILENO, TCSADRAIN, &silent) == 0;
    }
    EchoGuard(const EchoGuard&) = delete;
    EchoGuard& operator=(const EchoGuard&) = delete;
    ~EchoGuard() {
        if (changed_) ::tcsetattr(STDIN_FILENO, TCSADRAIN, &before_);
    }

private:
    termios before_{};
    bool changed_{false};
};

}  // namespace

Prompter::Prompter(bool allowed) : possible_{allowed && ::isatty(STDIN_FILENO) == 1} {}

std::optional<std::string> Prompter::read_line() {
    std::string line;
    if (!std::getline(std::cin, line)) return std::nullopt;
    const std::size_t first = line.find_first_not_of(" \t\r");
    if (first == std::string::npos) return std::string{};
    return line.substr(first, line.find_last_not_of(" \t\r") - first + 1);
}

Result<std::string> Prompter::ask(const std::string& question, const std::string& default_value,
                                  const std::function<Result<void>(const std::string&)>& accept_input) const {
    const std::string asked = question + (default_value.empty() ? "" : " [" + default_value + "]") + ": ";
    while (possible_) {
        put(asked);
        std::optional<std::string> answer = read_line();
        if (!answer) break;
        if (answer->empty()) *answer = default_value;
        const Result<void> accepted = accept_input(*answer);
        if (accepted) return std::move(*answer);
        put("  " + accepted.error().message + "\n");
    }
    return no_input_error();
}

Result<std::string> Prompter::ask_secret(const std::string& question) const {
    if (!possible_) return no_input_error();
    std::string secret;
    bool read = false;
    {
        const EchoGuard echo_guard;
        put(question + ": ");
        read = static_cast<bool>(std::getline(std::cin, secret));
    }
    put("\n");
    if (!read) return no_input_error();
    return secret;
}

Result<bool> Prompter::agree(const std::string& question, bool by_default) const {
    bool yes = true;
    const auto accept_input = [&yes](const std::string& answer) -> Result<void> {
        HOLDFAST_TRY(const bool parsed, parse_yes_or_no(answer));
        yes = parsed;
        return success();
    };
    HOLDFAST_TRY(ask(question, by_default ? "yes" : "no", accept_input));
    return yes;
}

bool Prompter::offer(const std::string& question, Duration limit) const {
    if (!possible_) return false;
    const auto seconds = std::chrono::duration_cast<std::chrono::seconds>(limit).count();
    const auto milliseconds = static_cast<int>(std::chrono::duration_cast<std::chrono::milliseconds>(limit).count());
    while (true) {
        put(question + " (skipped after " + std::to_string(seconds) + " s) [yes]: ");
        pollfd input{STDIN_FILENO, POLLIN, 0};
        const std::optional<std::string> answer = ::poll(&input, 1, milliseconds) > 0 ? read_line() : std::nullopt;
        if (!answer) {
            put("\n");
            return false;
        }
        const Result<bool> yes = parse_yes_or_no(answer->empty() ? "yes" : *answer);
        if (yes) return yes.value();
        put("  " + yes.error().message + "\n");
    }
}

Result<void> confirm_by_typing(const std::string& word, bool yes, const std::string& what) {
    if (yes) return success();
    const Prompter prompter{true};
    if (!prompter.possible())
        return failure(ErrorCode::kCancelled, "confirmation needs a terminal; use --yes to skip it. Nothing was done");
    const auto accept_input = [](const std::string&) -> Result<void> { return success(); };
    HOLDFAST_TRY(const std::string typed, prompter.ask("Type " + word + " to " + what, "", accept_input));
    if (typed == word) return success();
    return failure(ErrorCode::kCancelled, "'" + typed + "' is not '" + word + "': nothing was done");
}

}  // namespace holdfast::cli
