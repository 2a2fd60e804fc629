// The networks that a cluster lock can name by their genesis fork version. The values are from eth-clients.
#pragma once

#include <cstdint>
#include <optional>
#include <string_view>

#include "shared/base/types.hpp"

namespace holdfast::distributed {

struct Network {
    std::string_view name;
    ForkVersion fork_version;
    std::uint64_t chain_id{0};  // of the execution layer
    std::int64_t genesis_time{0};
};

[[nodiscard]] std::optional<Network> find_network(std::string_view name);
[[nodiscard]] std::optional<Network> find_network(const ForkVersion& genesis);

}  // namespace holdfast::distributed
