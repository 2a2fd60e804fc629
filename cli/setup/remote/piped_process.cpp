#include "cli/setup/remote/piped_process.hpp"

#include <sys/prctl.h>
#include <sys/socket.h>
#include <sys/wait.h>
#include <unistd.h>

#include <array>
#include <cerrno>
#include <csignal>
#include <cstdio>
#include <system_error>
#include <utility>

#include "cli/command.hpp"

namespace holdfast::cli {

namespace {

constexpr std::size_t kPipedLineBytesMax = 1U << 16U;
constexpr int kExitNotExecuted = 127;

Error process_start_error() {
    return failure(ErrorCode::kIo, "cannot start a process: " + std::generic_category().message(errno));
}

}  // namespace

Result<std::unique_ptr<PipedProcess>> PipedProcess::start(const std::function<int()>& body) {
    auto child = std::make_unique<PipedProcess>();
    std::array<int, 2> input{-1, -1};
    std::array<int, 2> output{-1, -1};
    const bool connected = ::socketpair(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0, input.data()) == 0 &&
                           ::socketpair(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0, output.data()) == 0;
    child->input_ = input[0];
    child->output_ = output[0];
    std::fflush(nullptr);
    if (connected) child->process_ = ::fork();
    if (child->process_ == 0) {
        DeferredInterrupt::forget_inherited();
        static_cast<void>(std::signal(SIGTERM, SIG_DFL));
        ::prctl(PR_SET_PDEATHSIG, SIGTERM);
        ::dup2(input[1], STDIN_FILENO);
        ::dup2(output[1], STDOUT_FILENO);
        ::dup2(output[1], STDERR_FILENO);
        const int code = body();
        std::fflush(nullptr);
        ::_exit(code);
    }
    Error error = process_start_error();
    ::close(input[1]);
    ::close(output[1]);
    if (child->process_ < 0) return error;
    return child;
}

Result<std::unique_ptr<PipedProcess>> PipedProcess::call(const std::function<int()>& body) {
    return start([&body] {
        ::setpgid(0, 0);
        return body();
    });
}

Result<std::unique_ptr<PipedProcess>> PipedProcess::execute(Argv argv) {
    return start([&argv] {
        ::execvp(argv.front().c_str(), c_strings(argv).data());
        print_line("cannot start " + argv.front() + ": " + std::generic_category().message(errno));
        return kExitNotExecuted;
    });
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
    if (unfinished_line_.find(prompt) == std::string::npos) return false;
    unfinished_line_.clear();
    return true;
}

}  // namespace holdfast::cli
