// Detects protectors that are not worth waiting for: they report another chain, another cluster or another name.
#pragma once

#include <cstddef>
#include <vector>

#include "shared/base/result.hpp"
#include "shared/protection/reports/member_status.hpp"

namespace holdfast::protection {

// Returns kInvalidArgument, with the detail of the last such protector, if the remaining ones can never form a quorum.
// Protectors that are down still count, because they may return.
[[nodiscard]] Result<void> check_foreign_members(const std::vector<MemberStatus>& members, std::size_t quorum);

}  // namespace holdfast::protection
