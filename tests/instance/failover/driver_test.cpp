// Goal: the driver performs what the rules ask for and tells them how it ended, whatever fails. Method: virtual time, the real
// rules of both roles, and an engine that does what the test says.
#include "instance/failover/driver.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <boost/asio/io_context.hpp>
#include <boost/asio/post.hpp>

#include "primary/role.hpp"
#include "secondary/role.hpp"
#include "shared/base/virtual_clock.hpp"
#include "tests/instance/fake_duty.hpp"

namespace holdfast::instance {
namespace {

using healthcheck::Poll;
using healthcheck::PolledAnswer;
using std::chrono::milliseconds;
using std::chrono::seconds;

healthcheck::Sight sight_of(bool vacant, bool other_on_duty, bool other_ready) {
    return {true, vacant, other_on_duty, other_on_duty, other_ready, "other", "as the test says"};
}

class DriverTest : public testing::Test {
protected:
    explicit DriverTest(Part part)
        : settings{part}, role{part == Part::kPrimary ? primary::make_role(settings) : secondary::make_role(settings)} {}
    ~DriverTest() override {
        boost::asio::post(io, [this] {
            group.spawn("stop", driver.stop());
            group.cancel();
        });
        time.advance({});
    }

    [[nodiscard]] DriverHooks hooks() {
        DriverHooks all;
        all.on_change = [this](const healthcheck::ChangeAt& change) { states.push_back(change.change.to); };
        return all;
    }
    Task<void> wait_for_stop() {
        co_await driver.until_it_may_stop();
        may_stop = true;
    }

    boost::asio::io_context io;
    VirtualTime time{io};
    VirtualClock clock{time};
    Settings settings;
    std::unique_ptr<healthcheck::Role> role;
    FakeDuty duty{clock};
    std::vector<std::string> states;
    Driver driver{io.get_executor(), clock, *role, duty, {}, hooks()};
    TaskGroup group{io.get_executor()};
    bool may_stop{false};
};

class SecondaryDriver : public DriverTest {
protected:
    SecondaryDriver() : DriverTest{Part::kSecondary} {}

    static PolledAnswer on_duty() {
        PolledAnswer answer;
        answer.poll.outcome = Poll::Outcome::kAnswered;
        answer.poll.on_duty = answer.poll.healthy = true;
        return answer;
    }
    static PolledAnswer refused() {
        PolledAnswer answer;
        answer.poll.outcome = Poll::Outcome::kRefused;
        answer.poll.sentence = "connection refused";
        return answer;
    }
    void arm() {
        driver.start();
        driver.on_poll(on_duty());
        time.advance(seconds{1});
        ASSERT_EQ(role->rules_state(), "armed");
    }
};

class PrimaryDriver : public DriverTest {
protected:
    PrimaryDriver() : DriverTest{Part::kPrimary} {}

    void go_on_duty(bool other_ready = true) {
        duty.sight = sight_of(true, false, other_ready);
        driver.start();
        time.advance(seconds{1});
        ASSERT_EQ(role->rules_state(), "on_duty");
    }
};

TEST_F(SecondaryDriver, AFailedTakeoverIsTriedAgain) {
    arm();
    duty.sight = sight_of(false, false, false);
    duty.takeover_fails = "no quorum promised";
    driver.on_poll(refused());
    time.advance(seconds{3});
    EXPECT_FALSE(role->on_duty());
    EXPECT_GT(duty.calls.size(), 1U);
    duty.takeover_fails.clear();
    time.advance(seconds{3});
    EXPECT_TRUE(role->on_duty());
}

TEST_F(PrimaryDriver, OnDuty_HeartbeatsTellEnoughOfTheOther) {
    go_on_duty(false);
    time.advance(seconds{2});
    EXPECT_GT(duty.looks, 3U) << "they tell nothing yet";
    duty.seen_with_beats = sight_of(true, false, true);
    time.advance(seconds{1});
    const std::size_t looks = duty.looks;
    time.advance(seconds{10});
    EXPECT_EQ(duty.looks, looks);
    EXPECT_TRUE(driver.coordinator().sight().other_ready);
    // Off duty they are not believed.
    duty.fence = "fenced by generation 2";
    time.advance(seconds{2});
    EXPECT_GT(duty.looks, looks);
}

TEST_F(PrimaryDriver, ASecondStopWaitsForNoHandover) {
    go_on_duty();
    group.spawn("stop", wait_for_stop());
    duty.view.duties_under_way = true;
    driver.request_stop();
    time.advance(milliseconds{200});
    EXPECT_FALSE(may_stop);
    driver.stop_now();
    time.advance({});
    EXPECT_TRUE(may_stop);
}

TEST_F(PrimaryDriver, UnwellOnDutyIsSaidAtOnce) {
    go_on_duty();
    time.advance(seconds{1});
    const std::size_t beats = duty.beats;
    duty.nodes_ok = false;
    time.advance(milliseconds{500});
    EXPECT_TRUE(driver.coordinator().well()) << "three bad samples in a row are needed";
    time.advance(milliseconds{500});
    EXPECT_FALSE(driver.coordinator().well());
    EXPECT_FALSE(driver.coordinator().healthy());
    EXPECT_EQ(duty.beats, beats + 1);
}

TEST_F(PrimaryDriver, KeepsTheLastChanges) {
    go_on_duty();
    for (std::size_t i = 0; i < healthcheck::Coordinator::kChangesMax; ++i) {
        duty.fence = "fenced by generation 2";
        duty.sight = sight_of(true, false, true);
        time.advance(seconds{2});
    }
    EXPECT_EQ(driver.coordinator().changes().size(), healthcheck::Coordinator::kChangesMax);
    EXPECT_GT(states.size(), healthcheck::Coordinator::kChangesMax);
}

}  // namespace
}  // namespace holdfast::instance
