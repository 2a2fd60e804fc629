// Renders the content of /status as an instance's status page, with problems first. Pure.
#pragma once

#include "healthcheck/document.hpp"
#include "shared/page/page.hpp"

namespace holdfast::healthcheck {

[[nodiscard]] page::Content status_page(const StatusDocument& status);

}  // namespace holdfast::healthcheck
