// The halt records of this protector. They are in a file beside the database, so that a halt survives when the database is
// restored from a backup. Verdicts look only at the ledger's flag per key, which this class keeps in step with the records.
// I/O thread only.
#pragma once

#include <cstdint>
#include <set>
#include <string>
#include <unordered_set>
#include <utility>
#include <vector>

#include "protector/membership.hpp"
#include "protector/store.hpp"
#include "shared/base/notifier.hpp"
#include "shared/base/result.hpp"
#include "shared/base/worker_pool.hpp"
#include "shared/net/http_client.hpp"
#include "shared/protection/stops/signed_lift.hpp"

namespace holdfast::protector {

// The halts loaded at startup.
struct StoredHalts {
    std::string file;  // empty: in memory only
    protection::HaltRecords records;
    std::vector<protection::SignedLift> signed_lifts{};
};

// Returns no halts if the directory has no such file, and an error with a remedy if the file is damaged.
[[nodiscard]] Result<StoredHalts> load_halts(const std::string& directory);
// Adds the records of copy_halts(), and writes the file if that changed anything. Blocks.
[[nodiscard]] Result<void> add_copied_halts(StoredHalts& stored, const std::vector<protection::HaltRecord>& copied);
// For a rejoin: the records of all peers that respond. A flag whose record is missed stays a halt without a reason.
Task<std::vector<protection::HaltRecord>> copy_halts(Clock& clock, net::HttpClient& http, const protection::Cluster& cluster,
                                                     std::string node);

// Changes complete when flags and records are on disk. They yield the number of keys whose flag changed.
class HaltStore {
public:
    // The references must outlive the object.
    HaltStore(StoredHalts stored, Store& store, const Membership& membership, WorkerPool& workers)
        : stored_{std::move(stored)}, store_{store}, membership_{membership}, workers_{workers} {}

    [[nodiscard]] const protection::HaltRecords& records() const { return stored_.records; }
    [[nodiscard]] const std::vector<protection::SignedLift>& signed_lifts() const { return stored_.signed_lifts; }

    // `by_operator`: until this process ends, an instance cannot lift it.
    Task<Result<std::uint64_t>> halt(protection::HaltRecord halt, bool by_operator);
    // Also clears the flags of `lift.keys` that have no record. A `proof` is kept for the instances, which verify it.
    Task<Result<std::uint64_t>> lift(protection::Lift lift, std::string proof = {});
    // Takes over another party's halts and lifts.
    Task<Result<std::uint64_t>> merge(std::vector<protection::HaltRecord> others, bool from_instance);

    // Whether flag_covered() must be awaited before a verdict.
    [[nodiscard]] bool may_lack_flags() const { return records().halts_installation() || (!in_step_ && has_listed_keys()); }
    // Sets the flags of those `keys` that a halt of the installation covers.
    Task<void> flag_covered(std::vector<PublicKey> keys);
    // The keys that are halted without a record, by an older version.
    Task<std::vector<PublicKey>> flagged_only();

private:
    StoredHalts stored_;
    Store& store_;
    const Membership& membership_;
    WorkerPool& workers_;
    std::set<protection::HaltId> from_operators_;
    std::unordered_set<PublicKey> to_release_;  // flags to clear unless a record lists them; outlives a cancelled request
    bool in_step_{false};                       // every listed key has its flag
    bool unsaved_{false};
    bool changing_{false};
    Notifier changed_;

    [[nodiscard]] bool has_listed_keys() const { return !records().listed().empty(); }
    // `lifted`: keys whose flag is cleared unless a halt remains. The caller holds `changing_`.
    Task<Result<std::uint64_t>> apply(std::vector<protection::HaltRecord> changes, std::vector<PublicKey> lifted);
    Task<Result<void>> save();
};

}  // namespace holdfast::protector
