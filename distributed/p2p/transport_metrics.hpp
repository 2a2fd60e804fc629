// Metrics of a node's peers (docs/reference/metrics.md).
#pragma once

#include <map>
#include <span>
#include <vector>

#include "distributed/p2p/frame_filter.hpp"
#include "distributed/p2p/nodes_view.hpp"
#include "distributed/participation.hpp"
#include "shared/base/metrics.hpp"

namespace holdfast::distributed {

class TransportMetrics {
public:
    TransportMetrics(Metrics& metrics, std::size_t nodes, std::size_t me);

    void on_frame(FrameFilter::Verdict verdict) const { frames_[static_cast<std::size_t>(verdict)].add(); }
    void on_refused() const { refused_.add(); }
    void on_lost(std::size_t frames) const {
        if (frames > 0) lost_.add(static_cast<double>(frames));
    }
    void on_view(const NodesView& view) const;
    void on_participation(std::span<const Participation> nodes) const;

private:
    struct OfPeer {
        Gauge heard;
        Gauge reached;
        Gauge outbound_only;
        Gauge clock_ahead;
        Gauge round_trip;
        std::vector<Counter> expected{};  // by duty
        std::vector<Counter> received{};
    };
    std::vector<Counter> frames_;  // by verdict
    Counter refused_;
    Counter lost_;
    Gauge needed_;
    std::vector<Gauge> can_sign_;  // by node, this one included
    std::map<std::size_t, OfPeer> peers_;
};

}  // namespace holdfast::distributed
