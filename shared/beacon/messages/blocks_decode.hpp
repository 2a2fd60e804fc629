// Decodes produced blocks and chain blocks from SSZ or JSON responses. Pure. Each is validated against its type and the
// request; kMalformed describes the mismatch. kUnavailable means that the response is optimistic.
#pragma once

#include "shared/base/result.hpp"
#include "shared/beacon/messages/blocks_types.hpp"
#include "shared/ethereum/type_table.hpp"
#include "shared/net/http.hpp"

namespace holdfast::beacon {

// The block must have the requested slot and fork. Amounts that the node omits are 0. Its blobs keep the response alive.
[[nodiscard]] Result<ProducedBlock> decode_produced_block(net::HttpResponse response, const BlockRequest& request,
                                                          const ethereum::TypeTable& types);
// kMalformed for forks before Electra.
// `blinded`: the response is from the route for blinded blocks, where some clients serve ordinary blocks from Gloas on.
[[nodiscard]] Result<ChainBlock> decode_chain_block(const net::HttpResponse& response, const ethereum::TypeTable& types,
                                                    bool blinded = false);
// `types` must be of Gloas or later.
[[nodiscard]] Result<ethereum::schema::Object> decode_envelope(const net::HttpResponse& response,
                                                               const ethereum::BlockTypes& types);

}  // namespace holdfast::beacon
