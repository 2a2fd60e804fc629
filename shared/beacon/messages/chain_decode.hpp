// Decodes responses about the node, its chain and validators. Pure. kMalformed names the invalid field. kUnavailable means that
// the response is optimistic: the execution client has not verified the head.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "shared/base/result.hpp"
#include "shared/beacon/messages/chain_types.hpp"
#include "shared/ethereum/chain_spec.hpp"

namespace holdfast::beacon {

[[nodiscard]] Result<ethereum::ChainSpec> decode_spec(std::string_view body);
[[nodiscard]] Result<ethereum::Genesis> decode_genesis(std::string_view body);
// Printable characters only, at most 200.
[[nodiscard]] Result<std::string> decode_version(std::string_view body);
[[nodiscard]] Result<PeerCount> decode_peer_count(std::string_view body);
[[nodiscard]] Result<SyncStatus> decode_syncing(std::string_view body);
[[nodiscard]] Result<Root> decode_block_root(std::string_view body);
[[nodiscard]] Result<BlockHeader> decode_block_header(std::string_view body);

// Each validator must be one of `keys` and appear at most once. Keys that the node does not know are omitted.
[[nodiscard]] Result<std::vector<Validator>> decode_validators(std::string_view body, const std::vector<PublicKey>& keys);
[[nodiscard]] Result<std::vector<Liveness>> decode_liveness(std::string_view body, const std::vector<ValidatorIndex>& indices);

}  // namespace holdfast::beacon
