// Decides whether an attestation's source may be signed, before its approval is requested (invariant S6).
#pragma once

#include <optional>
#include <string>

#include "shared/base/task.hpp"
#include "shared/base/time.hpp"
#include "shared/ethereum/attestation.hpp"

namespace holdfast::duties {

struct HeldSource {
    std::string why;
    bool retry{false};         // in the next slot; otherwise the attestation is missed
    bool lacks_quorum{false};  // it is retried and reported like a request that got no quorum
};

class SourceGuard {
public:
    SourceGuard() = default;
    SourceGuard(const SourceGuard&) = delete;
    SourceGuard& operator=(const SourceGuard&) = delete;
    virtual ~SourceGuard() = default;

    // Nothing if the data may be signed.
    virtual Task<std::optional<HeldSource>> review(ethereum::AttestationData data, SteadyTime deadline) = 0;
};

}  // namespace holdfast::duties
