// Keeps the common slot and the hold in the data directory. Not thread-safe.
#pragma once

#include <string>

#include "shared/base/state_files.hpp"
#include "shared/validator/split/hold_messages.hpp"

namespace holdfast::validator {

class HoldFile {
public:
    static constexpr const char* kName = "chain-split.json";

    // Stores nothing without a `data_dir`.
    HoldFile(const StateDirectory& data_dir, const Root& genesis_validators_root);

    // A file that cannot be read counts as a hold since `now`, without a common slot.
    Task<void> load(Slot now);
    void save(const HoldState& state, const SplitSide& other);
    // As last loaded or saved.
    [[nodiscard]] const StoredHold& content() const { return content_; }
    // Waits for the write. Returns why the content is not on disk; empty if it is.
    Task<std::string> flush(SteadyTime deadline);

private:
    StateFile file_;
    StoredHold content_;
};

}  // namespace holdfast::validator
