// Startup fails immediately if, and only if, waiting cannot produce a quorum.
#include "shared/protection/reports/foreign_members.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace holdfast::protection {
namespace {

MemberStatus member(const std::string& name, bool foreign) {
    MemberStatus status;
    status.name = name;
    status.url = "https://" + name;
    status.foreign = foreign;
    status.detail = "it belongs to cluster 'other'";
    return status;
}

TEST(ForeignMembers, AreAnErrorOnlyIfTheyLeaveNoQuorum) {
    std::vector<MemberStatus> members{member("p1", false), member("p2", false), member("p3", false), member("p4", true)};
    EXPECT_TRUE(check_foreign_members(members, 3)) << "protectors that are down may return";
    members[2].foreign = true;
    const Result<void> checked = check_foreign_members(members, 3);
    ASSERT_FALSE(checked);
    EXPECT_EQ(checked.error().code, ErrorCode::kInvalidArgument);
    EXPECT_THAT(checked.error().message, ::testing::HasSubstr("protector p4 (https://p4): it belongs to cluster 'other'"));
}

}  // namespace
}  // namespace holdfast::protection
