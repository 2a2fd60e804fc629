// The protectors' section of a status page. For every program that uses a protector quorum. Pure.
#pragma once

#include <cstddef>
#include <vector>

#include "healthcheck/page/machines.hpp"
#include "shared/base/time.hpp"
#include "shared/page/components.hpp"
#include "shared/page/html.hpp"
#include "shared/protection/reports/member_status.hpp"

namespace holdfast::healthcheck {

using Protectors = std::vector<protection::MemberStatus>;

// A list item with the latency of the slowest protector that a quorum needs. Writes nothing without protectors.
void write_quorum_tile(page::Html& html, const Protectors& protectors, std::size_t quorum);
// A table with one row per protector. Writes nothing without protectors.
void write_protectors(page::Html& html, const Protectors& protectors, WallTime now, const MachineNames& machines = {});

}  // namespace holdfast::healthcheck
