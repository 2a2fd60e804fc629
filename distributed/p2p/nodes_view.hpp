// What one node knows about all nodes of its cluster, for status, health and metrics. Plain values and their JSON.
#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "distributed/participation.hpp"
#include "distributed/readiness.hpp"
#include "shared/base/release.hpp"
#include "shared/base/result.hpp"
#include "shared/base/time.hpp"
#include "shared/base/types.hpp"

namespace holdfast::distributed {

// A larger clock offset is reported: the nodes then begin their duties at different times.
inline constexpr Duration kClockOffsetWarning = std::chrono::milliseconds{500};

// "node 2", by its index in the lock.
[[nodiscard]] std::string name_of_node(std::size_t node);

struct NodeView {
    bool heard{false};                      // recently, directly or through a relay
    bool reached{false};                    // our frames get there without a relay
    bool doubled{false};                    // two processes use this node's identity
    bool foreign{false};                    // its frame format is not ours
    std::string version;                    // empty until it was heard
    std::optional<Duration> clock_ahead{};  // relative to our clock; set once it was reached
    std::optional<Duration> round_trip{};
    std::set<std::uint16_t> reaches{};  // as it reports
    std::size_t quorum{0};              // its QBFT quorum; 0 until it was heard
    bool outbound_only{false};          // we cannot connect to it; it polls us for its frames
    // Empty until its status has arrived.
    std::optional<Readiness> readiness{};
    std::optional<std::set<std::uint16_t>> hears{};
    bool idle{false};  // see ParticipationLog::is_idle()
    Participation participation{};
    std::size_t validators{0};  // in its lock; 0 unless it reports them
    bool other_lock{false};     // with as many validators as ours
    bool other_fee_recipients{false};
    bool other_builders{false};  // it has builders on where we have them off, or the reverse
    friend bool operator==(const NodeView&, const NodeView&) = default;

    [[nodiscard]] bool is_incompatible() const { return foreign || (heard && is_unsupported_release(version)); }
    // The measured offset is uncertain by half the round trip.
    [[nodiscard]] bool clock_is_off() const {
        return clock_ahead && std::chrono::abs(*clock_ahead) >= kClockOffsetWarning + round_trip.value_or(Duration{}) / 2;
    }
};

struct NodesView {
    Root cluster;              // cluster_id()
    std::size_t me{0};         // always heard and reached
    std::size_t threshold{0};  // partial signatures per group signature
    std::vector<NodeView> nodes;
    // The hash of the source and target that its beacon nodes confirm, by target epoch. It has the last two.
    std::map<Epoch, Root> checkpoints{};
    // It has just started, and its readiness does not show yet whether its protectors would refuse attestations.
    bool awaits_preview{false};
    friend bool operator==(const NodesView&, const NodesView&) = default;

    // Whether our frames get to the node: by its own report, or else because a route to it works.
    [[nodiscard]] bool receives(std::size_t node) const;
    // Why the node cannot sign together with this one. Empty if it can.
    [[nodiscard]] std::string obstacle(std::size_t node) const;
    // How the node's lock, fee recipients or builder settings differ from ours; empty if they do not, or if it has more
    // validators.
    [[nodiscard]] std::string difference(std::size_t node) const;
    // The number of nodes without an obstacle, this one included.
    [[nodiscard]] std::size_t signers() const;
    // The larger of threshold and quorum. With fewer nodes nothing is signed.
    [[nodiscard]] std::size_t needed() const;
    // Empty unless the node can sign, but reaches another signer only through relays, of which there are no more than spare
    // signers. The cluster then tolerates fewer failures than its number of signers suggests.
    [[nodiscard]] std::string relay_dependency(std::size_t node) const;
};

// A message if the node's release or fault model does not match ours; else empty.
[[nodiscard]] std::string mismatch_of(const NodesView& view, std::size_t node);

// A problem of one node or of the whole cluster.
struct NodeProblem {
    std::string message;
    bool stops{false};  // this node signs nothing because of it
};
// All problems, the most important first.
[[nodiscard]] std::vector<NodeProblem> node_problems(const NodesView& view);

// The state of the whole cluster according to several nodes.
struct ClusterSummary {
    std::vector<std::string> obstacles;  // by node; empty if it can sign
    std::size_t signers{0};
    bool duties_failing{false};  // on most of the nodes that can sign
};
// A node counts unless it reports an obstacle itself or most of its peers see one, so one isolated node does not decide. Views
// of releases without readiness are used only if there are no others. Each view has `nodes` entries.
[[nodiscard]] ClusterSummary summarize(std::span<const NodesView> views, std::size_t nodes);

[[nodiscard]] std::string render_nodes_view(const NodesView& view);
[[nodiscard]] Result<NodesView> parse_nodes_view(std::string_view text);

}  // namespace holdfast::distributed
