// The tasks that keep an eye on one node.
#pragma once

#include <cstddef>
#include <memory>

#include "shared/beacon/node_set.hpp"

namespace holdfast::beacon {

// Without end: polls the node's sync status; reads its genesis and spec whenever it may have become another node (after an
// outage, and when its event stream reconnects), and its spec once an epoch.
Task<void> watch_node(std::shared_ptr<NodeSet> set, std::size_t node);
// Without end: looks at the chain's forks at the start of each epoch.
Task<void> watch_forks(std::shared_ptr<NodeSet> set);
// Without end: follows its events, again and again.
Task<void> follow_node(std::shared_ptr<NodeSet> set, std::size_t node);

// Genesis and spec; each request may take `timeout`.
Task<Result<ChainIdentity>> ask_chain(std::shared_ptr<NodeSet> set, std::size_t node, Duration timeout);

}  // namespace holdfast::beacon
