// The protector calls of the Keymanager API. Slashing-protection data is imported before a key may sign, and exported after it
// has stopped signing.
#pragma once

#include <map>
#include <memory>
#include <set>
#include <string>
#include <vector>

#include "shared/base/result.hpp"
#include "shared/base/task.hpp"
#include "shared/base/time.hpp"
#include "shared/base/types.hpp"
#include "shared/net/http_client.hpp"
#include "shared/protection/admin/admin_client.hpp"
#include "shared/protection/cluster.hpp"
#include "shared/protection/quorum_client.hpp"
#include "shared/protection/rejoin.hpp"

namespace holdfast::keymanager {

using Record = protection::MemberRecords::Entry;

class Protectors {
public:
    Protectors() = default;
    Protectors(const Protectors&) = delete;
    Protectors& operator=(const Protectors&) = delete;
    virtual ~Protectors() = default;

    // Sends the records to all protectors, and succeeds once a quorum has stored them. An empty record enrols its key.
    virtual Task<Result<void>> enrol(std::vector<Record> history) = 0;
    // Merges the records of enough protectors to cover every approval. Bounds are merged into the records. A key that none of
    // them knows has an entry with only their `bound`, or none if they have no bound.
    virtual Task<Result<std::vector<Record>>> read(std::vector<PublicKey> keys) = 0;
    // The keys that get no approval until an operator lifts their halt.
    virtual Task<Result<std::set<PublicKey>>> halted() = 0;
    // Halts the keys for all instances, as moved.
    virtual Task<Result<void>> halt(std::vector<PublicKey> keys) = 0;
    // Stores when the keys were deleted, so that a restored backup of an instance does not use them again. Halts nothing.
    virtual Task<Result<void>> record_deletions(std::map<PublicKey, WallTime> times) = 0;
    // The latest recorded deletion of each key.
    virtual Task<Result<std::map<PublicKey, WallTime>>> deletions() = 0;
    // The age of the last heartbeat of every instance, including this one, that a quorum of protectors has seen since they
    // started.
    virtual Task<Result<std::map<std::string, Duration>>> instances() = 0;
};

class HttpProtectors final : public Protectors {
public:
    // `http` holds the instance's certificate. All arguments must outlive the object. `quorum` returns null during startup.
    HttpProtectors(Clock& clock, net::HttpClient& http, const protection::Cluster& cluster,
                   std::function<protection::QuorumClient*()> quorum)
        : clock_{clock}, client_{clock, http, cluster}, cluster_{cluster}, quorum_{std::move(quorum)} {}

    Task<Result<void>> enrol(std::vector<Record> history) override;
    Task<Result<std::vector<Record>>> read(std::vector<PublicKey> keys) override;
    Task<Result<std::set<PublicKey>>> halted() override;
    Task<Result<void>> halt(std::vector<PublicKey> keys) override;
    Task<Result<void>> record_deletions(std::map<PublicKey, WallTime> times) override;
    Task<Result<std::map<PublicKey, WallTime>>> deletions() override;
    Task<Result<std::map<std::string, Duration>>> instances() override;

private:
    Clock& clock_;
    protection::AdminClient client_;
    const protection::Cluster& cluster_;
    std::function<protection::QuorumClient*()> quorum_;
};

}  // namespace holdfast::keymanager
