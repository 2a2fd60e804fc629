// A single instance or a pair, with its protectors and its operator. The operator follows the manual, with the shipped
// commands.
#pragma once

#include <deque>
#include <filesystem>
#include <functional>
#include <map>
#include <string>
#include <vector>

#include "tests/world/installation/key_plan.hpp"
#include "tests/world/installation/layout.hpp"
#include "tests/world/installation/shell.hpp"

namespace holdfast::world {

struct Installation {
    explicit Installation(World& its_world);

    World& world;
    const Scenario& scenario;
    Hosts& hosts;
    KeyPlan& plan;
    Shell& shell;

    std::map<std::size_t, std::string> members;  // the names in the cluster file, by protector
    std::size_t quorum{0};
    std::string accept_drift;  // in the secondary's configuration

    // What the operator remembers.
    KeySet halted;                // by a command, and not lifted
    KeySet deleted;               // and not imported again
    bool records_complete{true};  // no import has left out messages, and no protector has lost any
    std::uint64_t files_written{0};

    // The operator does one thing at a time, in this order.
    void enqueue(std::function<Task<void>()> procedure);

    [[nodiscard]] std::filesystem::path directory(std::size_t instance) const;
    // Where `holdfast cluster` keeps its files.
    [[nodiscard]] std::filesystem::path home() const { return directory_of(world, operator_machine(world)) / "home"; }
    // A name that nothing has yet.
    [[nodiscard]] std::filesystem::path new_path();
    // " --cluster FILE", with the operator's certificate beside it.
    [[nodiscard]] std::string cluster_option() const;
    // " KEY KEY"
    [[nodiscard]] std::string key_words(const KeySet& keys) const;
    [[nodiscard]] std::string keymanager_url(std::size_t instance) const;
    // No fault has been active since then.
    [[nodiscard]] bool quiet_since(Time from) const;

    // Repeats the command until a quorum has accepted it. It is an error if it keeps failing without a fault.
    Task<void> insist(Machine& machine, std::string command);
    // `holdfast protection COMMAND`, in the same way.
    Task<void> protection(std::string command);

private:
    std::deque<std::function<Task<void>()>> queue_;
    Notifier enqueued_;

    Task<void> work();
};

// Installs it, and performs the scenario's actions.
void add_installation(World& world);

}  // namespace holdfast::world
