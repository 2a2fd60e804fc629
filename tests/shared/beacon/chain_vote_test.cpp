// Goal: nodes that are upgraded one by one stay on one chain. A new schedule is adopted only once enough nodes report it.
#include "shared/beacon/chain_vote.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "shared/beacon/clients/fork_warnings.hpp"
#include "tests/shared/beacon/fake_beacon_node.hpp"

namespace holdfast::beacon {
namespace {

using ::testing::ElementsAre;
using ::testing::IsEmpty;

using Changes = std::map<std::string, std::string>;

Changes fork(const std::string& name, const std::string& epoch, const std::string& version = "0x07000000") {
    return {{name + "_FORK_EPOCH", epoch}, {name + "_FORK_VERSION", version}};
}

ChainIdentity identity(const Changes& changes = {}) {
    ethereum::SpecValues values = testing::spec_values();
    for (const auto& [name, value] : changes) values[name] = value;
    return {testing::chain_genesis(), ethereum::ChainSpec::parse(values).value()};
}

ChainVote vote_of(std::size_t threshold, const std::vector<Changes>& nodes) {
    ChainVote vote{nodes.size(), threshold};
    for (std::size_t i = 0; i < nodes.size(); ++i) vote.add(i, identity(nodes[i]));
    return vote;
}

// "gloas 100": the last fork that is followed.
std::string followed(const ChainVote& vote) {
    const ethereum::Fork last = vote.winner()->spec.forks().back();
    return last.called + " " + to_string(last.epoch);
}

std::vector<std::string> warnings(const ChainVote& vote, std::uint64_t now) {
    std::vector<std::string> names;
    for (std::size_t i = 0; i < vote.answers(); ++i) names.push_back("n" + std::to_string(i));
    std::vector<std::string> texts;
    for (const ForkWarning& warning : fork_warnings(vote, *vote.winner(), Epoch{now}, names)) texts.push_back(warning.text);
    return texts;
}

TEST(ChainVote, AForkIsFollowedOnceEnoughNodesKnowIt) {
    const Changes gloas = fork("GLOAS", "100");
    EXPECT_EQ(followed(vote_of(2, {gloas, {}, {}})), "electra 0");
    EXPECT_EQ(followed(vote_of(2, {gloas, {}, gloas})), "gloas 100");
    EXPECT_EQ(followed(vote_of(1, {gloas, {}, {}})), "gloas 100");
}

TEST(ChainVote, APostponedForkIsFollowedAtTheThreshold) {
    const Changes before = fork("GLOAS", "100");
    const Changes after = fork("GLOAS", "200");
    EXPECT_EQ(followed(vote_of(2, {after, before, before})), "gloas 100");
    EXPECT_EQ(followed(vote_of(2, {after, after, before})), "gloas 200");
    // A tie gives the same result for every order of the nodes.
    EXPECT_EQ(followed(vote_of(1, {after, before})), "gloas 200");
    EXPECT_EQ(followed(vote_of(1, {before, after})), "gloas 200");
}

TEST(ChainVote, NodesAgreeUntilADisputedForkActivates) {
    const Changes gloas = fork("GLOAS", "100");
    const ChainVote vote = vote_of(2, {gloas, {}, gloas});
    EXPECT_EQ(vote.votes(*vote.winner(), Epoch{99}), 3U);
    EXPECT_EQ(vote.votes(*vote.winner(), Epoch{100}), 2U);
    const ChainVote few = vote_of(2, {gloas, {}, {}});
    EXPECT_EQ(few.votes(*few.winner(), Epoch{100}), 2U);
    EXPECT_EQ(difference(*few.answer(0), *few.winner(), Epoch{100}),
              "it has fork gloas 0x07000000 at epoch 100, which too few other nodes report");
}

TEST(ChainVote, NoSingleNodeSetsAValueForAll) {
    const Changes odd{{"ATTESTATION_DUE_BPS", "1"}, {"PTC_SIZE", "16"}};
    const Changes usual{{"ATTESTATION_DUE_BPS", "3333"}};
    const ethereum::ChainSpec spec = vote_of(2, {odd, usual, usual}).winner()->spec;
    EXPECT_EQ(spec.number("ATTESTATION_DUE_BPS").value(), 3333U);
    EXPECT_EQ(spec.number("PTC_SIZE").value(), 16U) << "a value that only one node reports is used";
}

TEST(ForkWarnings, NoneIfAllNodesAgree) {
    const Changes gloas = fork("GLOAS", "100");
    EXPECT_THAT(warnings(vote_of(2, {gloas, gloas}), 5), IsEmpty());
}

TEST(ForkWarnings, ANodeThatWasNotUpgradedIsNamed) {
    const Changes gloas = fork("GLOAS", "100");
    EXPECT_THAT(warnings(vote_of(2, {gloas, {}, gloas}), 5),
                ElementsAre("beacon node n1 does not know about fork gloas at epoch 100; upgrade it before then"));
    EXPECT_THAT(
        warnings(vote_of(2, {gloas, fork("GLOAS", "90"), gloas}), 5),
        ElementsAre("beacon node n1 has fork gloas 0x07000000 at epoch 90 instead of fork gloas 0x07000000 at epoch 100; "
                    "upgrade it before then"));
    EXPECT_THAT(warnings(vote_of(2, {gloas, {}, gloas}), 100), IsEmpty()) << "after the fork, the node is left out instead";
}

TEST(ForkWarnings, ForkBelowTheThreshold) {
    EXPECT_THAT(warnings(vote_of(2, {{}, fork("GLOAS", "100"), {}}), 5),
                ElementsAre("only 1 of 3 beacon nodes (n1) know about fork gloas at epoch 100, but the threshold is 2; "
                            "upgrade the others before then"));
    EXPECT_THAT(warnings(vote_of(2, {{}, fork("GLOAS", "100"), {}}), 100), ElementsAre(::testing::EndsWith("others now")));
}

TEST(ForkWarnings, UnsupportedFork) {
    const Changes heze = fork("HEZE", "100", "0x08000000");
    const std::string ahead =
        "this version of Holdfast does not support fork heze at epoch 100; "
        "upgrade Holdfast before then, or all duties will stop";
    EXPECT_THAT(warnings(vote_of(2, {heze, heze}), 5), ElementsAre(ahead));
    EXPECT_THAT(warnings(vote_of(2, {heze, {}}), 5), ::testing::Contains(ahead)) << "one node is enough for the warning";
    const ChainVote vote = vote_of(2, {heze, heze});
    const std::vector<ForkWarning> there = fork_warnings(vote, *vote.winner(), Epoch{100}, {"n0", "n1"});
    ASSERT_EQ(there.size(), 1U);
    EXPECT_TRUE(there[0].stops_duties);
    EXPECT_EQ(
        there[0].text,
        "the chain has been on fork heze since epoch 100, which this version of Holdfast does not support; upgrade Holdfast");
}

}  // namespace
}  // namespace holdfast::beacon
