// The network side of --rejoin: asks all other members for everything they know, again and again until enough of them have
// answered at the same time (protection/rejoin.hpp decides). Nothing is on disk until then.
#pragma once

#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "protector/chain_clock.hpp"
#include "shared/base/result.hpp"
#include "shared/base/task_group.hpp"
#include "shared/base/time.hpp"
#include "shared/net/http_client.hpp"
#include "shared/protection/cluster.hpp"
#include "shared/protection/rejoin.hpp"

namespace holdfast::protector {

class Rejoining {
public:
    // Both must outlive it. `without_majority`: it replaces a member at another address even if no majority confirms that.
    Rejoining(Clock& clock, net::HttpClient& http, protection::Cluster cluster, std::string node_id,
              bool without_majority = false);

    // Two slots: what the lost memory said yes to may still be on its way to the others, and no client counts answers to a
    // request for longer than a slot (tests/simulation/README.md). To be called before run().
    Task<void> wait_for_requests_in_flight();
    // Returns when the plan stands, or with kRefused (a wrong clock, a cluster of one). Says every few seconds who is missing.
    Task<Result<protection::RejoinPlan>> run();
    // The cluster before, if those who answered have said that a change of members is not over.
    [[nodiscard]] const std::optional<protection::Cluster>& before() const { return before_; }
    // What it waits for, as a sentence.
    [[nodiscard]] const std::string& detail() const { return detail_; }

private:
    struct Round;

    Clock& clock_;
    net::HttpClient& http_;
    protection::Cluster cluster_;
    std::string node_id_;
    bool without_majority_;
    ChainClock chain_;
    std::optional<protection::Cluster> before_;
    std::string detail_{"fetching the records of the other protectors"};

    Task<Result<protection::RejoinPlan>> try_once();
    static Task<void> ask(net::HttpClient& http, net::HttpRequest request, SteadyTime deadline, std::shared_ptr<Round> round,
                          std::size_t index, Clock& clock, ChainClock chain);
};

}  // namespace holdfast::protector
