// Verifies what an IPFS gateway returns against its CID: a forged list of oracles would receive every exit signature.
// Specifications: specs.ipfs.tech (trustless gateway, UnixFS), multiformats (CID). Pure.
#pragma once

#include <string>
#include <string_view>

#include "shared/base/result.hpp"

namespace holdfast::relayer {

// Extracts the file from the raw `block` that a gateway returned for `cid` ("Qm..." or "baf..."). kInvalidArgument: the CID is
// not supported (only SHA-256, version 0 or 1). kRefused: the block does not match. kMalformed: it is not a complete file.
[[nodiscard]] Result<std::string> open_ipfs_block(std::string_view cid, std::string_view block);

}  // namespace holdfast::relayer
