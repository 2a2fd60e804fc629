// An event loop with beacon node clients, for one blocking call.
#pragma once

#include <memory>
#include <string>
#include <utility>
#include <vector>

#include "shared/base/event_loop.hpp"
#include "shared/base/task_group.hpp"
#include "shared/beacon/http_beacon_node.hpp"
#include "shared/net/http_client.hpp"

namespace holdfast::cli {

struct NodeLoop {
    EventLoop loop;
    Clock& clock{loop.clock()};
    std::unique_ptr<net::HttpClient> http{net::make_http_client(loop.executor(), clock, {})};
    std::vector<std::unique_ptr<beacon::BeaconNode>> nodes;
    TaskGroup group{loop.executor()};

    explicit NodeLoop(const std::vector<std::string>& urls) {
        for (const std::string& url : urls) nodes.push_back(beacon::make_http_beacon_node(*http, clock, url));
    }
    // Runs until all spawned tasks have finished.
    void finish() { loop.finish(group); }
};

}  // namespace holdfast::cli
