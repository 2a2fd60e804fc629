// Derives from a deployment's actual configuration which single failures stop its duties. Pure.
#pragma once

#include <cstddef>
#include <cstdint>
#include <string>
#include <vector>

namespace holdfast::cli {

struct DeployedInstance {
    std::string host;
    std::vector<std::string> beacon_nodes{};  // URLs; one on loopback is on `host`
    std::uint64_t threshold{0};               // 0: more than half
    std::vector<std::string> remote_signers{};
    bool may_hold{true};  // the option chain-split-hold
};

struct Deployment {
    std::vector<std::string> protector_hosts;
    std::size_t quorum{1};
    std::vector<DeployedInstance> instances{};
};

// Each machine, beacon node and remote signer without which no instance can perform duties: "the machine 10.0.1.1", "the beacon
// node 10.0.1.9:5052". What runs on a listed machine is left out, unless that is the only machine.
[[nodiscard]] std::vector<std::string> single_points_of_failure(const Deployment& deployment);
// One sentence with that list.
[[nodiscard]] std::string describe_single_failures(const Deployment& deployment);
// What happens if a client bug makes one of the beacon nodes follow an invalid branch.
[[nodiscard]] std::string describe_client_bugs(const Deployment& deployment);

}  // namespace holdfast::cli
