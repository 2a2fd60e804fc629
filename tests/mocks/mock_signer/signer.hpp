// A mock of Web3Signer 26.9 with the well-known interop keys. It computes each signing root from the object and fork in the
// request, and refuses a conflicting attestation or block, as slashing protection would. Tests can make it misbehave.
#pragma once

#include <json/forwards.h>

#include <array>
#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <utility>

#include "shared/ethereum/block_types.hpp"
#include "shared/ethereum/bls.hpp"
#include "shared/net/http_server.hpp"

namespace holdfast::testing {

struct MockSignerOptions {
    std::uint64_t first_key{0};  // index of the first interop key
    std::uint64_t key_count{1};
    ethereum::BlockPreset preset{ethereum::kMinimalPreset};
    std::uint64_t slots_per_epoch{8};
    ForkVersion genesis_version{};
    ForkVersion capella_version{};
};

class MockSigner {
public:
    explicit MockSigner(MockSignerOptions options);

    // Serves GET /upcheck, /healthcheck and /api/v1/eth2/publicKeys, and POST /api/v1/eth2/sign/{pubkey}. GET /count returns
    // the number of requests by type and status, e.g. {"ATTESTATION 200": 12}.
    [[nodiscard]] net::HttpResponse handle(const net::ServerRequest& request);

    // Adds a key.
    void add(std::span<const std::uint8_t, 32> secret);
    [[nodiscard]] std::vector<PublicKey> keys() const;
    std::map<std::string, std::uint64_t> counts;
    // The number of keys to omit from the key list.
    std::size_t unlisted{0};

private:
    struct DecodedRequest;

    MockSignerOptions options_;
    std::map<PublicKey, std::array<std::uint8_t, 32>> secrets_;
    std::map<std::pair<PublicKey, std::uint64_t>, Root> attestations_;  // by target epoch
    std::map<std::pair<PublicKey, std::uint64_t>, Root> blocks_;        // by slot

    [[nodiscard]] net::HttpResponse sign(const net::ServerRequest& request);
    [[nodiscard]] net::HttpResponse list() const;
    [[nodiscard]] Result<DecodedRequest> decode_request(const Json::Value& body) const;
};

}  // namespace holdfast::testing
