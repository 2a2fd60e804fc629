// What all parts of a generated scenario share: virtual time, the network, the beacon chain, a directory and the recording.
#pragma once

#include <filesystem>
#include <functional>
#include <map>
#include <memory>
#include <string_view>
#include <utility>
#include <vector>

#include "tests/world/beacon_chain.hpp"
#include "tests/world/os/system.hpp"
#include "tests/world/recording.hpp"

namespace holdfast::world {

class World {
    Scenario scenario_;

public:
    // Time begins at the install slot. Machine i is that of instance i, for at least kInstances; the beacon nodes follow.
    World(Scenario to_run, std::filesystem::path its_directory, bool with_trace);

    const Scenario& scenario{scenario_};    // with the effects of its machines' faults
    const std::filesystem::path directory;  // empty at first, and removed afterwards
    const bool tracing;
    System& system;
    Recording recording;
    std::map<std::size_t, std::size_t> clones;  // by machine index: the instance that it is a copy of
    std::string ping_url;                       // for the instances; empty: none

    [[nodiscard]] Time now() const { return system.now(); }
    [[nodiscard]] Scheduler& scheduler() const { return system.scheduler(); }
    [[nodiscard]] Network& network() const { return system.network(); }
    [[nodiscard]] BeaconChain& chain() const { return *chain_; }
    [[nodiscard]] Machine& instance_machine(std::size_t instance) const { return system.machines().at(instance); }
    // The instance on this machine, or its clone; kForeignSigner for all other machines.
    [[nodiscard]] std::size_t instance_on(const Machine& machine) const;
    // A fault that is active now; null if there is none.
    [[nodiscard]] const Fault* active(FaultKind kind) const { return scenario.find(kind, now(), now()); }
    [[nodiscard]] const Fault* active(FaultKind kind, std::size_t target) const {
        return scenario.find(kind, target, now(), now());
    }
    // Prints a line if tracing is enabled.
    void trace(std::string_view who, std::string_view text) const;

    // Constructs a Part(*this, arguments...) that lives as long as the world.
    template <class Part, class... Arguments>
    Part& add(Arguments&&... arguments) {
        const auto part = std::make_shared<Part>(*this, std::forward<Arguments>(arguments)...);
        parts_.push_back(part);
        return *part;
    }
    // Called when the run begins, and whenever a fault begins or ends; in the order of registration.
    void on_faults_changed(std::function<void()> apply) { fault_handlers_.push_back(std::move(apply)); }
    // Called after the last slot, in the order of registration. The chain has completed its part of the recording by then.
    void on_end(std::function<void()> complete) { end_handlers_.push_back(std::move(complete)); }

    // Adds a fault during the run. It must be of a kind that needs no preparation: one of processes, power, links or nodes.
    void add_fault(const Fault& fault);
    // Ends the faults that would last until the scenario's end, including a loss of finality.
    void end_lasting_faults();
    // Ends the run after the present event. Earlier slots are recorded.
    void finish() { finished_ = true; }

    // Runs the scenario to its end.
    void run();

private:
    std::unique_ptr<BeaconChain> chain_;
    std::vector<std::shared_ptr<void>> parts_;
    std::vector<std::function<void()>> fault_handlers_;
    std::vector<std::function<void()>> end_handlers_;
    bool finished_{false};

    void apply_faults();
    void schedule(const Fault& fault);
};

}  // namespace holdfast::world
