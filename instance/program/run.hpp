// What the main functions of all instance programs do: options, the event loop and signals. Both return the exit code.
#pragma once

#include <functional>
#include <memory>

#include "healthcheck/role.hpp"
#include "instance/config/settings.hpp"

namespace holdfast::instance {

class Extension;
class KeyRuntime;
struct Context;

// `settings` has its cluster.
using RoleMaker = std::function<std::unique_ptr<healthcheck::Role>(const Settings& settings)>;
// Both arguments outlive the result.
using ExtensionMaker = std::function<std::unique_ptr<Extension>(Context& context, KeyRuntime& keys)>;

// holdfast-primary and holdfast-secondary. With an option of a DV node, the process becomes holdfast-dv-node instead.
[[nodiscard]] int run_main(int argc, char** argv, Part part, const RoleMaker& make_role);

// `settings` are the targets of the options that gave `outcome`. Prints its problems or its help text, or else runs the
// instance.
[[nodiscard]] int run_instance(const Settings& settings, const OptionSet::Outcome& outcome, const RoleMaker& make_role,
                               const ExtensionMaker& make_extension);

}  // namespace holdfast::instance
