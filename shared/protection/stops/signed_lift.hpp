// An operator's lift with its proof, which an instance accepts from a single protector. It names its halts, and a lifted halt
// never returns, so a repetition changes nothing.
#pragma once

#include <set>
#include <string>
#include <string_view>

#include "shared/protection/stops/halt_records.hpp"

namespace holdfast::protection {

// A protector keeps this many, the newest last. An older lift needs a second protector.
inline constexpr std::size_t kSignedLiftsMax = 16;

struct SignedLift {
    std::set<HaltId> ids{};
    bool whole{false};           // the halts end for all their keys
    std::set<PublicKey> keys{};  // otherwise only for these
    std::string proof{};         // of net::sign_text()

    // Without a proof.
    [[nodiscard]] static SignedLift of(const Lift& lift);
    // What the operator signs.
    [[nodiscard]] std::string statement() const;
    // `authorities`: the cluster's CA file.
    [[nodiscard]] bool is_by_operator(std::string_view authorities) const;
    friend bool operator==(const SignedLift&, const SignedLift&) = default;
};

}  // namespace holdfast::protection
