// An instance's beacon nodes as `holdfast set` changes them. The service cannot write its configuration file, so it keeps the
// new list in its data directory, together with the configured list that it replaces. An edit of that one ends the replacement.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "shared/base/result.hpp"

namespace holdfast::instance {

struct NodeList {
    std::vector<std::string> urls{};
    std::uint64_t threshold{0};  // 0: more than half

    [[nodiscard]] std::uint64_t needed() const { return threshold > 0 ? threshold : urls.size() / 2 + 1; }
    friend bool operator==(const NodeList&, const NodeList&) = default;
};

// The body of POST /v1/beacon-nodes.
struct NodeChange {
    std::vector<std::string> nodes{};  // the whole list; empty: the current one
    std::vector<std::string> add{};
    std::vector<std::string> remove{};  // URLs, or their scheme, host and port
    std::uint64_t threshold{0};         // 0: kept if the number of nodes stays the same
    bool force{false};                  // accept nodes that do not respond or are not synced
};
[[nodiscard]] std::string render(const NodeChange& change);
[[nodiscard]] Result<NodeChange> parse_node_change(std::string_view json);
// Refuses an empty list, and two nodes without a threshold.
[[nodiscard]] Result<NodeList> changed_list(const NodeList& list, const NodeChange& change);
[[nodiscard]] bool same_node(std::string_view url, std::string_view other);

[[nodiscard]] std::string stored_nodes_file(const std::string& data_dir);
// The list that replaces `configured`; otherwise `configured` itself.
[[nodiscard]] Result<NodeList> read_stored_nodes(const std::string& data_dir, const NodeList& configured);
[[nodiscard]] Result<void> store_nodes(const std::string& data_dir, const NodeList& configured, const NodeList& chosen);

}  // namespace holdfast::instance
