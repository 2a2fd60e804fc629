// Chooses among redundant execution nodes or beacon nodes. A node is used only right after a probe has shown that it is on the
// right chain, synced, and has a recent head. A node that stalls still reports itself as synced, so the head's age decides.
#pragma once

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "shared/base/log_throttle.hpp"
#include "shared/base/result.hpp"
#include "shared/base/task.hpp"
#include "shared/base/time.hpp"

namespace holdfast::stakewise {

inline constexpr Duration kHeadAgeMax = std::chrono::seconds{60};

struct NodeHead {
    std::uint64_t number{0};  // block or slot
    WallTime time;
};

struct NodeCheck {
    std::string name;
    Result<NodeHead> head;
};

class NodePool {
public:
    // Fails unless the node reports itself as synced; with kInvalidArgument if it is on another chain. Errors name the node.
    using Probe = std::function<Task<Result<NodeHead>>(std::size_t node, Duration timeout)>;
    using Work = std::function<Task<Result<void>>(std::size_t node, std::uint64_t head)>;

    struct Dependencies {
        Clock& clock;
        std::string kind;                // "execution" or "beacon"
        std::vector<std::string> names;  // without secrets
        Duration slot_duration{};
        Probe probe;
        std::function<void()> on_failure{};
    };
    explicit NodePool(Dependencies deps) : deps_{std::move(deps)}, states_(deps_.names.size()) {}

    // Runs all of `work` on one node, and again on the next if it fails. That is the node used last if its head is from the
    // current slot, otherwise the node with the highest head. kUnavailable gives the reason for each node.
    Task<Result<void>> run(Work work);
    // Probes every node, for --check.
    Task<std::vector<NodeCheck>> check_all();

private:
    struct State {
        std::optional<SteadyTime> failed_at;
        LogThrottle complaint;
    };
    struct Choice {
        std::size_t node{0};
        NodeHead head;
    };
    using Failures = std::map<std::size_t, std::string>;

    Dependencies deps_;
    std::vector<State> states_;
    std::size_t preferred_{0};

    Task<Result<NodeHead>> recent_head(std::size_t node, Duration timeout);
    Task<std::optional<Choice>> choose(Failures& failures);
    void note_failure(std::size_t node, const std::string& why);
};

// Appends a line per node to `text`. A node on another chain is a configuration error, and is added to `problems` even if other
// nodes work.
void describe_nodes(const std::vector<NodeCheck>& checks, std::string& text, std::vector<std::string>& problems);

}  // namespace holdfast::stakewise
