// Keeps the common slot and the hold in the data directory. Not thread-safe.
#pragma once

#include <string>

#include "shared/base/notifier.hpp"
#include "shared/base/worker_pool.hpp"
#include "shared/validator/split/hold_messages.hpp"

namespace holdfast::validator {

class HoldFile {
public:
    static constexpr const char* kName = "chain-split.json";

    // Stores nothing if `data_dir` is empty.
    HoldFile(Clock& clock, const std::string& data_dir, const Root& genesis_validators_root);

    // A file that cannot be read counts as a hold since `now`, without a common slot.
    Task<void> load(Slot now);
    void save(const HoldState& state, const SplitSide& other);
    // As last loaded or saved.
    [[nodiscard]] const StoredHold& content() const { return content_; }
    // Writes what was saved, and repeats a failed write. Ends by cancellation.
    Task<void> run();
    // Waits for the write. Returns why the content is not on disk; empty if it is.
    Task<std::string> flush(SteadyTime deadline);

private:
    Clock& clock_;
    std::string path_;
    StoredHold content_;
    std::uint64_t saved_{0};    // calls of save()
    std::uint64_t handled_{0};  // of these, written or failed
    std::string problem_;
    Notifier changed_;
    WorkerPool disk_;
};

}  // namespace holdfast::validator
