// Collects and aggregates partial signatures. Only a node's first one for a message counts.
#pragma once

#include <map>
#include <memory>
#include <optional>
#include <string>

#include "shared/base/notifier.hpp"
#include "shared/base/types.hpp"

namespace holdfast::testing {

class Shares {
public:
    explicit Shares(std::size_t threshold) : threshold_{threshold} {}

    // `what` identifies the message and validator across nodes. Returns the aggregated signature if this partial signature
    // reached the threshold.
    std::optional<Signature> add(const std::string& what, std::size_t node, const Signature& share);
    // Nullopt if too few nodes have signed by `deadline`.
    Task<std::optional<Signature>> whole(std::string what, Clock& clock, SteadyTime deadline);

private:
    struct Gathering {
        std::map<std::size_t, Signature> of_nodes;
        std::optional<Signature> whole;
        Notifier changed;
    };
    std::size_t threshold_;
    std::map<std::string, std::unique_ptr<Gathering>> gatherings_;

    Gathering& gathering(const std::string& what);
};

}  // namespace holdfast::testing
