// Finds the beacon nodes that would refuse a standby's attestations, by posting an empty list of them. Nothing is signed or
// gossiped, and neither a node's score nor any decision depends on the result. See shared/beacon/README.md.
#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <string>
#include <vector>

#include "shared/duties/duty_parts.hpp"

namespace holdfast::validator {

struct RefusingNode {
    std::size_t index{0};  // as in beacon::NodeState
    std::string url;       // without credentials
    std::string detail;    // the last error
};

class PublicationProbe {
public:
    static constexpr std::size_t kRefusalsReported = 3;  // consecutive
    static constexpr std::int64_t kRetrySlots = 2;

    // What `parts` refers to must outlive the object.
    explicit PublicationProbe(duties::DutyParts parts);

    // Until cancelled. Probes each usable node once per epoch while off duty. A reported node is also probed on duty, so that
    // only its recovery ends the report.
    Task<void> run();
    // Omits nodes that are excluded for another reason.
    [[nodiscard]] std::vector<RefusingNode> refusing_nodes() const;

private:
    struct NodeRecord {
        SteadyTime next_probe;
        std::size_t refusals{0};
        std::string detail{};
    };

    duties::DutyParts parts_;
    std::map<std::size_t, NodeRecord> records_;  // by node

    [[nodiscard]] bool can_judge(std::size_t node) const;
    Task<void> probe_if_due(std::size_t node);
    void record(std::size_t node, const Result<beacon::Refusals>& response);
};

}  // namespace holdfast::validator
