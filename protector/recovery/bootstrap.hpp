// The network side of --bootstrap: queries the other protectors until bootstrap_rules.hpp has a decision, and responds to their
// queries. It uses only calls that every version serves; the additions are headers of GET /v1/status. I/O thread only.
#pragma once

#include <cstddef>
#include <memory>
#include <set>
#include <string>
#include <vector>

#include "protector/recovery/bootstrap_rules.hpp"
#include "shared/base/task.hpp"
#include "shared/base/time.hpp"
#include "shared/net/http_client.hpp"
#include "shared/protection/cluster.hpp"

namespace holdfast::protector {

class Bootstrap {
public:
    // `clock` and `http` must outlive it. `start_id` is random, and identifies this process.
    Bootstrap(Clock& clock, net::HttpClient& http, protection::Cluster cluster, std::string node_id, std::string start_id);

    // Returns any step but kWait. While waiting, it logs the reason every few seconds.
    Task<BootstrapDecision> run(std::string data_directory);
    [[nodiscard]] const std::string& detail() const { return detail_; }
    // Adds the headers that a bootstrapping protector needs to the response. `has_database`: this process serves a database.
    void annotate(const net::Headers& request, bool has_database, net::HttpResponse& response) const;

private:
    struct Survey {
        std::vector<PeerReport> reports;
        std::set<std::string> start_ids;  // of the protectors without a database
    };

    Clock& clock_;
    net::HttpClient& http_;
    protection::Cluster cluster_;
    std::string node_id_;
    std::string start_id_;
    std::string detail_{"no database exists; asking the other protectors whether the cluster is new"};
    bool knows_history_{false};
    std::set<std::string> founded_with_;  // start ids

    Task<Survey> survey();
    Task<void> ask(std::shared_ptr<Survey> survey, std::size_t index);
    Task<Result<PeerReport::State>> state_of(protection::ClusterMember member, std::shared_ptr<Survey> survey);
    Task<Result<bool>> has_seen_us(protection::ClusterMember member);
};

}  // namespace holdfast::protector
