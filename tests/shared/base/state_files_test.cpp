// Goal: a disk that fails or hangs holds up nobody, shows in the state, and gets the latest content once it works. Method: real
// threads and files, and a clock that the test advances.
#include "shared/base/state_files.hpp"

#include <gtest/gtest.h>

#include <atomic>
#include <boost/asio/executor_work_guard.hpp>
#include <filesystem>
#include <future>
#include <optional>
#include <vector>

#include "shared/base/file.hpp"
#include "shared/base/task_group.hpp"
#include "shared/base/virtual_clock.hpp"
#include "tests/protector/temporary_directory.hpp"

namespace holdfast {
namespace {

using namespace std::chrono_literals;

class StateFilesTest : public testing::Test {
protected:
    using Outcome = std::optional<Result<void>>;

    protector::TemporaryDirectory directory;
    boost::asio::io_context io;
    VirtualTime time{io, WallTime{1'800'000'000s}};
    VirtualClock clock{time};
    std::optional<StateFiles> files{std::in_place, io.get_executor(), clock};
    StateFile file{*files, directory / "state"};
    TaskGroup tasks{io.get_executor()};
    std::promise<void> recovery;

    void TearDown() override {
        tasks.cancel();
        time.advance(1ms);
    }
    void run_until(const std::function<bool()>& done) {
        const auto work = boost::asio::make_work_guard(io);
        io.restart();
        while (!done()) io.run_one();
    }
    void settle() {
        run_until([this] { return files->writer().idle(); });
    }
    // Until `recovery` is set.
    void hang() {
        files->store("hung", [recovered = recovery.get_future().share()]() -> Result<void> {
            recovered.wait();
            return success();
        });
    }
    void watch() {
        tasks.spawn("watch", files->watch(directory / ".", 10s));
        time.advance(1ms);
        settle();
    }
    void advance(Duration by) {
        for (const SteadyTime end = clock.steady() + by; clock.steady() < end; settle()) time.advance(1s);
    }
    static Task<void> keep(Task<Result<void>> task, Outcome& outcome) { outcome = co_await std::move(task); }
    [[nodiscard]] std::string content() const {
        const Result<std::string> text = read_file(file.path(), 100);
        return text ? text.value() : "missing";
    }
};

TEST_F(StateFilesTest, OnlyTheLatestOfTheQueuedContentsIsWritten) {
    hang();
    const auto renders = std::make_shared<std::atomic<int>>(0);
    for (const char* text : {"first", "second", "third"}) {
        file.store([renders, text] {
            ++*renders;
            return std::string{text};
        });
    }
    Outcome flushed;
    tasks.spawn("flush", keep(file.flush(SteadyTime::max()), flushed));
    recovery.set_value();
    run_until([&] { return flushed.has_value(); });
    EXPECT_TRUE(*flushed);
    EXPECT_EQ(content(), "third");
    EXPECT_EQ(*renders, 1);
}

TEST_F(StateFilesTest, ContentStoredDuringAWrite_FollowsIt) {
    file.store("first");
    file.store("second");
    settle();
    EXPECT_EQ(content(), "second");
    file.remove();
    settle();
    EXPECT_EQ(content(), "missing");
}

TEST_F(StateFilesTest, AFailedWrite_IsTheStateUntilItsRepetitionSucceeds) {
    watch();
    file = {*files, directory / "later/state"};
    file.store("content");
    Outcome flushed;
    tasks.spawn("flush", keep(file.flush(SteadyTime::max()), flushed));
    run_until([&] { return flushed.has_value(); });
    EXPECT_FALSE(*flushed);
    advance(30s);
    EXPECT_EQ(files->state().fault, DiskFault::kFull);
    std::filesystem::create_directory(directory / "later");
    advance(6s);
    EXPECT_EQ(content(), "content");
    EXPECT_EQ(files->state().fault, DiskFault::kNone);
}

TEST_F(StateFilesTest, AnIdleProgram_NoticesThatItsDirectoryCannotBeWritten) {
    watch();
    EXPECT_EQ(files->state().fault, DiskFault::kNone);
    EXPECT_TRUE(std::filesystem::is_empty(directory / "."));
    std::filesystem::remove(std::filesystem::canonical(directory / "."));
    advance(15s);
    EXPECT_EQ(files->state().fault, DiskFault::kReadOnly);
}

TEST_F(StateFilesTest, AHungWrite_IsSlowUntilAnotherIsInTime) {
    watch();
    hang();
    time.advance(4s);
    EXPECT_EQ(files->state().fault, DiskFault::kNone);
    time.advance(2s);
    EXPECT_EQ(files->state().fault, DiskFault::kSlow);
    recovery.set_value();
    settle();
    EXPECT_EQ(files->state().fault, DiskFault::kSlow);
    advance(6s);
    EXPECT_EQ(files->state().fault, DiskFault::kNone);
}

TEST_F(StateFilesTest, WaitsEndWhileTheDiskHangs_AndRefusedWorkIsNeverDone) {
    hang();
    file.store("content");
    const auto done = std::make_shared<std::atomic<bool>>(false);
    auto work = [done]() -> Result<void> {
        *done = true;
        return success();
    };
    Outcome flushed;
    Outcome changed;
    tasks.spawn("flush", keep(file.flush(clock.steady() + 2s), flushed));
    tasks.spawn("change", keep(files->writer().try_run(work), changed));
    time.advance(3s);
    ASSERT_TRUE(flushed && !*flushed);
    EXPECT_EQ(flushed->error().code, ErrorCode::kTimeout);
    EXPECT_FALSE(changed);
    time.advance(FileThread::kHungAfter);
    ASSERT_TRUE(changed && !*changed);
    recovery.set_value();
    settle();
    EXPECT_FALSE(*done);
    EXPECT_EQ(content(), "content");
}

TEST_F(StateFilesTest, ReadsAndTheExitDoNotWaitForAHungWrite) {
    hang();
    Outcome read;
    tasks.spawn("read", keep(files->reader().run([]() -> Result<void> { return success(); }), read));
    run_until([&] { return read.has_value(); });
    tasks.spawn("finish", files->finish(clock.steady() + 2s));
    time.advance(3s);
    EXPECT_EQ(tasks.size(), 0U);
    files.reset();
    recovery.set_value();
}

TEST_F(StateFilesTest, ManySteps_LetOtherFilesPass_AndStopAtAFailure) {
    hang();
    const auto seen = std::make_shared<std::vector<bool>>();
    auto step = [seen, path = file.path()](std::size_t index) -> Result<void> {
        seen->push_back(std::filesystem::exists(path));
        if (index == 2) return failure(ErrorCode::kIo, "no space");
        return success();
    };
    Outcome outcome;
    tasks.spawn("steps", keep(files->writer().try_each(5, step), outcome));
    time.advance(1ms);
    file.store("content");
    recovery.set_value();
    run_until([&] { return outcome.has_value(); });
    EXPECT_FALSE(*outcome);
    EXPECT_EQ(*seen, (std::vector{false, true, true}));
}

}  // namespace
}  // namespace holdfast
