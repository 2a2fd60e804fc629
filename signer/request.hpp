// Decodes a request of the remote signing API into the signing root. Pure: it uses no keys, clock or sockets. Follows
// remote-signing-api 1.4.0, plus the variations that clients send.
#pragma once

#include <json/value.h>

#include <cstddef>
#include <memory>
#include <string>
#include <string_view>
#include <variant>

#include "shared/base/result.hpp"
#include "shared/base/types.hpp"
#include "shared/ethereum/attestation.hpp"
#include "shared/ethereum/containers.hpp"
#include "shared/signing/message.hpp"
#include "signer/chain.hpp"

namespace holdfast::signer {

// The slashable messages, which need the quorum's approval.
struct AttestationToSign {
    ethereum::AttestationData data;
    Domain domain;
};
struct Proposal {
    ethereum::BeaconBlockHeader header;
    Domain domain;
};

inline constexpr std::string_view kVoluntaryExitType = "VOLUNTARY_EXIT";

struct SigningRequest {
    std::string_view type;  // in the API's spelling, e.g. "ATTESTATION"
    Root signing_root;
    std::variant<AttestationToSign, Proposal, signing::Message> what;
    // The message's slot, or the first slot of its epoch; 0 if it has neither, as with a registration.
    Slot slot;
};

// Parses the request's JSON object, or returns kMalformed.
[[nodiscard]] Result<Json::Value> parse_body(std::string_view body);
// The request type in the API's spelling; "unknown" if the type does not exist or is not supported.
[[nodiscard]] std::string_view type_of(const Json::Value& request);
// Only a request that contains a full execution payload may exceed kBodyBytesMax, up to kPayloadBodyBytesMax.
inline constexpr std::size_t kBodyBytesMax = 1U << 20U;
inline constexpr std::size_t kPayloadBodyBytesMax = 32U << 20U;
// Whether the body may contain an execution payload.
[[nodiscard]] bool may_have_payload(std::string_view body);

// How soon the signature is needed; `now` is the current slot.
[[nodiscard]] signing::Urgency urgency_of(const SigningRequest& request, Slot now);
// Whether clients request this signature repeatedly, as they do for RANDAO reveals and selection proofs.
[[nodiscard]] bool is_repeated(const SigningRequest& request);
// A description for messages, e.g. "block of slot 30".
[[nodiscard]] std::string describe(const SigningRequest& request);

struct RequestShapes;

// Thread-safe.
class Decoder {
public:
    explicit Decoder(const Chain& chain);

    // Returns kMalformed if the request is invalid, for another chain or of an unsupported type. Returns kRefused, naming both
    // roots, if the client's signing root does not match its message.
    [[nodiscard]] Result<SigningRequest> decode(const Json::Value& request) const;

private:
    std::shared_ptr<const RequestShapes> shapes_;
};

}  // namespace holdfast::signer
