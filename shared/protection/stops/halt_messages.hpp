// The JSON forms of halt records: POST /v1/halts/exchange, and the files of protectors and instances. Parsers return
// kMalformed. They skip unknown fields of a record, so that a later version can add some.
#pragma once

#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "shared/base/json_reader.hpp"
#include "shared/base/json_writer.hpp"
#include "shared/base/result.hpp"
#include "shared/protection/messages.hpp"
#include "shared/protection/stops/signed_lift.hpp"

namespace holdfast::protection {

inline constexpr std::size_t kHaltsFileBytesMax = 1U << 30U;

struct HaltExchangeRequest {
    RequestHead head;
    Root digest;                        // of all of the sender's records
    std::vector<HaltRecord> records{};  // those that the protector lacks
};

struct HaltExchangeResponse {
    std::string node;
    Root digest;
    std::vector<HaltRecord> records{};       // all of them; none if the digests are equal
    std::vector<PublicKey> flagged{};        // halted without a record
    std::vector<SignedLift> signed_lifts{};  // with the records
};

struct HaltsFile {
    std::vector<HaltRecord> records{};
    // Only at an instance:
    std::vector<PublicKey> flagged{};  // halted at the protectors without a record
    std::optional<Epoch> doubt{};      // when weak evidence of a second signer last gave all keys the full wait
    // Keys that have passed the doppelganger check and have no record since, each with the last epoch of its clearance.
    std::map<PublicKey, Epoch> cleared{};
    // Only at a protector:
    std::vector<SignedLift> signed_lifts{};
};

void write_halt_record(JsonWriter& out, const HaltRecord& halt);
[[nodiscard]] HaltRecord read_halt_record(JsonReader& reader);

[[nodiscard]] std::string render(const HaltExchangeRequest& request);
[[nodiscard]] std::string render(const HaltExchangeResponse& response);
[[nodiscard]] std::string render(const HaltsFile& file);
[[nodiscard]] Result<HaltExchangeRequest> parse_halt_exchange_request(std::string_view text);
[[nodiscard]] Result<HaltExchangeResponse> parse_halt_exchange_response(std::string_view text);
[[nodiscard]] Result<HaltsFile> parse_halts_file(std::string_view text);

// The target of POST /v1/halts. Id and reason are in the query, because protectors refuse unknown fields in the body.
[[nodiscard]] std::string halt_target(HaltReason reason, HaltId id);

}  // namespace holdfast::protection
