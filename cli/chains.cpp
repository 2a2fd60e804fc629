#include "cli/chains.hpp"

#include "shared/ethereum/networks.hpp"

namespace holdfast::cli {

std::optional<protection::ChainIdentity> find_chain(std::string_view name) {
    const ethereum::PublicNetwork* found = ethereum::find_public_network(name);
    if (found == nullptr) return std::nullopt;
    return protection::ChainIdentity{WallTime{std::chrono::seconds{found->genesis_time}}, found->genesis_validators_root,
                                     std::chrono::seconds{found->seconds_per_slot}, found->slots_per_epoch};
}

std::string chain_name_of(const Root& genesis_validators_root) {
    const ethereum::PublicNetwork* found = ethereum::find_public_network(genesis_validators_root);
    return found == nullptr ? std::string{} : std::string{found->name};
}

std::string describe_chain(const Root& genesis_validators_root) {
    const std::string name = chain_name_of(genesis_validators_root);
    return name.empty() ? "genesis " + to_short_hex(genesis_validators_root) : name;
}

std::string describe_other_chain(const std::string& subject, const Root& other, const Root& installed) {
    return subject + " is on another chain: " + describe_chain(other) + ", but this installation is for " +
           describe_chain(installed) + ". " + kNetworkChangeAdvice;
}

std::string chain_names() {
    std::string all;
    for (const ethereum::PublicNetwork& one : ethereum::public_networks())
        all += (all.empty() ? "" : ", ") + std::string{one.name};
    return all;
}

}  // namespace holdfast::cli
