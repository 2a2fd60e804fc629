// Creates an instance's beacon nodes, and changes them while it performs duties (POST /v1/beacon-nodes).
#pragma once

#include <functional>
#include <memory>
#include <string>
#include <vector>

#include "instance/config/node_list.hpp"
#include "instance/config/settings.hpp"
#include "instance/nodes/node_clients.hpp"
#include "instance/notify/notifications.hpp"
#include "shared/base/state_files.hpp"
#include "shared/beacon/beacon_nodes.hpp"
#include "shared/validator/clock/checked_clock.hpp"
#include "shared/validator/engine_metrics.hpp"

namespace holdfast::instance {

class ConfiguredNodes {
public:
    // All must outlive the object.
    struct Dependencies {
        Executor executor;
        validator::CheckedClock& clock;
        Settings& settings;
        NodeClients& clients;
        WorkerPool& workers;
        StateFiles& files;
        validator::EngineMetrics& metrics;
        Notifications& notifications;
        std::function<void()> on_change;
    };
    explicit ConfiguredNodes(Dependencies with) : with_{std::move(with)} {}

    // Call once. The result must outlive every change().
    [[nodiscard]] std::unique_ptr<beacon::BeaconNodes> create();
    // Takes the request's body and returns the response's. Needs started nodes, and takes up to two slots. A failure
    // leaves the nodes as they were. `in_split`: either instance has a critical hold. The log and a notification name
    // `caller`.
    Task<Result<std::string>> change(std::string body, std::string caller, bool in_split);
    // By the index of each node, including removed ones.
    [[nodiscard]] const std::vector<std::string>& urls() const { return urls_; }

private:
    class Attempt;

    void store(const NodeList& list) const;

    Dependencies with_;
    beacon::BeaconNodes* nodes_{nullptr};
    std::vector<std::string> urls_;  // by index in nodes_
    bool changing_{false};

    Task<Result<Settings>> settings_with(NodeList list) const;
    [[nodiscard]] std::vector<std::size_t> indices_for(const Settings& wanted);
    [[nodiscard]] Result<void> check_usable(const std::vector<std::size_t>& indices, std::size_t first_new,
                                            const NodeList& list, bool force) const;
    Task<Result<void>> switch_to(NodeList list, bool force);
    void report(std::string text) const;
};

}  // namespace holdfast::instance
