// GET /v1/records?halted=true: which validators are halted. JSON only.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "shared/base/result.hpp"
#include "shared/base/types.hpp"
#include "shared/protection/stops/halt_records.hpp"

namespace holdfast::protection {

struct Halt {
    PublicKey key;
    bool known{false};  // imported, enrolled or used here, so not a mistyped key
};

struct HaltsResponse {
    std::string node;
    std::vector<Halt> halts;
    std::vector<HaltRecord> records{};  // with &records=true
};

[[nodiscard]] std::string render(const HaltsResponse& answer);
[[nodiscard]] Result<HaltsResponse> parse_halts_response(std::string_view text);

}  // namespace holdfast::protection
