// A faulty client with keys of its own. In every slot it gets attestations approved by a bare quorum of each protector cluster
// that the operator has ever configured, and then asks every protector for conflicting ones.
#pragma once

#include <functional>
#include <map>
#include <optional>
#include <set>

#include "shared/protection/wire.hpp"
#include "tests/world/installation/installation.hpp"

namespace holdfast::world {

class ConflictProbe {
public:
    using Send = std::function<Task<Result<net::HttpResponse>>(net::HttpRequest)>;

    ConflictProbe(Installation& installation, Send send) : installation_{installation}, send_{std::move(send)} {}

    // `head` is that of the instances' latest request. Violations go to Recording::forbidden_approvals.
    Task<void> run_slot(protection::RequestHead head);

private:
    enum class Conflict : std::uint8_t { kDoubleVote, kSurroundVote };
    // Its key is used for nothing else.
    struct Attestation {
        PublicKey key;
        Conflict conflict{};
        std::uint64_t target{0};
        std::uint64_t conflict_from{0};       // an epoch
        std::set<std::string> approved_by{};  // a replacement or a rejoined protector keeps the name and its obligations
        bool has_quorum{false};
    };
    struct Request {
        std::vector<PublicKey> keys;
        std::vector<protection::AttestationMark> marks;
        std::string query{};
    };
    struct Fence {
        Time time{};
        std::uint64_t generation{0};
    };

    Installation& installation_;
    Send send_;
    std::map<protection::ClusterId, protection::Cluster> clusters_;
    std::vector<Attestation> attestations_;
    std::map<std::string, Fence> fences_;  // by protector: the highest generation for which it has approved
    std::uint64_t keys_made_{0};

    void read_cluster_files();
    [[nodiscard]] std::uint64_t epoch() const {
        return slot_at(installation_.world.now()) / installation_.scenario.epoch_slots();
    }
    [[nodiscard]] Request request_for_new_keys(std::size_t count);
    void report(const std::string& what, const std::string& by);

    // Which keys were approved; none if the protector did not respond.
    Task<std::vector<bool>> ask(std::string url, protection::RequestHead head, Request request);
    Task<void> request_older_generation(protection::ClusterMember member, protection::RequestHead head);
    Task<void> request_without_history(protection::ClusterMember member, protection::RequestHead head);
    Task<void> attest(protection::Cluster cluster, protection::RequestHead head);
    Task<void> request_conflicts(protection::Cluster cluster, protection::RequestHead head);
};

}  // namespace holdfast::world
