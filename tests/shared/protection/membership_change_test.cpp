// Whatever cluster files the protectors are started with, two clusters whose quorums might not overlap never both approve
// without each other's records. Each rule is tested alone here; tests/world tests them together.
#include "shared/protection/membership_change.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <map>

namespace holdfast::protection {
namespace {

using Stage = MembershipChange::Stage;
using Agreement = MembershipChange::Agreement;
using testing::ElementsAre;
using testing::HasSubstr;
using testing::IsEmpty;

Cluster make(std::size_t quorum, const std::vector<std::string>& names) {
    Cluster cluster;
    cluster.quorum = quorum;
    for (const std::string& name : names) cluster.members.push_back({name, "http://127.0.0.1:1"});
    return cluster;
}

const Cluster kFour = make(3, {"p1", "p2", "p3", "p4"});
const Cluster kFive = make(4, {"p1", "p2", "p3", "p4", "p5"});
const Cluster kFirstHalf = make(2, {"p1", "p2"});
const Cluster kSecondHalf = make(2, {"p3", "p4"});

struct MembershipChangeTest : testing::Test {
    std::map<std::string, MembershipChange> members;

    MembershipChangeTest() {
        for (const auto& member : kFour.members) members.emplace(member.name, MembershipChange{member.name, {kFour}});
    }
    MembershipChange& at(const std::string& name) { return members.at(name); }
    // Restarts the protector with `file`. Returns the error message if it refuses.
    std::string start(const std::string& name, const Cluster& file) {
        auto followed = MembershipChange::follow(at(name).memory(), file);
        if (!followed) return followed.error().message;
        members.insert_or_assign(name, MembershipChange{name, std::move(followed.value())});
        return {};
    }
    // `name` requests the records that it still needs, except from the protectors in `cut`.
    void ask(const std::string& name, const std::vector<std::string>& cut = {}) {
        MembershipChange& self = at(name);
        for (const std::string& other : self.pending_members()) {
            if (std::ranges::find(cut, other) != cut.end()) continue;
            const Stage stage = self.memory().stage;
            if (stage == Stage::kAlone) return;
            const ClusterId before = self.memory().before->id();
            const bool told = stage == Stage::kAgreeing ? at(other).agree(before, self.id()) == Agreement::kAgreed
                                                        : at(other).votes_in(self.id()) && at(other).has_left(before);
            if (told) self.on_told(other, stage);
        }
    }
};

TEST_F(MembershipChangeTest, DuringAChange_ProtectorsServeBothClusters) {
    for (const char* name : {"p1", "p2", "p3", "p4"}) {
        ASSERT_EQ(start(name, kFive), "");
        EXPECT_TRUE(at(name).votes_in(kFour.id()));
        EXPECT_FALSE(at(name).votes_in(kFive.id())) << "not until it has the records of an old quorum";
        ask(name);
        EXPECT_TRUE(at(name).votes_in(kFour.id()));
        EXPECT_TRUE(at(name).votes_in(kFive.id()));
    }
}

TEST_F(MembershipChangeTest, ASecondChange_OnlyWhenTheFirstIsInForce) {
    ASSERT_EQ(start("p4", kSecondHalf), "");
    EXPECT_THAT(start("p4", make(1, {"p4"})), HasSubstr("each step needs its own quorum"));
    ask("p4", {"p1", "p2", "p3"});
    EXPECT_EQ(at("p4").memory().stage, Stage::kAgreeing) << "the others were not reached";
    ask("p4");
    EXPECT_EQ(at("p4").memory().stage, Stage::kBoth);
    EXPECT_THAT(start("p4", make(1, {"p4"})), HasSubstr("not in force")) << "p3 has not responded yet";
    EXPECT_TRUE(at("p4").on_heard("p3"));
    EXPECT_EQ(start("p4", make(1, {"p4"})), "");
}

TEST_F(MembershipChangeTest, TwoSitesShrinkTheClusterAtOnce_OnlyOneSucceeds) {
    for (const char* name : {"p1", "p2"}) ASSERT_EQ(start(name, kFirstHalf), "");
    for (const char* name : {"p3", "p4"}) ASSERT_EQ(start(name, kSecondHalf), "");
    for (const char* name : {"p1", "p2", "p3", "p4"}) ask(name);
    for (const char* name : {"p1", "p2"}) EXPECT_FALSE(at(name).votes_in(kFirstHalf.id()));
    for (const char* name : {"p3", "p4"}) EXPECT_FALSE(at(name).votes_in(kSecondHalf.id()));
    for (const char* name : {"p1", "p2", "p3", "p4"}) EXPECT_TRUE(at(name).votes_in(kFour.id())) << "and nothing is missed";
    ASSERT_EQ(start("p4", kFour), "") << "one of them reverts";
    ask("p1");
    EXPECT_TRUE(at("p1").votes_in(kFirstHalf.id()));
}

TEST_F(MembershipChangeTest, AgreeingToTheNextChange_LeavesThePreviousCluster) {
    for (const char* name : {"p1", "p2", "p3", "p4"}) {
        ASSERT_EQ(start(name, kFive), "");
        ask(name);
        for (const char* other : {"p1", "p2", "p3", "p4", "p5"}) at(name).on_heard(other);
    }
    EXPECT_TRUE(at("p2").votes_in(kFour.id()));
    const Cluster next = make(4, {"p1", "p2", "p3", "p4", "p6"});
    EXPECT_EQ(at("p2").agree(kFive.id(), next.id()), Agreement::kAgreed);
    EXPECT_FALSE(at("p2").votes_in(kFour.id()));
    EXPECT_EQ(at("p2").agree(kFour.id(), next.id()), Agreement::kOther);
}

TEST_F(MembershipChangeTest, AfterLeavingTheOldCluster_CompletesOnceOthersHaveSentTheirRecords) {
    for (const char* name : {"p1", "p2", "p3", "p4"}) {
        ASSERT_EQ(start(name, kFive), "");
        ask(name);
        for (const char* other : {"p1", "p2", "p3", "p4", "p5"}) at(name).on_heard(other);
    }
    at("p1").leave_before();
    ask("p1");
    EXPECT_EQ(at("p1").memory().stage, Stage::kLeaving) << "the others still serve it";
    EXPECT_FALSE(at("p1").may_serve_rejoin(kFive.id(), "p4"));
    EXPECT_TRUE(at("p1").may_serve_rejoin(kFive.id(), "p5")) << "it never served the old cluster";
    at("p2").leave_before();
    ask("p1");
    EXPECT_EQ(at("p1").memory().stage, Stage::kAlone);
    EXPECT_TRUE(at("p1").may_serve_rejoin(kFive.id(), "p4"));
    EXPECT_EQ(at("p1").explain(), "");
}

TEST(MembershipChange, AClusterOfOneGrowsWithoutWaiting) {
    const Cluster one = make(1, {"p1"});
    const Cluster two = make(2, {"p1", "p2"});
    const MembershipChange grown{"p1", MembershipChange::follow({one}, two).value()};
    EXPECT_TRUE(grown.votes_in(one.id()));
    EXPECT_TRUE(grown.votes_in(two.id())) << "so that p2 can rejoin from it";
    EXPECT_TRUE(grown.may_serve_rejoin(two.id(), "p2"));
    EXPECT_EQ(grown.known_in().members.size(), 1U) << "it may start before p2 does";
    EXPECT_THAT(grown.pending_members(), IsEmpty());
}

TEST(MembershipChange, NamesTheMissingProtectors) {
    const MembershipChange waiting{"p1", MembershipChange::follow({kFour}, kFive).value()};
    EXPECT_THAT(waiting.pending_members(), ElementsAre("p2", "p3", "p4"));
    EXPECT_THAT(waiting.explain(), HasSubstr("missing: p2, p3, p4"));
}

}  // namespace
}  // namespace holdfast::protection
