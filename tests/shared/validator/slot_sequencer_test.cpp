#include "shared/validator/clock/slot_sequencer.hpp"

#include <gtest/gtest.h>

namespace holdfast::validator {
namespace {

TEST(SlotSequencerTest, EachSlotOnce_AndNoneThatWasSleptThrough) {
    SlotSequencer sequencer;
    EXPECT_EQ(sequencer.next(Slot{5}), Slot{5});
    sequencer.begun(Slot{5});
    EXPECT_EQ(sequencer.next(Slot{5}), Slot{6});
    EXPECT_FALSE(sequencer.has_begun(Slot{6}));
    EXPECT_EQ(sequencer.next(Slot{9}), Slot{9});
}

TEST(SlotSequencerTest, ClockALittleBack_WaitsForTheNext) {
    SlotSequencer sequencer;
    sequencer.begun(Slot{5});
    sequencer.begun(Slot{6});
    EXPECT_EQ(sequencer.next(Slot{5}), Slot{7}) << "slot 6 started slightly early and is in progress";
}

TEST(SlotSequencerTest, ClockWasAhead_FutureSlotsStartAgain_PastOnesDoNot) {
    SlotSequencer sequencer;
    sequencer.begun(Slot{4});
    sequencer.begun(Slot{5});
    sequencer.begun(Slot{305});
    sequencer.begun(Slot{306});
    EXPECT_EQ(sequencer.next(Slot{5}), Slot{6});
    sequencer.begun(Slot{6});
    EXPECT_EQ(sequencer.next(Slot{6}), Slot{7});
    EXPECT_EQ(sequencer.next(Slot{305}), Slot{305});
}

}  // namespace
}  // namespace holdfast::validator
