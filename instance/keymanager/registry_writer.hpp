// Keeps the database of a key registry up to date. A write holds only the rows that have changed, unless the database has to be
// created. I/O thread only, except for begin().
#pragma once

#include <atomic>
#include <cstdint>
#include <memory>

#include "shared/base/state_files.hpp"
#include "shared/signing/keymanager/key_files.hpp"

namespace holdfast::keymanager {

class RegistryWriter {
public:
    // All references must outlive the object.
    RegistryWriter(const KeyRegistry& registry, const KeyFiles& files, StateFiles& disk)
        : registry_{registry}, files_{files}, disk_{disk} {}

    // Creates or migrates the database. `loaded`: KeyRegistry::changes() as it was loaded. Blocks on the disk.
    [[nodiscard]] Result<void> begin(std::uint64_t loaded);
    // Queues a write, which is repeated until it succeeds.
    void store();
    // The same, and waits for its first outcome.
    Task<Result<void>> save();
    // A write has found that the database is lost. The next one creates it again.
    [[nodiscard]] bool is_lost() const { return progress_->needs_all_rows; }

private:
    // Shared with the writer's thread.
    struct Written {
        std::atomic<std::uint64_t> upto{0};
        std::atomic<bool> needs_all_rows{true};
    };

    const KeyRegistry& registry_;
    const KeyFiles& files_;
    StateFiles& disk_;
    std::shared_ptr<Written> progress_{std::make_shared<Written>()};

    [[nodiscard]] StateFiles::Write make_write() const;
};

}  // namespace holdfast::keymanager
