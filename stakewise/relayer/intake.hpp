// Receives partial signatures from sidecars: verifies them, stores them, adds them to the registry, and only then responds. An
// invalid one is rejected with its node's name and never blocks the others.
#pragma once

#include <map>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "shared/base/worker_pool.hpp"
#include "stakewise/relayer/body.hpp"
#include "stakewise/relayer/claims.hpp"
#include "stakewise/relayer/listing.hpp"
#include "stakewise/relayer/registry.hpp"
#include "stakewise/relayer/reports.hpp"
#include "stakewise/relayer/shares.hpp"
#include "stakewise/relayer/store.hpp"

namespace holdfast::relayer {

struct IntakeDependencies {
    Executor executor;
    Clock& clock;
    const stakewise::Network& network;
    WorkerPool& workers;
    WorkerPool& disk;  // a single thread, the store's only user
    Store& store;
    Registry& registry;
    Reports& reports;
};

class Intake {
public:
    // The dependencies must outlive the object.
    explicit Intake(IntakeDependencies deps) : deps_{std::move(deps)} {}

    // Handles POST /signatures, or with `exits_only` POST /exit-signature. `authorization` is the Authorization header.
    Task<net::HttpResponse> receive(std::string text, std::string authorization, bool exits_only);

private:
    // The state of one request.
    struct Submission;
    // Partial signatures of one message whose public shares are unknown, newest first.
    using UnverifiedShares = std::vector<ethereum::SignatureShare>;

    IntakeDependencies deps_;
    Claims claims_;
    std::map<std::pair<PublicKey, ValidatorIndex>, UnverifiedShares> unverified_exits_;
    std::map<std::pair<PublicKey, stakewise::Deposit>, UnverifiedShares> unverified_deposits_;

    bool prepare(Submission& submission, const SubmittedShare& share, Json::ArrayIndex position);
    bool prepare_ahead(Submission& submission, const AheadExit& exit, Json::ArrayIndex position) const;
    void apply_verdict(Submission& submission, std::size_t which, const ShareVerdict& verdict);
    void settle(Submission& submission, const PublicKey& key);
    Task<void> verify_by_combining(std::vector<PublicKey> keys, std::vector<StoredShare>& accepted);
    bool add_to_registry(const StoredShare& share);
    void discard_unverified();
};

}  // namespace holdfast::relayer
