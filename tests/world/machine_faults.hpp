// What a fault of a machine means for the programs on it, in the layout of `holdfast setup` (Scenario::installed).
#pragma once

#include "tests/world/scenario.hpp"

namespace holdfast::world {

// Those whose links can be cut.
inline constexpr std::size_t kMachinesMax = 4;
inline constexpr Time kRebootTime = kSlotTime;

// The target of kCutLinks that drops the connections which machine `from` opens to machine `to`.
[[nodiscard]] constexpr std::uint64_t link_bit(std::size_t from, std::size_t to) {
    return from < kMachinesMax && to < kMachinesMax ? std::uint64_t{1} << (from * kMachinesMax + to) : 0;
}

// Adds the effects of each machine's fault on its instance, protector, beacon nodes and signer, and the handover of `on_duty`.
[[nodiscard]] Scenario with_effects(Scenario scenario);

// These hold at some time from `from` to `to`.
[[nodiscard]] bool is_offline(const Scenario& scenario, std::size_t machine, Time from, Time to);
[[nodiscard]] bool is_link_down(const Scenario& scenario, std::size_t client, std::size_t server, Time from, Time to);

}  // namespace holdfast::world
