// The signer's status page: health, request outcomes, and advice on any problems. Pure.
#pragma once

#include <optional>
#include <string>

#include "shared/base/time.hpp"
#include "shared/page/page.hpp"
#include "signer/health.hpp"
#include "signer/tally.hpp"

namespace holdfast::signer {

// Certificate expiry times; nullopt where no certificate is used.
struct CertificateExpiry {
    std::optional<WallTime> for_protectors;
    std::optional<WallTime> cluster_ca;
    std::optional<WallTime> for_clients;
};

struct SignerView {
    std::string instance;  // its name in the protector cluster
    HealthFacts health;
    const Tally& tally;
    CertificateExpiry expiry;
    WallTime now;
};

[[nodiscard]] page::Content signer_page(const SignerView& view);

}  // namespace holdfast::signer
