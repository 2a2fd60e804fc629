// The signer's health, in the format of Web3Signer's /healthcheck. Pure.
#pragma once

#include <cstddef>
#include <string>
#include <vector>

#include "shared/protection/reports/member_status.hpp"

namespace holdfast::signer {

struct HealthFacts {
    bool serving{false};  // the signing port is open
    bool stopping{false};
    std::size_t keys{0};
    std::string key_error{};  // set if the last reload failed; the previous keys remain in use
    std::vector<protection::MemberStatus> members{};
    std::size_t quorum{0};
    std::string loading{};  // progress of the initial key load

    [[nodiscard]] std::size_t voting() const;
    [[nodiscard]] bool has_quorum() const { return quorum > 0 && voting() >= quorum; }
    // True if every request that the slashing rules allow can be signed.
    [[nodiscard]] bool healthy() const { return serving && !stopping && has_quorum(); }
    // "loading", "ready", "no quorum", "stopping".
    [[nodiscard]] const char* state() const;
};

// {"status": "UP", "checks": [..], "outcome": "UP"}; served with status 200 or 503.
[[nodiscard]] std::string render(const HealthFacts& facts);

}  // namespace holdfast::signer
