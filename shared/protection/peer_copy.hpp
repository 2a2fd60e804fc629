// The test of an import for records in the future, applied to what a protector copies from its peers. Records never decrease,
// so one wrong peer could otherwise stop the keys for years. Pure.
#pragma once

#include <cstdint>
#include <vector>

#include "shared/base/result.hpp"
#include "shared/protection/rejoin.hpp"

namespace holdfast::protection {

// kRefused if `copy` has a record or bound in the future that none of `others` reaches. An operator may import such a record,
// but then it is at several protectors. `others` are our own records, or those of other peers; `copy` may be among them.
[[nodiscard]] Result<void> check_peer_copy(const MemberRecords& copy, const std::vector<const MemberRecords*>& others,
                                           ChainTime now, std::uint64_t slots_per_epoch);

}  // namespace holdfast::protection
