// Names and passwords of the clusters' nodes, from a file with one line per node:
//
//   1  frankfurt  5f1d0c…
//   2  oslo       -          the cluster's name, if there is more than one
//
// The fields are share index, name, password (- for none) and cluster. Sidecars, StakeWise's too, send name and password from
// the relayer's URL: https://frankfurt:5f1d0c…@relayer.example.org.
#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <string_view>
#include <utility>

#include "shared/base/result.hpp"

namespace holdfast::relayer {

// A cluster's name, and the node's share index in it.
using Node = std::pair<std::string, std::uint64_t>;

class NodeNames {
public:
    // kMalformed errors name the line.
    static Result<NodeNames> parse(std::string_view text);

    // "frankfurt"; empty if it has none.
    [[nodiscard]] std::string of(const Node& node) const;
    // "node 1 of home (frankfurt)"
    [[nodiscard]] std::string text(const Node& node) const;
    // "1 (frankfurt)"
    [[nodiscard]] std::string short_text(const Node& node) const;
    // Whether a request with this Authorization header may submit the node's signatures. Always true for a node without a
    // password.
    [[nodiscard]] bool may_submit(const Node& node, std::string_view authorization) const;

private:
    struct Entry {
        std::string name;
        std::string header;  // the expected Authorization header; empty accepts any
    };
    std::map<Node, Entry> entries_;  // an entry without a cluster name applies to all clusters

    [[nodiscard]] const Entry* find(const Node& node) const;
};

}  // namespace holdfast::relayer
