// Goal: a preview gives the protectors' verdict on the next unsigned attestation. Method: the pure functions.
#include "shared/protection/reports/preview.hpp"

#include <gtest/gtest.h>

namespace holdfast::protection {
namespace {

TEST(Preview, AKeyThatHasAttestedIsAskedForTheNextEpoch) {
    ValidatorRecord record;
    record.attestation = AttestationMark{Epoch{4}, Epoch{5}, Root{{1}}};
    const VotingTerms terms{{Epoch{5}, Slot{41}}, {}};
    EXPECT_TRUE(preview_attestation(record, {Epoch{4}, Epoch{5}, {}}, terms).yes());
    EXPECT_EQ(preview_attestation(record, {Epoch{3}, Epoch{5}, {}}, terms).reason, Reason::kSourceBelowRecord);
    record.attestation->signing_root = {};
    EXPECT_TRUE(ends_with_time(preview_attestation(record, {Epoch{4}, Epoch{5}, {}}, terms), Epoch{5}));
}

TEST(Preview, TheQuorumDecidesBetweenAWaitAndALockout) {
    const auto says = [](Outcome outcome, Reason reason) {
        return MemberPreview{true, std::vector{Verdict{outcome, reason, {}}}};
    };
    const MemberPreview yes = says(Outcome::kApproved, Reason::kNone);
    const MemberPreview waits = says(Outcome::kRefused, Reason::kBelowFloor);
    const MemberPreview locked = says(Outcome::kRefused, Reason::kSourceBelowRecord);
    const MemberPreview older{true};
    const auto combine = [](const std::vector<MemberPreview>& members) {
        return combine_previews(members, 2, std::vector<PublicKey>(1), Epoch{5});
    };
    EXPECT_EQ(combine({yes, locked, yes}).dissenters, std::set<std::size_t>{1});
    EXPECT_EQ(combine({yes, locked, waits}).refusals.at(0).verdict.reason, Reason::kBelowFloor);
    EXPECT_EQ(combine({locked, locked, waits}).refusals.at(0).verdict.reason, Reason::kSourceBelowRecord);
    EXPECT_EQ(combine({yes, locked, {}}).refusals.size(), 1U);
    EXPECT_TRUE(combine({yes, locked, older}).refusals.empty());
    EXPECT_FALSE(combine({yes, older, older}).complete);
}

}  // namespace
}  // namespace holdfast::protection
