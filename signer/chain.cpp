#include "signer/chain.hpp"

#include <algorithm>
#include <array>
#include <string_view>
#include <utility>

#include "shared/ethereum/networks.hpp"

namespace holdfast::signer {

ethereum::BlockPreset Chain::preset() const {
    constexpr std::uint64_t kMinimalEpoch = 8;
    constexpr std::uint64_t kGnosisEpoch = 16;
    constexpr std::uint64_t kGnosisWithdrawals = 8;  // per payload: gnosischain/specs, consensus/preset/gnosis/capella.yaml
    if (slots_per_epoch == kMinimalEpoch) return ethereum::kMinimalPreset;
    ethereum::BlockPreset preset = ethereum::kMainnetPreset;
    if (slots_per_epoch == kGnosisEpoch) preset.withdrawals_per_payload_max = kGnosisWithdrawals;
    return preset;
}

std::optional<ForkVersions> find_fork_versions(const Root& genesis_validators_root) {
    const ethereum::PublicNetwork* found = ethereum::find_public_network(genesis_validators_root);
    if (found == nullptr) return std::nullopt;
    return ForkVersions{found->genesis_fork_version, found->capella_fork_version, found->gloas_fork_version};
}

Result<ForkVersions> parse_fork_versions(const std::vector<std::string>& texts) {
    std::array<std::pair<std::string_view, std::optional<ForkVersion>>, 3> wanted{
        {{"genesis", {}}, {"capella", {}}, {"gloas", {}}}};
    for (const std::string& text : texts) {
        const std::size_t equals = std::min(text.find('='), text.size());
        auto* const one =
            std::ranges::find(wanted, std::string_view{text}.substr(0, equals), [](const auto& it) { return it.first; });
        const auto given = parse_hex<ForkVersion>(text.substr(std::min(equals + 1, text.size())));
        if (one == wanted.end() || !given) {
            return failure(
                ErrorCode::kInvalidArgument,
                "'" + text + "' is not valid: expected genesis=, capella= or gloas= followed by four bytes in hexadecimal");
        }
        if (one->second) return failure(ErrorCode::kInvalidArgument, std::string{one->first} + " is given twice");
        one->second = given.value();
    }
    for (const auto& [name, given] : wanted) {
        if (!given) return failure(ErrorCode::kInvalidArgument, std::string{name} + "=0x.. is missing");
    }
    return ForkVersions{*wanted[0].second, *wanted[1].second, *wanted[2].second};
}

}  // namespace holdfast::signer
