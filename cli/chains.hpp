// The public chains that `--chain NAME` knows.
#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "shared/protection/cluster.hpp"
#include "shared/protection/reports/error_message.hpp"

namespace holdfast::cli {

[[nodiscard]] std::optional<protection::ChainIdentity> find_chain(std::string_view name);
// "hoodi"; empty if none of them has this genesis.
[[nodiscard]] std::string chain_name_of(const Root& genesis_validators_root);
// Its name, or else "genesis 0x1234..".
[[nodiscard]] std::string describe_chain(const Root& genesis_validators_root);
// "SUBJECT is on another chain: mainnet, but this installation is for hoodi", followed by kNetworkChangeAdvice.
[[nodiscard]] std::string describe_other_chain(const std::string& subject, const Root& other, const Root& installed);
using protection::kNetworkChangeAdvice;
// "mainnet, hoodi, ..."
[[nodiscard]] std::string chain_names();

}  // namespace holdfast::cli
