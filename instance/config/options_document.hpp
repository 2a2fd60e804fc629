// GET /v1/options: what commands need to know of an instance that has no configuration file, as in a container.
#pragma once

#include <string>

#include "instance/config/settings.hpp"

namespace holdfast::instance {

// {"role": "primary", "options": {NAME: TEXT or [TEXT]}}, with absolute paths. It is for the control socket only, because
// URLs may hold credentials. Alarms and HTTP headers are left out.
[[nodiscard]] std::string render_options_document(const Settings& settings);

}  // namespace holdfast::instance
