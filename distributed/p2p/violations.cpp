#include "distributed/p2p/violations.hpp"

#include "distributed/p2p/nodes_view.hpp"

namespace holdfast::distributed {
namespace {

struct ViolationText {
    Violation violation;
    const char* label;
    const char* message;  // after the node's name
};
constexpr ViolationText kViolationTexts[] = {
    {Violation::kMalformed, "unreadable", "sent a malformed message"},
    {Violation::kMismatchedContents, "foreign_contents", "sent block contents that do not match the decided block"},
    {Violation::kEquivocation, "two_messages",
     "signed two different messages for one duty: it is faulty, or has lost its slashing-protection data"},
    {Violation::kInvalidShares, "wrong_shares", "sent invalid partial signatures"},
};

}  // namespace

Violations::Violations(Metrics& metrics, std::size_t nodes) {
    for (std::size_t node = 0; node < nodes; ++node) {
        for (const ViolationText& text : kViolationTexts) {
            const Counter counter = metrics.counter("holdfast_node_misdeeds_total", "protocol violations by a node",
                                                    {{"node", std::to_string(node)}, {"what", text.label}});
            tallies_.emplace(std::pair{node, text.violation}, Tally{counter});
        }
    }
}

std::optional<std::string> Violations::note(std::size_t node, Violation violation, std::size_t times, const std::string& detail,
                                            SteadyTime now) {
    const auto found = tallies_.find({node, violation});
    if (found == tallies_.end() || times == 0) return std::nullopt;
    Tally& tally = found->second;
    tally.all.add(static_cast<double>(times));
    tally.unlogged += times;
    if (tally.logged_at && now - *tally.logged_at < kPause) return std::nullopt;
    tally.logged_at = now;
    const std::size_t unlogged = std::exchange(tally.unlogged, 0);
    std::string message = name_of_node(node) + " " + kViolationTexts[static_cast<std::size_t>(violation)].message;
    if (unlogged > 1) message += ", " + std::to_string(unlogged) + " times";
    return message + " (" + detail + ")";
}

}  // namespace holdfast::distributed
