// Keeps a FeeRecipientHistory across restarts. A file that cannot be read only causes a warning.
#pragma once

#include <cstdint>
#include <vector>

#include "shared/base/state_files.hpp"
#include "shared/duties/proposal/fee_recipient_history.hpp"

namespace holdfast::duties {

class FeeRecipientStore {
public:
    // With an empty `directory`, nothing is stored.
    explicit FeeRecipientStore(const StateDirectory& directory) : file_{directory.file(FeeRecipientHistory::kFileName)} {}

    // Replaces the history with the stored one. Nothing is stored before that.
    Task<void> load();
    // See FeeRecipientHistory::update().
    void update(const std::vector<beacon::ProposerPreparation>& configured, Slot now, std::uint64_t slots);
    [[nodiscard]] const FeeRecipientHistory& history() const { return history_; }

private:
    StateFile file_;
    FeeRecipientHistory history_;
    bool loaded_{false};
};

}  // namespace holdfast::duties
