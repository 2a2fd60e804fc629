// Per-node results of partial signatures, and per-vault results of registration requests, for the log, /status and metrics.
#pragma once

#include <map>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "shared/base/log_throttle.hpp"
#include "shared/base/metrics.hpp"
#include "shared/base/time.hpp"
#include "shared/base/types.hpp"
#include "stakewise/relayer/node_names.hpp"

namespace holdfast::relayer {

// The outcome of a submitted partial signature.
enum class ShareResult {
    kAccepted,
    kLate,     // valid for an earlier request; may still be useful
    kInvalid,  // signed by another key, or for a message that was not requested
};

struct NodeReport {
    WallTime seen;  // time of the last submission
    std::uint64_t accepted{0};
    std::uint64_t wrong{0};
    std::string why;  // why the last signature was invalid; cleared by a valid one
};

class Reports {
public:
    // `metrics` and `clock` must outlive the object.
    Reports(Metrics& metrics, Clock& clock, NodeNames names = {})
        : metrics_{metrics}, clock_{clock}, names_{std::move(names)} {}

    void add_node(const Node& node) { nodes_[node]; }
    [[nodiscard]] const std::map<Node, NodeReport>& nodes() const { return nodes_; }
    [[nodiscard]] const NodeNames& names() const { return names_; }

    void on_share(const Node& node, ShareResult result, const std::string& why);
    // `duration`: from the first request to the aggregated signatures.
    void on_ready(Duration duration);
    // A request to "execution", "beacon" or "gateway" failed.
    void on_node_error(std::string_view what);
    // `call`: "register", "fund", ...
    void on_manager_signature(std::string_view call);

    // The operator asked for validators of this vault, and got none.
    void on_unserved(const Address& vault, std::string why);
    void on_served(const Address& vault) { unserved_.erase(vault); }
    // A sentence for each vault whose operator is still asking, and has got nothing for several minutes.
    [[nodiscard]] std::vector<std::string> overdue_registrations() const;

private:
    struct Unserved {
        SteadyTime first;
        SteadyTime last;
        std::string why;
    };

    Metrics& metrics_;
    Clock& clock_;
    NodeNames names_;
    std::map<Node, NodeReport> nodes_;
    std::map<Node, LogThrottle> complaints_;
    std::map<Address, Unserved> unserved_;
};

}  // namespace holdfast::relayer
