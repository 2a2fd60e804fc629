// The checks of a DV node's options. holdfast-primary and holdfast-secondary declare them, so that they have one help text.
#pragma once

#include "instance/config/settings.hpp"

namespace holdfast::distributed {

// As instance::complete_settings(), for a DV node.
void complete_node_settings(instance::Settings& settings, Problems& problems);

}  // namespace holdfast::distributed
