// The relayer's status page. Pure.
#pragma once

#include "shared/page/page.hpp"
#include "stakewise/relayer/status.hpp"

namespace holdfast::relayer {

[[nodiscard]] page::Content status_page(const StatusSnapshot& snapshot, const Registry& registry, const Reports& reports,
                                        WallTime now);

}  // namespace holdfast::relayer
