// Extracts the signature and identity of a block or payload that a validator client submits. The node already has the rest.
#pragma once

#include "shared/base/result.hpp"
#include "shared/base/types.hpp"
#include "shared/ethereum/type_table.hpp"
#include "shared/net/http_server.hpp"

namespace holdfast::validator_api {

struct ReturnedBlock {
    Slot slot;
    Signature signature;
};

// Parses the body of POST /eth/v2/beacon/blocks or blinded_blocks, in JSON or SSZ: blinded, bare or with contents. Pure.
// Returns kMalformed for invalid input.
[[nodiscard]] Result<ReturnedBlock> read_returned_block(const net::ServerRequest& request, const ethereum::TypeTable& types);

// From Gloas on.
struct ReturnedEnvelope {
    Root block;  // root of the payload's block
    Signature signature;
};

// Parses the body of POST /eth/v1/beacon/execution_payload_envelopes, in JSON or SSZ, with or without blobs. The form is
// detected from the body, because the headers differed between drafts. Pure. Returns kMalformed for invalid input.
[[nodiscard]] Result<ReturnedEnvelope> read_returned_envelope(const net::ServerRequest& request,
                                                              const ethereum::TypeTable& types);

}  // namespace holdfast::validator_api
