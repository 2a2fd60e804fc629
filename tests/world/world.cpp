#include "tests/world/world.hpp"

#include <unistd.h>

#include <algorithm>
#include <iomanip>
#include <sstream>

#include "shared/base/assert.hpp"
#include "tests/world/machine_faults.hpp"

namespace holdfast::world {

World::World(Scenario to_run, std::filesystem::path its_directory, bool with_trace)
    : scenario_{with_effects(std::move(to_run))},
      directory{std::move(its_directory)},
      tracing{with_trace},
      system{System::create(kGenesis, start_of(scenario.install_slot()), scenario.seed)} {
    // The parts keep pointers to faults, which add_fault() must not move.
    constexpr std::size_t kAddedFaultsMax = 16;
    scenario_.faults.reserve(scenario_.faults.size() + kAddedFaultsMax);
    for (std::size_t instance = 0; instance < std::max(kInstances, scenario.instances()); ++instance) {
        system.add_machine(scenario.name(instance));
    }
    chain_ = std::make_unique<BeaconChain>(*this);
}

std::size_t World::instance_on(const Machine& machine) const {
    if (const auto clone = clones.find(machine.index); clone != clones.end()) return clone->second;
    return machine.index < std::max(kInstances, scenario.instances()) ? machine.index : kForeignSigner;
}

void World::trace(std::string_view who, std::string_view text) const {
    if (!tracing) return;
    std::ostringstream line;
    line << time_text(now()) << ' ' << std::left << std::setw(10) << who << ' ' << text << '\n';
    // std::cout belongs to whichever simulated process is running.
    [[maybe_unused]] const ssize_t written = ::write(STDOUT_FILENO, line.view().data(), line.view().size());
}

void World::apply_faults() {
    for (const auto& apply : fault_handlers_) apply();
}

void World::schedule(const Fault& fault) {
    scheduler().at(fault.start, [this, &fault] {
        trace("FAULT", to_text(fault) + " begins");
        apply_faults();
    });
    scheduler().at(fault.end(), [this, &fault] {
        trace("FAULT", to_text(fault) + " ends");
        apply_faults();
    });
}

void World::add_fault(const Fault& fault) {
    Scenario alone = scenario_;
    alone.faults = {fault};
    for (const Fault& added : with_effects(alone).faults) {
        HOLDFAST_ASSERT(scenario_.faults.size() < scenario_.faults.capacity());
        schedule(scenario_.faults.emplace_back(added));
    }
}

void World::end_lasting_faults() {
    for (Fault& fault : scenario_.faults) {
        if (fault.end() < start_of(scenario.end_slot())) continue;
        fault.length = now() - fault.start;
        trace("FAULT", to_text(fault) + " ends");
    }
    scenario_.finality = 1;
    scheduler().at(now(), [this] { apply_faults(); });
}

void World::run() {
    for (const Fault& fault : scenario.faults) schedule(fault);
    scheduler().at(now(), [this] { apply_faults(); });
    // The judge reports a forbidden approval before anything else, so the rest of the run cannot change the verdict.
    const auto decided = [this] { return !tracing && !recording.forbidden_approvals.empty(); };
    scheduler().run_until(start_of(scenario.end_slot() + kTrailingSlots) - kSlotTime / 2,
                          [&] { return finished_ || decided(); });
    if (decided()) return;
    for (const auto& complete : end_handlers_) complete();
}

}  // namespace holdfast::world
