// The parts of a status below the pair: protectors, beacon nodes, duties, restart, changes. Internal to the status screen.
#pragma once

#include <json/value.h>

#include "cli/screen.hpp"
#include "shared/base/time.hpp"
#include "shared/page/number_text.hpp"

namespace holdfast::cli {

using page::ms_text;

void show_parts(Screen& screen, const Json::Value& status, const Json::Value& not_signing, WallTime now, bool verbose);

}  // namespace holdfast::cli
