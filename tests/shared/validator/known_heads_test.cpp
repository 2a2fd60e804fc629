#include "shared/validator/known_heads.hpp"

#include <gtest/gtest.h>

namespace holdfast::validator {
namespace {

TEST(KnownHeads, OfThreeNodes_TwoMustNameAHead) {
    KnownHeads heads;
    heads.add(0, Root{{1}}, Slot{5});
    heads.add(0, Root{{1}}, Slot{5});
    EXPECT_FALSE(heads.slot(Root{{1}}, 3)) << "the same node again is no second one";
    heads.add(2, Root{{1}}, Slot{5});
    EXPECT_EQ(heads.slot(Root{{1}}, 3), Slot{5});
    EXPECT_FALSE(heads.slot(Root{{2}}, 1));
    heads.add(1, Root{{2}}, Slot{6});
    EXPECT_EQ(heads.newest(3, 2), Slot{5});
}

TEST(KnownHeads, OfTwoNodes_TheOneThatIsAheadCounts) {
    KnownHeads heads;
    heads.add(0, Root{{1}}, Slot{5});
    heads.add(1, Root{{1}}, Slot{5});
    heads.add(0, Root{{2}}, Slot{6});
    EXPECT_EQ(heads.slot(Root{{2}}, 2), Slot{6});
}

TEST(KnownHeads, TheOldestAreForgotten) {
    KnownHeads heads;
    for (std::uint8_t i = 0; i <= KnownHeads::kHeadsMax; ++i) heads.add(0, Root{{i, 1}}, Slot{i});
    EXPECT_FALSE(heads.slot(Root{{0, 1}}, 1));
    EXPECT_EQ(heads.slot(Root{{1, 1}}, 1), Slot{1});
}

TEST(KnownHeads, TwoOfFiveNodesDoNotVouchForAParentWithAThresholdOfThree) {
    KnownHeads heads;
    const Root block{{1}};
    heads.add(0, block, Slot{7});
    heads.add(1, block, Slot{7});
    EXPECT_FALSE(heads.slot(block, 5, 3));
    heads.add(2, block, Slot{7});
    EXPECT_EQ(heads.slot(block, 5, 3), Slot{7});
}

}  // namespace
}  // namespace holdfast::validator
