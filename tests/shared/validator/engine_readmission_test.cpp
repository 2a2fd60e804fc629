// A duty that waits for beacon nodes continues as soon as they are usable again.
#include "tests/shared/validator/engine_fixture.hpp"

namespace holdfast::validator {
namespace {

class EngineReadmissionTest : public EngineFixture {
protected:
    void set_down(bool down) {
        for (FakeNode::Control& control : controls) control.down = down;
    }
};

TEST_F(EngineReadmissionTest, NodesThatReturnAfterTheDeadline_AreAskedAtOnce) {
    begin();
    go_to(19, 6s);
    set_down(true);
    go_to(20, 6500ms);
    set_down(false);
    go_to(20, 8s);
    ASSERT_NE(report_of(20), nullptr);
    EXPECT_EQ(report_of(20)->attested, 2U);
}

TEST_F(EngineReadmissionTest, AHeadEventCountsOnceItsNodeIsBack) {
    for (FakeNode::Control& control : controls) control.block_delay = 1200ms;
    begin();
    go_to(19, 6s);
    set_down(true);
    go_to(20, 1100ms);
    set_down(false);
    go_to(20, 3s);
    ASSERT_NE(report_of(20), nullptr);
    EXPECT_EQ(report_of(20)->attested, 2U);
}

}  // namespace
}  // namespace holdfast::validator
