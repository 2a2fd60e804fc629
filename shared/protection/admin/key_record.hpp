// The response to GET /v1/records?pubkey=: one protector's record of one validator. `render_record` (messages.hpp) writes it.
#pragma once

#include <string>
#include <string_view>

#include "shared/base/result.hpp"
#include "shared/protection/rejoin.hpp"

namespace holdfast::protection {

struct MemberRecord {
    std::string node;
    MemberRecords::Entry record;
};

// kMalformed unless the text names its node and public key.
[[nodiscard]] Result<MemberRecord> parse_record(std::string_view text);

}  // namespace holdfast::protection
