// The checkpoint disputes that this protector knows. They are in a file beside the database, so that a dispute survives when
// the database is restored from a backup. I/O thread only; the file is written on a worker thread.
#pragma once

#include <cstdint>
#include <string>
#include <utility>
#include <vector>

#include "shared/base/notifier.hpp"
#include "shared/base/result.hpp"
#include "shared/base/worker_pool.hpp"
#include "shared/protection/stops/disputes.hpp"

namespace holdfast::protector {

// The disputes loaded at startup.
struct StoredDisputes {
    std::string file;  // empty: in memory only
    protection::Disputes disputes;
};

// Returns no disputes if the directory has no such file, and an error with a remedy if the file is damaged.
[[nodiscard]] Result<StoredDisputes> load_disputes(const std::string& directory);

class DisputeStore {
public:
    // `workers` must outlive the object.
    DisputeStore(StoredDisputes stored, WorkerPool& workers) : stored_{std::move(stored)}, workers_{workers} {}

    [[nodiscard]] const protection::Disputes& disputes() const { return stored_.disputes; }
    // Takes effect immediately. Returns the records that were new or changed.
    std::vector<protection::Dispute> merge(const std::vector<protection::Dispute>& others);
    // Completes when everything merged so far is on disk.
    Task<Result<void>> save();

private:
    StoredDisputes stored_;
    WorkerPool& workers_;
    std::uint64_t version_{0};
    std::uint64_t saved_version_{0};
    bool writing_{false};
    Notifier written_;
};

}  // namespace holdfast::protector
