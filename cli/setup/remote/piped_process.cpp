#include "cli/setup/remote/piped_process.hpp"

#include <sys/socket.h>
#include <sys/wait.h>
#include <unistd.h>

#include <array>
#include <cerrno>
#include <csignal>
#include <system_error>
#include <utility>

namespace holdfast::cli {

namespace {

constexpr std::size_t kPipedLineBytesMax = 1U << 16U;

void set_piped_signal_actions() {
    DeferredInterrupt::forget_inherited();
    static_cast<void>(std::signal(SIGTERM, SIG_DFL));
}

}  // namespace

Result<std::unique_ptr<PipedProcess>> PipedProcess::start(const std::function<Result<pid_t>(SpawnOptions)>& spawn) {
    auto child = std::make_unique<PipedProcess>();
    std::array<int, 2> input{-1, -1};
    std::array<int, 2> output{-1, -1};
    const bool connected = ::socketpair(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0, input.data()) == 0 &&
                           ::socketpair(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0, output.data()) == 0;
    child->input_ = input[0];
    child->output_ = output[0];
    const SpawnOptions options{.input = input[1],
                               .output = output[1],
                               .errors = output[1],
                               .parent_death_signal = SIGTERM,
                               .set_signal_actions = set_piped_signal_actions};
    const Result<pid_t> process =
        connected ? spawn(options)
                  : failure(ErrorCode::kIo, "cannot start a process: " + std::generic_category().message(errno));
    ::close(input[1]);
    ::close(output[1]);
    HOLDFAST_TRY(child->process_, process);
    return child;
}

Result<std::unique_ptr<PipedProcess>> PipedProcess::call(const std::function<int()>& body) {
    return start([&body](SpawnOptions options) {
        options.group = ProcessGroup::kNew;
        return spawn_function(body, options);
    });
}

Result<std::unique_ptr<PipedProcess>> PipedProcess::execute(Argv argv) {
    return start([&argv](const SpawnOptions& options) { return spawn_program(std::move(argv), options); });
}

PipedProcess::~PipedProcess() {
    ::close(input_);
    ::close(output_);
    if (process_ <= 0 || exit_code_) return;
    if (::kill(-process_, SIGTERM) != 0) ::kill(process_, SIGTERM);
    while (::waitpid(process_, nullptr, 0) < 0 && errno == EINTR) {
    }
}

void PipedProcess::close_input() const { ::shutdown(input_, SHUT_WR); }

std::vector<std::string> PipedProcess::exchange() {
    if (exit_code_) return {};
    if (int status = 0; ::waitpid(process_, &status, WNOHANG) == process_)
        exit_code_ = WIFEXITED(status) ? WEXITSTATUS(status) : 128 + WTERMSIG(status);
    const ssize_t sent = unsent_.empty() ? 0 : ::send(input_, unsent_.data(), unsent_.size(), MSG_DONTWAIT | MSG_NOSIGNAL);
    if (sent > 0) unsent_.erase(0, static_cast<std::size_t>(sent));

    std::string received(kPipedLineBytesMax, '\0');
    const ssize_t size = ::recv(output_, received.data(), received.size(), MSG_DONTWAIT);
    received.resize(size > 0 ? static_cast<std::size_t>(size) : 0);
    if (exit_code_) received += '\n';
    std::vector<std::string> lines;
    for (const char c : received) {
        if (c != '\n' && c != '\r') {
            if (unfinished_line_.size() < kPipedLineBytesMax) unfinished_line_ += c;
        } else if (!unfinished_line_.empty()) {
            lines.push_back(std::exchange(unfinished_line_, {}));
        }
    }
    return lines;
}

bool PipedProcess::take_prompt(std::string_view prompt) {
    if (!unfinished_line_.contains(prompt)) return false;
    unfinished_line_.clear();
    return true;
}

}  // namespace holdfast::cli
