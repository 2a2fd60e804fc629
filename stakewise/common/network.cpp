#include "stakewise/common/network.hpp"

#include <algorithm>
#include <array>
#include <string>

#include "shared/base/assert.hpp"
#include "shared/ethereum/networks.hpp"

namespace holdfast::stakewise {

namespace {

Address contract_at(std::string_view text) { return parse_hex<Address>(text).value(); }

Network with_public_values(std::string_view name, Network network) {
    const ethereum::PublicNetwork* found = ethereum::find_public_network(name);
    HOLDFAST_ASSERT(found != nullptr);
    network.name = found->name;
    network.chain_id = found->chain_id;
    network.slot_duration = std::chrono::seconds{found->seconds_per_slot};
    network.genesis_time = WallTime{std::chrono::seconds{found->genesis_time}};
    network.genesis_validators_root = found->genesis_validators_root;
    network.genesis_fork_version = found->genesis_fork_version;
    network.exit_fork_version = found->capella_fork_version;
    return network;
}

// The checkpoints are those of StakeWise's operator (stakewise/v3-operator, src/config/networks.py, September 2026).
const std::array<Network, 3>& networks() {
    static const std::array<Network, 3> kAll{
        with_public_values("mainnet", {.exit_epoch = Epoch{194048},
                                       .deposit_contract = contract_at("0x00000000219ab540356cBB839Cbe05303d7705Fa"),
                                       .keeper = contract_at("0x6B5815467da09DaA7DC83Db21c9239d98Bb487b5"),
                                       .ssv = contract_at("0xDD9BC35aE942eF0cFa76930954a156B3fF30a4E1"),
                                       .ssv_block = 17507487,
                                       .keeper_block = 21471524,
                                       .checkpoint = {25934000, "QmeCywDfupWC7jz5EDHsU5yEb2unAhn8iSGWBUEdrMjdMc"}}),
        with_public_values("hoodi", {.exit_epoch = Epoch{0},
                                     .deposit_contract = contract_at("0x00000000219ab540356cBB839Cbe05303d7705Fa"),
                                     .keeper = contract_at("0xA7D1Ac9D6F32B404C75626874BA56f7654c1dC0f"),
                                     .ssv = contract_at("0x58410Bef803ECd7E63B23664C586A6DB72DAf59c"),
                                     .ssv_block = 1065,
                                     .keeper_block = 94090,
                                     .checkpoint = {3584000, "QmVqQyJ1TckGVshvYP7iMXhG46w5i2JyciwDqPkEnXijDH"}}),
        with_public_values("gnosis", {.exit_epoch = Epoch{648704},
                                      .deposit_contract = contract_at("0x0B98057eA310F4d31F2a452B414647007d1645d9"),
                                      .keeper = contract_at("0xcAC0e3E35d3BA271cd2aaBE688ac9DB1898C26aa"),
                                      .keeper_block = 37640206,
                                      .checkpoint = {48148000, "QmWCdkpTifsge6t2NTwyb89PCXDXFNkfee9T5ZctEfrDDw"}}),
    };
    return kAll;
}

}  // namespace

Result<const Network*> find_network(std::string_view name) {
    const auto* const found = std::ranges::find(networks(), name, &Network::name);
    if (found == networks().end()) {
        return failure(ErrorCode::kInvalidArgument,
                       "'" + std::string{name} + "' has no StakeWise vaults: use mainnet, hoodi or gnosis");
    }
    return found;
}

Result<Network> network_of(const ethereum::ChainSpec& spec, const ethereum::Genesis& genesis) {
    const auto* const found = std::ranges::find(networks(), genesis.validators_root, &Network::genesis_validators_root);
    if (found != networks().end()) return *found;
    constexpr const char* kVersion = "CAPELLA_FORK_VERSION";
    const auto name = spec.values().find("CONFIG_NAME");
    const auto version = spec.values().find(kVersion);
    if (name == spec.values().end() || version == spec.values().end())
        return failure(ErrorCode::kNotFound, std::string{"the beacon nodes' specification lacks CONFIG_NAME or "} + kVersion);
    Network network;
    network.name = name->second;
    network.slot_duration = spec.slot_duration();
    network.genesis_time = genesis.time;
    network.genesis_validators_root = genesis.validators_root;
    network.genesis_fork_version = genesis.fork_version;
    const Result<ForkVersion> capella = parse_hex<ForkVersion>(version->second);
    if (!capella) return with_context(kVersion, capella.error());
    network.exit_fork_version = capella.value();
    HOLDFAST_TRY(const std::uint64_t epoch, spec.number("CAPELLA_FORK_EPOCH"));
    network.exit_epoch = Epoch{epoch};
    return network;
}

}  // namespace holdfast::stakewise
