#include "cli/new_address.hpp"

#include "cli/command.hpp"
#include "shared/ethereum/unsafe_address.hpp"

namespace holdfast::cli {

void declare_allow_unsafe_address(OptionSet& set, bool& allowed) {
    set.toggle({.name = ethereum::kAllowUnsafeAddressOption,
                .help = "accept a well-known test account or a burn address, although whatever it receives is lost",
                .in_file = false},
               allowed);
}

Result<void> check_new_addresses(const std::string& what, const std::set<Address>& addresses,
                                 const ethereum::PublicNetwork* network, bool allowed) {
    for (const Address& address : addresses) {
        const std::optional<ethereum::UnsafeAddress> unsafe = ethereum::find_unsafe_address(address, network);
        if (!unsafe) continue;
        const std::string text = what + ": " + unsafe->reason;
        if (unsafe->loses_money && !allowed) {
            return failure(ErrorCode::kInvalidArgument, text + ". Give an address that you control, or insist with --" +
                                                            ethereum::kAllowUnsafeAddressOption);
        }
        print_warning(unsafe->loses_money ? text : text + ". Never use it on mainnet");
    }
    return success();
}

}  // namespace holdfast::cli
