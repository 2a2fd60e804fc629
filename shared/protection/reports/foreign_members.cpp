#include "shared/protection/reports/foreign_members.hpp"

namespace holdfast::protection {

Result<void> check_foreign_members(const std::vector<MemberStatus>& members, std::size_t quorum) {
    std::size_t foreign = 0;
    std::string last;
    for (const MemberStatus& member : members) {
        if (!member.foreign) continue;
        ++foreign;
        last = "protector " + member.name + " (" + member.url + "): " + member.detail;
    }
    if (members.size() - foreign >= quorum) return success();
    return failure(ErrorCode::kInvalidArgument, "a protector quorum cannot be reached: " + last);
}

}  // namespace holdfast::protection
