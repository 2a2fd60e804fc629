// Goal: a log that is blocked or fails holds up nobody, and what it loses is counted. Nothing is lost when the process ends.
#include "shared/base/log_queue.hpp"

#include <fcntl.h>
#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <unistd.h>

#include <array>
#include <cstdlib>

#include "shared/base/file.hpp"
#include "shared/base/log_fields.hpp"
#include "shared/base/log_format.hpp"
#include "shared/base/output.hpp"
#include "shared/base/service_process.hpp"
#include "tests/protector/temporary_directory.hpp"

namespace holdfast {
namespace {

using namespace std::chrono_literals;

constexpr Duration kAmpleTime = 60s;

// A pipe that is full until it is read.
class FullPipe {
public:
    FullPipe() {
        EXPECT_EQ(::pipe(ends_.data()), 0);
        const std::string filler(static_cast<std::size_t>(::fcntl(input(), F_GETPIPE_SZ)), '.');
        EXPECT_EQ(::write(input(), filler.data(), filler.size()), static_cast<ssize_t>(filler.size()));
    }
    ~FullPipe() {
        for (const int end : ends_) ::close(end);
    }
    [[nodiscard]] int input() const { return ends_[1]; }
    // Without the filler.
    [[nodiscard]] std::string read_until(std::string_view end) const {
        std::string text;
        for (char next = 0; !text.ends_with(end) && ::read(ends_[0], &next, 1) == 1;) {
            if (next != '.') text += next;
        }
        return text;
    }

private:
    std::array<int, 2> ends_{};
};

TEST(LogQueue, ABlockedLog_DropsTheNewestLines_AndSaysHowMany) {
    const FullPipe pipe;
    LogQueue queue{
        {.bytes_max = 4, .describe_dropped = [](std::uint64_t count) { return std::to_string(count) + " dropped"; }}};
    queue.push(pipe.input(), "a\n");
    while (queue.problem({}).empty()) EXPECT_FALSE(queue.flush(1ms));
    for (const char* line : {"b\n", "c\n", "d\n", "e\n", "f\n"}) queue.push(pipe.input(), line);
    EXPECT_EQ(queue.dropped(), 3U);
    EXPECT_EQ(pipe.read_until("dropped"), "a\nb\nc\n3 dropped");
    EXPECT_TRUE(queue.flush(kAmpleTime));
    EXPECT_EQ(queue.problem({}), "");
}

TEST(LogQueue, AFailedWrite_CountsAsDropped) {
    const int full = ::open("/dev/full", O_WRONLY | O_CLOEXEC);
    LogQueue queue{{}};
    queue.push(full, "line\n");
    EXPECT_TRUE(queue.flush(kAmpleTime));
    EXPECT_EQ(queue.dropped(), 1U);
    EXPECT_THAT(queue.problem(kAmpleTime), testing::HasSubstr("No space left"));
    ::close(full);
}

TEST(LogQueue, AFileOverItsLimit_KeepsItsNewerWholeLines) {
    const protector::TemporaryDirectory directory;
    const int file = ::open((directory / "log").c_str(), O_RDWR | O_CREAT | O_APPEND | O_CLOEXEC, 0600);
    LogQueue queue{{.file_bytes_max = 30}};
    for (int i = 1; i <= 6; ++i) queue.push(file, "line " + std::to_string(i) + "\n");
    EXPECT_TRUE(queue.flush(kAmpleTime));
    EXPECT_EQ(read_file(directory / "log", 100).value(), "line 4\nline 5\nline 6\n");
    ::close(file);
}

void queue_many_lines() {
    begin_service();
    for (int i = 0; i < 1000; ++i) log_warn("line {}", i);
    print_error_text("printed\n");
}

void log_into_a_full_pipe() {
    const FullPipe pipe;
    ::dup2(pipe.input(), STDERR_FILENO);
    queue_many_lines();
    std::exit(0);  // NOLINT(concurrency-mt-unsafe): that is what is tested
}

TEST(LogQueueDeathTest, AnExitOrAbortLosesNoLine_AndKeepsTheOrder) {
    // NOLINTNEXTLINE(concurrency-mt-unsafe): that is what is tested
    EXPECT_EXIT((queue_many_lines(), std::exit(3)), testing::ExitedWithCode(3), "line 999\nprinted\n$");
    EXPECT_EXIT((queue_many_lines(), std::abort()), testing::KilledBySignal(SIGABRT), "line 999\nprinted\n");
}

TEST(LogQueueDeathTest, ABlockedLogDoesNotPreventTheExit) {
    EXPECT_EXIT(log_into_a_full_pipe(), testing::ExitedWithCode(0), "");
}

TEST(LogQueueDeathTest, AStopThatHangsIsEnded) {
    EXPECT_EXIT((begin_service(), limit_exit_time(1ms, 4), ::pause()), testing::ExitedWithCode(4), "check the disk");
}

TEST(LogFields, OnlyTheJsonLogHasThem) {
    const std::array fields{LogField{"slot", std::uint64_t{7}}, LogField{"result", std::string{"done"}},
                            LogField{"validators", std::vector<std::uint64_t>{1, 2}}};
    testing::internal::CaptureStderr();
    log_with_fields(LogLevel::kError, "attested", fields);
    log_format() = LogFormat::kJson;
    log_with_fields(LogLevel::kError, "attested", fields);
    log_format() = LogFormat::kText;
    const std::string log = testing::internal::GetCapturedStderr();
    EXPECT_THAT(log, testing::HasSubstr("error attested\n"));
    EXPECT_THAT(log, testing::EndsWith(R"("msg":"attested","slot":7,"result":"done","validators":[1,2]})"
                                       "\n"));
}

}  // namespace
}  // namespace holdfast
