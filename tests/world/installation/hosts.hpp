// The instances and protectors of a scenario. Applies the faults of their processes, and records what happens to them.
#pragma once

#include <deque>
#include <functional>
#include <map>
#include <set>

#include "tests/world/installation/service.hpp"

namespace holdfast::world {

[[nodiscard]] constexpr std::uint64_t bit_of(std::size_t target) { return std::uint64_t{1} << target; }

// Records an act that takes no time.
void record_act(World& world, Act::Kind kind, std::uint64_t targets, std::vector<std::uint64_t> keys = {},
                std::uint64_t value = 0);

// An act that is recorded when it begins. It stays unconfirmed, and lasts until the end of the run, unless finish() is called.
class OpenAct {
public:
    OpenAct(World& world, Act::Kind kind, std::uint64_t targets, std::vector<std::uint64_t> keys = {}, std::uint64_t value = 0);
    void finish(bool confirmed = true) const;

private:
    World* world_;
    std::size_t index_;
};

class Hosts {
public:
    explicit Hosts(World& world);

    // Each adds the next one, on instance_machine() or protector_machine(), and does not start it.
    Service& add_instance(std::function<Arguments()> command);
    Service& add_protector(std::function<Arguments()> command);
    // An instance has received a response to a request for approval.
    void on_approval(std::size_t instance);

    std::deque<Service> instances;
    std::deque<Service> protectors;
    // Protectors that have lost records, and which the operator has not repaired yet. They count as down.
    std::set<std::size_t> damaged;
    // Protectors whose start without a database is a rejoin; that of the others creates one.
    std::set<std::size_t> rejoining;
    // Returns false if the instance has no usable configuration.
    std::function<bool(std::size_t instance)> on_instance_start{[](std::size_t) { return true; }};

private:
    World& world_;
    std::set<const Fault*> kills_at_approval_;  // that have struck
    std::map<std::size_t, OpenAct> shutdowns_;  // by instance

    void apply_faults();
    [[nodiscard]] Service::Condition instance_condition(std::size_t instance) const;
    void apply_to_protector(std::size_t protector);
    void record_instance(std::size_t instance, Service::Event event);
    void record_log(std::size_t instance, std::string_view line);
    void record_protector(std::size_t protector, Service::Event event);
};

[[nodiscard]] bool has_database(const World& world, std::size_t protector);

}  // namespace holdfast::world
