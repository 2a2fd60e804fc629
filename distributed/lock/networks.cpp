#include "distributed/lock/networks.hpp"

#include "shared/ethereum/networks.hpp"

namespace holdfast::distributed {
namespace {

std::optional<Network> as_lock_network(const ethereum::PublicNetwork* found) {
    if (found == nullptr) return std::nullopt;
    return Network{found->name, found->genesis_fork_version, found->chain_id, found->genesis_time};
}

}  // namespace

std::optional<Network> find_network(std::string_view name) { return as_lock_network(ethereum::find_public_network(name)); }
std::optional<Network> find_network(const ForkVersion& genesis) {
    return as_lock_network(ethereum::find_public_network(genesis));
}

}  // namespace holdfast::distributed
