// The instances' states for chain splits, one for each. They are in a file beside the database, and affect no approval. I/O
// thread only.
#pragma once

#include <string>

#include "shared/base/state_files.hpp"
#include "shared/protection/stops/split_state_messages.hpp"

namespace holdfast::protector {

class SplitStateStore {
public:
    // Reads the file, and blocks on the disk. A damaged one is ignored, because the instances repeat their states.
    void load(const StateDirectory& directory);

    // Empty if there is none.
    [[nodiscard]] std::string state_of(const std::string& instance) const;
    // Completes when the state is on disk.
    Task<Result<void>> keep(std::string instance, std::string state, SteadyTime deadline);

private:
    StateFile file_;
    protection::SplitStatesFile content_;
};

}  // namespace holdfast::protector
