// Recognizes addresses that are almost certainly not the operator's own, so that fees or stake sent there are lost.
#pragma once

#include <optional>
#include <string>

#include "shared/ethereum/networks.hpp"

namespace holdfast::ethereum {

// The option with which an operator insists on such an address.
inline constexpr const char* kAllowUnsafeAddressOption = "allow-unsafe-address";

struct UnsafeAddress {
    std::string reason;       // "0x.. is a burn address: ..."
    bool loses_money{false};  // the network is no testnet
};

// Nothing for any other address, and on a private network (null), where test accounts are the rule.
[[nodiscard]] std::optional<UnsafeAddress> find_unsafe_address(const Address& address, const PublicNetwork* network);

}  // namespace holdfast::ethereum
