#include "shared/protection/reports/error_message.hpp"

#include <gtest/gtest.h>

namespace holdfast::protection {
namespace {

TEST(ErrorMessageTest, IsExtractedOnlyFromOurErrorFormat) {
    EXPECT_EQ(error_message(R"({"code": 503, "message": "it starts", "more": [1]})"), "it starts");
    EXPECT_EQ(error_message("<html>Bad Gateway</html>"), "");
    EXPECT_EQ(error_message(R"({"code": 503, "message": "it sta)"), "");
    EXPECT_EQ(error_message(R"({"code": 503})"), "");
    EXPECT_EQ(error_message(""), "");
}

TEST(ErrorMessageTest, StatePrefixes_AreThoseThatRelease46d078fMatches) {
    EXPECT_EQ(state_message(kStateStarting, "x"), "starting: x");
    EXPECT_EQ(state_message(kStateStale, "x"), "stale: x");
    EXPECT_EQ(state_message(kStateVoting, "x"), "voting: x");
}

}  // namespace
}  // namespace holdfast::protection
