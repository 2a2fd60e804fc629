#include "tests/world/run.hpp"

#include "tests/world/child_process.hpp"
#include "tests/world/cluster/cluster.hpp"
#include "tests/world/installation/installation.hpp"
#include "tests/world/judge/observers.hpp"

namespace holdfast::world {

namespace {

void add_parts(World& world) {
    add_monitor(world);
    if (world.scenario.is_cluster()) return add_cluster(world);
    add_protector_observer(world);
    add_reference_clients(world);
    add_installation(world);
}

}  // namespace

std::string run_scenario(const Scenario& scenario, const std::function<std::string(const Recording&)>& evaluate,
                         const RunOptions& options) {
    const std::filesystem::path directory = make_temporary_directory();
    const auto run = [&] {
        // Never destroyed, because killed programs must run no destructors.
        World& world = *new World{scenario, directory, options.trace};
        add_parts(world);
        if (options.add_parts) options.add_parts(world);
        world.run();
        return evaluate(world.recording);
    };
    std::string result = in_child_process(run, options.cpu_seconds);
    std::filesystem::remove_all(directory);
    return result;
}

}  // namespace holdfast::world
