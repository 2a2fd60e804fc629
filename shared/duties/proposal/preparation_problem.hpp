// The causes for which the check `preparation` fails.
#pragma once

#include <cstdint>
#include <string>

namespace holdfast::duties {

// The most serious first.
enum class PreparationFault : std::uint8_t {
    kWrongFeeRecipient,     // a published block pays another address than the configured one
    kFeesBurned,            // a published block pays a burn address, and its validator has no fee recipient
    kFeeRecipientRejected,  // a node rejects or ignores fee recipients, or the proposer preferences that carry them
    kBuilderRejected,       // a node rejects builder registrations or preferences, or the builder part of a block request
    kOtherRejected,         // a node rejects committee subscriptions, or the graffiti of a block request
};

struct PreparationProblem {
    PreparationFault fault{};
    std::string detail{};  // for people; names the beacon node, and for a block its slot and the addresses

    friend bool operator==(const PreparationProblem&, const PreparationProblem&) = default;
};

}  // namespace holdfast::duties
