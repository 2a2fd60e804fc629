// Goal: bursts of changed fee recipients become few messages, and none is lost.
#include "instance/alarms/fee_recipient_changes.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace holdfast::instance {
namespace {

using ::testing::ElementsAre;
using ::testing::HasSubstr;

struct FeeRecipientChangesTest : ::testing::Test {
    static constexpr Address kOld{{0x22}};
    static constexpr Address kNew{{0x33}};

    FeeRecipientChanges primary{true, ""};
    FeeRecipientChanges secondary{false, ""};
    std::vector<KeyFeeRecipient> keys;
    std::vector<std::string> sent;
    SteadyTime now{};

    void begin(std::size_t count) {
        for (std::size_t i = 0; i < count; ++i) {
            const PublicKey key{{static_cast<std::uint8_t>(i / 256), static_cast<std::uint8_t>(i % 256)}};
            keys.push_back({key, kOld, duties::SettingOrigin::kKeymanager});
        }
        observe();
        wait(2);
    }
    void observe() {
        primary.observe(keys, {}, now);
        secondary.observe(keys, {}, now);
    }
    void wait(int seconds) {
        for (int i = 0; i < seconds; ++i) {
            now += std::chrono::seconds{1};
            primary.on_other_instance(secondary.announced(), now);
            secondary.on_other_instance(primary.announced(), now);
            for (FeeRecipientChanges* instance : {&primary, &secondary}) {
                if (const std::optional<std::string> text = instance->take_due(now, true)) sent.push_back(*text);
            }
        }
    }
};

TEST_F(FeeRecipientChangesTest, AThousandKeysOneByOneAreOneMessage) {
    begin(1000);
    for (std::size_t i = 0; i < keys.size(); ++i) {
        keys[i].address = kNew;
        if (i % 5 != 4) continue;
        observe();
        wait(1);
    }
    wait(600);
    EXPECT_THAT(sent, ElementsAre(HasSubstr("of 1000 validators changed from " + to_hex(kOld) + " to " + to_hex(kNew))));
}

TEST_F(FeeRecipientChangesTest, ChangesThatNeverPauseAreReportedByOneInstance) {
    begin(1);
    for (int i = 0; i < 60; ++i) {
        keys[0].address = i % 2 == 0 ? kNew : kOld;
        observe();
        wait(7);
    }
    EXPECT_EQ(sent.size(), 1U);
}

TEST_F(FeeRecipientChangesTest, ManyAddressesFitIntoOneMessage) {
    begin(100);
    for (KeyFeeRecipient& one : keys) one.address = Address{{0x44, one.key.bytes[1]}};
    observe();
    wait(60);
    ASSERT_THAT(sent, ElementsAre(HasSubstr("; and more")));
    EXPECT_LT(sent.front().size(), 700U);
}

TEST_F(FeeRecipientChangesTest, AKeyThatItsSignerListsLateIsStillCompared) {
    begin(1);
    FeeRecipientChanges restarted{true, primary.render()};
    restarted.observe({}, {}, now);
    keys[0].address.reset();
    restarted.observe(keys, {}, now);
    EXPECT_THAT(restarted.take_due(now + std::chrono::minutes{1}, true).value_or(""), HasSubstr(to_hex(kOld) + " to none"));
}

TEST_F(FeeRecipientChangesTest, ADamagedFileIsNoChange) {
    begin(2);
    const std::string stored = primary.render();
    for (std::size_t size = 0; size < stored.size(); ++size) {
        FeeRecipientChanges restarted{true, stored.substr(0, size)};
        restarted.observe(keys, {}, now);
        EXPECT_FALSE(restarted.take_due(now + std::chrono::hours{1}, true)) << size;
    }
}

}  // namespace
}  // namespace holdfast::instance
