// When a standby probes its beacon nodes, and which responses make it report one.
#include "shared/validator/reports/publication_probe.hpp"

#include <gmock/gmock.h>

#include "tests/shared/duties/duty_fixture.hpp"

namespace holdfast::validator {
namespace {

using namespace std::chrono_literals;

class PublicationProbeTest : public duties::DutyFixture {
protected:
    PublicationProbe probe{parts()};

    PublicationProbeTest() : DutyFixture({}) {
        gate.close();
        group.spawn("probe", probe.run());
    }
    ~PublicationProbeTest() override { end_tasks(); }

    void respond(ErrorCode code, int status) {
        fakes[1]->behaviour["publish_attestations"] = {{}, false, Error{code, "status " + std::to_string(status), status}};
    }
    void repair() { fakes[1]->behaviour.clear(); }
    void wait_slots(std::int64_t count) { time.advance(count * duties::kSlotTime); }
    [[nodiscard]] std::size_t probes() const { return fakes[1]->asked["publish_attestations"]; }
    [[nodiscard]] std::size_t reported() const { return probe.refusing_nodes().size(); }
};

TEST_F(PublicationProbeTest, HealthyNode_GetsOneEmptyListPerEpoch) {
    wait_slots(96);
    EXPECT_EQ(probes(), 3U);
    for (const auto& body : fakes[1]->published) EXPECT_EQ(*body, "[]");
    EXPECT_EQ(fakes[1]->published_forks.at(0), ethereum::ForkName::kFulu);
    EXPECT_EQ(fakes[1]->published_forks.at(1), ethereum::ForkName::kGloas);
    EXPECT_EQ(reported(), 0U);
}

TEST_F(PublicationProbeTest, OnDuty_NothingIsSent) {
    gate.open();
    wait_slots(64);
    EXPECT_EQ(probes(), 0U);
}

TEST_F(PublicationProbeTest, PrysmsRejectionOfAnEmptyList_IsNoRefusal) {
    respond(ErrorCode::kRefused, 400);
    wait_slots(96);
    EXPECT_EQ(probes(), 3U);
    EXPECT_EQ(reported(), 0U);
}

TEST_F(PublicationProbeTest, ThirdRefusalInARow_IsReported_AndTheNodeStaysInUse) {
    respond(ErrorCode::kRefused, 403);
    wait_slots(6);
    EXPECT_EQ(probes(), 2U);
    EXPECT_EQ(reported(), 0U);
    wait_slots(1);
    ASSERT_EQ(reported(), 1U);
    EXPECT_EQ(probe.refusing_nodes()[0].url, "http://node2");
    EXPECT_THAT(probe.refusing_nodes()[0].detail, ::testing::HasSubstr("status 403"));
    EXPECT_EQ(nodes->fit_count(), 3U);
    EXPECT_EQ(nodes->states()[1].score, nodes->states()[0].score);
}

TEST_F(PublicationProbeTest, MissingRouteServerErrorAndTimeout_AreRefusals) {
    for (const auto& [code, status] : {std::pair{ErrorCode::kNotFound, 405}, std::pair{ErrorCode::kNotFound, 400},
                                       std::pair{ErrorCode::kInternal, 500}, std::pair{ErrorCode::kTimeout, 0}}) {
        respond(code, status);
        wait_slots(37);
        EXPECT_EQ(reported(), 1U) << status;
        repair();
        wait_slots(2);
        EXPECT_EQ(reported(), 0U) << status;
    }
}

TEST_F(PublicationProbeTest, ASuccess_RestartsTheCount) {
    respond(ErrorCode::kInternal, 500);
    wait_slots(6);
    repair();
    wait_slots(2);
    respond(ErrorCode::kInternal, 500);
    wait_slots(33);
    EXPECT_EQ(probes(), 5U);
    EXPECT_EQ(reported(), 0U);
}

TEST_F(PublicationProbeTest, UnreachableNode_IsNeitherProbedNorReported) {
    respond(ErrorCode::kRefused, 403);
    wait_slots(7);
    fakes[1]->behaviour["syncing"] = {{}, false, Error{ErrorCode::kNobodyThere, "connection refused"}};
    wait_slots(32);
    EXPECT_EQ(probes(), 3U);
    EXPECT_EQ(reported(), 0U);
}

TEST_F(PublicationProbeTest, AfterATakeover_OnlyRecoveryEndsTheReport) {
    respond(ErrorCode::kRefused, 403);
    wait_slots(7);
    gate.open();
    wait_slots(32);
    EXPECT_EQ(reported(), 1U);
    repair();
    wait_slots(2);
    EXPECT_EQ(reported(), 0U);
}

}  // namespace
}  // namespace holdfast::validator
