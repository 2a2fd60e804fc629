// Goal: the import check finds keys without history, future records and halted keys, with the protectors' own limits.
#include "shared/protection/admin/import_check.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <limits>

#include "tests/shared/protection/protection_fixtures.hpp"

namespace holdfast::protection {
namespace {

using testing::ElementsAre;

MemberRecords::Entry entry(std::uint64_t number, std::uint64_t source, std::uint64_t target, std::uint64_t slot) {
    MemberRecords::Entry made{key(number), {}};
    made.record.attestation = vote(source, target, 1);
    made.record.block = block(slot, 1);
    return made;
}

// At slot 3,200, the first of epoch 100.
ImportFindings check(const std::vector<MemberRecords::Entry>& history, const std::set<PublicKey>& halted = {}) {
    const ChainIdentity chain{WallTime{}, root(9), std::chrono::seconds{12}, 32};
    return check_import(keys(3), history, halted, chain, WallTime{std::chrono::seconds{12 * 3200}});
}

TEST(ImportCheck, FindsUncoveredAndHaltedKeysAmongTheImportedOnes) {
    const ImportFindings findings = check({entry(1, 1, 2, 3), entry(7, 1, 2, 3)}, {key(1), key(8)});
    EXPECT_THAT(findings.uncovered, ElementsAre(key(0), key(2)));
    EXPECT_THAT(findings.halted, ElementsAre(key(1)));
    EXPECT_TRUE(findings.future.empty());
}

TEST(ImportCheck, FutureBeginsWhereProtectorsStopApproving) {
    EXPECT_TRUE(check({entry(0, 100, 101, 3232)}).future.empty());
    const ImportFindings findings = check({entry(0, 100, 102, 0), entry(1, 102, 5, 0), entry(2, 1, 2, 3233)});
    ASSERT_EQ(findings.future.size(), 3U);
    EXPECT_EQ(findings.future[0].blocked_for, std::chrono::seconds{2 * 32 * 12});
    EXPECT_EQ(findings.future[1].until, 102U);
    EXPECT_TRUE(findings.future[2].block);
    EXPECT_EQ(findings.future[2].blocked_for, std::chrono::seconds{33 * 12});
    EXPECT_FALSE(findings.far_future());
}

TEST(ImportCheck, MoreThanADayIsFar) {
    EXPECT_FALSE(check({entry(0, 1, 325, 0)}).far_future());
    EXPECT_TRUE(check({entry(0, 1, 326, 0)}).far_future());
    EXPECT_EQ(check({entry(0, 1, std::numeric_limits<std::uint64_t>::max(), 0)}).future.at(0).blocked_for, Duration::max());
}

TEST(ImportCheck, NearAttestationDoesNotHideFarBlock) { EXPECT_TRUE(check({entry(0, 100, 110, 1'000'000)}).far_future()); }

TEST(ImportCheck, NeedsNoChainWithoutHistory) { EXPECT_EQ(check_import(keys(2), {}, {}, {}, WallTime{}).uncovered, keys(2)); }

}  // namespace
}  // namespace holdfast::protection
