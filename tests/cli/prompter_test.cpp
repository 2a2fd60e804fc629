// Goal: input typed before a prompt appears is accepted, and a password is never echoed.
#include "cli/prompter.hpp"

#include <gtest/gtest.h>
#include <pty.h>
#include <termios.h>
#include <unistd.h>

#include <array>
#include <condition_variable>
#include <mutex>
#include <string_view>
#include <thread>

namespace holdfast::cli {
namespace {

using std::chrono::seconds;

// A terminal in place of this process's standard input.
class PrompterTest : public ::testing::Test {
protected:
    int typist{-1};

    void SetUp() override {
        int terminal = -1;
        ASSERT_EQ(0, ::openpty(&typist, &terminal, nullptr, nullptr, nullptr));
        before_ = ::dup(STDIN_FILENO);
        ASSERT_EQ(STDIN_FILENO, ::dup2(terminal, STDIN_FILENO));
        ::close(terminal);
    }
    void TearDown() override {
        ::dup2(before_, STDIN_FILENO);
        ::close(before_);
        ::close(typist);
    }
    void type(std::string_view text) const {
        ASSERT_EQ(static_cast<ssize_t>(text.size()), ::write(typist, text.data(), text.size()));
    }

    // Whether terminal echo is on.
    [[nodiscard]] bool echo_enabled() const {
        termios settings{};
        return ::tcgetattr(typist, &settings) == 0 && (settings.c_lflag & ECHO) != 0;
    }

private:
    int before_{-1};
};

TEST_F(PrompterTest, APasswordTypedAheadIsAccepted) {
    type("first\nsecond\n");
    std::mutex mutex;
    std::condition_variable_any ended;
    // If the pending input were discarded, the prompt would block forever; this thread unblocks it.
    const std::jthread watchdog{[&](const std::stop_token& stop) {
        std::unique_lock lock{mutex};
        ended.wait_for(lock, stop, seconds{10}, [] { return false; });
        if (!stop.stop_requested()) type("too late\ntoo late\n");
    }};
    const Prompter prompter{true};
    const Result<std::string> first = prompter.ask_secret("Password");
    const Result<std::string> second = prompter.ask_secret("Once more");
    ASSERT_TRUE(first && second);
    EXPECT_EQ("first", first.value());
    EXPECT_EQ("second", second.value());
}

TEST_F(PrompterTest, APasswordIsNotEchoed) {
    std::string shown;
    std::jthread user{[this] {
        for (int polls = 0; echo_enabled() && polls < 10'000'000; ++polls) std::this_thread::yield();
        type("secret\n");
    }};
    ASSERT_TRUE(Prompter{true}.ask_secret("Password"));
    user.join();
    type("seen\n");
    std::array<char, 100> buffer{};
    while (!shown.contains("seen")) {
        const ssize_t count = ::read(typist, buffer.data(), buffer.size());
        ASSERT_GT(count, 0);
        shown.append(buffer.data(), static_cast<std::size_t>(count));
    }
    EXPECT_EQ(std::string::npos, shown.find("secret"));
}

}  // namespace
}  // namespace holdfast::cli
