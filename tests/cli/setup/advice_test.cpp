// Goal: `holdfast check` does not advise lifting a halt that prevents a slashing.
#include "cli/setup/advice.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace holdfast::cli {
namespace {

using ::testing::HasSubstr;

// The details of these checks mention halts: of replaced key shares, moved keys and slashed validators.
TEST(FailedCheckAdvice, PermanentHalts_GetNoAdviceToLift) {
    for (const char* name : {"cluster_nodes", "doppelganger", "slashing"})
        EXPECT_EQ(failed_check_advice(name), "see /usr/share/doc/holdfast/operate/troubleshooting.md") << name;
}

TEST(FailedCheckAdvice, AdviceToLift_NamesItsExceptions) {
    for (const char* name : {"halts", "refusals"}) {
        EXPECT_THAT(failed_check_advice(name), HasSubstr("`holdfast protection lift KEY`")) << name;
        EXPECT_THAT(failed_check_advice(name), HasSubstr("Never lift the halt of a key that you moved")) << name;
    }
}

TEST(FailedCheckAdvice, Refusals_MayComeFromAnotherClient) {
    EXPECT_THAT(failed_check_advice("refusals"), HasSubstr("if no key is halted, look for another client"));
}

}  // namespace
}  // namespace holdfast::cli
