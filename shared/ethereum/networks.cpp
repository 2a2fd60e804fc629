#include "shared/ethereum/networks.hpp"

#include <algorithm>
#include <array>

namespace holdfast::ethereum {

namespace {

constexpr std::uint64_t kGnosisGasLimit = 17'000'000;

template <class Value>
const PublicNetwork* find_network_by(Value PublicNetwork::*member, const Value& value) {
    const std::span<const PublicNetwork> all = public_networks();
    const auto found = std::ranges::find(all, value, member);
    return found == all.end() ? nullptr : &*found;
}

}  // namespace

std::span<const PublicNetwork> public_networks() {
    const auto root = [](std::string_view text) { return parse_hex<Root>(text).value(); };
    const auto fork = [](std::string_view text) { return parse_hex<ForkVersion>(text).value(); };
    static const std::array kNetworks{
        PublicNetwork{"mainnet", 1, 1'606'824'023, root("0x4b363db94e286120d76eb905340fdd4e54bfe9f06bf33ff6cf5ad27f511bfe95"),
                      12, 32, fork("0x00000000"), fork("0x03000000"), fork("0x07000000")},
        PublicNetwork{"hoodi", 560'048, 1'742'213'400,
                      root("0x212f13fc4df078b6cb7db228f1c8307566dcecf900867401a92023d7ba99cb5f"), 12, 32, fork("0x10000910"),
                      fork("0x40000910"), fork("0x80000910")},
        PublicNetwork{"sepolia", 11'155'111, 1'655'733'600,
                      root("0xd8ea171f3c94aea21ebc42a1ed61052acf3f9209c00e4efbaaddac09ed9b8078"), 12, 32, fork("0x90000069"),
                      fork("0x90000072"), fork("0x90000076")},
        // Gnosis and Chiado have not published a Gloas version. These continue the sequence of their earlier forks.
        PublicNetwork{"gnosis", 100, 1'638'993'340, root("0xf5dcb5564e829aab27264b9becd5dfaa017085611224cb3036f573368dbb9d47"),
                      5, 16, fork("0x00000064"), fork("0x03000064"), fork("0x07000064"), kGnosisGasLimit},
        PublicNetwork{"chiado", 10'200, 1'665'396'300,
                      root("0x9d642dac73058fbf39c0ae41ab1e34e4d889043cb199851ded7095bc99eb4c1e"), 5, 16, fork("0x0000006f"),
                      fork("0x0300006f"), fork("0x0700006f"), kGnosisGasLimit},
    };
    return kNetworks;
}

const PublicNetwork* find_public_network(std::string_view name) { return find_network_by(&PublicNetwork::name, name); }

const PublicNetwork* find_public_network(const Root& genesis_validators_root) {
    return find_network_by(&PublicNetwork::genesis_validators_root, genesis_validators_root);
}

const PublicNetwork* find_public_network(const ForkVersion& genesis_fork_version) {
    return find_network_by(&PublicNetwork::genesis_fork_version, genesis_fork_version);
}

}  // namespace holdfast::ethereum
