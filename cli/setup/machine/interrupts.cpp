#include "cli/setup/machine/interrupts.hpp"

#include <fcntl.h>
#include <unistd.h>

#include <array>
#include <csignal>

namespace holdfast::cli {

namespace {

constexpr std::array kInterruptSignals{SIGINT, SIGTERM, SIGHUP};

struct InterruptState {
    volatile std::sig_atomic_t recorded{0};  // the signal's number
    bool reported{false};
    int depth{0};
    std::array<void (*)(int), kInterruptSignals.size()> previous{};
};
// NOLINTNEXTLINE(cppcoreguidelines-avoid-non-const-global-variables): a signal handler has no other state
InterruptState interrupt_state;

void record_interrupt(int number) { interrupt_state.recorded = number; }

void restore_interrupt_handlers() {
    for (std::size_t i = 0; i < kInterruptSignals.size(); ++i)
        static_cast<void>(std::signal(kInterruptSignals.at(i), interrupt_state.previous.at(i)));
}

}  // namespace

void survive_lost_terminal() {
    static_cast<void>(std::signal(SIGHUP, SIG_IGN));
    // Otherwise the next file or socket would get the number of a closed stream, and with it this command's output.
    for (const int stream : {STDIN_FILENO, STDOUT_FILENO, STDERR_FILENO}) {
        if (::fcntl(stream, F_GETFD) < 0) static_cast<void>(::open("/dev/null", O_RDWR));
    }
}

DeferredInterrupt::DeferredInterrupt() {
    if (interrupt_state.depth++ > 0) return;
    for (std::size_t i = 0; i < kInterruptSignals.size(); ++i) {
        struct sigaction before {};
        ::sigaction(kInterruptSignals.at(i), nullptr, &before);
        interrupt_state.previous.at(i) = before.sa_handler;
        if (before.sa_handler != SIG_IGN) static_cast<void>(std::signal(kInterruptSignals.at(i), record_interrupt));
    }
}

DeferredInterrupt::~DeferredInterrupt() {
    if (--interrupt_state.depth > 0) return;
    restore_interrupt_handlers();
    if (interrupt_state.recorded != 0 && !interrupt_state.reported) static_cast<void>(std::raise(interrupt_state.recorded));
}

Result<void> DeferredInterrupt::check() {
    if (interrupt_state.recorded == 0) return success();
    interrupt_state.reported = true;
    return failure(ErrorCode::kCancelled, "interrupted");
}

void DeferredInterrupt::forget_inherited() {
    if (interrupt_state.depth > 0) restore_interrupt_handlers();
    interrupt_state.depth = 0;
    interrupt_state.recorded = 0;
    interrupt_state.reported = false;
}

}  // namespace holdfast::cli
