// Goal: a disk that hangs holds up neither a request nor a stop, and what waits for it is bounded.
#include "instance/earnings/database_thread.hpp"

#include <gtest/gtest.h>

#include <atomic>
#include <boost/asio/executor_work_guard.hpp>
#include <boost/asio/io_context.hpp>
#include <semaphore>

#include "instance/earnings/outcome_queue.hpp"
#include "shared/base/task_group.hpp"
#include "shared/base/virtual_clock.hpp"

namespace holdfast::instance {
namespace {

class DatabaseThreadTest : public testing::Test {
protected:
    struct Disk {
        std::counting_semaphore<> entered{0};
        std::counting_semaphore<> responds{0};
        std::atomic<int> writes{0};
    };

    Task<void> write(std::optional<Duration> limit) {
        auto work = [shared = disk]() -> Result<int> {
            shared->entered.release();
            shared->responds.acquire();
            return ++shared->writes;
        };
        Task<Result<int>> task = limit ? thread->run_within(*limit, std::move(work)) : thread->run(std::move(work));
        Result<int> result = co_await std::move(task);
        if (!limit) place_of_write = result.value();
        results.push_back(std::move(result));
    }
    void hang() {
        tasks.spawn("write", write(std::nullopt));
        time.advance(std::chrono::milliseconds{1});
        disk->entered.acquire();
    }

    boost::asio::io_context io;
    VirtualTime time{io};
    VirtualClock clock{time};
    std::shared_ptr<Disk> disk{std::make_shared<Disk>()};
    std::optional<DatabaseThread> thread{std::in_place, io.get_executor(), clock, 1};
    std::vector<Result<int>> results;
    int place_of_write{0};
    TaskGroup tasks{io.get_executor()};
};

TEST_F(DatabaseThreadTest, AReadTimesOut_AndIsSkippedWhenTheDiskReturns) {
    hang();
    tasks.spawn("read", write(std::chrono::seconds{5}));
    tasks.spawn("write", write(std::nullopt));
    time.advance(std::chrono::seconds{6});
    ASSERT_EQ(results.size(), 1U);
    EXPECT_EQ(results[0].error().code, ErrorCode::kTimeout);
    disk->responds.release(3);
    const auto guard = boost::asio::make_work_guard(io);
    io.restart();
    while (results.size() < 3) io.run_one();
    EXPECT_EQ(disk->writes, 2);
}

TEST_F(DatabaseThreadTest, OnceTheDiskIsKnownToHang_AReadFailsAtOnceAndNamesIt) {
    thread.emplace(io.get_executor(), clock, 1, [] { return DiskState{DiskFault::kSlow, "pending"}; });
    hang();
    time.advance(std::chrono::seconds{6});
    tasks.spawn("read", write(std::chrono::seconds{110}));
    time.advance(std::chrono::milliseconds{1});
    ASSERT_EQ(results.size(), 1U);
    EXPECT_EQ(results[0].error().message, "the disk of this instance is too slow, or hangs: pending");
    disk->responds.release();
    const auto guard = boost::asio::make_work_guard(io);
    io.restart();
    while (results.size() < 2) io.run_one();
}

TEST_F(DatabaseThreadTest, RecordingWaitsForAtMostOneRequest) {
    for (int i = 0; i < 3; ++i) tasks.spawn("read", write(std::chrono::seconds{5}));
    time.advance(std::chrono::milliseconds{1});
    hang();
    disk->responds.release(4);
    const auto guard = boost::asio::make_work_guard(io);
    io.restart();
    while (results.size() < 4) io.run_one();
    EXPECT_EQ(place_of_write, 2);
}

TEST_F(DatabaseThreadTest, AStopDoesNotWaitForTheDisk) {
    hang();
    tasks.cancel();
    time.advance(std::chrono::milliseconds{1});
    EXPECT_EQ(tasks.size(), 0U);
    thread.reset();
    EXPECT_EQ(disk->writes, 0);
    disk->responds.release();
}

TEST(OutcomeQueue, KeepsNoDoneAttestation_AndDropsTheOldestMisses) {
    OutcomeQueue queue;
    duties::DutyOutcome outcome{Slot{0}, duties::DutyKind::kAttestation, duties::DutyResult::kDone};
    outcome.validators.resize(3125);
    queue.add(outcome, Epoch{0});
    EXPECT_TRUE(queue.take().empty());
    EXPECT_EQ(queue.included(Epoch{0}).size(), 3125U);
    queue.add(outcome, Epoch{4});
    EXPECT_TRUE(queue.included(Epoch{0}).empty());

    outcome.result = duties::DutyResult::kMissed;
    for (; outcome.slot < Slot{500}; ++outcome.slot) queue.add(outcome, Epoch{0});
    std::vector<duties::DutyOutcome> unwritten = queue.take();
    queue.add(outcome, Epoch{0});
    queue.put_back(std::move(unwritten));
    const std::vector<duties::DutyOutcome> kept = queue.take();
    EXPECT_LE(kept.size() * 3125 * sizeof(ValidatorIndex), OutcomeQueue::kBytesMax);
    EXPECT_GT(kept.size(), 300U);
    EXPECT_EQ(kept.back().slot, Slot{500});
}

}  // namespace
}  // namespace holdfast::instance
