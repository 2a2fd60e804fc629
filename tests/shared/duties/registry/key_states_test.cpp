#include "shared/duties/registry/key_states.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace holdfast::duties {
namespace {

using testing::ElementsAre;
using testing::IsEmpty;
using testing::Pair;

constexpr Duration kEpochLength = std::chrono::seconds{384};
constexpr PublicKey kLocalKey{{1}};
constexpr PublicKey kRemoteKey{{2}};

class KeyStatesTest : public testing::Test {
protected:
    KeyStates states;
    KeyInstruction instruction{KeyInstruction::kUse};
    SteadyTime now{};

    bool load(const std::vector<PublicKey>& keys) {
        const bool changed = states.on_loaded(
            keys, {[](const PublicKey& key) { return key == kRemoteKey; }, [this](const ExpectedKey&) { return instruction; }},
            WallTime{});
        review({}, true, {});
        return changed;
    }
    void review(const std::set<PublicKey>& unlisted, bool all_respond, Duration later) {
        now += later;
        states.on_signers(unlisted, all_respond, kEpochLength, now, WallTime{});
    }
};

TEST_F(KeyStatesTest, AKeystoreThatIsGoneAfterARestartHasLeft) {
    EXPECT_TRUE(load({kLocalKey, kRemoteKey}));
    states = KeyStates{parse_expected_keys(render_expected_keys(states.expected())).value()};
    EXPECT_FALSE(load({kRemoteKey}));
    EXPECT_THAT(states.absent(), ElementsAre(Pair(kLocalKey, Absence::kLeft)));
    load({kLocalKey, kRemoteKey});
    EXPECT_THAT(states.missing(), IsEmpty());
}

TEST_F(KeyStatesTest, ARemoteKeyLeavesAfterTwoEpochsInWhichEverySignerResponds) {
    load({kRemoteKey});
    review({kRemoteKey}, true, {});
    review({kRemoteKey}, false, kEpochLength);
    review({kRemoteKey}, true, 5 * kEpochLength);
    review({kRemoteKey}, true, 2 * kEpochLength - std::chrono::seconds{1});
    EXPECT_EQ(states.missing().size(), 1U);
    EXPECT_THAT(states.absent(), IsEmpty());
    review({kRemoteKey}, true, std::chrono::seconds{1});
    EXPECT_THAT(states.absent(), ElementsAre(Pair(kRemoteKey, Absence::kLeft)));
    review({}, true, {});
    EXPECT_THAT(states.absent(), IsEmpty());
}

TEST_F(KeyStatesTest, ASilentSignerHoldsAKeyThatIsNotLoaded) {
    states = KeyStates{{{kRemoteKey, true}}};
    load({});
    review({}, false, 10 * kEpochLength);
    EXPECT_THAT(states.absent(), ElementsAre(Pair(kRemoteKey, Absence::kMissing)));
}

TEST_F(KeyStatesTest, ADisabledKeyStaysExpectedAndARemovedOneDoesNot) {
    load({kLocalKey});
    instruction = KeyInstruction::kDisable;
    EXPECT_FALSE(load({}));
    EXPECT_THAT(states.missing(), IsEmpty());
    instruction = KeyInstruction::kRemove;
    EXPECT_TRUE(load({}));
    EXPECT_THAT(states.expected(), IsEmpty());
}

TEST(ExpectedKeysFile, ADamagedEntryIsNamed) {
    const auto keys = parse_expected_keys(to_hex(kLocalKey) + " local\n0x12 remote\n");
    ASSERT_FALSE(keys);
    EXPECT_THAT(keys.error().message, testing::HasSubstr("entry 2"));
}

}  // namespace
}  // namespace holdfast::duties
